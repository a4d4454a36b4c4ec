CREATE SCHEMA other;
CREATE TYPE other.size AS ENUM ('s', 'l');
CREATE TABLE parent (a int, b text, PRIMARY KEY (a, b));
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
ALTER TABLE other."Child" DROP gone;
CREATE INDEX by_day ON other."Child" (day DESC NULLS LAST, v NULLS FIRST);
CREATE VIEW firsts AS SELECT a FROM parent;
COMMENT ON TABLE parent IS 'table';
COMMENT ON COLUMN other."Child".y IS 'column';
COMMENT ON CONSTRAINT parent_pkey ON parent IS 'constraint';
COMMENT ON TYPE other.size IS 'type';
COMMENT ON SCHEMA other IS 'schema';
SELECT relname, relnamespace::regnamespace, relkind, relnatts, relchecks, relhasindex, relhasrules, relhastriggers, relam, relreplident
FROM pg_class WHERE relnamespace IN ('public'::regnamespace, 'other'::regnamespace);
SELECT attname, attnum, format_type(atttypid, atttypmod), attlen, attbyval, attalign, attstorage, attcollation, attndims, attnotnull, atthasdef, attidentity
FROM pg_attribute WHERE attrelid = 'other."Child"'::regclass AND attnum > 0 AND NOT attisdropped;
SELECT adrelid::regclass, adnum, pg_get_expr(adbin, adrelid), pg_get_expr(adbin, adrelid, true) FROM pg_attrdef;
SELECT conname, contype, conrelid::regclass, conindid::regclass, confrelid::regclass, conkey, confkey, confupdtype, confdeltype, confmatchtype,
  connoinherit, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true)
FROM pg_constraint WHERE connamespace IN ('public'::regnamespace, 'other'::regnamespace);
SELECT indexrelid::regclass, indisunique, indisprimary, indkey, indkey[0], indoption, indclass, indcollation, pg_get_indexdef(indexrelid, 2, true)
FROM pg_index WHERE indrelid IN ('parent'::regclass, 'other."Child"'::regclass);
SELECT * FROM pg_indexes WHERE schemaname IN ('public', 'other');
SELECT schemaname, tablename, hasindexes, hastriggers FROM pg_tables WHERE schemaname IN ('public', 'other');
SELECT seqrelid::regclass, seqtypid::regtype, seqstart, seqincrement, seqmin, seqmax, seqcycle FROM pg_sequence;
SELECT oid, typname, typlen, typbyval, typtype, typcategory, typispreferred, typelem, typarray, typinput, typalign, typstorage, typcollation
FROM pg_type WHERE typname IN ('bool', 'int2', '_int8', 'name', 'numeric', '_text', 'uuid', 'interval', 'timestamptz', 'int2vector', 'record', 'unknown', 'jsonb');
SELECT typname, oid::regtype, typtype, typinput, pg_type_is_visible(oid) FROM pg_type WHERE typname IN ('size', '_size');
SELECT enumtypid::regtype, enumsortorder, enumlabel FROM pg_enum;
SELECT obj_description('parent'::regclass, 'pg_class'), obj_description('parent'::regclass, 'pg_type'), col_description('other."Child"'::regclass, 4),
  obj_description('other.size'::regtype), obj_description('other'::regnamespace, 'pg_namespace');
SELECT conname, obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE conrelid = 'parent'::regclass;
SELECT classoid::regclass, objsubid, description FROM pg_description WHERE objoid >= 16384;
SELECT table_schema, table_name, table_type FROM information_schema.tables WHERE table_schema IN ('public', 'other');
SELECT column_name, ordinal_position, column_default, is_nullable, data_type, character_maximum_length, character_octet_length, numeric_precision,
  numeric_precision_radix, numeric_scale, datetime_precision, interval_type, udt_schema, udt_name, is_identity, identity_generation, identity_increment, identity_maximum
FROM information_schema.columns WHERE table_name = 'Child';
SELECT table_name, constraint_type, nulls_distinct, count(*) FROM information_schema.table_constraints WHERE table_schema IN ('public', 'other') GROUP BY 1, 2, 3;
SELECT constraint_name, column_name, ordinal_position, position_in_unique_constraint FROM information_schema.key_column_usage WHERE table_schema IN ('public', 'other');
SELECT constraint_name, table_name, column_name FROM information_schema.constraint_column_usage WHERE table_schema IN ('public', 'other');
SELECT constraint_name, unique_constraint_schema, unique_constraint_name, match_option, update_rule, delete_rule FROM information_schema.referential_constraints;
SELECT sequence_name, data_type, numeric_precision, maximum_value, cycle_option FROM information_schema.sequences;
SELECT pg_get_serial_sequence('other."Child"', 'n'), pg_get_serial_sequence('other."Child"', 'id'), pg_get_serial_sequence('parent', 'a');
SELECT pg_get_serial_sequence('parent', 'z');
SELECT to_regclass('parent'), to_regclass('"Child"'), to_regclass('none.x'), to_regclass('pg_class'), to_regtype('int[]'), to_regtype('size'), to_regnamespace('none');
SELECT 'none'::regclass;
SELECT 'none.x'::regclass;
SELECT 'a b'::regclass;
SELECT 'none'::regtype;
SELECT 'none'::regnamespace;
SELECT 0::regclass, 1::regclass, '1259'::regclass, 'varchar(3)'::regtype, 'char'::regtype, 'information_schema.tables'::regclass;
SELECT format_type(1042, NULL), format_type(1042, -1), format_type(1015, 9), format_type(0, -1), format_type(1, -1), format_type(NULL, 1);
SELECT pg_get_indexdef(1), pg_get_constraintdef(1), pg_get_constraintdef(4000000000), pg_get_viewdef(1), pg_table_is_visible(1);
SELECT pg_size_pretty(n) FROM unnest('{0,10239,10240,-10752,10485247,10485248,9223372036854775807}'::int8[]) n;
SELECT * FROM information_schema._pg_expandarray(ARRAY['a', NULL]);
SET search_path = none, other;
SELECT current_schema, current_schemas(false), current_schemas(true), pg_table_is_visible('public.parent'::regclass), '"Child"'::regclass, 'public.parent'::regclass, 'size[]'::regtype;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'f';
SET search_path = none;
SELECT current_schema();
RESET search_path;
SELECT set_config('application_name', 'x', false), current_setting('Application_Name'), current_setting('none', true);
SELECT set_config('app.tenant', '7', false);
SELECT set_config('app.tenant', NULL, false);
SELECT current_setting('none');
SELECT setting FROM pg_settings WHERE name = 'application_name';
SELECT current_user = session_user, user = (SELECT rolname FROM pg_roles WHERE rolname = current_user), current_catalog = current_database();
