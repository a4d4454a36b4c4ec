-- Tables, columns, views, enums and schemas.
CREATE TYPE mood AS ENUM ('sad', 'ok');
--> CREATE TYPE
CREATE TABLE every (
  b bool, s smallint, f float4, d float8, n numeric(5,2), c char(2), v varchar(3), y bytea, u uuid, day date, t time,
  ts timestamp, tz timestamptz, i interval, j json, jb jsonb, a int[], ia interval[], m mood, ms mood[]);
--> CREATE TABLE
INSERT INTO every VALUES (true, -1, 1.1, 1e300, 1.5, 'é', '', '\x00ff', '00000000-0000-0000-0000-000000000001', '0044-03-15 BC', '24:00',
  '1969-12-31 23:59:59.999999', 'infinity', '1 year -2 days 3 s', '{"a":  1}', 'null', '{1,NULL}', '{1 day}', 'ok', '{sad}');
--> INSERT 0 1
INSERT INTO every DEFAULT VALUES;
--> INSERT 0 1
SELECT * FROM every;
--> b bool | s int2 | f float4 | d float8 | n numeric(5,2) | c character(2) | v character varying(3) | y bytea | u uuid | day date | t time | ts timestamp | tz timestamptz | i interval | j json | jb jsonb | a _int4 | ia _interval | m other | ms other
--> NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL
--> t | -1 | 1.1 | 1e+300 | 1.50 | 'é ' | '' | \x00ff | 00000000-0000-0000-0000-000000000001 | 0044-03-15 BC | 24:00:00 | 1969-12-31 23:59:59.999999 | infinity | 1 year -2 days +00:00:03 | {"a":  1} | null | {1,NULL} | {"1 day"} | ok | {sad}
CREATE TABLE "Odd Name" ("Größe" int PRIMARY KEY, "Grüße" int, "1" int, sql_row_id int);
--> CREATE TABLE
CREATE TABLE "odd name" ();
--> CREATE TABLE
INSERT INTO "Odd Name" VALUES (1, 2, 3, 4) RETURNING *;
--> Größe int4 | Grüße int4 | 1 int4 | sql_row_id int4
--> 1 | 2 | 3 | 4
INSERT INTO "odd name" DEFAULT VALUES;
--> INSERT 0 1
CREATE TABLE every (a int);
--> ERROR 42P07
CREATE TABLE IF NOT EXISTS every (a int);
--> CREATE TABLE
CREATE TABLE mood (a int);
--> ERROR 42710
CREATE TABLE bad (a int, a int);
--> ERROR 42701
CREATE TABLE bad (a none);
--> ERROR 42601
CREATE TABLE bad (a record);
--> ERROR 42P16
CREATE TABLE none.bad (a int);
--> ERROR 3F000
CREATE TABLE bad (a int) WITH (none = 1);
--> ERROR 22023
DROP TABLE "Odd Name", "odd name", none;
--> ERROR 42P01
DROP TABLE IF EXISTS "Odd Name", "odd name", none, none.none;
--> DROP TABLE
DROP VIEW every;
--> ERROR 42809
DROP INDEX none;
--> ERROR 42704

