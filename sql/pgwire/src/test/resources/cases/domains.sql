CREATE DOMAIN positive AS int DEFAULT 1 CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE DOMAIN digit positive NOT NULL CONSTRAINT small CHECK (VALUE < 10);
--> CREATE DOMAIN
CREATE DOMAIN code AS varchar(3) CHECK (VALUE ~ '^[a-z]+$');
--> CREATE DOMAIN
CREATE DOMAIN few AS int[] CHECK (cardinality(VALUE) < 3);
--> CREATE DOMAIN
CREATE DOMAIN needed AS json NOT NULL;
--> CREATE DOMAIN
CREATE DOMAIN wrong AS int PRIMARY KEY;
--> ERROR 42601
CREATE DOMAIN wrong AS int CHECK (other > 0);
--> ERROR 42703
CREATE DOMAIN wrong AS record;
--> ERROR 42804
CREATE TYPE item AS (amount positive, code code);
--> CREATE TYPE
SELECT 5::digit, pg_typeof(5::digit)::text, pg_typeof(5::digit + 1)::text, 'abcd'::code, NULL::positive, nullif(1::digit, 1), ARRAY[1]::few;
--> digit int4 | pg_typeof text | pg_typeof text | code character varying(3) | positive int4 | nullif int4 | array _int4
--> 5 | digit | integer | abc | NULL | NULL | {1}
SELECT 0::digit;
--> ERROR 23514
SELECT '10'::digit;
--> ERROR 23514
SELECT NULL::digit;
--> ERROR 23502
SELECT 'a'::code(2);
--> ERROR 42601
SELECT ARRAY[1, 2, 3]::few;
--> ERROR 23514
SELECT '{1,0}'::positive[];
--> ERROR 23514
SELECT ARRAY[1, 0]::positive[];
--> ERROR 23514
SELECT '(0,a)'::item;
--> ERROR 23514
SELECT ROW(1, 'A')::item;
--> ERROR 23514
SELECT * FROM json_to_record('{"a": 0}') x (a positive);
--> ERROR 23514
SELECT json_populate_record(NULL::item, '{"amount": 0}');
--> ERROR 23514
SELECT x::positive FROM (SELECT 1::positive x UNION ALL SELECT 0) s;
--> ERROR 23514
SELECT coalesce(NULL::positive, 0)::positive;
--> ERROR 23514
SELECT x::positive FROM (VALUES (1::positive), (0)) s (x);
--> ERROR 23514
SELECT x::positive FROM (SELECT 1::positive x) a FULL JOIN (SELECT 0 x) b USING (x);
--> ERROR 23514
SELECT lag(1::positive, 1, 0) OVER ();
--> lag int4
--> 0
-- Columns.
CREATE TABLE t (id positive PRIMARY KEY, d digit, c code UNIQUE, none positive DEFAULT NULL);
--> CREATE TABLE
CREATE TABLE child (id int PRIMARY KEY, parent digit REFERENCES t ON UPDATE CASCADE ON DELETE SET NULL);
--> CREATE TABLE
INSERT INTO t DEFAULT VALUES;
--> INSERT 0 1
INSERT INTO t VALUES (2, 7, 'ab');
--> INSERT 0 1
INSERT INTO t VALUES (3, NULL);
--> ERROR 23502
INSERT INTO t VALUES (3, 1, 'abcd');
--> ERROR 22001
INSERT INTO child VALUES (1, 2);
--> INSERT 0 1
UPDATE t SET d = d + 5;
--> ERROR 23514
UPDATE t SET id = 20 WHERE id = 2;
--> ERROR 23514
DELETE FROM t WHERE id = 2;
--> ERROR 23502
SELECT * FROM t WHERE id IN (0, 1) OR c = 'LONGER' OR c LIKE 'a%' ORDER BY id;
--> id int4 | d int4 | c character varying(3) | none int4
--> 1 | 1 | NULL | NULL
--> 2 | 7 | ab | NULL
SELECT sum(d), max(c), json_agg(d ORDER BY d) FROM t;
--> sum int8 | max text | json_agg json
--> 8 | ab | [1, 7]
SELECT count(*) FROM t WHERE (d - 1)::positive > 0;
--> ERROR 23514
ALTER TABLE t ADD n needed;
--> ERROR 23502
ALTER TABLE t ADD n positive DEFAULT 0;
--> ERROR 23514
ALTER TABLE t ADD n digit, ADD plain int DEFAULT 0;
--> ALTER TABLE
ALTER TABLE t ALTER plain TYPE positive;
--> ERROR 23514
ALTER TABLE t ALTER plain TYPE positive USING plain + 1, ALTER n TYPE int;
--> ALTER TABLE
SELECT n, plain FROM t;
--> n int4 | plain int4
--> 1 | 1
--> 1 | 1
-- Changes.
ALTER DOMAIN positive ADD CHECK (VALUE <> 7);
--> ERROR 23514
ALTER DOMAIN positive ADD CONSTRAINT unlucky CHECK (VALUE <> 7) NOT VALID;
--> ALTER DOMAIN
INSERT INTO t VALUES (7);
--> ERROR 23514
UPDATE t SET c = 'cd' WHERE d = 7;
--> UPDATE 1
ALTER DOMAIN positive VALIDATE CONSTRAINT unlucky;
--> ERROR 23514
BEGIN;
--> BEGIN
UPDATE t SET d = 6 WHERE d = 7;
--> UPDATE 1
ALTER DOMAIN positive VALIDATE CONSTRAINT unlucky;
--> ALTER DOMAIN
COMMIT;
--> COMMIT
ALTER DOMAIN positive RENAME CONSTRAINT unlucky TO seven;
--> ALTER DOMAIN
ALTER DOMAIN code SET NOT NULL;
--> ERROR 23502
ALTER DOMAIN code SET DEFAULT 'x';
--> ALTER DOMAIN
UPDATE t SET c = DEFAULT WHERE c IS NULL;
--> UPDATE 1
ALTER DOMAIN code SET NOT NULL;
--> ALTER DOMAIN
COMMENT ON CONSTRAINT seven ON DOMAIN positive IS 'why not';
--> COMMENT
SELECT conname, contypid::regtype::text, convalidated, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true), obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE contype = 'c' AND conname <> 'small' AND connamespace = 'public'::regnamespace ORDER BY 1;
--> conname name | contypid text | convalidated bool | pg_get_constraintdef text | pg_get_constraintdef text | obj_description text
--> code_check | code | t | CHECK (((VALUE)::text ~ '^[a-z]+$'::text)) | CHECK (VALUE::text ~ '^[a-z]+$'::text) | NULL
--> few_check | few | t | CHECK ((cardinality(VALUE) < 3)) | CHECK (cardinality(VALUE) < 3) | NULL
--> positive_check | positive | t | CHECK ((VALUE > 0)) | CHECK (VALUE > 0) | NULL
--> seven | positive | t | CHECK ((VALUE <> 7)) | CHECK (VALUE <> 7) | why not
SELECT typname, typtype, typcategory, format_type(typbasetype, typtypmod), typnotnull, typdefault, typelem::regtype::text FROM pg_type WHERE typname IN ('digit', '_digit', 'code', 'few') ORDER BY 1;
--> typname name | typtype char | typcategory char | format_type text | typnotnull bool | typdefault text | typelem text
--> _digit | b | A | - | f | NULL | digit
--> code | d | S | character varying(3) | t | 'x'::character varying | -
--> digit | d | N | positive | t | 1 | -
--> few | d | A | integer[] | f | NULL | -
SELECT attname, format_type(atttypid, atttypmod), atttypmod FROM pg_attribute WHERE attrelid = 't'::regclass AND attname IN ('c', 'd') ORDER BY 1;
--> attname name | format_type text | atttypmod int4
--> c | code | -1
--> d | digit | -1
SELECT data_type, domain_name, udt_name, character_maximum_length, is_nullable FROM information_schema.columns WHERE table_name = 't' AND column_name IN ('id', 'c') ORDER BY 1;
--> data_type varchar | domain_name name | udt_name name | character_maximum_length int4 | is_nullable character varying(3)
--> character varying | code | varchar | 3 | NO
--> integer | positive | int4 | NULL | NO
SELECT domain_name, data_type, domain_default, check_clause FROM information_schema.domains JOIN information_schema.domain_constraints USING (domain_name) JOIN information_schema.check_constraints USING (constraint_name) WHERE domain_name = 'code';
--> domain_name name | data_type varchar | domain_default varchar | check_clause varchar
--> code | character varying | 'x'::character varying | (((VALUE)::text ~ '^[a-z]+$'::text))
ALTER DOMAIN positive DROP CONSTRAINT seven;
--> ALTER DOMAIN
ALTER DOMAIN positive DROP CONSTRAINT seven;
--> ERROR 42704
ALTER DOMAIN code DROP NOT NULL;
--> ALTER DOMAIN
ALTER DOMAIN code DROP DEFAULT;
--> ALTER DOMAIN
ALTER DOMAIN positive RENAME TO natural_number;
--> ALTER DOMAIN
INSERT INTO t VALUES (7) RETURNING c, pg_typeof(id)::text;
--> ERROR 23514
CREATE TABLE nested (list code[], item item, few few);
--> CREATE TABLE
INSERT INTO nested VALUES ('{a,B}');
--> ERROR 23514
INSERT INTO nested VALUES ('{a,b}', (1, 'c'), '{1}') RETURNING list[2], (item).code, few;
--> list character varying(3) | code character varying(3) | few _int4
--> b | c | {1}
UPDATE nested SET few[2] = 5, list[1] = 'z' RETURNING few, list::text;
--> few _int4 | list text
--> {1,5} | {z,b}
UPDATE nested SET few[3] = 5;
--> ERROR 23514
ALTER DOMAIN code ADD CHECK (VALUE <> 'z');
--> ERROR 0A000
-- Functions.
CREATE FUNCTION is_even(int) RETURNS bool LANGUAGE sql AS 'SELECT $1 % 2 = 0';
--> CREATE FUNCTION
CREATE DOMAIN even AS int CHECK (is_even(VALUE));
--> CREATE DOMAIN
CREATE FUNCTION half(n even) RETURNS even LANGUAGE plpgsql AS 'BEGIN RETURN n / 2; END';
--> CREATE FUNCTION
SELECT half(4);
--> half int4
--> 2
SELECT half(2);
--> ERROR 23514
CREATE FUNCTION is_known(int) RETURNS bool LANGUAGE sql AS 'SELECT $1 IN (SELECT id FROM t)';
--> CREATE FUNCTION
CREATE DOMAIN known AS int CHECK (is_known(VALUE));
--> CREATE DOMAIN
--! ERROR 0A000
-- Dependencies.
CREATE SEQUENCE ids;
--> CREATE SEQUENCE
CREATE DOMAIN ident AS bigint DEFAULT nextval('ids');
--> CREATE DOMAIN
CREATE DOMAIN own_ident AS ident;
--> CREATE DOMAIN
ALTER SEQUENCE ids RENAME TO numbers;
--> ALTER SEQUENCE
ALTER TABLE child ADD number own_ident;
--> ALTER TABLE
SELECT * FROM child;
--> id int4 | parent int4 | number int8
--> 1 | 2 | 1
DROP DOMAIN item;
--> ERROR 42809
DROP DOMAIN ident;
--> ERROR 2BP01
DROP SEQUENCE numbers CASCADE;
--> DROP SEQUENCE
SELECT * FROM child;
--> id int4 | parent int4
--> 1 | 2
DROP SCHEMA public CASCADE;
--> DROP SCHEMA
CREATE SCHEMA later;
--> CREATE SCHEMA
CREATE DOMAIN later.nonzero AS int CHECK (VALUE <> 0);
--> CREATE DOMAIN
PREPARE successor (later.nonzero) AS SELECT $1 + 1;
--> PREPARE
EXECUTE successor (0);
--> ERROR 23514
EXECUTE successor (1);
--> ?column? int4
--> 2
