SELECT g AS id, g % 3 AS k, nullif(g * g, 16) AS n INTO t FROM generate_series(1, 9) g;
--> SELECT 9
ALTER TABLE t ADD PRIMARY KEY (id);
--> ALTER TABLE
WITH one AS (SELECT 1 AS a) SELECT a INTO TEMP TABLE pair FROM one UNION SELECT 2;
--> SELECT 2
TABLE pair;
--> a int4
--> 1
--> 2
SELECT * FROM (SELECT 1 INTO x) s;
--> ERROR 42601
INSERT INTO pair SELECT 1 INTO x;
--> ERROR 42601
CREATE TABLE leader (a int, b int, CHECK (num_nonnulls(a, b) = 1));
--> CREATE TABLE
INSERT INTO leader VALUES (1, 2);
--> ERROR 23514
-- WITHIN GROUP.
SELECT k, percentile_cont(0.3) WITHIN GROUP (ORDER BY n), percentile_disc(0.5) WITHIN GROUP (ORDER BY n DESC) FROM t GROUP BY k;
--> k int4 | percentile_cont float8 | percentile_disc int4
--> 0 | 25.2 | 36
--> 1 | 15.399999999999999 | 49
--> 2 | 16.6 | 25
SELECT percentile_cont(ARRAY[0, 0.5, NULL, 1]) WITHIN GROUP (ORDER BY n * interval '1 day'), percentile_disc(ARRAY[0, 1]) WITHIN GROUP (ORDER BY n::text) FROM t;
--> percentile_cont _interval | percentile_disc _text
--> {"1 day","30 days 12:00:00",NULL,"81 days"} | {1,9}
SELECT mode() WITHIN GROUP (ORDER BY k DESC) FILTER (WHERE id <> 2), percentile_cont(0.5) WITHIN GROUP (ORDER BY n) FILTER (WHERE false) FROM t;
--> mode int4 | percentile_cont float8
--> 1 | NULL
SELECT percentile_cont(2) WITHIN GROUP (ORDER BY n) FROM t;
--> ERROR 22003
SELECT percentile_cont(0.5, n) FROM t;
--> ERROR 42809
SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY n) OVER () FROM t;
--> ERROR 0A000
-- Locks over other items than tables.
CREATE VIEW odd AS SELECT id, n + 1 AS m, 'x' AS c FROM t WHERE id % 2 = 1;
--> CREATE VIEW
SELECT * FROM odd WHERE id = 3 FOR UPDATE;
--> id int4 | m int4 | c text
--> 3 | 10 | x
SELECT to_json(o), s.c FROM odd o LEFT JOIN (SELECT 1 AS id, 'y' AS c) s USING (id) ORDER BY m LIMIT 2 FOR UPDATE OF o;
--> to_json json | c text
--> {"id":1,"m":2,"c":"x"} | y
--> {"id":3,"m":10,"c":"x"} | NULL
SELECT * FROM (SELECT id FROM t ORDER BY id LIMIT 2) s JOIN t USING (id) FOR UPDATE SKIP LOCKED;
--> id int4 | k int4 | n int4
--> 1 | 1 | 1
--> 2 | 2 | 4
WITH w AS (SELECT max(id) AS id FROM t) SELECT t.n FROM t, w, unnest(ARRAY[0, 1]) u WHERE t.id = w.id - u FOR UPDATE;
--> n int4
--> 64
--> 81
SELECT * FROM (SELECT max(id) FROM t) s FOR UPDATE OF s;
--> ERROR 0A000
-- Whole rows.
SELECT v.*, (t.*)::text FROM t, LATERAL (VALUES (t.*)) v WHERE id = 2;
--> column1 int4 | column2 int4 | column3 int4 | t text
--> 2 | 2 | 4 | (2,2,4)
-- A view needs the key by which it groups.
CREATE VIEW grouped AS SELECT id, n FROM t GROUP BY id;
--> CREATE VIEW
ALTER TABLE t DROP CONSTRAINT t_pkey;
--> ERROR 2BP01
ALTER TABLE t DROP CONSTRAINT t_pkey CASCADE;
--> ALTER TABLE
SELECT to_regclass('grouped'), to_regclass('odd');
--> to_regclass regclass | to_regclass regclass
--> NULL | odd
ALTER TABLE leader ADD UNIQUE (a), ADD FOREIGN KEY (b) REFERENCES leader (a);
--> ALTER TABLE
CREATE TABLE o (a int) WITH (oids = true);
--> ERROR 0A000
BEGIN;
--> BEGIN
SAVEPOINT s;
--> SAVEPOINT
SET TRANSACTION READ ONLY;
--> SET
RELEASE s;
--> RELEASE
INSERT INTO leader VALUES (1);
--> INSERT 0 1
ROLLBACK;
--> ROLLBACK
-- Functions.
SELECT timestamptz(date '2024-05-06', time '07:08'), num_nulls(1, NULL), json_object('{a,1,b,NULL}'), jsonb_object('{a}', '{1}');
--> timestamptz timestamptz | num_nulls int4 | json_object json | jsonb_object jsonb
--> 2024-05-06 07:08:00+00 | 1 | {"a" : "1", "b" : null} | {"a": "1"}
SELECT json_object('{a}');
--> ERROR 2202E
SET statement_timeout = 50;
--> SET
SELECT pg_sleep(60);
--> ERROR 57014
RESET statement_timeout;
--> RESET
-- A restore fills materialized views after it has created all of them.
CREATE MATERIALIZED VIEW first AS SELECT 1 AS a WITH NO DATA;
--> CREATE MATERIALIZED VIEW
CREATE MATERIALIZED VIEW second AS TABLE first WITH NO DATA;
--> CREATE MATERIALIZED VIEW
REFRESH MATERIALIZED VIEW second;
--> ERROR 55000
CREATE SEQUENCE s CACHE 0;
--> ERROR 22023
-- An index that was built beside writers becomes a constraint.
CREATE UNIQUE INDEX CONCURRENTLY built ON t (id);
--> CREATE INDEX
CREATE UNIQUE INDEX part ON t (id) WHERE k = 0;
--> CREATE INDEX
ALTER TABLE t ADD UNIQUE USING INDEX part;
--> ERROR 42809
ALTER TABLE t ADD CONSTRAINT one_id UNIQUE USING INDEX built;
--> ALTER TABLE
ALTER TABLE t ADD UNIQUE USING INDEX built;
--> ERROR 42704
ALTER TABLE t ADD UNIQUE USING INDEX one_id;
--> ERROR 55000
INSERT INTO t VALUES (1) ON CONFLICT ON CONSTRAINT one_id DO NOTHING;
--> INSERT 0 0
SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass;
--> conname name | pg_get_constraintdef text
--> one_id | UNIQUE (id)