-- Columns.
CREATE TABLE t (id int PRIMARY KEY, a text CHECK (a <> 'a' AND length(a) < 9)) WITH (fillfactor = 90);
--> CREATE TABLE
INSERT INTO t VALUES (1, '10'), (2, NULL);
--> INSERT 0 2
ALTER TABLE t ADD b int DEFAULT 7, ADD c text NOT NULL DEFAULT 'c', ADD IF NOT EXISTS a int;
--> ALTER TABLE
ALTER TABLE t ADD a int;
--> ERROR 42701
ALTER TABLE t ADD d int NOT NULL;
--> ERROR 23502
ALTER TABLE t ADD d int DEFAULT 1 UNIQUE;
--> ERROR 23505
ALTER TABLE t ADD d int, ADD e none;
--> ERROR 42601
ALTER TABLE t ALTER b SET DEFAULT 8;
--> ALTER TABLE
INSERT INTO t (id) VALUES (3);
--> INSERT 0 1
UPDATE t SET b = NULL WHERE id = 2;
--> UPDATE 1
SELECT * FROM t;
--> id int4 | a text | b int4 | c text
--> 1 | 10 | 7 | c
--> 2 | NULL | NULL | c
--> 3 | NULL | 8 | c
CREATE UNIQUE INDEX on_b ON t (b, id);
--> CREATE INDEX
ALTER TABLE t DROP b, ADD b text;
--> ALTER TABLE
SELECT * FROM t;
--> id int4 | a text | c text | b text
--> 1 | 10 | c | NULL
--> 2 | NULL | c | NULL
--> 3 | NULL | c | NULL
DROP INDEX on_b;
--> ERROR 42704
ALTER TABLE t RENAME a TO length;
--> ALTER TABLE
ALTER TABLE t RENAME c TO b;
--> ERROR 42701
INSERT INTO t VALUES (4, 'a');
--> ERROR 23514
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 't_a_check';
--> pg_get_constraintdef text
--> CHECK (((length <> 'a'::text) AND (length(length) < 9)))
ALTER TABLE t RENAME CONSTRAINT t_a_check TO short;
--> ALTER TABLE
ALTER TABLE t DROP CONSTRAINT short;
--> ALTER TABLE
CREATE INDEX ON t (length);
--> CREATE INDEX
ALTER TABLE t ALTER length TYPE int;
--> ERROR 42804
ALTER TABLE t ALTER length TYPE varchar(1);
--> ERROR 22001
ALTER TABLE t ALTER c TYPE int USING 1;
--> ERROR 42804
ALTER TABLE t ALTER length TYPE numeric(4,1) USING length::int + id;
--> ALTER TABLE
SELECT * FROM t WHERE length = 11;
--> id int4 | length numeric(4,1) | c text | b text
--> 1 | 11.0 | c | NULL
ALTER TABLE t ALTER id TYPE bigint, ALTER c TYPE char(2);
--> ALTER TABLE
ALTER TABLE t ALTER id TYPE int USING 1;
--> ERROR 23505
ALTER TABLE t ALTER id TYPE text;
--> ALTER TABLE
SELECT * FROM t WHERE id = '2';
--> id text | length numeric(4,1) | c character(2) | b text
--> 2 | NULL | 'c ' | NULL
ALTER TABLE t DROP id;
--> ALTER TABLE
INSERT INTO t DEFAULT VALUES;
--> INSERT 0 1
SELECT * FROM t;
--> length numeric(4,1) | c character(2) | b text
--> 11.0 | 'c ' | NULL
--> NULL | 'c ' | NULL
--> NULL | 'c ' | NULL
--> NULL | 'c ' | NULL
ALTER TABLE t DROP none;
--> ERROR 42703
ALTER TABLE IF EXISTS none DROP a;
--> ALTER TABLE
ALTER TABLE t RENAME TO every;
--> ERROR 42P07
ALTER TABLE t RENAME TO old;
--> ALTER TABLE
CREATE TABLE t AS SELECT c, length * 2 AS twice FROM old WHERE length > 0;
--> SELECT 1
CREATE TABLE empty (x) AS SELECT 1, 2 AS y WITH NO DATA;
--> CREATE TABLE AS
CREATE TABLE bad AS SELECT 1 / (2 - n) FROM generate_series(1, 3) n;
--> ERROR 22012
SELECT * FROM bad;
--> ERROR 42P01
SELECT * FROM t LEFT JOIN empty ON true;
--> c character(2) | twice numeric | x int4 | y int4
--> 'c ' | 22.0 | NULL | NULL

-- Views.
CREATE TABLE base (a int, b int, c int);
--> CREATE TABLE
INSERT INTO base VALUES (1, 2, 3);
--> INSERT 0 1
CREATE VIEW whole AS SELECT * FROM base;
--> CREATE VIEW
CREATE VIEW part (x) AS SELECT c FROM base;
--> CREATE VIEW
CREATE VIEW upper AS SELECT x + 1 AS y FROM part;
--> CREATE VIEW
ALTER TABLE base ADD d int;
--> ALTER TABLE
SELECT * FROM whole, upper;
--> a int4 | b int4 | c int4 | y int4
--> 1 | 2 | 3 | 4
ALTER TABLE base DROP a;
--> ERROR 2BP01
ALTER TABLE base ALTER c TYPE bigint;
--> ERROR 0A000
ALTER TABLE base DROP a CASCADE;
--> ALTER TABLE
SELECT * FROM whole;
--> ERROR 42P01
SELECT * FROM upper;
--> y int4
--> 4
CREATE OR REPLACE VIEW part (x, z) AS SELECT b, d FROM base;
--> CREATE VIEW
CREATE OR REPLACE VIEW part AS SELECT b AS x FROM base;
--> ERROR 42P16
CREATE OR REPLACE VIEW base AS SELECT 1;
--> ERROR 42809
CREATE VIEW bad AS SELECT 1 AS a, 2 AS a;
--> ERROR 42701
CREATE VIEW bad (a, b) AS SELECT 1;
--> ERROR 42601
ALTER TABLE base RENAME c TO unused;
--> ALTER TABLE
ALTER VIEW upper RENAME TO top;
--> ALTER VIEW
SELECT * FROM top;
--> y int4
--> 3
DROP VIEW part;
--> ERROR 2BP01
DROP TABLE base;
--> ERROR 2BP01
ALTER TABLE base RENAME b TO e;
--> ALTER TABLE
DROP TABLE base CASCADE;
--> DROP TABLE
SELECT * FROM top;
--> ERROR 42P01

