CREATE TABLE a (id int PRIMARY KEY, n int, s text);
--> CREATE TABLE
CREATE TABLE b (id int PRIMARY KEY, a_id int, x numeric(5,1));
--> CREATE TABLE
INSERT INTO a VALUES (1, 10, 'one'), (2, 20, 'two'), (3, NULL, 'three'), (4, 20, NULL);
--> INSERT 0 4
INSERT INTO b VALUES (1, 1, 1.5), (2, 1, 2.5), (3, 2, NULL), (4, NULL, 4), (5, 9, 5);
--> INSERT 0 5
CREATE TABLE t (id serial PRIMARY KEY, k text UNIQUE, n int DEFAULT 5, c varchar(2));
--> CREATE TABLE
INSERT INTO t DEFAULT VALUES RETURNING *;
--> id int4 | k text | n int4 | c character varying(2)
--> 1 | NULL | 5 | NULL
INSERT INTO t (k, n) VALUES ('a', DEFAULT), ('b', 2.6) RETURNING id, n + 1 AS more, 'x';
--> id int4 | more int4 | ?column? text
--> 2 | 6 | x
--> 3 | 4 | x
INSERT INTO t (n, k) SELECT '7', s FROM a WHERE id < 3 ORDER BY id RETURNING t.*;
--> id int4 | k text | n int4 | c character varying(2)
--> 4 | one | 7 | NULL
--> 5 | two | 7 | NULL
INSERT INTO t (n) SELECT n FROM t RETURNING (SELECT count(*) FROM t);
--> count int8
--> 5
--> 5
--> 5
--> 5
--> 5
INSERT INTO t (n) VALUES (1, 2);
--> ERROR 42601
INSERT INTO t (n, k) VALUES (1);
--> ERROR 42601
INSERT INTO t (n, n) VALUES (1, 2);
--> ERROR 42701
INSERT INTO t (nothing) VALUES (1);
--> ERROR 42703
INSERT INTO t (n) VALUES (true);
--> ERROR 42804
INSERT INTO t (c) VALUES ('abc');
--> ERROR 22001
INSERT INTO t (id, k) VALUES (100, 'a'), (101, 'c'), (102, 'c') ON CONFLICT DO NOTHING RETURNING id;
--> id int4
--> 101
INSERT INTO t AS o (id, k, n) VALUES (103, 'a', 10), (104, 'b', 1) ON CONFLICT (k) DO UPDATE SET n = o.n + excluded.n WHERE excluded.n > 1 RETURNING id, n;
--> id int4 | n int4
--> 2 | 15
INSERT INTO t (id, n) VALUES (1, 1) ON CONFLICT ON CONSTRAINT t_pkey DO UPDATE SET n = DEFAULT, c = 'z' RETURNING *;
--> id int4 | k text | n int4 | c character varying(2)
--> 1 | NULL | 5 | z
INSERT INTO t (id, k) VALUES (105, 'd'), (106, 'd') ON CONFLICT (k) DO UPDATE SET n = 1;
--> ERROR 21000
INSERT INTO t (id, k) VALUES (107, 'a') ON CONFLICT (id) DO NOTHING;
--> ERROR 23505
INSERT INTO t (id) VALUES (1) ON CONFLICT (n) DO NOTHING;
--> ERROR 42P10
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET n = n + 1;
--> ERROR 42702
UPDATE a SET n = n + 1 WHERE id = 1 AND s = 'one' RETURNING *;
--> id int4 | n int4 | s text
--> 1 | 11 | one
UPDATE a SET n = 0 WHERE id = 1 AND s = 'other';
--> UPDATE 0
UPDATE a SET n = 0 WHERE id = NULL;
--> UPDATE 0
UPDATE a SET id = id + 10 WHERE id IN (3, 4, 4) RETURNING id;
--> id int4
--> 13
--> 14
UPDATE a SET (n, s) = (length(s), n::text) WHERE id = 2 RETURNING *;
--> id int4 | n int4 | s text
--> 2 | 3 | 20
UPDATE a SET n = (SELECT sum(n) FROM a) RETURNING id, n;
--> id int4 | n int4
--> 1 | 34
--> 13 | 34
--> 14 | 34
--> 2 | 34
UPDATE a SET n = n + 1 FROM b WHERE b.a_id = a.id RETURNING a.id, n, b.a_id;
--> id int4 | n int4 | a_id int4
--> 1 | 35 | 1
--> 2 | 35 | 2
UPDATE a SET n = 1, n = 2;
--> ERROR 42601
UPDATE a SET n = count(*);
--> ERROR 42803
WITH gone AS (SELECT 2 AS id) DELETE FROM b USING a, gone WHERE a.id = b.a_id AND a.id = gone.id RETURNING b.id, a.s;
--> id int4 | s text
--> 3 | 20
DELETE FROM b WHERE NOT EXISTS (SELECT FROM a WHERE a.id = b.a_id);
--> DELETE 2
SELECT * FROM b;
--> id int4 | a_id int4 | x numeric(5,1)
--> 1 | 1 | 1.5
--> 2 | 1 | 2.5
SELECT id FROM a WHERE id = 1 FOR UPDATE;
--> id int4
--> 1
SELECT a.id, b.id FROM a JOIN b ON b.a_id = a.id ORDER BY b.id DESC LIMIT 1 FOR UPDATE;
--> id int4 | id int4
--> 1 | 2
SELECT count(*) FROM a FOR UPDATE;
--> ERROR 0A000
