-- A temporary table hides a permanent one.
SELECT pg_my_temp_schema();
--> pg_my_temp_schema oid
--> 0
CREATE TABLE t (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO t VALUES (100);
--> INSERT 0 1
CREATE VIEW lasting AS TABLE t;
--> CREATE VIEW
PREPARE ids AS SELECT id FROM t ORDER BY id;
--> PREPARE
EXECUTE ids;
--> id int4
--> 100
CREATE TEMP TABLE t (id serial PRIMARY KEY, name text UNIQUE CHECK (name <> ''));
--> CREATE TABLE
INSERT INTO t (name) VALUES ('a'), ('b');
--> INSERT 0 2
EXECUTE ids;
--> id int4
--> 1
--> 2
SELECT (TABLE public.t), (TABLE lasting), current_schema(), (SELECT count(*) FROM pg_temp.t);
--> id int4 | id int4 | current_schema name | count int8
--> 100 | 100 | public | 2
SELECT relname, relpersistence, pg_table_is_visible(oid) FROM pg_class WHERE relnamespace = pg_my_temp_schema() ORDER BY 1;
--> relname name | relpersistence char | pg_table_is_visible bool
--> t | t | t
--> t_id_seq | t | t
--> t_name_key | t | t
--> t_pkey | t | t
SELECT table_type::text FROM information_schema.tables WHERE table_name = 't' ORDER BY 1;
--> table_type text
--> BASE TABLE
--> LOCAL TEMPORARY
SET search_path = public, pg_temp;
--> SET
TABLE t;
--> id int4
--> 100
SET search_path = pg_temp, public;
--> SET
CREATE TABLE by_path (id int);
--> CREATE TABLE
RESET search_path;
--> RESET
DROP TABLE pg_temp.by_path;
--> DROP TABLE
CREATE TEMP TABLE public.u (id int);
--> ERROR 42P16
CREATE TEMP TABLE t (id int);
--> ERROR 42P07
CREATE TEMP TABLE IF NOT EXISTS t AS SELECT 1;
--> CREATE TABLE AS

-- Constraints, and rollbacks, which don't set a sequence back.
INSERT INTO t (name) VALUES ('c'), ('a');
--> ERROR 23505
INSERT INTO t (name) VALUES ('a') ON CONFLICT (name) DO UPDATE SET name = 'd' RETURNING id;
--> id int4
--> 1
BEGIN;
--> BEGIN
DELETE FROM t WHERE name = 'b';
--> DELETE 1
TRUNCATE t RESTART IDENTITY;
--> TRUNCATE TABLE
ALTER TABLE t DROP name;
--> ALTER TABLE
CREATE TEMP TABLE undone (id int);
--> CREATE TABLE
DROP TABLE t;
--> DROP TABLE
ROLLBACK;
--> ROLLBACK
TABLE undone;
--> ERROR 42P01
BEGIN;
--> BEGIN
INSERT INTO t (name) VALUES ('e');
--> INSERT 0 1
INSERT INTO public.t VALUES (101);
--> INSERT 0 1
SAVEPOINT s;
--> SAVEPOINT
UPDATE t SET id = id + 10;
--> UPDATE 3
DISCARD TEMP;
--> DISCARD TEMP
ROLLBACK TO s;
--> ROLLBACK
LOCK t;
--> LOCK TABLE
COMMIT;
--> COMMIT
SELECT * FROM t FULL JOIN public.t p USING (id) ORDER BY id;
--> id int4 | name text
--> 1 | d
--> 2 | b
--> 6 | e
--> 100 | NULL
--> 101 | NULL
SELECT setval('t_id_seq', 20);
--> setval int8
--> 20
INSERT INTO t (name) VALUES ('f') RETURNING id;
--> id int4
--> 21

-- DDL on tables with rows, alone and with that of permanent tables.
CREATE INDEX CONCURRENTLY ON t (upper(name));
--> CREATE INDEX
CREATE UNIQUE INDEX ON t (length(name));
--> ERROR 23505
ALTER TABLE t ALTER id TYPE bigint, ADD n int DEFAULT 7;
--> ALTER TABLE
REINDEX TABLE t;
--> REINDEX
ANALYZE t;
--> ANALYZE
BEGIN;
--> BEGIN
ALTER TABLE t RENAME TO parent;
--> ALTER TABLE
CREATE TABLE kept AS TABLE parent;
--> SELECT 4
CREATE TEMP TABLE copy AS TABLE t;
--> SELECT 2
COMMIT;
--> COMMIT
SELECT * FROM parent WHERE upper(name) = 'E' FOR UPDATE;
--> id int8 | name text | n int4
--> 6 | e | 7
SELECT (SELECT count(*) FROM public.kept), (SELECT sum(id) FROM copy);
--> count int8 | sum int8
--> 4 | 201
CREATE TEMP TABLE child (id int REFERENCES t);
--> ERROR 42P16
CREATE TABLE child (id bigint REFERENCES parent);
--> ERROR 42P16
CREATE LOCAL TEMPORARY TABLE child (id bigint REFERENCES parent ON DELETE CASCADE);
--> CREATE TABLE
INSERT INTO child VALUES (3);
--> ERROR 23503
INSERT INTO child VALUES (1), (2);
--> INSERT 0 2
DELETE FROM parent WHERE id = 1;
--> DELETE 1
TABLE child;
--> id int8
--> 2

-- Views and sequences.
CREATE VIEW names AS SELECT name FROM parent;
--> CREATE VIEW
TABLE pg_temp.names ORDER BY 1;
--> name text
--> b
--> e
--> f
CREATE VIEW public.names AS TABLE parent;
--> ERROR 42P16
CREATE MATERIALIZED VIEW m AS TABLE parent;
--> ERROR 0A000
CREATE TEMP VIEW of_kept AS SELECT count(*) FROM kept;
--> CREATE VIEW
TABLE of_kept;
--> count int8
--> 4
DROP TABLE kept;
--> ERROR 2BP01
DROP TABLE kept CASCADE;
--> DROP TABLE
TABLE of_kept;
--> ERROR 42P01
CREATE TEMP SEQUENCE s START 5;
--> CREATE SEQUENCE
SELECT nextval('s'), nextval('pg_temp.s');
--> nextval int8 | nextval int8
--> 5 | 6

-- ON COMMIT.
CREATE TABLE u (id int) ON COMMIT DROP;
--> ERROR 42P16
BEGIN;
--> BEGIN
CREATE TEMP TABLE emptied (id serial UNIQUE) ON COMMIT DELETE ROWS;
--> CREATE TABLE
CREATE TEMP TABLE dropped ON COMMIT DROP AS SELECT 1 AS id;
--> SELECT 1
CREATE VIEW of_dropped AS TABLE dropped;
--> CREATE VIEW
INSERT INTO emptied TABLE of_dropped;
--> INSERT 0 1
TABLE emptied;
--> id int4
--> 1
COMMIT;
--> COMMIT
SELECT to_regclass('dropped'), to_regclass('of_dropped');
--> to_regclass regclass | to_regclass regclass
--> NULL | NULL
INSERT INTO emptied DEFAULT VALUES RETURNING id;
--> id int4
--> 1
TABLE emptied;
--> id int4
CREATE TEMP TABLE orphans (id int REFERENCES emptied (id));
--> ERROR 0A000
BEGIN;
--> BEGIN
CREATE TEMP TABLE late (id bigint REFERENCES parent INITIALLY DEFERRED) ON COMMIT DELETE ROWS;
--> CREATE TABLE
INSERT INTO late VALUES (99);
--> INSERT 0 1
COMMIT;
--> ERROR 23503
DISCARD TEMP;
--> DISCARD TEMP
SELECT count(*) FROM pg_class WHERE relpersistence = 't';
--> count int8
--> 0
CREATE TEMP TABLE again (id int);
--> CREATE TABLE
DISCARD ALL;
--> DISCARD ALL
TABLE again;
--> ERROR 42P01
