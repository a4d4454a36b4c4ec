-- INSERT, UPDATE and DELETE in WITH.
CREATE TABLE t (id int PRIMARY KEY, v int, u text UNIQUE);
--> CREATE TABLE
CREATE TABLE log (n serial PRIMARY KEY, id int, t int REFERENCES t);
--> CREATE TABLE
WITH i AS (INSERT INTO t VALUES (1, 10, 'a'), (2, 20, 'b'), (3, 30, 'c') RETURNING *) SELECT * FROM i ORDER BY id;
--> id int4 | v int4 | u text
--> 1 | 10 | a
--> 2 | 20 | b
--> 3 | 30 | c

-- No part sees another's writes, by a scan, a key or an index. It sees those of earlier statements.
BEGIN;
--> BEGIN
UPDATE t SET v = 11 WHERE id = 1;
--> UPDATE 1
WITH w (k, n) AS (UPDATE t SET v = v + 1, u = u || 'x' RETURNING id, v) SELECT n, t.*, (SELECT sum(v) FROM t), (SELECT id FROM t WHERE u = 'a') FROM w JOIN t ON id = k ORDER BY k;
--> n int4 | id int4 | v int4 | u text | sum int8 | id int4
--> 12 | 1 | 11 | a | 61 | 1
--> 21 | 2 | 20 | b | 61 | 1
--> 31 | 3 | 30 | c | 61 | 1
WITH d AS (DELETE FROM t RETURNING id), old AS (TABLE t) SELECT (SELECT count(*) FROM d), count(*) FROM old;
--> count int8 | count int8
--> 3 | 3
TABLE t;
--> id int4 | v int4 | u text
ROLLBACK;
--> ROLLBACK
WITH i AS (INSERT INTO t VALUES (4, 40) RETURNING id) UPDATE t SET v = 0 WHERE id IN (TABLE i);
--> UPDATE 0
WITH i AS (INSERT INTO t VALUES (5, 50) RETURNING id) SELECT t.id FROM t, i WHERE t.id = 5 FOR UPDATE OF t;
--> id int4
WITH i AS (INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING RETURNING id) SELECT id FROM i UNION ALL SELECT id FROM t WHERE id = 1;
--> id int4
--> 1

-- Each write runs once, and to its end.
WITH i AS (INSERT INTO log (id) SELECT id FROM t RETURNING 1) SELECT * FROM i a, i b LIMIT 1;
--> ?column? int4 | ?column? int4
--> 1 | 1
WITH i AS (INSERT INTO log (id) VALUES (0) RETURNING 1) SELECT * FROM i LIMIT 0;
--> ?column? int4
WITH a AS (INSERT INTO log (id) VALUES (-1)), b AS (INSERT INTO log (id) VALUES (-2)) INSERT INTO log (id) VALUES (-3);
--> INSERT 0 1
SELECT n, id FROM log WHERE id <= 0 ORDER BY n;
--> n int4 | id int4
--> 6 | 0
--> 7 | -3
--> 8 | -2
--> 9 | -1
WITH d AS (DELETE FROM t WHERE id > 3 RETURNING id) INSERT INTO log (id) SELECT max(id) FROM d RETURNING n, id;
--> n int4 | id int4
--> 10 | 5
WITH d AS (WITH k AS (SELECT 5 AS id) DELETE FROM log USING k WHERE log.id = k.id RETURNING 'x') TABLE d;
--> ?column? text
--> x
--> x
WITH d AS (DELETE FROM log) SELECT 1 / (id - 3) FROM t;
--> ERROR 22012
WITH d AS (DELETE FROM log) SELECT count(*) FROM log;
--> count int8
--> 8

-- A row is changed once.
WITH w AS (UPDATE t SET v = 1 WHERE id = 1 RETURNING id) UPDATE t SET v = 2 WHERE id >= (TABLE w);
--> UPDATE 2
WITH w AS (UPDATE t SET v = 3) DELETE FROM t WHERE id = 3;
--> DELETE 1
WITH w AS (DELETE FROM t WHERE id = 1) UPDATE t SET id = 7 WHERE id = 1;
--> UPDATE 1
WITH w AS (UPDATE t SET v = 4 WHERE id = 2 RETURNING id) INSERT INTO t SELECT id FROM w ON CONFLICT (id) DO UPDATE SET v = 5;
--> ERROR 21000
WITH d AS (DELETE FROM t WHERE id = 2) INSERT INTO t VALUES (2);
--> ERROR 23505
WITH d AS (DELETE FROM t WHERE id = 2 RETURNING *) INSERT INTO t SELECT id, v + 1, u FROM d;
--> INSERT 0 1
WITH i AS (INSERT INTO t VALUES (8, 0, 'z')) INSERT INTO t VALUES (9, 0, 'z');
--> ERROR 23505
SELECT * FROM t ORDER BY id;
--> id int4 | v int4 | u text
--> 2 | 4 | b
--> 7 | 3 | a

