CREATE TABLE a (id int PRIMARY KEY, n int, s text);
--> CREATE TABLE
CREATE TABLE b (id int PRIMARY KEY, a_id int, x numeric(5,1));
--> CREATE TABLE
INSERT INTO a VALUES (1, 10, 'one'), (2, 20, 'two'), (3, NULL, 'three'), (4, 20, NULL);
--> INSERT 0 4
INSERT INTO b VALUES (1, 1, 1.5), (2, 1, 2.5), (3, 2, NULL), (4, NULL, 4), (5, 9, 5);
--> INSERT 0 5
SELECT id, (SELECT sum(x) FROM b WHERE a_id = a.id), (SELECT max(id) FROM b) FROM a;
--> id int4 | sum numeric | max int4
--> 1 | 4.0 | 5
--> 2 | NULL | 5
--> 3 | NULL | 5
--> 4 | NULL | 5
SELECT id FROM a WHERE EXISTS (SELECT FROM b WHERE a_id = a.id AND x > 2);
--> id int4
--> 1
SELECT id FROM a WHERE id IN (SELECT a_id FROM b);
--> id int4
--> 1
--> 2
SELECT id, id IN (SELECT a_id FROM b), id NOT IN (SELECT a_id FROM b WHERE a_id > 1), n IN (SELECT 1 WHERE false) FROM a;
--> id int4 | ?column? bool | ?column? bool | ?column? bool
--> 1 | t | t | f
--> 2 | t | f | f
--> 3 | NULL | t | f
--> 4 | NULL | t | f
SELECT id, n > ALL (SELECT x FROM b WHERE a_id = a.id), id < ANY (SELECT a_id FROM b WHERE id < 4) FROM a;
--> id int4 | ?column? bool | ?column? bool
--> 1 | t | t
--> 2 | NULL | f
--> 3 | t | f
--> 4 | t | f
SELECT id FROM a WHERE (id, n) IN (SELECT a_id, id * 10 FROM b);
--> id int4
--> 1
SELECT id, (id, n) NOT IN (SELECT a_id, id * 10 FROM b) FROM a;
--> id int4 | ?column? bool
--> 1 | f
--> 2 | t
--> 3 | NULL
--> 4 | t
SELECT id, ARRAY(SELECT x FROM b WHERE a_id = a.id ORDER BY x DESC) FROM a;
--> id int4 | array numeric(5,1)[]
--> 1 | {2.5,1.5}
--> 2 | {NULL}
--> 3 | {}
--> 4 | {}
SELECT id, (SELECT count(*) FROM b WHERE EXISTS (SELECT FROM a c WHERE c.id = b.a_id AND c.n = a.n)) FROM a;
--> id int4 | count int8
--> 1 | 2
--> 2 | 1
--> 3 | 0
--> 4 | 1
SELECT n, (SELECT count(*) FROM b WHERE id * 10 = n) FROM a GROUP BY n;
--> n int4 | count int8
--> 10 | 1
--> 20 | 1
--> NULL | 0
SELECT (SELECT id FROM b);
--> ERROR 21000
SELECT (SELECT 1, 2);
--> ERROR 42601
SELECT 1 IN (SELECT 1, 2);
--> ERROR 42601
SELECT (SELECT max(a.n)) FROM a;
--> max int4
--> 20
SELECT n FROM a UNION SELECT x FROM b ORDER BY 1 DESC NULLS LAST LIMIT 3;
--> n numeric
--> 20
--> 10
--> 5.0
SELECT 1 AS v UNION ALL SELECT '2' UNION ALL SELECT NULL;
--> v int4
--> 1
--> 2
--> NULL
SELECT n FROM a INTERSECT SELECT id * 10 FROM b;
--> n int4
--> 10
--> 20
SELECT n FROM a INTERSECT ALL (VALUES (20), (20), (20), (NULL));
--> n int4
--> 20
--> 20
--> NULL
SELECT n FROM a EXCEPT SELECT 20;
--> n int4
--> 10
--> NULL
SELECT n FROM a EXCEPT ALL SELECT 20;
--> n int4
--> 10
--> 20
--> NULL
SELECT 1 UNION SELECT 1, 2;
--> ERROR 42601
SELECT 1 UNION SELECT s FROM a;
--> ERROR 42804
VALUES (2, 'x'), (1.5, NULL) ORDER BY column1;
--> column1 numeric | column2 text
--> 1.5 | NULL
--> 2 | x
WITH t (k) AS (SELECT n FROM a WHERE id < 3), u AS (SELECT k + 1 AS k FROM t) SELECT * FROM t, u;
--> k int4 | k int4
--> 10 | 11
--> 10 | 21
--> 20 | 11
--> 20 | 21
WITH r AS (SELECT random() AS v) SELECT x.v = y.v, x.v = (SELECT v FROM r) FROM r x, r y;
--> ?column? bool | ?column? bool
--> t | t
SELECT id, (WITH t AS (SELECT x FROM b WHERE a_id = a.id) SELECT count(*) FROM t, t u) FROM a;
--> id int4 | count int8
--> 1 | 4
--> 2 | 1
--> 3 | 0
--> 4 | 0
WITH a AS (SELECT id + 1 AS id FROM a) SELECT * FROM a WHERE id = 2;
--> id int4
--> 2
WITH RECURSIVE t (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM t WHERE n < 4) SELECT * FROM t;
--> n int4
--> 1
--> 2
--> 3
--> 4
WITH RECURSIVE t (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM t) SELECT * FROM t LIMIT 3;
--> n int4
--> 1
--> 2
--> 3
WITH RECURSIVE t (n) AS (SELECT 0 UNION SELECT (n + 1) % 3 FROM t) SELECT * FROM t;
--> n int4
--> 0
--> 1
--> 2
WITH RECURSIVE t AS (SELECT id, 0 AS depth FROM b WHERE id = 1 UNION ALL SELECT b.id, depth + 1 FROM b JOIN t ON b.a_id = t.id AND b.id > t.id) SELECT * FROM t;
--> id int4 | depth int4
--> 1 | 0
--> 2 | 1
--> 3 | 2
WITH RECURSIVE t (n) AS (SELECT 1 UNION ALL SELECT n + 0.5 FROM t) SELECT * FROM t;
--> ERROR 42804
WITH RECURSIVE t (n) AS (SELECT 1 UNION ALL SELECT t.n FROM t, t u) SELECT * FROM t;
--> ERROR 42P19
WITH t AS (SELECT 1), t AS (SELECT 2) SELECT * FROM t;
--> ERROR 42712
-- The inner filter protects the cast.
SELECT * FROM (SELECT v::int AS i FROM (VALUES ('1'), ('x'), ('7')) t (v) WHERE v ~ '^[0-9]+$') q WHERE i > 3;
--> i int4
--> 7
SELECT * FROM (SELECT id FROM a ORDER BY id LIMIT 2) q WHERE id > 1;
--> id int4
--> 2
