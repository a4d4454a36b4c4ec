-- Rare forms of queries, in which it is easy to differ from PostgreSQL.
CREATE TABLE t (id int PRIMARY KEY, n int);
INSERT INTO t VALUES (1, 0), (2, 5);
-- Parts that constants make irrelevant raise no errors.
SELECT id, 1 / n + NULL, 1 / n > 0 OR true FROM t;
SELECT id FROM t WHERE NOT 1 / n <= NULL OR id = 1;
SELECT id FROM t WHERE NOT n + 1 NOT BETWEEN 1 / n AND NULL;
SELECT id FROM t WHERE 1 / n = 0 AND 1 = 0;
SELECT id, n > 0 AND NULL, NOT (n > 0 OR NULL) FROM t WHERE (n > 0 AND NULL) IS NULL;
SELECT a.id, b.id FROM t a LEFT JOIN t b ON 1 = 0;
SELECT count(*) FROM t WHERE false;
UPDATE t SET n = 1 WHERE id = 1 AND 1 = 1 RETURNING *;
DELETE FROM t WHERE 1 = 0;
-- Subscripts
SELECT ('1'::jsonb)[0], ('[1, 2]'::jsonb)['1'], ('{"0": [3]}'::jsonb)[0][-1], ('{}'::jsonb)[NULL];
SELECT ('[1]'::jsonb)[0.0];
SELECT (ARRAY[1])[1][1];
--! ERROR 0A000
-- Functions in the wrong place
SELECT CASE WHEN n > 0 THEN generate_series(1, 3) END FROM t;
SELECT coalesce(n, generate_series(1, 3)) FROM t;
SELECT DISTINCT ON (id) id, generate_series(1, 2) FROM t ORDER BY id;
--! ERROR 0A000
SELECT unknown_sum(DISTINCT n) FROM t;
SELECT unknown_sum(n) OVER () FROM t;
SELECT abs(n) OVER () FROM t;
SELECT FROM t WHERE sum(n) > 0;
SELECT max(n) FROM t a HAVING EXISTS (SELECT FROM t b WHERE b.n = max(a.n));
--! ERROR 0A000
SELECT NULL::t;
--! ERROR 0A000
