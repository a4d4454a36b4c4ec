CREATE SCHEMA other;
--> CREATE SCHEMA
CREATE TYPE other.size AS ENUM ('s', 'l');
--> CREATE TYPE
CREATE TABLE parent (a int, b text, PRIMARY KEY (a, b));
--> CREATE TABLE
CREATE TABLE other."Child" (
  id bigint GENERATED ALWAYS AS IDENTITY (INCREMENT 2) PRIMARY KEY,
  gone int,
  x text COLLATE "default",
  y int CHECK (y > 0 OR y IS NULL),
  n smallserial UNIQUE,
  size other.size DEFAULT 'l',
  sizes other.size[],
  v varchar(7), c char(2), d numeric(5, 1), f real, t time(2), i interval day to second(1), day date,
  FOREIGN KEY (x, y) REFERENCES parent (b, a) MATCH FULL ON UPDATE CASCADE ON DELETE RESTRICT
);
--> CREATE TABLE
ALTER TABLE other."Child" DROP gone;
--> ALTER TABLE
CREATE INDEX by_day ON other."Child" (day DESC NULLS LAST, v NULLS FIRST);
--> CREATE INDEX
CREATE VIEW firsts AS SELECT a FROM parent;
--> CREATE VIEW
COMMENT ON TABLE parent IS 'table';
--> COMMENT
COMMENT ON COLUMN other."Child".y IS 'column';
--> COMMENT
COMMENT ON CONSTRAINT parent_pkey ON parent IS 'constraint';
--> COMMENT
COMMENT ON TYPE other.size IS 'type';
--> COMMENT
COMMENT ON SCHEMA other IS 'schema';
--> COMMENT
SELECT relname, relnamespace::regnamespace, relkind, relnatts, relchecks, relhasindex, relhasrules, relhastriggers, relam, relreplident
FROM pg_class WHERE relnamespace IN ('public'::regnamespace, 'other'::regnamespace);
--> relname name | relnamespace regnamespace | relkind char | relnatts int2 | relchecks int2 | relhasindex bool | relhasrules bool | relhastriggers bool | relam oid | relreplident char
--> Child | other | r | 14 | 1 | t | f | t | 2 | d
--> Child_id_seq | other | S | 3 | 0 | f | f | f | 0 | n
--> Child_n_key | other | i | 1 | 0 | f | f | f | 403 | n
--> Child_n_seq | other | S | 3 | 0 | f | f | f | 0 | n
--> Child_pkey | other | i | 1 | 0 | f | f | f | 403 | n
--> by_day | other | i | 2 | 0 | f | f | f | 403 | n
--> firsts | public | v | 1 | 0 | f | t | f | 0 | n
--> parent | public | r | 2 | 0 | t | f | t | 2 | d
--> parent_pkey | public | i | 2 | 0 | f | f | f | 403 | n
SELECT attname, attnum, format_type(atttypid, atttypmod), attlen, attbyval, attalign, attstorage, attcollation, attndims, attnotnull, atthasdef, attidentity
FROM pg_attribute WHERE attrelid = 'other."Child"'::regclass AND attnum > 0 AND NOT attisdropped;
--> attname name | attnum int2 | format_type text | attlen int2 | attbyval bool | attalign char | attstorage char | attcollation oid | attndims int4 | attnotnull bool | atthasdef bool | attidentity char
--> c | 9 | character(2) | -1 | f | i | x | 100 | 0 | f | f | ''
--> d | 10 | numeric(5,1) | -1 | f | i | m | 0 | 0 | f | f | ''
--> day | 14 | date | 4 | t | i | p | 0 | 0 | f | f | ''
--> f | 11 | real | 4 | t | i | p | 0 | 0 | f | f | ''
--> i | 13 | interval day to second(1) | 16 | f | d | p | 0 | 0 | f | f | ''
--> id | 1 | bigint | 8 | t | d | p | 0 | 0 | t | f | a
--> n | 5 | smallint | 2 | t | s | p | 0 | 0 | t | t | ''
--> size | 6 | other.size | 4 | t | i | p | 0 | 0 | f | t | ''
--> sizes | 7 | other.size[] | -1 | f | i | x | 0 | 1 | f | f | ''
--> t | 12 | time(2) without time zone | 8 | t | d | p | 0 | 0 | f | f | ''
--> v | 8 | character varying(7) | -1 | f | i | x | 100 | 0 | f | f | ''
--> x | 3 | text | -1 | f | i | x | 100 | 0 | f | f | ''
--> y | 4 | integer | 4 | t | i | p | 0 | 0 | f | f | ''
SELECT adrelid::regclass, adnum, pg_get_expr(adbin, adrelid), pg_get_expr(adbin, adrelid, true) FROM pg_attrdef;
--> adrelid regclass | adnum int2 | pg_get_expr text | pg_get_expr text
--> other."Child" | 5 | nextval('other."Child_n_seq"'::regclass) | nextval('other."Child_n_seq"'::regclass)
--> other."Child" | 6 | 'l'::other.size | 'l'::other.size
SELECT conname, contype, conrelid::regclass, conindid::regclass, confrelid::regclass, conkey, confkey, confupdtype, confdeltype, confmatchtype,
  connoinherit, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true)
