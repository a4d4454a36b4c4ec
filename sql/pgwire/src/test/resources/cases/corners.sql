-- Rare forms of queries, in which it is easy to differ from PostgreSQL.
CREATE TABLE t (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO t VALUES (1, 0), (2, 5);
--> INSERT 0 2
-- Parts that constants make irrelevant raise no errors.
SELECT id, 1 / n + NULL, 1 / n > 0 OR true FROM t;
--> id int4 | ?column? int4 | ?column? bool
--> 1 | NULL | t
--> 2 | NULL | t
SELECT id FROM t WHERE NOT 1 / n <= NULL OR id = 1;
--> id int4
--> 1
SELECT id FROM t WHERE NOT n + 1 NOT BETWEEN 1 / n AND NULL;
--> id int4
SELECT id FROM t WHERE 1 / n = 0 AND 1 = 0;
--> id int4
SELECT id, n > 0 AND NULL, NOT (n > 0 OR NULL) FROM t WHERE (n > 0 AND NULL) IS NULL;
--> id int4 | ?column? bool | ?column? bool
--> 2 | NULL | f
SELECT a.id, b.id FROM t a LEFT JOIN t b ON 1 = 0;
--> id int4 | id int4
--> 1 | NULL
--> 2 | NULL
SELECT count(*) FROM t WHERE false;
--> count int8
--> 0
UPDATE t SET n = 1 WHERE id = 1 AND 1 = 1 RETURNING *;
--> id int4 | n int4
--> 1 | 1
DELETE FROM t WHERE 1 = 0;
--> DELETE 0
-- Subscripts
SELECT ('1'::jsonb)[0], ('[1, 2]'::jsonb)['1'], ('{"0": [3]}'::jsonb)[0][-1], ('{}'::jsonb)[NULL];
--> jsonb jsonb | jsonb jsonb | jsonb jsonb | jsonb jsonb
--> NULL | 2 | 3 | NULL
SELECT ('[1]'::jsonb)[0.0];
--> ERROR 42804
SELECT (ARRAY[1])[1][1];
--> array int4
--> NULL
--! ERROR 0A000
-- Functions in the wrong place
SELECT CASE WHEN n > 0 THEN generate_series(1, 3) END FROM t;
--> ERROR 0A000
SELECT coalesce(n, generate_series(1, 3)) FROM t;
--> ERROR 0A000
SELECT DISTINCT ON (id) id, generate_series(1, 2) FROM t ORDER BY id;
--> id int4 | generate_series int4
--> 1 | 1
--> 1 | 2
--> 2 | 1
--> 2 | 2
--! ERROR 0A000
SELECT unknown_sum(DISTINCT n) FROM t;
--> ERROR 42883
SELECT unknown_sum(n) OVER () FROM t;
--> ERROR 42883
SELECT abs(n) OVER () FROM t;
--> ERROR 42809
SELECT FROM t WHERE sum(n) > 0;
--> ERROR 42803
SELECT max(n) FROM t a HAVING EXISTS (SELECT FROM t b WHERE b.n = max(a.n));
--> max int4
--> 5
SELECT NULL::t;
--> t other
--> NULL
-- A qualifier is no column, even if columns have its name.
SELECT n.id FROM t n, t other GROUP BY n.id;
--> id int4
--> 1
--> 2
