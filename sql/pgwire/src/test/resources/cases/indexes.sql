CREATE TYPE state AS ENUM ('new', 'open', 'done');
--> CREATE TYPE
CREATE TABLE t (id int PRIMARY KEY, email varchar(40), n bigint, gone boolean, s state, j jsonb, c char(3), at timestamptz);
--> CREATE TABLE
INSERT INTO t VALUES (1, 'Ada@x', 1, false, 'new', '{"k": 1}'), (2, 'ada@x', 0, true, 'done', '{"k": 2}'), (3, NULL, NULL, NULL, NULL, NULL);
--> INSERT 0 3
CREATE UNIQUE INDEX ON t (lower(email));
--> ERROR 23505
CREATE UNIQUE INDEX live ON t (lower(email)) WHERE NOT gone;
--> CREATE INDEX
CREATE INDEX ON t ((10 / n));
--> ERROR 22012
CREATE INDEX ON t ((10 / n) DESC, (n + 1), abs(n) NULLS FIRST) WHERE n <> 0;
--> CREATE INDEX
CREATE UNIQUE INDEX ON t ((j ->> 'k'));
--> CREATE INDEX
CREATE UNIQUE INDEX pending ON t (n) INCLUDE (j, email) WHERE s IN ('new', 'open');
--> CREATE INDEX
CREATE INDEX patterns ON t (email varchar_pattern_ops, (upper(email)) text_pattern_ops DESC, c bpchar_pattern_ops, ((n)) int8_ops, email varchar_ops);
--> CREATE INDEX
CREATE INDEX CONCURRENTLY ON t (coalesce(id, 0), (n::text)) WHERE at IS NULL;
--> CREATE INDEX
SELECT indexdef FROM pg_indexes WHERE tablename = 't' ORDER BY indexname;
--> indexdef text
--> CREATE UNIQUE INDEX live ON public.t USING btree (lower((email)::text)) WHERE (NOT gone)
--> CREATE INDEX patterns ON public.t USING btree (email varchar_pattern_ops, upper((email)::text) text_pattern_ops DESC, c bpchar_pattern_ops, n, email varchar_ops)
--> CREATE UNIQUE INDEX pending ON public.t USING btree (n) INCLUDE (j, email) WHERE (s = ANY (ARRAY['new'::state, 'open'::state]))
--> CREATE INDEX t_coalesce_n_idx ON public.t USING btree (COALESCE(id, 0), ((n)::text)) WHERE (at IS NULL)
--> CREATE INDEX t_expr_expr1_abs_idx ON public.t USING btree (((10 / n)) DESC, ((n + 1)), abs(n) NULLS FIRST) WHERE (n <> 0)
--> CREATE UNIQUE INDEX t_expr_idx ON public.t USING btree (((j ->> 'k'::text)))
--> CREATE UNIQUE INDEX t_pkey ON public.t USING btree (id)
SELECT pg_get_indexdef(indexrelid, 0, true), pg_get_indexdef(indexrelid, 2, true) FROM pg_index WHERE indrelid = 't'::regclass ORDER BY 1;
--> pg_get_indexdef text | pg_get_indexdef text
--> CREATE INDEX patterns ON t USING btree (email varchar_pattern_ops, upper(email::text) text_pattern_ops DESC, c bpchar_pattern_ops, n, email varchar_ops) | upper(email::text)
--> CREATE INDEX t_coalesce_n_idx ON t USING btree (COALESCE(id, 0), (n::text)) WHERE at IS NULL | (n::text)
--> CREATE INDEX t_expr_expr1_abs_idx ON t USING btree ((10 / n) DESC, (n + 1), abs(n) NULLS FIRST) WHERE n <> 0 | (n + 1)
--> CREATE UNIQUE INDEX live ON t USING btree (lower(email::text)) WHERE NOT gone | ''
--> CREATE UNIQUE INDEX pending ON t USING btree (n) INCLUDE (j, email) WHERE s = ANY (ARRAY['new'::state, 'open'::state]) | j
--> CREATE UNIQUE INDEX t_expr_idx ON t USING btree ((j ->> 'k'::text)) | ''
--> CREATE UNIQUE INDEX t_pkey ON t USING btree (id) | ''
SELECT indnatts, indnkeyatts, indkey, indclass, indoption, pg_get_expr(indexprs, indrelid), pg_get_expr(indexprs, indrelid, true), pg_get_expr(indpred, indrelid, true) FROM pg_index WHERE indrelid = 't'::regclass ORDER BY indexrelid::regclass::text;
--> indnatts int2 | indnkeyatts int2 | indkey int2vector | indclass oidvector | indoption int2vector | pg_get_expr text | pg_get_expr text | pg_get_expr text
--> 1 | 1 | 0 | 3126 | 0 | lower((email)::text) | lower(email::text) | NOT gone
--> 5 | 5 | 2 0 7 3 2 | 4218 4217 4219 3124 10044 | 0 3 0 0 0 | upper((email)::text) | upper(email::text) | NULL
--> 3 | 1 | 3 6 2 | 3124 | 0 | NULL | NULL | s = ANY (ARRAY['new'::state, 'open'::state])
--> 2 | 2 | 0 0 | 1978 3126 | 0 0 | COALESCE(id, 0), (n)::text | COALESCE(id, 0), n::text | at IS NULL
--> 3 | 3 | 0 0 0 | 3124 3124 3124 | 3 0 2 | (10 / n), (n + 1), abs(n) | 10 / n, n + 1, abs(n) | n <> 0
--> 1 | 1 | 0 | 3126 | 0 | (j ->> 'k'::text) | j ->> 'k'::text | NULL
--> 1 | 1 | 1 | 1978 | 0 | NULL | NULL | NULL
SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid IN ('pending'::regclass, 't_expr_expr1_abs_idx'::regclass) ORDER BY 1;
--> attname name | format_type text
--> abs | bigint
--> email | character varying(40)
--> expr | bigint
--> expr1 | bigint
--> j | jsonb
--> n | bigint
INSERT INTO t VALUES (4, 'ADA@x', 4, false);
--> ERROR 23505
INSERT INTO t VALUES (4, 'ADA@x', 4, NULL);
--> INSERT 0 1
UPDATE t SET gone = false WHERE id = 2;
--> ERROR 23505
UPDATE t SET gone = true WHERE id = 1;
--> UPDATE 1
UPDATE t SET gone = false WHERE id = 2;
--> UPDATE 1
UPDATE t SET j = '{"k": 1.0}' WHERE id = 1;
--> UPDATE 1
UPDATE t SET j = '{"k": 1.0}' WHERE id = 4;
--> ERROR 23505
UPDATE t SET j = '{"k": 1}' WHERE id = 4;
--> UPDATE 1
SELECT id FROM t WHERE lower(email) = 'ada@x' ORDER BY id;
--> id int4
--> 1
--> 2
--> 4
SELECT id FROM t WHERE lower(email) = 'ada@x' AND gone = false;
--> id int4
--> 2
SELECT n, j, email FROM t WHERE n = 1 AND s = 'new';
--> n int8 | j jsonb | email character varying(40)
--> 1 | {"k": 1.0} | Ada@x
SELECT id FROM t WHERE n = 0;
--> id int4
--> 2
SELECT id FROM t WHERE email LIKE 'A%' ORDER BY email DESC LIMIT 2;
--> id int4
--> 1
--> 4
INSERT INTO t VALUES (5, 'aDa@x', 5, false) ON CONFLICT (lower(email)) DO NOTHING;
--> ERROR 42P10
INSERT INTO t VALUES (5, 'aDa@x', 5, false) ON CONFLICT (upper(email)) WHERE NOT gone DO NOTHING;
--> ERROR 42P10
INSERT INTO t VALUES (5, 'aDa@x', 5, false) ON CONFLICT (lower(email)) WHERE gone = false AND n > 0 DO UPDATE SET n = excluded.n RETURNING id, n;
--> id int4 | n int8
--> 2 | 5
INSERT INTO t VALUES (5, 'aDa@x', 5, true) ON CONFLICT ((lower(email))) WHERE NOT gone DO UPDATE SET n = 0 RETURNING id, n;
--> id int4 | n int8
--> 5 | 5
INSERT INTO t VALUES (6, 'aDa@x', 6, false) ON CONFLICT DO NOTHING;
--> INSERT 0 0
INSERT INTO t (id, n, s) VALUES (6, 1, 'open') ON CONFLICT (n) WHERE s = 'open' DO NOTHING;
--> INSERT 0 0
INSERT INTO t (id, n, s) VALUES (6, 1, 'open') ON CONFLICT (n) WHERE s IN ('open', 'done') DO NOTHING;
--> ERROR 42P10
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) WHERE gone DO NOTHING;
--> INSERT 0 0
INSERT INTO t (id) VALUES (1) ON CONFLICT (id DESC) DO NOTHING;
--> ERROR 42P10
CREATE INDEX ON t ((random()));
--> ERROR 42P17
CREATE INDEX ON t (id) WHERE at < now();
--> ERROR 42P17
CREATE INDEX ON t ((at::date));
--> ERROR 42P17
CREATE INDEX ON t (date(at));
--> ERROR 42P17
CREATE INDEX ON t (date_trunc('day', at));
--> ERROR 42P17
CREATE INDEX ON t ((at + interval '1 day'));
--> ERROR 42P17
CREATE INDEX ON t ((email || at));
--> ERROR 42P17
CREATE INDEX ON t ((email::date));
--> ERROR 42P17
CREATE INDEX ON t ((s::text));
--> ERROR 42P17
CREATE INDEX ON t (concat(email, c));
--> ERROR 42P17
CREATE INDEX ON t (id) WHERE email = current_user;
--> ERROR 42P17
CREATE INDEX ON t (id) WHERE n IN (SELECT 1);
--> ERROR 0A000
CREATE INDEX ON t (sum(n));
--> ERROR 42803
CREATE INDEX ON t (generate_series(1, n));
--> ERROR 0A000
CREATE INDEX ON t (id) WHERE n;
--> ERROR 42804
CREATE INDEX ON t (id) INCLUDE (missing);
--> ERROR 42703
CREATE INDEX ON t (n text_pattern_ops);
--> ERROR 42804
CREATE INDEX ON t (n missing_ops);
--> ERROR 42704
CREATE INDEX days ON t (((at AT TIME ZONE 'UTC')::date), (email || n), extract(year FROM at AT TIME ZONE 'UTC')) WHERE at > '2020-01-01 00:00+00';
--> CREATE INDEX
UPDATE t SET at = '2021-01-01 00:00+00';
--> UPDATE 5
DROP INDEX days;
--> DROP INDEX
CREATE TABLE child (n bigint REFERENCES t (n));
--> ERROR 42830
ALTER TABLE t RENAME email TO "Mail";
--> ALTER TABLE
ALTER TYPE state RENAME TO phase;
--> ALTER TYPE
ALTER TABLE t ALTER "Mail" TYPE text;
--> ALTER TABLE
ALTER TABLE t ALTER n TYPE text;
--> ERROR 42883
ALTER TABLE t ALTER gone TYPE int USING 1;
--> ERROR 42804
ALTER TABLE t ALTER c TYPE int USING 1;
--> ERROR 42804
COMMENT ON INDEX live IS 'kept';
--> COMMENT
REINDEX INDEX live;
--> REINDEX
REINDEX TABLE CONCURRENTLY t;
--> REINDEX
REINDEX SCHEMA public;
--> REINDEX
REINDEX INDEX t;
--> ERROR 42809
SELECT indexdef, obj_description(indexname::text::regclass, 'pg_class') FROM pg_indexes WHERE tablename = 't' ORDER BY indexname;
--> indexdef text | obj_description text
--> CREATE UNIQUE INDEX live ON public.t USING btree (lower("Mail")) WHERE (NOT gone) | kept
--> CREATE INDEX patterns ON public.t USING btree ("Mail" varchar_pattern_ops, upper("Mail") text_pattern_ops DESC, c bpchar_pattern_ops, n, "Mail" varchar_ops) | NULL
--> CREATE UNIQUE INDEX pending ON public.t USING btree (n) INCLUDE (j, "Mail") WHERE (s = ANY (ARRAY['new'::phase, 'open'::phase])) | NULL
--> CREATE INDEX t_coalesce_n_idx ON public.t USING btree (COALESCE(id, 0), ((n)::text)) WHERE (at IS NULL) | NULL
--> CREATE INDEX t_expr_expr1_abs_idx ON public.t USING btree (((10 / n)) DESC, ((n + 1)), abs(n) NULLS FIRST) WHERE (n <> 0) | NULL
--> CREATE UNIQUE INDEX t_expr_idx ON public.t USING btree (((j ->> 'k'::text))) | NULL
--> CREATE UNIQUE INDEX t_pkey ON public.t USING btree (id) | NULL
INSERT INTO t VALUES (7, 'ADA@X', 7, false);
--> ERROR 23505
ALTER TABLE t DROP gone, DROP j;
--> ALTER TABLE
CREATE INDEX by_type ON t (id) WHERE 'new'::phase < 'done';
--> CREATE INDEX
ALTER TABLE t DROP s;
--> ALTER TABLE
DROP TYPE phase;
--> ERROR 2BP01
DROP TYPE phase CASCADE;
--> DROP TYPE
SELECT indexname FROM pg_indexes WHERE tablename = 't' ORDER BY 1;
--> indexname name
--> patterns
--> t_coalesce_n_idx
--> t_expr_expr1_abs_idx
--> t_pkey
CREATE TABLE p (a int, b int);
--> CREATE TABLE
CREATE UNIQUE INDEX ON p (a) INCLUDE (b);
--> CREATE INDEX
CREATE TABLE c (a int REFERENCES p (a) ON DELETE CASCADE, n int);
--> CREATE TABLE
CREATE UNIQUE INDEX ON c (a) WHERE n > 5;
--> CREATE INDEX
CREATE UNIQUE INDEX ON c ((n << 31)) WHERE a IS NOT NULL;
--> CREATE INDEX
INSERT INTO p VALUES (1, 1), (2, 2);
--> INSERT 0 2
INSERT INTO c VALUES (1, 1), (1, 6);
--> INSERT 0 2
INSERT INTO c VALUES (1, 7) ON CONFLICT (a) WHERE 6 <= n DO NOTHING;
--> INSERT 0 0
INSERT INTO c VALUES (1, 7) ON CONFLICT (a) WHERE n >= 5 DO NOTHING;
--> ERROR 42P10
INSERT INTO c VALUES (1, 7) ON CONFLICT (a) WHERE n = 9 OR n > 7 DO NOTHING;
--> INSERT 0 0
INSERT INTO c VALUES (1, 7) ON CONFLICT (a) WHERE n <> 5 DO NOTHING;
--> ERROR 42P10
INSERT INTO c VALUES (2, 3) ON CONFLICT ((n << 31)) WHERE a + 1 > n DO NOTHING;
--> INSERT 0 0
INSERT INTO c VALUES (2, 3) ON CONFLICT ((n << 31)) WHERE coalesce(a, 1) > 0 DO NOTHING;
--> ERROR 42P10
ALTER TABLE c ALTER n TYPE bigint;
--> ALTER TABLE
INSERT INTO c VALUES (2, 6);
--> ERROR 23505
REINDEX TABLE p;
--> REINDEX
UPDATE p SET b = 3;
--> UPDATE 2
DELETE FROM p WHERE a = 1;
--> DELETE 1
TABLE c;
--> a int4 | n int8
-- The stored texts bind to what ON CONFLICT repeats.
CREATE TABLE w (v varchar(9), n bigint, d numeric(4,1), b boolean, day date, a int[], c char(2));
--> CREATE TABLE
INSERT INTO w VALUES ('x', 1, 1, true, '2021-01-01', '{1}', 'y');
--> INSERT 0 1
CREATE UNIQUE INDEX ON w (v) WHERE v IN ('x', 'y') AND v NOT IN ('a', 'b') AND v LIKE 'x%';
--> CREATE INDEX
INSERT INTO w TABLE w ON CONFLICT (v) WHERE v IN ('x', 'y') AND v NOT IN ('a', 'b') AND v LIKE 'x%' DO NOTHING;
--> INSERT 0 0
CREATE UNIQUE INDEX ON w (n) WHERE b IS TRUE AND b IS NOT FALSE AND n IS DISTINCT FROM 2;
--> CREATE INDEX
INSERT INTO w TABLE w ON CONFLICT (n) WHERE b IS TRUE AND b IS NOT FALSE AND n IS DISTINCT FROM 2 DO NOTHING;
--> INSERT 0 0
CREATE UNIQUE INDEX ON w (coalesce(n, -1), coalesce(v, ''), nullif(d, 0)) WHERE d BETWEEN 0 AND 2.5;
--> CREATE INDEX
INSERT INTO w TABLE w ON CONFLICT (coalesce(n, -1), coalesce(v, ''), nullif(d, 0)) WHERE d BETWEEN 0 AND 2.5 DO NOTHING;
--> INSERT 0 0
CREATE UNIQUE INDEX ON w ((CASE v WHEN 'x' THEN n END), (a[1]), (v::char(3))) WHERE day >= '2020-01-01';
--> CREATE INDEX
INSERT INTO w TABLE w ON CONFLICT ((CASE v WHEN 'x' THEN n END), (a[1]), (v::char(3))) WHERE day >= '2020-01-01' DO NOTHING;
--> INSERT 0 0
CREATE UNIQUE INDEX ON w (trim(v), md5(v), left(v, 2), substring(v FROM 1 FOR 2), (-d)) WHERE c = 'y' AND n IN (1, 2);
--> CREATE INDEX
INSERT INTO w TABLE w ON CONFLICT (trim(v), md5(v), left(v, 2), substring(v FROM 1 FOR 2), (-d)) WHERE c = 'y' AND n IN (1, 2) DO NOTHING;
--> INSERT 0 0
CREATE UNIQUE INDEX ON w (date_trunc('month', day::timestamp), least(n, 5000000000)) WHERE a @> '{1}' OR NOT b;
--> CREATE INDEX
INSERT INTO w TABLE w ON CONFLICT (date_trunc('month', day::timestamp), least(n, 5000000000)) WHERE a @> '{1}' OR NOT b DO NOTHING;
--> INSERT 0 0
CREATE MATERIALIZED VIEW m AS SELECT v FROM w;
--> SELECT 1
CREATE UNIQUE INDEX ON m (upper(v));
--> CREATE INDEX
INSERT INTO w (v) VALUES ('X');
--> INSERT 0 1
REFRESH MATERIALIZED VIEW m;
--> ERROR 23505
DROP MATERIALIZED VIEW m;
--> DROP MATERIALIZED VIEW
ALTER TABLE w RENAME v TO "V";
--> ALTER TABLE
ALTER TABLE w RENAME day TO since;
--> ALTER TABLE
ALTER TABLE w ADD UNIQUE (d) DEFERRABLE, ADD PRIMARY KEY ("V");
--> ALTER TABLE
REINDEX TABLE w;
--> REINDEX
UPDATE w SET d = 1;
--> ERROR 23505