-- Foreign keys are checked at the end.
WITH c AS (INSERT INTO log (t) VALUES (8) RETURNING t) INSERT INTO t SELECT t FROM c;
--> INSERT 0 1
WITH c AS (INSERT INTO log (t) VALUES (9)) SELECT 1;
--> ERROR 23503
WITH p AS (DELETE FROM t WHERE id = 8) SELECT 1;
--> ERROR 23503
WITH p AS (DELETE FROM t WHERE id = 2 RETURNING id) INSERT INTO log (t) TABLE p;
--> ERROR 23503
WITH p AS (DELETE FROM t WHERE id = 8 RETURNING id) DELETE FROM log WHERE t IN (TABLE p);
--> DELETE 1

PREPARE bump AS WITH w AS (UPDATE t SET v = v + $2 WHERE id = 2 RETURNING v) SELECT v + $1 FROM w;
--> PREPARE
EXECUTE bump (100, 1);
--> ?column? int4
--> 105
EXECUTE bump (200, 2);
--> ?column? int4
--> 207
WITH RECURSIVE r (n) AS (VALUES (20) UNION SELECT n + 1 FROM r WHERE n < 25), i AS (INSERT INTO t SELECT n, 0 FROM r RETURNING id) SELECT sum(id) FROM i;
--> sum int8
--> 135

-- A queue's locking query runs once, and no outer condition moves into it.
CREATE SEQUENCE taken;
--> CREATE SEQUENCE
WITH j AS (SELECT id, nextval('taken') FROM t WHERE v = 0 ORDER BY id FOR UPDATE SKIP LOCKED LIMIT 2) UPDATE t SET v = 1 FROM j WHERE t.id = j.id AND j.id > 20 RETURNING t.id;
--> id int4
--> 21
UPDATE t SET v = 1 WHERE id > 20 AND id IN (SELECT id + 0 * nextval('taken') FROM t WHERE v = 0 ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED) RETURNING id;
--> id int4
--> 22
SELECT currval('taken');
--> currval int8
--> 4
WITH j AS (SELECT id FROM t WHERE v = 0 ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED), d AS (DELETE FROM t USING j WHERE t.id = j.id RETURNING t.id) SELECT * FROM d JOIN j USING (id) ORDER BY id;
--> id int4
--> 20
--> 23

-- Refusals.
WITH d AS (DELETE FROM t) TABLE d;
--> ERROR 0A000
WITH d (a, b) AS (DELETE FROM t RETURNING id) TABLE d;
--> ERROR 42P10
WITH RECURSIVE i AS (INSERT INTO t SELECT id FROM i RETURNING id) TABLE i;
--> ERROR 42P19
SELECT * FROM (WITH d AS (DELETE FROM t RETURNING id) TABLE d) q;
--> ERROR 0A000
WITH a AS (WITH d AS (DELETE FROM t) DELETE FROM log) SELECT 1;
--> ERROR 0A000
INSERT INTO log (id) WITH d AS (DELETE FROM t RETURNING id) TABLE d;
--> ERROR 0A000
CREATE VIEW w AS WITH d AS (DELETE FROM t RETURNING id) TABLE d;
--> ERROR 0A000
CREATE MATERIALIZED VIEW w AS WITH d AS (DELETE FROM t RETURNING id) TABLE d;
--> ERROR 0A000
DECLARE c CURSOR WITH HOLD FOR WITH d AS (DELETE FROM t RETURNING id) TABLE d;
--> ERROR 0A000
BEGIN READ ONLY;
--> BEGIN
WITH d AS (DELETE FROM t) SELECT 1;
--> ERROR 25006
ROLLBACK;
--> ROLLBACK
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
WITH d AS (DELETE FROM t RETURNING id) SELECT count(*) FROM d JOIN t USING (id);
--> count int8
--> 6
COMMIT;
--> COMMIT
CREATE TABLE moved AS WITH d AS (DELETE FROM t RETURNING id) TABLE d;
--> SELECT 0
