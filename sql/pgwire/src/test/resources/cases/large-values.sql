-- Values that don't fit a stored row
CREATE TABLE post (id int PRIMARY KEY, title text UNIQUE, body text);
--> CREATE TABLE
CREATE TABLE file (post int REFERENCES post ON DELETE CASCADE, n int, data bytea, meta jsonb, tags text[], PRIMARY KEY (post, n));
--> CREATE TABLE
INSERT INTO post VALUES (1, 'a', repeat('abcdefé', 140000)), (2, 'b', 'short');
--> INSERT 0 2
INSERT INTO file SELECT 2, n, s::bytea, to_jsonb(s), ARRAY[s, NULL] FROM (SELECT n, repeat(n || 'xy', 1 + n % 2 * 120000) AS s FROM generate_series(0, 4) n) x;
--> INSERT 0 5
SELECT count(*), sum(length(body)), max(md5(body)) FROM post;
--> count int8 | sum int8 | max text
--> 2 | 980005 | 4f09daa9d95bcb166a302407a0e0babe
SELECT md5(body) FROM post WHERE title = 'a';
--> md5 text
--> 4433bc473f21750c105acbf87c27981b
SELECT n, md5(meta::text), length(tags[1]) FROM file ORDER BY post DESC, n DESC LIMIT 2;
--> n int4 | md5 text | length int4
--> 4 | 6e7e489b9450ad77f09917579bb8fe4d | 3
--> 3 | 6bf8ef2aaef95ecce52f690c98c5b93a | 360003
-- A partition has joined some rows before it meets a large one.
SELECT count(*), sum(n), sum(length(data)) FROM post JOIN file ON post = id;
--> count int8 | sum int8 | sum int8
--> 5 | 10 | 720015
-- Writes
BEGIN;
--> BEGIN
UPDATE post SET title = 'c' WHERE id = 1 RETURNING md5(body);
--> md5 text
--> 4433bc473f21750c105acbf87c27981b
SAVEPOINT s;
--> SAVEPOINT
WITH u AS (UPDATE post SET body = 'gone' RETURNING id) SELECT id, length(body) FROM u JOIN post USING (id) ORDER BY id;
--> id int4 | length int4
--> 1 | 980000
--> 2 | 5
ROLLBACK TO s;
--> ROLLBACK
INSERT INTO post VALUES (1, 'd', 'x') ON CONFLICT (id) DO UPDATE SET id = 3, body = excluded.body || post.body;
--> INSERT 0 1
INSERT INTO file VALUES (3, 0);
--> INSERT 0 1
ALTER TABLE post ALTER body TYPE bytea USING body::bytea;
--> ALTER TABLE
CREATE INDEX ON post (md5(body));
--> CREATE INDEX
DELETE FROM post WHERE id = 2;
--> DELETE 1
COMMIT;
--> COMMIT
SELECT id, title, md5(body), (SELECT count(*) FROM file) FROM post;
--> id int4 | title text | md5 text | count int8
--> 3 | c | 13cdb79efcbbff0e52352b21282806c0 | 1
