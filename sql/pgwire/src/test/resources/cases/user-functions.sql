CREATE TABLE items (id serial PRIMARY KEY, name text UNIQUE, price numeric(6,2));
--> CREATE TABLE
INSERT INTO items (name, price) VALUES ('Ant', 1), ('Bee', 2.5), ('Cow', NULL);
--> INSERT 0 3
-- Overloads, defaults and names
CREATE FUNCTION add(a int, b int DEFAULT 10, c int = 100) RETURNS int LANGUAGE sql IMMUTABLE STRICT AS 'SELECT a + $2 + add.c';
--> CREATE FUNCTION
CREATE FUNCTION add(double precision, character varying) RETURNS text AS $$ SELECT $1 || $2 $$ LANGUAGE 'sql';
--> CREATE FUNCTION
SELECT add(1), add(1, 2), add(1, c => 3), add(c := 1, a := 2), add(NULL), add(1.5, 'x'), public.add(1, 2, 3);
--> add int4 | add int4 | add int4 | add int4 | add int4 | add text | add int4
--> 111 | 103 | 14 | 13 | NULL | 1.5x | 6
SELECT add(b => 1);
--> ERROR 42883
SELECT add(1, a => 1);
--> ERROR 42883
SELECT add(a => 1, 2);
--> ERROR 42601
SELECT add(DISTINCT 1);
--> ERROR 42809
CREATE FUNCTION add(int, int, int) RETURNS int LANGUAGE sql AS 'SELECT 1';
--> ERROR 42723
CREATE OR REPLACE FUNCTION add(a int, b int, c int) RETURNS int LANGUAGE sql AS 'SELECT 1';
--> ERROR 42P13
CREATE OR REPLACE FUNCTION add(float8, varchar) RETURNS int LANGUAGE sql AS 'SELECT 1';
--> ERROR 42P13
CREATE FUNCTION add(int) RETURNS int LANGUAGE sql AS 'SELECT 1';
--> CREATE FUNCTION
SELECT add(1);
--> ERROR 42725
DROP FUNCTION add;
--> ERROR 42725
DROP FUNCTION IF EXISTS add(int), add(nothing), nowhere.add();
--> DROP FUNCTION
DROP PROCEDURE add(int, int, int);
--> ERROR 42809
SELECT make_interval(secs => 1.5, days => 2), make_date(2020, day => 3, month => 2), jsonb_set('{}', '{a}', '1', create_if_missing => false);
--> make_interval interval | make_date date | jsonb_set jsonb
--> 2 days 00:00:01.5 | 2020-02-03 | {}
CREATE FUNCTION total(label text, VARIADIC parts numeric[]) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT label || sum(p) FROM unnest(parts) p';
--> CREATE FUNCTION
SELECT total('a', 1, 2.5), total('b', VARIADIC ARRAY[3, 4]);
--> total text | total text
--> a3.5 | b7
SELECT total('a');
--> ERROR 42883
CREATE FUNCTION pair(x anyelement, OUT one anyelement, OUT two anyarray) LANGUAGE sql AS 'SELECT x, ARRAY[x, x]';
--> CREATE FUNCTION
SELECT *, pair(true), (pair(1.5)).two FROM pair('a'::text);
--> one text | two _text | pair record | two _numeric
--> a | {a,a} | (t,"{t,t}") | {1.5,1.5}
SELECT pair('a');
--> ERROR 42804
-- A name of a built-in function
CREATE FUNCTION lower(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT reverse($1)';
--> CREATE FUNCTION
SELECT lower(name), public.lower(name) FROM items WHERE public.lower(name) = 'tnA';
--> lower text | lower text
--> ant | tnA
SET search_path = public, pg_catalog;
--> SET
SELECT lower(name), count(*) FROM items WHERE lower(name) <> 'eeB' GROUP BY lower(name) ORDER BY 1;
--> lower text | count int8
--> tnA | 1
--> woC | 1
RESET search_path;
--> RESET
-- Rows and sets
CREATE FUNCTION cheaper(top items.price%TYPE) RETURNS SETOF items LANGUAGE sql STABLE AS 'SELECT * FROM items WHERE price <= top ORDER BY id';
--> CREATE FUNCTION
CREATE FUNCTION names(id int) RETURNS TABLE (n text) LANGUAGE sql AS 'SELECT name FROM items WHERE id > names.id ORDER BY 1' ROWS 5;
--> CREATE FUNCTION
CREATE FUNCTION label(i items) RETURNS text LANGUAGE sql AS 'SELECT i.name || ($1).id';
--> CREATE FUNCTION
CREATE FUNCTION anything() RETURNS SETOF record LANGUAGE sql AS 'SELECT id, name FROM items';
--> CREATE FUNCTION
SELECT i.id, c.name, label(i) FROM items i LEFT JOIN cheaper(i.price) c ON true ORDER BY 1, 2;
--> id int4 | name text | label text
--> 1 | Ant | Ant1
--> 2 | Ant | Bee2
--> 2 | Bee | Bee2
--> 3 | NULL | Cow3
SELECT names(1), cheaper(1);
--> names text | cheaper other
--> Bee | (1,Ant,1.00)
--> Cow | NULL
SELECT * FROM names(1) WITH ORDINALITY x;
--> n text | ordinality int8
--> Bee | 1
--> Cow | 2
SELECT * FROM anything() AS (a int, b text) ORDER BY 1;
--> a int4 | b text
--> 1 | Ant
--> 2 | Bee
--> 3 | Cow
ALTER TABLE items ADD note text;
--> ALTER TABLE
SELECT * FROM cheaper(1);
--> id int4 | name text | price numeric(6,2) | note text
--> 1 | Ant | 1.00 | NULL
DROP TABLE items;
--> ERROR 2BP01
-- Bodies are checked
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT id FROM later';
--> ERROR 42P01
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT 1, 2';
--> ERROR 42P13
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT $1::int';
--> ERROR 42P02
CREATE FUNCTION bad() RETURNS anyelement LANGUAGE sql AS 'SELECT 1';
--> ERROR 42P13
CREATE FUNCTION bad(a int = 1, b int) RETURNS int LANGUAGE sql AS 'SELECT 1';
--> ERROR 42P13
SET check_function_bodies = off;
--> SET
CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT id FROM later';
--> CREATE FUNCTION
RESET check_function_bodies;
--> RESET
SELECT bad();
--> ERROR 42P01
-- What statements see
CREATE TABLE log (n int PRIMARY KEY);
--> CREATE TABLE
CREATE FUNCTION counted() RETURNS bigint LANGUAGE sql STABLE AS 'SELECT count(*) FROM log';
--> CREATE FUNCTION
CREATE FUNCTION logged(int) RETURNS bigint LANGUAGE sql AS 'INSERT INTO log VALUES ($1); SELECT counted()';
--> CREATE FUNCTION
SELECT logged(g), counted(), (SELECT count(*) FROM log WHERE n <= g) FROM generate_series(1, 3) g;
--> logged int8 | counted int8 | count int8
--> 1 | 0 | 0
--> 2 | 0 | 0
--> 3 | 0 | 0
SELECT count(logged(n + 10)) FROM log;
--> count int8
--> 3
INSERT INTO log SELECT 100 + g + counted() FROM generate_series(1, 2) g RETURNING n;
--> n int4
--> 107
--> 108
SELECT logged(g) FROM generate_series(9, 11) g;
--> ERROR 23505
SELECT counted();
--> counted int8
--> 8
BEGIN READ ONLY;
--> BEGIN
SELECT names(2);
--> names text
--> Cow
SELECT logged(50);
--> ERROR 25006
ROLLBACK;
--> ROLLBACK
ALTER FUNCTION logged STABLE;
--> ALTER FUNCTION
SELECT logged(50);
--> ERROR 0A000
CREATE FUNCTION widen() RETURNS void LANGUAGE sql AS 'ALTER TABLE log ADD m int';
--> CREATE FUNCTION
SELECT widen() FROM log;
--> ERROR 55006
SELECT widen();
--> widen void
--> NULL
-- Settings and schemas
CREATE SCHEMA other;
--> CREATE SCHEMA
CREATE TABLE other.log (n int);
--> CREATE TABLE
CREATE FUNCTION other.counted() RETURNS text LANGUAGE sql SECURITY DEFINER SET search_path = other, pg_temp SET app.x TO 'y' AS $$ SELECT count(*) || current_setting('app.x') FROM log $$;
--> CREATE FUNCTION
SELECT other.counted(), counted(), current_setting('search_path'), current_setting('app.x');
--> counted text | counted int8 | current_setting text | current_setting text
--> 0y | 8 | "$user", public | ''
CREATE FUNCTION pg_temp.mine() RETURNS int LANGUAGE sql AS 'SELECT 1';
--> CREATE FUNCTION
SELECT pg_temp.mine();
--> mine int4
--> 1
SELECT mine();
--> ERROR 42883
BEGIN;
--> BEGIN
CREATE OR REPLACE FUNCTION counted() RETURNS bigint LANGUAGE sql AS 'SELECT -1';
--> CREATE FUNCTION
SELECT counted();
--> counted int8
--> -1
ROLLBACK;
--> ROLLBACK
SELECT counted();
--> counted int8
--> 8
-- Definitions that call functions
CREATE FUNCTION to_int(t text) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN total('', t::int); EXCEPTION WHEN OTHERS THEN RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TABLE uses (a int DEFAULT add(1, c => 2) CHECK (add(a) < 200), b text, c text GENERATED ALWAYS AS (total(b, a, 1)) STORED);
--> CREATE TABLE
INSERT INTO uses (b) VALUES ('1'), ('x'), ('yz');
--> INSERT 0 3
CREATE UNIQUE INDEX by_int ON uses (to_int(b));
--> CREATE INDEX
CREATE INDEX by_total ON uses (total(b, a, 2), public.lower(b));
--> CREATE INDEX
CREATE INDEX ON uses ((a + counted()));
--> ERROR 42P17
CREATE VIEW sums AS SELECT add(a::int2) FROM uses;
--> CREATE VIEW
INSERT INTO uses (b) VALUES ('01');
--> ERROR 23505
INSERT INTO uses (a) VALUES (90);
--> ERROR 23514
UPDATE uses SET b = '2' WHERE to_int(b) = 1 RETURNING *;
--> a int4 | b text | c text
--> 13 | 2 | 214
SELECT b FROM uses WHERE total(b, a, 2) = 'yz15' AND public.lower(b) = 'zy';
--> b text
--> yz
CREATE FUNCTION add(int2) RETURNS int LANGUAGE sql AS 'SELECT 0';
--> CREATE FUNCTION
SELECT DISTINCT * FROM sums;
--> add int4
--> 123
DROP FUNCTION add(int2), add(float8, varchar);
--> DROP FUNCTION
DROP FUNCTION add;
--> ERROR 2BP01
ALTER FUNCTION to_int RENAME TO as_int;
--> ALTER FUNCTION
SELECT pg_get_indexdef('by_int'::regclass), column_default FROM information_schema.columns WHERE table_name = 'uses' AND column_name = 'a';
--> pg_get_indexdef text | column_default varchar
--> CREATE UNIQUE INDEX by_int ON public.uses USING btree (as_int(b)) | add(1, c => 2)
DROP FUNCTION as_int CASCADE;
--> DROP FUNCTION
DROP FUNCTION add CASCADE;
--> DROP FUNCTION
INSERT INTO uses (b) VALUES ('2') RETURNING *;
--> a int4 | b text | c text
--> NULL | 2 | 21
SELECT * FROM sums;
--> ERROR 42P01
-- The catalog
COMMENT ON FUNCTION total IS 'adds up';
--> COMMENT
CREATE PROCEDURE twice(INOUT n int, step int = 2) LANGUAGE sql AS 'SELECT n * step';
--> CREATE PROCEDURE
CALL twice(4);
--> n int4
--> 8
SELECT twice(4);
--> ERROR 42809
CALL counted();
--> ERROR 42809
SELECT p.oid::regprocedure::text, prokind, provolatile, proretset, prorows, pronargs, pronargdefaults, proargnames, proargmodes, proconfig, lanname, oidvectortypes(proargtypes), pg_get_function_arguments(p.oid), pg_get_function_result(p.oid), pg_function_is_visible(p.oid), obj_description(p.oid, 'pg_proc')
  FROM pg_proc p JOIN pg_language l ON l.oid = prolang WHERE pronamespace IN ('public'::regnamespace, 'other'::regnamespace) AND proname <> 'lower' ORDER BY 1;
--> oid text | prokind char | provolatile char | proretset bool | prorows float4 | pronargs int2 | pronargdefaults int2 | proargnames _text | proargmodes _char | proconfig _text | lanname name | oidvectortypes text | pg_get_function_arguments text | pg_get_function_result text | pg_function_is_visible bool | obj_description text
--> anything() | f | v | t | 1000 | 0 | 0 | NULL | NULL | NULL | sql | '' | '' | SETOF record | t | NULL
--> bad() | f | v | f | 0 | 0 | 0 | NULL | NULL | NULL | sql | '' | '' | integer | t | NULL
--> cheaper(numeric) | f | s | t | 1000 | 1 | 0 | {top} | NULL | NULL | sql | numeric | top numeric | SETOF items | t | NULL
--> counted() | f | s | f | 0 | 0 | 0 | NULL | NULL | NULL | sql | '' | '' | bigint | t | NULL
--> label(items) | f | v | f | 0 | 1 | 0 | {i} | NULL | NULL | sql | items | i items | text | t | NULL
--> logged(integer) | f | s | f | 0 | 1 | 0 | NULL | NULL | NULL | sql | integer | integer | bigint | t | NULL
--> names(integer) | f | v | t | 5 | 1 | 0 | {id,n} | {i,t} | NULL | sql | integer | id integer | TABLE(n text) | t | NULL
--> other.counted() | f | v | f | 0 | 0 | 0 | NULL | NULL | {"search_path=other, pg_temp",app.x=y} | sql | '' | '' | text | f | NULL
--> pair(anyelement) | f | v | f | 0 | 1 | 0 | {x,one,two} | {i,o,o} | NULL | sql | anyelement | x anyelement, OUT one anyelement, OUT two anyarray | record | t | NULL
--> total(text,numeric[]) | f | i | f | 0 | 2 | 0 | {label,parts} | {i,v} | NULL | sql | text, numeric[] | label text, VARIADIC parts numeric[] | text | t | adds up
--> twice(integer,integer) | p | v | f | 0 | 2 | 1 | {n,step} | {b,i} | NULL | sql | integer, integer | INOUT n integer, IN step integer DEFAULT 2 | NULL | t | NULL
--> widen() | f | v | f | 0 | 0 | 0 | NULL | NULL | NULL | sql | '' | '' | void | t | NULL
SELECT to_json(pg_get_functiondef(f::regprocedure))::text FROM unnest(ARRAY['other.counted()', 'twice(int, int)', 'names(integer)']) f;
--> to_json text
--> "CREATE OR REPLACE FUNCTION other.counted()\n RETURNS text\n LANGUAGE sql\n SECURITY DEFINER\n SET search_path TO 'other', 'pg_temp'\n SET \"app.x\" TO 'y'\nAS $function$ SELECT count(*) || current_setting('app.x') FROM log $function$\n"
--> "CREATE OR REPLACE FUNCTION public.names(id integer)\n RETURNS TABLE(n text)\n LANGUAGE sql\n ROWS 5\nAS $function$SELECT name FROM items WHERE id > names.id ORDER BY 1$function$\n"
--> "CREATE OR REPLACE PROCEDURE public.twice(INOUT n integer, IN step integer DEFAULT 2)\n LANGUAGE sql\nAS $procedure$SELECT n * step$procedure$\n"
SELECT to_regproc('nothing')::text, to_regprocedure('total(text, numeric[])')::text, 'total'::regproc::text;
--> to_regproc text | to_regprocedure text | text text
--> NULL | total(text,numeric[]) | total
SELECT routine_type::text, r.data_type::text, parameter_mode::text, parameter_name::text, p.udt_name::text FROM information_schema.routines r JOIN information_schema.parameters p USING (specific_name) WHERE routine_name IN ('twice', 'names') ORDER BY 1, ordinal_position;
--> routine_type text | data_type text | parameter_mode text | parameter_name text | udt_name text
--> FUNCTION | text | IN | id | int4
--> FUNCTION | text | OUT | n | text
--> PROCEDURE | NULL | INOUT | n | int4
--> PROCEDURE | NULL | IN | step | int4
DROP SCHEMA other CASCADE;
--> DROP SCHEMA
DROP TABLE items CASCADE;
--> DROP TABLE
SELECT proname FROM pg_proc WHERE proname IN ('counted', 'cheaper', 'label', 'names') ORDER BY 1;
--> proname name
--> counted
--> names
-- How often a function runs, and what it sees of its statement
CREATE TABLE tickets (id int PRIMARY KEY, n int UNIQUE, t text);
--> CREATE TABLE
CREATE FUNCTION next_number() RETURNS int LANGUAGE sql AS 'SELECT coalesce(max(n), 0) + 1 FROM tickets';
--> CREATE FUNCTION
INSERT INTO tickets SELECT g, next_number(), 'Ä' FROM generate_series(1, 3) g RETURNING n;
--> n int4
--> 1
--> 2
--> 3
UPDATE tickets SET n = next_number();
--> UPDATE 3
WITH new AS (INSERT INTO tickets VALUES (4, 10) RETURNING id) SELECT next_number() FROM new;
--> next_number int4
--> 11
CREATE SEQUENCE calls;
--> CREATE SEQUENCE
CREATE FUNCTION tick() RETURNS SETOF bigint LANGUAGE sql AS $$ SELECT nextval('calls') $$;
--> CREATE FUNCTION
CREATE FUNCTION tock() RETURNS bigint LANGUAGE sql AS $$ SELECT nextval('calls') $$;
--> CREATE FUNCTION
SELECT id, tick + tock FROM tickets LEFT JOIN tick() ON true LEFT JOIN tock() ON id > 0 ORDER BY id;
--> id int4 | ?column? int8
--> 1 | 3
--> 2 | 3
--> 3 | 3
--> 4 | 3
SELECT tock() FROM tickets ORDER BY n DESC LIMIT 1;
--> tock int8
--> 3
SELECT count(*) FROM (SELECT tock() FROM tickets) t;
--> count int8
--> 4
SELECT tock();
--> tock int8
--> 8
CREATE FUNCTION move(int) RETURNS text LANGUAGE sql AS 'UPDATE tickets SET n = -n WHERE id = $1 RETURNING t';
--> CREATE FUNCTION
UPDATE tickets SET t = move(id);
--> ERROR 27000
CREATE FUNCTION some_tickets() RETURNS SETOF tickets LANGUAGE sql STABLE AS 'SELECT * FROM tickets WHERE id = 4';
--> CREATE FUNCTION
SELECT count(*) FROM tickets a, some_tickets() b WHERE a.id < b.id AND a.id NOT IN (SELECT id FROM some_tickets());
--> count int8
--> 3
CREATE VIEW wide AS SELECT *, 'last' AS last FROM some_tickets();
--> CREATE VIEW
ALTER TABLE tickets ADD extra bigint DEFAULT tock();
--> ALTER TABLE
SELECT * FROM wide;
--> id int4 | n int4 | t text | last text
--> 4 | 10 | NULL | last
CREATE FUNCTION fold(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower($1)';
--> CREATE FUNCTION
CREATE INDEX ON tickets (fold(t));
--> CREATE INDEX
SELECT count(*) FROM tickets WHERE fold(t) = 'ä';
--> count int8
--> 3
CREATE OR REPLACE FUNCTION fold(text) RETURNS text LANGUAGE sql IMMUTABLE PARALLEL SAFE AS 'SELECT lower($1)';
--> CREATE FUNCTION
CREATE OR REPLACE FUNCTION fold(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT upper($1)';
--> CREATE FUNCTION
--! ERROR 0A000
INSERT INTO tickets VALUES (5, 20) RETURNING next_number();
--> next_number int4
--> 21
--! ERROR 0A000