FROM pg_constraint WHERE connamespace IN ('public'::regnamespace, 'other'::regnamespace);
--> conname name | contype char | conrelid regclass | conindid regclass | confrelid regclass | conkey _int2 | confkey _int2 | confupdtype char | confdeltype char | confmatchtype char | connoinherit bool | pg_get_constraintdef text | pg_get_constraintdef text
--> Child_n_key | u | other."Child" | other."Child_n_key" | - | {5} | NULL | ' ' | ' ' | ' ' | t | UNIQUE (n) | UNIQUE (n)
--> Child_pkey | p | other."Child" | other."Child_pkey" | - | {1} | NULL | ' ' | ' ' | ' ' | t | PRIMARY KEY (id) | PRIMARY KEY (id)
--> Child_x_y_fkey | f | other."Child" | parent_pkey | parent | {3,4} | {2,1} | c | r | f | t | FOREIGN KEY (x, y) REFERENCES parent(b, a) MATCH FULL ON UPDATE CASCADE ON DELETE RESTRICT | FOREIGN KEY (x, y) REFERENCES parent(b, a) MATCH FULL ON UPDATE CASCADE ON DELETE RESTRICT
--> Child_y_check | c | other."Child" | - | - | {4} | NULL | ' ' | ' ' | ' ' | f | CHECK (((y > 0) OR (y IS NULL))) | CHECK (y > 0 OR y IS NULL)
--> parent_pkey | p | parent | parent_pkey | - | {1,2} | NULL | ' ' | ' ' | ' ' | t | PRIMARY KEY (a, b) | PRIMARY KEY (a, b)
SELECT indexrelid::regclass, indisunique, indisprimary, indkey, indkey[0], indoption, indclass, indcollation, pg_get_indexdef(indexrelid, 2, true)
FROM pg_index WHERE indrelid IN ('parent'::regclass, 'other."Child"'::regclass);
--> indexrelid regclass | indisunique bool | indisprimary bool | indkey int2vector | indkey int2 | indoption int2vector | indclass oidvector | indcollation oidvector | pg_get_indexdef text
--> other."Child_n_key" | t | f | 5 | 5 | 0 | 1979 | 0 | ''
--> other."Child_pkey" | t | t | 1 | 1 | 0 | 3124 | 0 | ''
--> other.by_day | f | f | 14 8 | 14 | 1 2 | 3122 3126 | 0 100 | v
--> parent_pkey | t | t | 1 2 | 1 | 0 0 | 1978 3126 | 0 100 | b
SELECT * FROM pg_indexes WHERE schemaname IN ('public', 'other');
--> schemaname name | tablename name | indexname name | tablespace name | indexdef text
--> other | Child | Child_n_key | NULL | CREATE UNIQUE INDEX "Child_n_key" ON other."Child" USING btree (n)
--> other | Child | Child_pkey | NULL | CREATE UNIQUE INDEX "Child_pkey" ON other."Child" USING btree (id)
--> other | Child | by_day | NULL | CREATE INDEX by_day ON other."Child" USING btree (day DESC NULLS LAST, v NULLS FIRST)
--> public | parent | parent_pkey | NULL | CREATE UNIQUE INDEX parent_pkey ON public.parent USING btree (a, b)
SELECT schemaname, tablename, hasindexes, hastriggers FROM pg_tables WHERE schemaname IN ('public', 'other');
--> schemaname name | tablename name | hasindexes bool | hastriggers bool
--> other | Child | t | t
--> public | parent | t | t
SELECT seqrelid::regclass, seqtypid::regtype, seqstart, seqincrement, seqmin, seqmax, seqcycle FROM pg_sequence;
--> seqrelid regclass | seqtypid regtype | seqstart int8 | seqincrement int8 | seqmin int8 | seqmax int8 | seqcycle bool
--> other."Child_id_seq" | bigint | 1 | 2 | 1 | 9223372036854775807 | f
--> other."Child_n_seq" | smallint | 1 | 1 | 1 | 32767 | f
SELECT oid, typname, typlen, typbyval, typtype, typcategory, typispreferred, typelem, typarray, typinput, typalign, typstorage, typcollation
FROM pg_type WHERE typname IN ('bool', 'int2', '_int8', 'name', 'numeric', '_text', 'uuid', 'interval', 'timestamptz', 'int2vector', 'record', 'unknown', 'jsonb');
--> oid oid | typname name | typlen int2 | typbyval bool | typtype char | typcategory char | typispreferred bool | typelem oid | typarray oid | typinput regproc | typalign char | typstorage char | typcollation oid
--> 1009 | _text | -1 | f | b | A | f | 25 | 0 | array_in | i | x | 100
--> 1016 | _int8 | -1 | f | b | A | f | 20 | 0 | array_in | d | x | 0
--> 1184 | timestamptz | 8 | t | b | D | t | 0 | 1185 | timestamptz_in | d | p | 0
--> 1186 | interval | 16 | f | b | T | t | 0 | 1187 | interval_in | d | p | 0
--> 16 | bool | 1 | t | b | B | t | 0 | 1000 | boolin | c | p | 0
--> 1700 | numeric | -1 | f | b | N | f | 0 | 1231 | numeric_in | i | m | 0
--> 19 | name | 64 | f | b | S | f | 18 | 1003 | namein | c | p | 950
--> 21 | int2 | 2 | t | b | N | f | 0 | 1005 | int2in | s | p | 0
--> 22 | int2vector | -1 | f | b | A | f | 21 | 1006 | int2vectorin | i | p | 0
--> 2249 | record | -1 | f | p | P | f | 0 | 2287 | record_in | d | x | 0
--> 2950 | uuid | 16 | f | b | U | f | 0 | 2951 | uuid_in | c | p | 0
--> 3802 | jsonb | -1 | f | b | U | f | 0 | 3807 | jsonb_in | i | x | 0
--> 705 | unknown | -2 | f | p | X | f | 0 | 0 | unknownin | c | p | 0
SELECT typname, oid::regtype, typtype, typinput, pg_type_is_visible(oid) FROM pg_type WHERE typname IN ('size', '_size');
--> typname name | oid regtype | typtype char | typinput regproc | pg_type_is_visible bool
--> _size | other.size[] | b | array_in | f
--> size | other.size | e | enum_in | f
SELECT enumtypid::regtype, enumsortorder, enumlabel FROM pg_enum;
--> enumtypid regtype | enumsortorder float4 | enumlabel name
--> other.size | 1 | s
--> other.size | 2 | l
SELECT obj_description('parent'::regclass, 'pg_class'), obj_description('parent'::regclass, 'pg_type'), col_description('other."Child"'::regclass, 4),
  obj_description('other.size'::regtype), obj_description('other'::regnamespace, 'pg_namespace');
