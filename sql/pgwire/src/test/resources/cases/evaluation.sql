-- What is computed when, and how often.
CREATE TABLE t (id int PRIMARY KEY, k int);
--> CREATE TABLE
INSERT INTO t VALUES (1, 1), (2, 1), (3, 2), (4, NULL);
--> INSERT 0 4
CREATE SEQUENCE s;
--> CREATE SEQUENCE
-- A subquery in FROM gives each outer row the same rows.
SELECT count(*), count(DISTINCT x) FROM (VALUES (1), (2), (3)) a (n), (SELECT * FROM (VALUES (1), (2), (3)) v (x) WHERE nextval('s') = 1) b;
--> count int8 | count int8
--> 3 | 1
CREATE TABLE sampled (a bigint DEFAULT nullif(nextval('s'), 0));
--> CREATE TABLE
--! ERROR 0A000
-- One row computes its defaults in the order of the columns; several rows after their values.
CREATE TABLE chain (id serial PRIMARY KEY, parent bigint);
--> CREATE TABLE
INSERT INTO chain (parent) VALUES (currval('chain_id_seq')) RETURNING *;
--> id int4 | parent int8
--> 1 | 1
INSERT INTO chain (parent) VALUES (currval('chain_id_seq')), (currval('chain_id_seq')) RETURNING *;
--> id int4 | parent int8
--> 2 | 1
--> 3 | 2
-- Conditions above outer joins, sorts and DISTINCT.
SELECT a.id, b.id FROM t a LEFT JOIN t b ON b.k = a.id WHERE b.id > 1;
--> id int4 | id int4
--> 1 | 2
--> 2 | 3
SELECT a.id, b.id FROM t a LEFT JOIN t b ON b.k = a.id WHERE coalesce(b.id, 9) > 1;
--> id int4 | id int4
--> 1 | 2
--> 2 | 3
--> 3 | NULL
--> 4 | NULL
SELECT a.id, b.id, c.id FROM t a LEFT JOIN t b ON b.k = a.id JOIN t c ON c.k = b.id;
--> id int4 | id int4 | id int4
--> 1 | 1 | 1
--> 1 | 1 | 2
--> 1 | 2 | 3
SELECT * FROM (SELECT DISTINCT ON (k) * FROM t ORDER BY k, id) q WHERE id > 1 AND k > 0;
--> id int4 | k int4
--> 3 | 2
SELECT * FROM (SELECT * FROM t ORDER BY id LIMIT 2) q WHERE id > 1;
--> id int4 | k int4
--> 2 | 1
-- Subqueries that lock.
BEGIN READ ONLY;
--> BEGIN
SELECT (SELECT id FROM t WHERE id = 1 FOR UPDATE);
--> ERROR 25006
ROLLBACK;
--> ROLLBACK
BEGIN READ ONLY;
--> BEGIN
WITH locked AS (SELECT * FROM t FOR UPDATE) SELECT count(*) FROM locked a, locked b;
--> ERROR 25006
ROLLBACK;
--> ROLLBACK
-- A statement does not see what it writes.
INSERT INTO t VALUES (2, 0), (20, 0) ON CONFLICT (id) DO UPDATE SET id = 20;
--> ERROR 21000
INSERT INTO t VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET k = (SELECT max(k) FROM t) RETURNING *;
--> id int4 | k int4
--> 1 | 2
INSERT INTO t VALUES (10, 100), (1, 0) ON CONFLICT (id) DO UPDATE SET k = (SELECT max(k) FROM t) RETURNING *;
--> id int4 | k int4
--> 1 | 2
--> 10 | 100
--! ERROR 0A000
-- The column of a subquery.
SELECT (SELECT * FROM (SELECT 1 AS one) q);
--> one int4
--> 1
SELECT (SELECT FROM t LIMIT 1);
--> ERROR 42601