-- Enums.
CREATE TABLE moods (m mood PRIMARY KEY DEFAULT 'ok', other mood CHECK (other <> 'sad'));
--> CREATE TABLE
CREATE INDEX ON moods (other);
--> CREATE INDEX
ALTER TYPE mood ADD VALUE 'fine' BEFORE 'ok';
--> ALTER TYPE
ALTER TYPE mood ADD VALUE 'ok';
--> ERROR 42710
ALTER TYPE mood ADD VALUE IF NOT EXISTS 'ok';
--> ALTER TYPE
ALTER TYPE mood ADD VALUE 'x' AFTER 'none';
--> ERROR 22023
ALTER TYPE mood RENAME TO feeling;
--> ALTER TYPE
INSERT INTO moods VALUES ('sad', 'ok'), ('fine', 'fine'), (DEFAULT, NULL);
--> INSERT 0 3
SELECT * FROM moods WHERE m > 'sad' ORDER BY m;
--> m other | other other
--> fine | fine
--> ok | NULL
SELECT * FROM moods WHERE other < 'ok';
--> m other | other other
--> fine | fine
CREATE TYPE every AS ENUM ();
--> ERROR 42710
DROP TYPE feeling;
--> ERROR 2BP01
DROP TABLE moods;
--> DROP TABLE
DROP TYPE feeling CASCADE;
--> DROP TYPE
SELECT m FROM every;
--> ERROR 42703
DROP TYPE feeling;
--> ERROR 42704

-- Schemas and comments.
CREATE SCHEMA "My App";
--> CREATE SCHEMA
CREATE SCHEMA "My App";
--> ERROR 42P06
CREATE SCHEMA "default";
--> CREATE SCHEMA
CREATE SCHEMA pg_x;
--> ERROR 42939
CREATE TYPE "My App".kind AS ENUM ('k');
--> CREATE TYPE
CREATE TABLE "My App".t (id serial PRIMARY KEY, k "My App".kind DEFAULT 'k');
--> CREATE TABLE
CREATE TABLE "default".t (v int);
--> CREATE TABLE
SET search_path = "My App", public;
--> SET
CREATE VIEW public.seen AS SELECT * FROM t;
--> CREATE VIEW
INSERT INTO t DEFAULT VALUES;
--> INSERT 0 1
RESET search_path;
--> RESET
CREATE TYPE "My App".mode AS ENUM ('m');
--> CREATE TYPE
CREATE TABLE modes (mode "My App".mode DEFAULT 'm' CHECK (mode = 'm'));
--> CREATE TABLE
ALTER TABLE modes RENAME mode TO "m.x";
--> ALTER TABLE
ALTER TYPE "My App".mode RENAME TO style;
--> ALTER TYPE
INSERT INTO modes DEFAULT VALUES;
--> INSERT 0 1
INSERT INTO "My App".t DEFAULT VALUES;
--> INSERT 0 1
SELECT * FROM seen;
--> id int4 | k other
--> 1 | k
--> 2 | k
COMMENT ON TABLE t IS 'table';
--> COMMENT
COMMENT ON COLUMN seen.k IS 'column';
--> COMMENT
CREATE INDEX ON "My App".t (k);
--> CREATE INDEX
COMMENT ON INDEX "My App".t_k_idx IS 'index';
--> COMMENT
COMMENT ON SCHEMA "default" IS 'schema';
--> COMMENT
COMMENT ON COLUMN t.none IS 'x';
--> ERROR 42703
SELECT obj_description('t'::regclass, 'pg_class'), col_description('seen'::regclass, 2), obj_description('"My App".t_k_idx'::regclass, 'pg_class');
--> obj_description text | col_description text | obj_description text
--> table | column | index
DROP SCHEMA "My App";
--> ERROR 2BP01
DROP SCHEMA "My App", "default" CASCADE;
--> DROP SCHEMA
SELECT * FROM seen;
--> ERROR 42P01
DROP SCHEMA "default";
--> ERROR 3F000

-- TRUNCATE is part of the transaction; other DDL is not.
BEGIN;
--> BEGIN
TRUNCATE old, t;
--> TRUNCATE TABLE
INSERT INTO old DEFAULT VALUES;
--> INSERT 0 1
SELECT count(*) FROM old;
--> count int8
--> 1
ROLLBACK;
--> ROLLBACK
SELECT count(*) FROM old;
--> count int8
--> 4
BEGIN;
--> BEGIN
CREATE TABLE stays (a int);
--> CREATE TABLE
INSERT INTO stays VALUES (1);
--> INSERT 0 1
CREATE INDEX ON stays (a);
--> CREATE INDEX
ROLLBACK;
--> ROLLBACK
SELECT * FROM stays;
--> ERROR 42P01