--> obj_description text | obj_description text | col_description text | obj_description text | obj_description text
--> table | NULL | column | type | schema
SELECT conname, obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE conrelid = 'parent'::regclass;
--> conname name | obj_description text
--> parent_pkey | constraint
SELECT classoid::regclass, objsubid, description FROM pg_description WHERE objoid >= 16384;
--> classoid regclass | objsubid int4 | description text
--> pg_class | 0 | table
--> pg_class | 4 | column
--> pg_constraint | 0 | constraint
--> pg_namespace | 0 | schema
--> pg_type | 0 | type
SELECT table_schema, table_name, table_type FROM information_schema.tables WHERE table_schema IN ('public', 'other');
--> table_schema name | table_name name | table_type varchar
--> other | Child | BASE TABLE
--> public | firsts | VIEW
--> public | parent | BASE TABLE
SELECT column_name, ordinal_position, column_default, is_nullable, data_type, character_maximum_length, character_octet_length, numeric_precision,
  numeric_precision_radix, numeric_scale, datetime_precision, interval_type, udt_schema, udt_name, is_identity, identity_generation, identity_increment, identity_maximum
FROM information_schema.columns WHERE table_name = 'Child';
--> column_name name | ordinal_position int4 | column_default varchar | is_nullable character varying(3) | data_type varchar | character_maximum_length int4 | character_octet_length int4 | numeric_precision int4 | numeric_precision_radix int4 | numeric_scale int4 | datetime_precision int4 | interval_type varchar | udt_schema name | udt_name name | is_identity character varying(3) | identity_generation varchar | identity_increment varchar | identity_maximum varchar
--> c | 9 | NULL | YES | character | 2 | 8 | NULL | NULL | NULL | NULL | NULL | pg_catalog | bpchar | NO | NULL | NULL | NULL
--> d | 10 | NULL | YES | numeric | NULL | NULL | 5 | 10 | 1 | NULL | NULL | pg_catalog | numeric | NO | NULL | NULL | NULL
--> day | 14 | NULL | YES | date | NULL | NULL | NULL | NULL | NULL | 0 | NULL | pg_catalog | date | NO | NULL | NULL | NULL
--> f | 11 | NULL | YES | real | NULL | NULL | 24 | 2 | NULL | NULL | NULL | pg_catalog | float4 | NO | NULL | NULL | NULL
--> i | 13 | NULL | YES | interval | NULL | NULL | NULL | NULL | NULL | 1 | DAY TO SECOND(1) | pg_catalog | interval | NO | NULL | NULL | NULL
--> id | 1 | NULL | NO | bigint | NULL | NULL | 64 | 2 | 0 | NULL | NULL | pg_catalog | int8 | YES | ALWAYS | 2 | 9223372036854775807
--> n | 5 | nextval('other."Child_n_seq"'::regclass) | NO | smallint | NULL | NULL | 16 | 2 | 0 | NULL | NULL | pg_catalog | int2 | NO | NULL | NULL | NULL
--> size | 6 | 'l'::other.size | YES | USER-DEFINED | NULL | NULL | NULL | NULL | NULL | NULL | NULL | other | size | NO | NULL | NULL | NULL
--> sizes | 7 | NULL | YES | ARRAY | NULL | NULL | NULL | NULL | NULL | NULL | NULL | other | _size | NO | NULL | NULL | NULL
--> t | 12 | NULL | YES | time without time zone | NULL | NULL | NULL | NULL | NULL | 2 | NULL | pg_catalog | time | NO | NULL | NULL | NULL
--> v | 8 | NULL | YES | character varying | 7 | 28 | NULL | NULL | NULL | NULL | NULL | pg_catalog | varchar | NO | NULL | NULL | NULL
--> x | 3 | NULL | YES | text | NULL | 1073741824 | NULL | NULL | NULL | NULL | NULL | pg_catalog | text | NO | NULL | NULL | NULL
--> y | 4 | NULL | YES | integer | NULL | NULL | 32 | 2 | 0 | NULL | NULL | pg_catalog | int4 | NO | NULL | NULL | NULL
SELECT table_name, constraint_type, nulls_distinct, count(*) FROM information_schema.table_constraints WHERE table_schema IN ('public', 'other') GROUP BY 1, 2, 3;
--> table_name name | constraint_type varchar | nulls_distinct character varying(3) | count int8
--> Child | CHECK | NULL | 3
--> Child | FOREIGN KEY | NULL | 1
--> Child | PRIMARY KEY | NULL | 1
--> Child | UNIQUE | YES | 1
--> parent | CHECK | NULL | 2
--> parent | PRIMARY KEY | NULL | 1
SELECT constraint_name, column_name, ordinal_position, position_in_unique_constraint FROM information_schema.key_column_usage WHERE table_schema IN ('public', 'other');
--> constraint_name name | column_name name | ordinal_position int4 | position_in_unique_constraint int4
--> Child_n_key | n | 1 | NULL
--> Child_pkey | id | 1 | NULL
--> Child_x_y_fkey | x | 1 | 2
--> Child_x_y_fkey | y | 2 | 1
--> parent_pkey | a | 1 | NULL
--> parent_pkey | b | 2 | NULL
SELECT constraint_name, table_name, column_name FROM information_schema.constraint_column_usage WHERE table_schema IN ('public', 'other');
--> constraint_name name | table_name name | column_name name
--> Child_n_key | Child | n
--> Child_pkey | Child | id
--> Child_x_y_fkey | parent | a
--> Child_x_y_fkey | parent | b
--> Child_y_check | Child | y
--> parent_pkey | parent | a
--> parent_pkey | parent | b
SELECT constraint_name, unique_constraint_schema, unique_constraint_name, match_option, update_rule, delete_rule FROM information_schema.referential_constraints;
--> constraint_name name | unique_constraint_schema name | unique_constraint_name name | match_option varchar | update_rule varchar | delete_rule varchar
--> Child_x_y_fkey | public | parent_pkey | FULL | CASCADE | RESTRICT
SELECT sequence_name, data_type, numeric_precision, maximum_value, cycle_option FROM information_schema.sequences;
--> sequence_name name | data_type varchar | numeric_precision int4 | maximum_value varchar | cycle_option character varying(3)
--> Child_n_seq | smallint | 16 | 32767 | NO
SELECT pg_get_serial_sequence('other."Child"', 'n'), pg_get_serial_sequence('other."Child"', 'id'), pg_get_serial_sequence('parent', 'a');
--> pg_get_serial_sequence text | pg_get_serial_sequence text | pg_get_serial_sequence text
--> other."Child_n_seq" | other."Child_id_seq" | NULL
SELECT pg_get_serial_sequence('parent', 'z');
--> ERROR 42703
SELECT to_regclass('parent'), to_regclass('"Child"'), to_regclass('none.x'), to_regclass('pg_class'), to_regtype('int[]'), to_regtype('size'), to_regnamespace('none');
--> to_regclass regclass | to_regclass regclass | to_regclass regclass | to_regclass regclass | to_regtype regtype | to_regtype regtype | to_regnamespace regnamespace
--> parent | NULL | NULL | pg_class | integer[] | NULL | NULL
SELECT 'none'::regclass;
--> ERROR 42P01
SELECT 'none.x'::regclass;
--> ERROR 3F000
SELECT 'a b'::regclass;
--> ERROR 42602
SELECT 'none'::regtype;
--> ERROR 42601
SELECT 'none'::regnamespace;
--> ERROR 3F000
SELECT 0::regclass, 1::regclass, '1259'::regclass, 'varchar(3)'::regtype, 'char'::regtype, 'information_schema.tables'::regclass;
--> regclass regclass | regclass regclass | regclass regclass | regtype regtype | regtype regtype | regclass regclass
--> - | 1 | pg_class | character varying | character | information_schema.tables
SELECT format_type(1042, NULL), format_type(1042, -1), format_type(1015, 9), format_type(0, -1), format_type(1, -1), format_type(NULL, 1);
--> format_type text | format_type text | format_type text | format_type text | format_type text | format_type text
--> character | bpchar | character varying(5)[] | - | ??? | NULL
SELECT pg_get_indexdef(1), pg_get_constraintdef(1), pg_get_constraintdef(4000000000), pg_get_viewdef(1), pg_table_is_visible(1);
--> pg_get_indexdef text | pg_get_constraintdef text | pg_get_constraintdef text | pg_get_viewdef text | pg_table_is_visible bool
--> NULL | NULL | NULL | NULL | NULL
SELECT pg_size_pretty(n) FROM unnest('{0,10239,10240,-10752,10485247,10485248,9223372036854775807}'::int8[]) n;
--> pg_size_pretty text
--> -11 kB
--> 0 bytes
--> 10 MB
--> 10 kB
--> 10239 bytes
--> 10239 kB
--> 8192 PB
SELECT * FROM information_schema._pg_expandarray(ARRAY['a', NULL]);
--> x text | n int4
--> NULL | 2
--> a | 1
SET search_path = none, other;
--> SET
SELECT current_schema, current_schemas(false), current_schemas(true), pg_table_is_visible('public.parent'::regclass), '"Child"'::regclass, 'public.parent'::regclass, 'size[]'::regtype;
--> current_schema name | current_schemas _name | current_schemas _name | pg_table_is_visible bool | regclass regclass | regclass regclass | regtype regtype
--> other | {other} | {pg_catalog,other} | f | "Child" | public.parent | size[]
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'f';
--> pg_get_constraintdef text
--> FOREIGN KEY (x, y) REFERENCES public.parent(b, a) MATCH FULL ON UPDATE CASCADE ON DELETE RESTRICT
SET search_path = none;
--> SET
SELECT current_schema();
--> current_schema name
--> NULL
RESET search_path;
--> RESET
SELECT set_config('application_name', 'x', false), current_setting('Application_Name'), current_setting('none', true);
--> set_config text | current_setting text | current_setting text
--> x | x | NULL
SELECT set_config('app.tenant', '7', false);
--> set_config text
--> 7
SELECT set_config('app.tenant', NULL, false);
--> set_config text
--> ''
SELECT current_setting('none');
--> ERROR 42704
SELECT setting FROM pg_settings WHERE name = 'application_name';
--> setting text
--> x
SELECT current_user = session_user, user = (SELECT rolname FROM pg_roles WHERE rolname = current_user), current_catalog = current_database();
--> ?column? bool | ?column? bool | ?column? bool
--> t | t | t
-- A default keeps its type, whichever schemas have one of that name.
CREATE TYPE size AS ENUM ('xl');
--> CREATE TYPE
CREATE TABLE shirts (id int, size other.size DEFAULT 's' CHECK (size <> 'l'));
--> CREATE TABLE
INSERT INTO shirts (id) VALUES (1) RETURNING size::text;
--> size text
--> s
COMMENT ON INDEX parent_pkey IS 'index';
--> COMMENT
--! ERROR 0A000
