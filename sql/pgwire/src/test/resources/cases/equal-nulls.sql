CREATE TABLE t (id int PRIMARY KEY, a int, b text, UNIQUE NULLS NOT DISTINCT (a, b));
--> CREATE TABLE
INSERT INTO t VALUES (1, NULL, NULL), (2, 1, NULL), (3, NULL, 'x');
--> INSERT 0 3
INSERT INTO t VALUES (4, NULL, NULL);
--> ERROR 23505
UPDATE t SET b = NULL WHERE id = 3;
--> ERROR 23505
INSERT INTO t VALUES (4, 1, NULL) ON CONFLICT (a, b) DO UPDATE SET b = 'y' RETURNING *;
--> id int4 | a int4 | b text
--> 2 | 1 | y
INSERT INTO t VALUES (4, 1, NULL);
--> INSERT 0 1
SELECT id FROM t WHERE a IS NULL;
--> id int4
--> 1
--> 3
SELECT id FROM t WHERE a IS NULL AND b IS NULL;
--> id int4
--> 1
SELECT id FROM t ORDER BY a, b LIMIT 3;
--> id int4
--> 2
--> 4
--> 3
CREATE UNIQUE INDEX lowered ON t (lower(b)) NULLS NOT DISTINCT;
--> ERROR 23505
CREATE UNIQUE INDEX lowered ON t (lower(b)) NULLS NOT DISTINCT WHERE id > 1;
--> CREATE INDEX
ALTER TABLE t ALTER a TYPE bigint;
--> ALTER TABLE
REINDEX TABLE t;
--> REINDEX
INSERT INTO t VALUES (5, 5, NULL);
--> ERROR 23505
INSERT INTO t VALUES (0, NULL, 'x');
--> ERROR 23505
SELECT pg_get_indexdef(indexrelid), indnullsnotdistinct FROM pg_index WHERE indrelid = 't'::regclass;
--> pg_get_indexdef text | indnullsnotdistinct bool
--> CREATE UNIQUE INDEX lowered ON public.t USING btree (lower(b)) NULLS NOT DISTINCT WHERE (id > 1) | t
--> CREATE UNIQUE INDEX t_a_b_key ON public.t USING btree (a, b) NULLS NOT DISTINCT | t
--> CREATE UNIQUE INDEX t_pkey ON public.t USING btree (id) | f
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 't_a_b_key';
--> pg_get_constraintdef text
--> UNIQUE NULLS NOT DISTINCT (a, b)
ALTER TABLE t ADD c int UNIQUE NULLS NOT DISTINCT;
--> ERROR 23505
CREATE TABLE d (id int PRIMARY KEY, n int UNIQUE NULLS NOT DISTINCT DEFERRABLE);
--> CREATE TABLE
INSERT INTO d VALUES (1, NULL), (2, 1);
--> INSERT 0 2
UPDATE d SET n = nullif(id, 2);
--> UPDATE 2
UPDATE d SET n = NULL;
--> ERROR 23505
