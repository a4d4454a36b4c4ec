-- The tables of the catalog, with the columns and OIDs of PostgreSQL 15. Catalog.java computes the
-- rows that are not inserted here. A column that a row omits has its DEFAULT; without one it has
-- zero, false or '' if it is NOT NULL, and else NULL. '$database' is the name of the session's database.
-- A key has the OID or name of the relation, constraint or type from which a row is computed.

CREATE TABLE pg_catalog.pg_class (
  oid oid NOT NULL, relname name NOT NULL, relnamespace oid NOT NULL, reltype oid NOT NULL,
  reloftype oid NOT NULL, relowner oid DEFAULT 10, relam oid NOT NULL, relfilenode oid NOT NULL,
  reltablespace oid NOT NULL, relpages int4 NOT NULL, reltuples float4 DEFAULT -1,
  relallvisible int4 NOT NULL, reltoastrelid oid NOT NULL, relhasindex bool NOT NULL,
  relisshared bool NOT NULL, relpersistence "char" DEFAULT 'p', relkind "char" NOT NULL,
  relnatts int2 NOT NULL, relchecks int2 NOT NULL, relhasrules bool NOT NULL,
  relhastriggers bool NOT NULL, relhassubclass bool NOT NULL, relrowsecurity bool NOT NULL,
  relforcerowsecurity bool NOT NULL, relispopulated bool DEFAULT true, relreplident "char" NOT NULL,
  relispartition bool NOT NULL, relrewrite oid NOT NULL, relfrozenxid oid NOT NULL,
  relminmxid oid NOT NULL, relacl aclitem[], reloptions text[], relpartbound pg_node_tree
) WITH (oid = 1259, key = oid, key = relname);

CREATE TABLE pg_catalog.pg_namespace (
  oid oid NOT NULL, nspname name NOT NULL, nspowner oid DEFAULT 10, nspacl aclitem[]
) WITH (oid = 2615);

CREATE TABLE pg_catalog.pg_attribute (
  attrelid oid NOT NULL, attname name NOT NULL, atttypid oid NOT NULL,
  attstattarget int4 DEFAULT -1, attlen int2 NOT NULL, attnum int2 NOT NULL, attndims int4 NOT NULL,
  attcacheoff int4 DEFAULT -1, atttypmod int4 NOT NULL, attbyval bool NOT NULL,
  attalign "char" NOT NULL, attstorage "char" NOT NULL, attcompression "char" NOT NULL,
  attnotnull bool NOT NULL, atthasdef bool NOT NULL, atthasmissing bool NOT NULL,
  attidentity "char" NOT NULL, attgenerated "char" NOT NULL, attisdropped bool NOT NULL,
  attislocal bool DEFAULT true, attinhcount int4 NOT NULL, attcollation oid NOT NULL,
  attacl aclitem[], attoptions text[], attfdwoptions text[], attmissingval text[]
) WITH (oid = 1249, key = attrelid);

CREATE TABLE pg_catalog.pg_attrdef (
  oid oid NOT NULL, adrelid oid NOT NULL, adnum int2 NOT NULL, adbin pg_node_tree NOT NULL
) WITH (oid = 2604, key = adrelid);

CREATE TABLE pg_catalog.pg_type (
  oid oid NOT NULL, typname name NOT NULL, typnamespace oid NOT NULL, typowner oid DEFAULT 10,
  typlen int2 NOT NULL, typbyval bool NOT NULL, typtype "char" NOT NULL,
  typcategory "char" NOT NULL, typispreferred bool NOT NULL, typisdefined bool DEFAULT true,
  typdelim "char" DEFAULT ',', typrelid oid NOT NULL, typsubscript regproc NOT NULL,
  typelem oid NOT NULL, typarray oid NOT NULL, typinput regproc NOT NULL,
  typoutput regproc NOT NULL, typreceive regproc NOT NULL, typsend regproc NOT NULL,
  typmodin regproc NOT NULL, typmodout regproc NOT NULL, typanalyze regproc NOT NULL,
  typalign "char" NOT NULL, typstorage "char" NOT NULL, typnotnull bool NOT NULL,
  typbasetype oid NOT NULL, typtypmod int4 DEFAULT -1, typndims int4 NOT NULL,
  typcollation oid NOT NULL, typdefaultbin pg_node_tree, typdefault text, typacl aclitem[]
) WITH (oid = 1247, key = oid);

CREATE TABLE pg_catalog.pg_enum (
  oid oid NOT NULL, enumtypid oid NOT NULL, enumsortorder float4 NOT NULL, enumlabel name NOT NULL
) WITH (oid = 3501);

CREATE TABLE pg_catalog.pg_index (
  indexrelid oid NOT NULL, indrelid oid NOT NULL, indnatts int2 NOT NULL, indnkeyatts int2 NOT NULL,
  indisunique bool NOT NULL, indnullsnotdistinct bool NOT NULL, indisprimary bool NOT NULL,
  indisexclusion bool NOT NULL, indimmediate bool DEFAULT true, indisclustered bool NOT NULL,
  indisvalid bool NOT NULL, indcheckxmin bool NOT NULL, indisready bool DEFAULT true,
  indislive bool DEFAULT true, indisreplident bool NOT NULL, indkey int2vector NOT NULL,
  indcollation oidvector NOT NULL, indclass oidvector NOT NULL, indoption int2vector NOT NULL,
  indexprs pg_node_tree, indpred pg_node_tree
) WITH (oid = 2610, key = indrelid, key = indexrelid);

CREATE TABLE pg_catalog.pg_constraint (
  oid oid NOT NULL, conname name NOT NULL, connamespace oid NOT NULL, contype "char" NOT NULL,
  condeferrable bool NOT NULL, condeferred bool NOT NULL, convalidated bool NOT NULL,
  conrelid oid NOT NULL, contypid oid NOT NULL, conindid oid NOT NULL, conparentid oid NOT NULL,
  confrelid oid NOT NULL, confupdtype "char" DEFAULT ' ', confdeltype "char" DEFAULT ' ',
  confmatchtype "char" DEFAULT ' ', conislocal bool DEFAULT true, coninhcount int4 NOT NULL,
  connoinherit bool NOT NULL, conkey int2[], confkey int2[], conpfeqop oid[], conppeqop oid[],
  conffeqop oid[], confdelsetcols int2[], conexclop oid[], conbin pg_node_tree
) WITH (oid = 2606, key = oid, key = conrelid, key = conname);

CREATE TABLE pg_catalog.pg_sequence (
  seqrelid oid NOT NULL, seqtypid oid NOT NULL, seqstart int8 NOT NULL, seqincrement int8 NOT NULL,
  seqmax int8 NOT NULL, seqmin int8 NOT NULL, seqcache int8 NOT NULL, seqcycle bool NOT NULL
) WITH (oid = 2224, key = seqrelid);

CREATE TABLE pg_catalog.pg_description (
  objoid oid NOT NULL, classoid oid NOT NULL, objsubid int4 NOT NULL, description text NOT NULL
) WITH (oid = 2609, key = objoid);

CREATE TABLE pg_catalog.pg_depend (
  classid oid NOT NULL, objid oid NOT NULL, objsubid int4 NOT NULL, refclassid oid NOT NULL,
  refobjid oid NOT NULL, refobjsubid int4 NOT NULL, deptype "char" NOT NULL
) WITH (oid = 2608, key = refobjid);

CREATE TABLE pg_catalog.pg_database (
  oid oid NOT NULL, datname name NOT NULL, datdba oid DEFAULT 10, encoding int4 DEFAULT 6,
  datlocprovider "char" DEFAULT 'c', datistemplate bool NOT NULL, datallowconn bool DEFAULT true,
  datconnlimit int4 DEFAULT -1, datfrozenxid oid NOT NULL, datminmxid oid NOT NULL,
  dattablespace oid DEFAULT 1663, datcollate text DEFAULT 'C', datctype text DEFAULT 'C',
  daticulocale text, datcollversion text, datacl aclitem[]
) WITH (oid = 1262);

CREATE TABLE pg_catalog.pg_roles (
  rolname name, rolsuper bool DEFAULT false, rolinherit bool DEFAULT true,
  rolcreaterole bool DEFAULT false, rolcreatedb bool DEFAULT false, rolcanlogin bool,
  rolreplication bool DEFAULT false, rolconnlimit int4 DEFAULT -1,
  rolpassword text DEFAULT '********', rolvaliduntil timestamptz, rolbypassrls bool DEFAULT false,
  rolconfig text[], oid oid
) WITH (oid = 12000, view);

CREATE TABLE information_schema.table_privileges (
  grantor name, grantee name, table_catalog name DEFAULT '$database', table_schema name,
  table_name name, privilege_type varchar, is_grantable varchar(3), with_hierarchy varchar(3)
) WITH (oid = 13771, view);

CREATE TABLE information_schema.column_privileges (
  grantor name, grantee name, table_catalog name DEFAULT '$database', table_schema name,
  table_name name, column_name name, privilege_type varchar, is_grantable varchar(3)
) WITH (oid = 13654, view);

CREATE TABLE information_schema.role_column_grants (
  grantor name, grantee name, table_catalog name DEFAULT '$database', table_schema name,
  table_name name, column_name name, privilege_type varchar, is_grantable varchar(3)
) WITH (oid = 13756, view);

CREATE TABLE information_schema.role_table_grants (
  grantor name, grantee name, table_catalog name DEFAULT '$database', table_schema name,
  table_name name, privilege_type varchar, is_grantable varchar(3), with_hierarchy varchar(3)
) WITH (oid = 13776, view);

CREATE TABLE pg_catalog.pg_user (
  usename name, usesysid oid, usecreatedb bool DEFAULT false, usesuper bool DEFAULT false,
  userepl bool DEFAULT false, usebypassrls bool DEFAULT false, passwd text DEFAULT '********',
  valuntil timestamptz, useconfig text[]
) WITH (oid = 12014, view);

CREATE TABLE pg_catalog.pg_settings (
  name text, setting text, unit text, category text, short_desc text DEFAULT '', extra_desc text, context text,
  vartype text, source text, min_val text, max_val text, enumvals text[], boot_val text,
  reset_val text, sourcefile text, sourceline int4, pending_restart bool DEFAULT false
) WITH (oid = 12104, view);

CREATE TABLE pg_catalog.pg_timezone_names (
  name text, utc_offset interval, is_dst bool
) WITH (oid = 12122, view);

CREATE TABLE pg_catalog.pg_tables (
  schemaname name, tablename name, tableowner name DEFAULT 'isochrone', tablespace name,
  hasindexes bool, hasrules bool DEFAULT false, hastriggers bool, rowsecurity bool DEFAULT false
) WITH (oid = 12033, view, key = tablename);

CREATE TABLE pg_catalog.pg_views (
  schemaname name, viewname name, viewowner name DEFAULT 'isochrone', definition text
) WITH (oid = 12028, view, key = viewname);

CREATE TABLE pg_catalog.pg_indexes (
  schemaname name, tablename name, indexname name, tablespace name, indexdef text
) WITH (oid = 12043, view, key = tablename, key = indexname);

CREATE TABLE pg_catalog.pg_matviews (
  schemaname name, matviewname name, matviewowner name DEFAULT 'isochrone',
  tablespace name, hasindexes bool, ispopulated bool, definition text
) WITH (oid = 12038, view);

CREATE TABLE pg_catalog.pg_locks (
  locktype text, database oid, relation oid, page int4, tuple int2, virtualxid text,
  transactionid oid, classid oid, objid oid, objsubid int2, virtualtransaction text, pid int4,
  mode text, granted bool DEFAULT true, fastpath bool DEFAULT false, waitstart timestamptz
) WITH (oid = 12073, view);

-- These two have some of PostgreSQL's columns. Errors, round trips, nodes and user names are ours.
CREATE TABLE pg_catalog.pg_stat_activity (
  datname name, pid int4, usename name, application_name text,
  backend_start timestamptz, xact_start timestamptz, query_start timestamptz, state text,
  query_id int8, query text, backend_type text,
  wait_event_type text, wait_event text, state_change timestamptz, datid oid, node text
) WITH (oid = 12222, view);

CREATE TABLE pg_catalog.pg_stat_statements (
  usename name, queryid int8, query text, calls int8, errors int8, rows int8,
  total_exec_time float8, mean_exec_time float8, max_exec_time float8, round_trips int8
) WITH (oid = 12999, view);

-- PostgreSQL lacks these four.
CREATE TABLE pg_catalog.isochrone_locality_advice (
  step int4, statement text, reason text
) WITH (oid = 12997, view);

CREATE TABLE pg_catalog.isochrone_locality_forecast (
  query text, calls int8, local_calls int8, reason text, local_calls_after_changes int8, schema_changes text[]
) WITH (oid = 12921, view);

CREATE TABLE pg_catalog.isochrone_missing_homes (
  step int4, statement text, regions text
) WITH (oid = 12996, view);

CREATE TABLE pg_catalog.isochrone_remote_statements (
  usename name, query text, calls int8, round_trips int8, reason text
) WITH (oid = 12998, view);

CREATE TABLE pg_catalog.pg_am (
  oid oid NOT NULL, amname name NOT NULL, amhandler regproc NOT NULL, amtype "char" NOT NULL
) WITH (oid = 2601);
INSERT INTO pg_am (oid, amname, amtype) VALUES (2, 'heap', 't'), (403, 'btree', 'i'),
  (405, 'hash', 'i'), (783, 'gist', 'i'), (2742, 'gin', 'i'), (3580, 'brin', 'i'), (4000, 'spgist', 'i');

CREATE TABLE pg_catalog.pg_collation (
  oid oid NOT NULL, collname name NOT NULL, collnamespace oid DEFAULT 11, collowner oid DEFAULT 10,
  collprovider "char" NOT NULL, collisdeterministic bool DEFAULT true, collencoding int4 DEFAULT -1,
  collcollate text, collctype text, colliculocale text, collversion text
) WITH (oid = 3456);
INSERT INTO pg_collation (oid, collname, collprovider, collcollate, collctype) VALUES
  (100, 'default', 'd', NULL, NULL);

CREATE TABLE pg_catalog.pg_opclass (
  oid oid NOT NULL, opcmethod oid DEFAULT 403, opcname name NOT NULL, opcnamespace oid DEFAULT 11,
  opcowner oid DEFAULT 10, opcfamily oid NOT NULL, opcintype oid NOT NULL,
  opcdefault bool DEFAULT true, opckeytype oid NOT NULL
) WITH (oid = 2616);
INSERT INTO pg_opclass (oid, opcname, opcfamily, opcintype) VALUES
  (10000, 'array_ops', 397, 2277), (10003, 'bool_ops', 424, 16), (10004, 'bpchar_ops', 426, 1042),
  (10006, 'bytea_ops', 428, 17), (10007, 'char_ops', 429, 18), (3122, 'date_ops', 434, 1082),
  (10069, 'enum_ops', 3522, 3500), (10012, 'float4_ops', 1970, 700),
  (3123, 'float8_ops', 1970, 701), (1979, 'int2_ops', 1976, 21), (1978, 'int4_ops', 1976, 23),
  (3124, 'int8_ops', 1976, 20), (10022, 'interval_ops', 1982, 1186),
  (10088, 'jsonb_ops', 4033, 3802), (10028, 'name_ops', 1994, 19),
  (3125, 'numeric_ops', 1988, 1700), (1981, 'oid_ops', 1989, 26),
  (10032, 'oidvector_ops', 1991, 30), (10034, 'record_ops', 2994, 2249),
  (16002, 'citext_ops', 16003, 16000), (16110, 'ltree_ops', 16111, 16100),
  (3126, 'text_ops', 1994, 25), (10038, 'time_ops', 1996, 1083), (3128, 'timestamp_ops', 434, 1114),
  (3127, 'timestamptz_ops', 434, 1184), (10065, 'uuid_ops', 2968, 2950),
  (10002, 'bit_ops', 423, 1560), (10043, 'varbit_ops', 2002, 1562), (10015, 'inet_ops', 1974, 869),
  (10024, 'macaddr_ops', 1984, 829);
INSERT INTO pg_opclass (oid, opcname, opcfamily, opcintype, opcdefault) VALUES
  (10044, 'varchar_ops', 1994, 25, false), (4217, 'text_pattern_ops', 2095, 25, false),
  (4218, 'varchar_pattern_ops', 2095, 25, false), (4219, 'bpchar_pattern_ops', 2097, 1042, false);
INSERT INTO pg_opclass (oid, opcmethod, opcname, opcfamily, opcintype, opcdefault) VALUES
  (10064, 2742, 'array_ops', 2745, 2277, true), (10090, 2742, 'jsonb_ops', 4036, 3802, true),
  (10091, 2742, 'jsonb_path_ops', 4037, 3802, false), (10073, 2742, 'tsvector_ops', 3659, 3614, true),
  (10072, 783, 'tsvector_ops', 3655, 3614, true), (10016, 783, 'inet_ops', 3550, 869, false),
  (16004, 2742, 'gin_trgm_ops', 16005, 25, false), (16006, 783, 'gist_trgm_ops', 16007, 25, false);

CREATE TABLE pg_catalog.pg_tablespace (
  oid oid NOT NULL, spcname name NOT NULL, spcowner oid DEFAULT 10, spcacl aclitem[],
  spcoptions text[]
) WITH (oid = 1213);
INSERT INTO pg_tablespace (oid, spcname) VALUES (1663, 'pg_default');

CREATE TABLE information_schema.routines (
  specific_catalog name DEFAULT '$database', specific_schema name, specific_name name,
  routine_catalog name DEFAULT '$database', routine_schema name, routine_name name,
  routine_type varchar, data_type varchar, character_maximum_length int4, numeric_precision int4,
  numeric_scale int4, type_udt_catalog name DEFAULT '$database', type_udt_schema name,
  type_udt_name name, routine_body varchar, routine_definition varchar, external_name varchar,
  external_language varchar, parameter_style varchar DEFAULT 'GENERAL', is_deterministic varchar(3),
  sql_data_access varchar DEFAULT 'MODIFIES', is_null_call varchar(3), security_type varchar
) WITH (oid = 13377, view);

CREATE TABLE information_schema.parameters (
  specific_catalog name DEFAULT '$database', specific_schema name, specific_name name,
  ordinal_position int4, parameter_mode varchar, is_result varchar(3) DEFAULT 'NO',
  parameter_name name, data_type varchar, character_maximum_length int4, numeric_precision int4,
  numeric_scale int4, udt_catalog name DEFAULT '$database', udt_schema name, udt_name name,
  parameter_default varchar
) WITH (oid = 13334, view);

CREATE TABLE information_schema.schemata (
  catalog_name name DEFAULT '$database', schema_name name, schema_owner name DEFAULT 'isochrone',
  default_character_set_catalog name, default_character_set_schema name,
  default_character_set_name name, sql_path varchar
) WITH (oid = 13382, view);

CREATE TABLE information_schema.tables (
  table_catalog name DEFAULT '$database', table_schema name, table_name name, table_type varchar,
  self_referencing_column_name name, reference_generation varchar, user_defined_type_catalog name,
  user_defined_type_schema name, user_defined_type_name name, is_insertable_into varchar(3),
  is_typed varchar(3) DEFAULT 'NO', commit_action varchar
) WITH (oid = 13425, view, key = table_name);

CREATE TABLE information_schema.attributes (
  udt_catalog name DEFAULT '$database', udt_schema name, udt_name name, attribute_name name,
  ordinal_position int4, attribute_default varchar, is_nullable varchar(3), data_type varchar,
  character_maximum_length int4, character_octet_length int4, character_set_catalog name,
  character_set_schema name, character_set_name name, collation_catalog name, collation_schema name,
  collation_name name, numeric_precision int4, numeric_precision_radix int4, numeric_scale int4,
  datetime_precision int4, interval_type varchar, interval_precision int4,
  attribute_udt_catalog name DEFAULT '$database', attribute_udt_schema name,
  attribute_udt_name name, scope_catalog name, scope_schema name, scope_name name,
  maximum_cardinality int4, dtd_identifier name, is_derived_reference_attribute varchar(3)
) WITH (oid = 13245, view);

CREATE TABLE information_schema.domain_constraints (
  constraint_catalog name DEFAULT '$database', constraint_schema name, constraint_name name,
  domain_catalog name DEFAULT '$database', domain_schema name, domain_name name,
  is_deferrable varchar(3), initially_deferred varchar(3)
) WITH (oid = 13310, view);

CREATE TABLE information_schema.domains (
  domain_catalog name DEFAULT '$database', domain_schema name, domain_name name, data_type varchar,
  character_maximum_length int4, character_octet_length int4, character_set_catalog name,
  character_set_schema name, character_set_name name, collation_catalog name, collation_schema name,
  collation_name name, numeric_precision int4, numeric_precision_radix int4, numeric_scale int4,
  datetime_precision int4, interval_type varchar, interval_precision int4, domain_default varchar,
  udt_catalog name DEFAULT '$database', udt_schema name, udt_name name, scope_catalog name,
  scope_schema name, scope_name name, maximum_cardinality int4, dtd_identifier name
) WITH (oid = 13320, view);

CREATE TABLE information_schema.columns (
  table_catalog name DEFAULT '$database', table_schema name, table_name name, column_name name,
  ordinal_position int4, column_default varchar, is_nullable varchar(3), data_type varchar,
  character_maximum_length int4, character_octet_length int4, numeric_precision int4,
  numeric_precision_radix int4, numeric_scale int4, datetime_precision int4, interval_type varchar,
  interval_precision int4, character_set_catalog name, character_set_schema name,
  character_set_name name, collation_catalog name, collation_schema name, collation_name name,
  domain_catalog name, domain_schema name, domain_name name, udt_catalog name DEFAULT '$database',
  udt_schema name, udt_name name, scope_catalog name, scope_schema name, scope_name name,
  maximum_cardinality int4, dtd_identifier name, is_self_referencing varchar(3) DEFAULT 'NO',
  is_identity varchar(3), identity_generation varchar, identity_start varchar,
  identity_increment varchar, identity_maximum varchar, identity_minimum varchar,
  identity_cycle varchar(3), is_generated varchar DEFAULT 'NEVER', generation_expression varchar,
  is_updatable varchar(3)
) WITH (oid = 13295, view, key = table_name);

CREATE TABLE information_schema.triggers (
  trigger_catalog name DEFAULT '$database', trigger_schema name, trigger_name name,
  event_manipulation varchar, event_object_catalog name DEFAULT '$database', event_object_schema name,
  event_object_table name, action_order int4, action_condition varchar, action_statement varchar,
  action_orientation varchar, action_timing varchar, action_reference_old_table name,
  action_reference_new_table name, action_reference_old_row name, action_reference_new_row name,
  created timestamptz
) WITH (oid = 13440, view);

CREATE TABLE information_schema.views (
  table_catalog name DEFAULT '$database', table_schema name, table_name name,
  view_definition varchar, check_option varchar DEFAULT 'NONE', is_updatable varchar(3),
  is_insertable_into varchar(3), is_trigger_updatable varchar(3) DEFAULT 'NO',
  is_trigger_deletable varchar(3) DEFAULT 'NO', is_trigger_insertable_into varchar(3) DEFAULT 'NO'
) WITH (oid = 13483, view);

CREATE TABLE information_schema.sequences (
  sequence_catalog name DEFAULT '$database', sequence_schema name, sequence_name name,
  data_type varchar, numeric_precision int4, numeric_precision_radix int4, numeric_scale int4,
  start_value varchar, minimum_value varchar, maximum_value varchar, increment varchar,
  cycle_option varchar(3)
) WITH (oid = 13386, view);

CREATE TABLE information_schema.table_constraints (
  constraint_catalog name DEFAULT '$database', constraint_schema name, constraint_name name,
  table_catalog name DEFAULT '$database', table_schema name, table_name name,
  constraint_type varchar, is_deferrable varchar(3) DEFAULT 'NO',
  initially_deferred varchar(3) DEFAULT 'NO', enforced varchar(3) DEFAULT 'YES',
  nulls_distinct varchar(3)
) WITH (oid = 13411, view, key = table_name);

CREATE TABLE information_schema.key_column_usage (
  constraint_catalog name DEFAULT '$database', constraint_schema name, constraint_name name,
  table_catalog name DEFAULT '$database', table_schema name, table_name name, column_name name,
  ordinal_position int4, position_in_unique_constraint int4
) WITH (oid = 13329, view, key = table_name, key = constraint_name);

CREATE TABLE information_schema.constraint_column_usage (
  table_catalog name DEFAULT '$database', table_schema name, table_name name, column_name name,
  constraint_catalog name DEFAULT '$database', constraint_schema name, constraint_name name
) WITH (oid = 13300, view, key = constraint_name);

CREATE TABLE information_schema.referential_constraints (
  constraint_catalog name DEFAULT '$database', constraint_schema name, constraint_name name,
  unique_constraint_catalog name DEFAULT '$database', unique_constraint_schema name,
  unique_constraint_name name, match_option varchar, update_rule varchar, delete_rule varchar
) WITH (oid = 13339, view, key = constraint_name);

-- A table without a source in Catalog.java is empty. Clients ask it about objects that we lack.

CREATE TABLE pg_catalog.pg_auth_members (
  roleid oid, member oid, grantor oid, admin_option bool
) WITH (oid = 1261);

CREATE TABLE pg_catalog.pg_default_acl (
  oid oid, defaclrole oid, defaclnamespace oid, defaclobjtype "char", defaclacl aclitem[]
) WITH (oid = 826);

CREATE TABLE pg_catalog.pg_aggregate (
  aggfnoid regproc, aggkind "char", aggnumdirectargs int2, aggtransfn regproc, aggfinalfn regproc,
  aggcombinefn regproc, aggserialfn regproc, aggdeserialfn regproc, aggmtransfn regproc,
  aggminvtransfn regproc, aggmfinalfn regproc, aggfinalextra bool, aggmfinalextra bool,
  aggfinalmodify "char", aggmfinalmodify "char", aggsortop oid, aggtranstype oid,
  aggtransspace int4, aggmtranstype oid, aggmtransspace int4, agginitval text, aggminitval text
) WITH (oid = 2600);

CREATE TABLE pg_catalog.pg_amop (
  oid oid, amopfamily oid, amoplefttype oid, amoprighttype oid, amopstrategy int2,
  amoppurpose "char", amopopr oid, amopmethod oid, amopsortfamily oid
) WITH (oid = 2602);

CREATE TABLE pg_catalog.pg_amproc (
  oid oid, amprocfamily oid, amproclefttype oid, amprocrighttype oid, amprocnum int2, amproc regproc
) WITH (oid = 2603);

CREATE TABLE pg_catalog.pg_available_extensions (
  name name, default_version text, installed_version text, comment text
) WITH (oid = 12081, view);

CREATE TABLE pg_catalog.pg_cast (
  oid oid, castsource oid, casttarget oid, castfunc oid, castcontext "char", castmethod "char"
) WITH (oid = 2605);

CREATE TABLE pg_catalog.pg_conversion (
  oid oid, conname name, connamespace oid, conowner oid, conforencoding int4, contoencoding int4,
  conproc regproc, condefault bool
) WITH (oid = 2607);

CREATE TABLE pg_catalog.pg_db_role_setting (
  setdatabase oid, setrole oid, setconfig text[]
) WITH (oid = 2964);

CREATE TABLE pg_catalog.pg_init_privs (
  objoid oid, classoid oid, objsubid int4, privtype "char", initprivs aclitem[]
) WITH (oid = 3394);

CREATE TABLE pg_catalog.pg_largeobject_metadata (
  oid oid, lomowner oid, lomacl aclitem[]
) WITH (oid = 2995);

CREATE TABLE pg_catalog.pg_operator (
  oid oid, oprname name, oprnamespace oid, oprowner oid, oprkind "char", oprcanmerge bool,
  oprcanhash bool, oprleft oid, oprright oid, oprresult oid, oprcom oid, oprnegate oid,
  oprcode regproc, oprrest regproc, oprjoin regproc
) WITH (oid = 2617);

CREATE TABLE pg_catalog.pg_opfamily (
  oid oid, opfmethod oid, opfname name, opfnamespace oid, opfowner oid
) WITH (oid = 2753);

CREATE TABLE pg_catalog.pg_policies (
  schemaname name, tablename name, policyname name, permissive text, roles name[], cmd text,
  qual text, with_check text
) WITH (oid = 12018, view, key = tablename);

CREATE TABLE pg_catalog.pg_rules (
  schemaname name, tablename name, rulename name, definition text
) WITH (oid = 12023, view);

CREATE TABLE pg_catalog.pg_seclabel (
  objoid oid, classoid oid, objsubid int4, provider text, label text
) WITH (oid = 3596);

CREATE TABLE pg_catalog.pg_seclabels (
  objoid oid, classoid oid, objsubid int4, objtype text, objnamespace oid, objname text,
  provider text, label text
) WITH (oid = 12099, view);

CREATE TABLE pg_catalog.pg_sequences (
  schemaname name, sequencename name, sequenceowner name DEFAULT 'isochrone', data_type regtype,
  start_value int8, min_value int8, max_value int8, increment_by int8, cycle bool, cache_size int8,
  last_value int8
) WITH (oid = 12048, view, key = sequencename);

CREATE TABLE pg_catalog.pg_shdepend (
  dbid oid, classid oid, objid oid, objsubid int4, refclassid oid, refobjid oid, deptype "char"
) WITH (oid = 1214);

CREATE TABLE pg_catalog.pg_shseclabel (
  objoid oid, classoid oid, provider text, label text
) WITH (oid = 3592);

CREATE TABLE pg_catalog.pg_stat_all_indexes (
  relid oid, indexrelid oid, schemaname name, relname name, indexrelname name,
  idx_scan int8 NOT NULL, idx_tup_read int8 NOT NULL, idx_tup_fetch int8 NOT NULL
) WITH (oid = 12183, view);

CREATE TABLE pg_catalog.pg_stat_all_tables (
  relid oid, schemaname name, relname name, seq_scan int8 NOT NULL, seq_tup_read int8 NOT NULL,
  idx_scan int8 NOT NULL, idx_tup_fetch int8 NOT NULL, n_tup_ins int8 NOT NULL,
  n_tup_upd int8 NOT NULL, n_tup_del int8 NOT NULL, n_tup_hot_upd int8 NOT NULL,
  n_live_tup int8 NOT NULL, n_dead_tup int8 NOT NULL, n_mod_since_analyze int8 NOT NULL,
  n_ins_since_vacuum int8 NOT NULL, last_vacuum timestamptz, last_autovacuum timestamptz,
  last_analyze timestamptz, last_autoanalyze timestamptz, vacuum_count int8 NOT NULL,
  autovacuum_count int8 NOT NULL, analyze_count int8 NOT NULL, autoanalyze_count int8 NOT NULL
) WITH (oid = 12142, view, key = relid, key = relname);

CREATE TABLE pg_catalog.pg_stat_user_indexes (
  relid oid, indexrelid oid, schemaname name, relname name, indexrelname name,
  idx_scan int8 NOT NULL, idx_tup_read int8 NOT NULL, idx_tup_fetch int8 NOT NULL
) WITH (oid = 12192, view, key = relname, key = indexrelid);

CREATE TABLE pg_catalog.pg_stat_user_tables (
  relid oid, schemaname name, relname name, seq_scan int8 NOT NULL, seq_tup_read int8 NOT NULL,
  idx_scan int8 NOT NULL, idx_tup_fetch int8 NOT NULL, n_tup_ins int8 NOT NULL,
  n_tup_upd int8 NOT NULL, n_tup_del int8 NOT NULL, n_tup_hot_upd int8 NOT NULL,
  n_live_tup int8 NOT NULL, n_dead_tup int8 NOT NULL, n_mod_since_analyze int8 NOT NULL,
  n_ins_since_vacuum int8 NOT NULL, last_vacuum timestamptz, last_autovacuum timestamptz,
  last_analyze timestamptz, last_autoanalyze timestamptz, vacuum_count int8 NOT NULL,
  autovacuum_count int8 NOT NULL, analyze_count int8 NOT NULL, autoanalyze_count int8 NOT NULL
) WITH (oid = 12161, view, key = relid, key = relname);

CREATE TABLE pg_catalog.pg_statio_all_tables (
  relid oid, schemaname name, relname name, heap_blks_read int8 NOT NULL,
  heap_blks_hit int8 NOT NULL, idx_blks_read int8 NOT NULL, idx_blks_hit int8 NOT NULL,
  toast_blks_read int8 NOT NULL, toast_blks_hit int8 NOT NULL, tidx_blks_read int8 NOT NULL,
  tidx_blks_hit int8 NOT NULL
) WITH (oid = 12170, view, key = relid, key = relname);

CREATE TABLE pg_catalog.pg_statio_user_tables (
  relid oid, schemaname name, relname name, heap_blks_read int8 NOT NULL,
  heap_blks_hit int8 NOT NULL, idx_blks_read int8 NOT NULL, idx_blks_hit int8 NOT NULL,
  toast_blks_read int8 NOT NULL, toast_blks_hit int8 NOT NULL, tidx_blks_read int8 NOT NULL,
  tidx_blks_hit int8 NOT NULL
) WITH (oid = 12179, view);

CREATE TABLE pg_catalog.pg_stat_database (
  datid oid, datname name, numbackends int4, xact_commit int8 NOT NULL, xact_rollback int8 NOT NULL,
  blks_read int8 NOT NULL, blks_hit int8 NOT NULL, tup_returned int8 NOT NULL,
  tup_fetched int8 NOT NULL, tup_inserted int8 NOT NULL, tup_updated int8 NOT NULL,
  tup_deleted int8 NOT NULL, conflicts int8 NOT NULL, temp_files int8 NOT NULL,
  temp_bytes int8 NOT NULL, deadlocks int8 NOT NULL, checksum_failures int8,
  checksum_last_failure timestamptz, blk_read_time float8 NOT NULL, blk_write_time float8 NOT NULL,
  session_time float8 NOT NULL, active_time float8 NOT NULL,
  idle_in_transaction_time float8 NOT NULL, sessions int8 NOT NULL,
  sessions_abandoned int8 NOT NULL, sessions_fatal int8 NOT NULL, sessions_killed int8 NOT NULL,
  stats_reset timestamptz
) WITH (oid = 12270, view);

-- These describe parts that only PostgreSQL has, so they are empty. Monitoring programs read them.
CREATE TABLE pg_catalog.pg_stat_database_conflicts (
  datid oid, datname name, confl_tablespace int8 NOT NULL, confl_lock int8 NOT NULL,
  confl_snapshot int8 NOT NULL, confl_bufferpin int8 NOT NULL, confl_deadlock int8 NOT NULL
) WITH (oid = 12275, view);

CREATE TABLE pg_catalog.pg_stat_archiver (
  archived_count int8 NOT NULL, last_archived_wal text, last_archived_time timestamptz,
  failed_count int8 NOT NULL, last_failed_wal text, last_failed_time timestamptz,
  stats_reset timestamptz
) WITH (oid = 12289, view);

CREATE TABLE pg_catalog.pg_stat_bgwriter (
  checkpoints_timed int8 NOT NULL, checkpoints_req int8 NOT NULL,
  checkpoint_write_time float8 NOT NULL, checkpoint_sync_time float8 NOT NULL,
  buffers_checkpoint int8 NOT NULL, buffers_clean int8 NOT NULL, maxwritten_clean int8 NOT NULL,
  buffers_backend int8 NOT NULL, buffers_backend_fsync int8 NOT NULL, buffers_alloc int8 NOT NULL,
  stats_reset timestamptz
) WITH (oid = 12293, view);

CREATE TABLE pg_catalog.pg_stat_replication (
  pid int4, usesysid oid, usename name, application_name text, client_addr inet,
  client_hostname text, client_port int4, backend_start timestamptz, backend_xmin oid, state text,
  sent_lsn text, write_lsn text, flush_lsn text, replay_lsn text, write_lag interval,
  flush_lag interval, replay_lag interval, sync_priority int4, sync_state text,
  reply_time timestamptz
) WITH (oid = 12231, view);

CREATE TABLE pg_catalog.pg_replication_slots (
  slot_name name, plugin name, slot_type text, datoid oid, database name, temporary bool,
  active bool, active_pid int4, xmin oid, catalog_xmin oid, restart_lsn text,
  confirmed_flush_lsn text, wal_status text, safe_wal_size int8, two_phase bool
) WITH (oid = 12261, view);

CREATE TABLE pg_catalog.pg_subscription (
  oid oid, subdbid oid, subskiplsn text, subname name, subowner oid, subenabled bool,
  subbinary bool, substream bool, subtwophasestate "char", subdisableonerr bool, subconninfo text,
  subslotname name, subsynccommit text, subpublications text[]
) WITH (oid = 6100);

CREATE TABLE pg_catalog.pg_transform (
  oid oid, trftype oid, trflang oid, trffromsql regproc, trftosql regproc
) WITH (oid = 3576);

CREATE TABLE pg_catalog.pg_ts_config (
  oid oid, cfgname name, cfgnamespace oid DEFAULT 11, cfgowner oid DEFAULT 10, cfgparser oid DEFAULT 3722
) WITH (oid = 3602);

CREATE TABLE pg_catalog.pg_ts_dict (
  oid oid, dictname name, dictnamespace oid, dictowner oid, dicttemplate oid, dictinitoption text
) WITH (oid = 3600);

CREATE TABLE pg_catalog.pg_ts_parser (
  oid oid, prsname name, prsnamespace oid, prsstart regproc, prstoken regproc, prsend regproc,
  prsheadline regproc, prslextype regproc
) WITH (oid = 3601);

CREATE TABLE pg_catalog.pg_ts_template (
  oid oid, tmplname name, tmplnamespace oid, tmplinit regproc, tmpllexize regproc
) WITH (oid = 3764);

CREATE TABLE information_schema.check_constraints (
  constraint_catalog name DEFAULT '$database', constraint_schema name, constraint_name name,
  check_clause varchar
) WITH (oid = 13260, view);

CREATE TABLE pg_catalog.pg_event_trigger (
  oid oid, evtname name, evtevent name, evtowner oid, evtfoid oid, evtenabled "char", evttags text[]
) WITH (oid = 3466);

CREATE TABLE pg_catalog.pg_extension (
  oid oid, extname name, extowner oid DEFAULT 10, extnamespace oid, extrelocatable bool, extversion text,
  extconfig oid[], extcondition text[]
) WITH (oid = 3079);

CREATE TABLE pg_catalog.pg_foreign_data_wrapper (
  oid oid, fdwname name, fdwowner oid, fdwhandler oid, fdwvalidator oid, fdwacl aclitem[],
  fdwoptions text[]
) WITH (oid = 2328);

CREATE TABLE pg_catalog.pg_foreign_server (
  oid oid, srvname name, srvowner oid, srvfdw oid, srvtype text, srvversion text, srvacl aclitem[],
  srvoptions text[]
) WITH (oid = 1417);

CREATE TABLE pg_catalog.pg_foreign_table (
  ftrelid oid, ftserver oid, ftoptions text[]
) WITH (oid = 3118);

CREATE TABLE pg_catalog.pg_inherits (
  inhrelid oid, inhparent oid, inhseqno int4, inhdetachpending bool
) WITH (oid = 2611);

CREATE TABLE pg_catalog.pg_language (
  oid oid, lanname name, lanowner oid DEFAULT 10, lanispl bool, lanpltrusted bool DEFAULT true,
  lanplcallfoid oid NOT NULL, laninline oid NOT NULL, lanvalidator oid NOT NULL, lanacl aclitem[]
) WITH (oid = 2612);
INSERT INTO pg_language (oid, lanname, lanispl) VALUES (14, 'sql', false), (13565, 'plpgsql', true);

CREATE TABLE pg_catalog.pg_partitioned_table (
  partrelid oid, partstrat "char", partnatts int2, partdefid oid, partattrs int2vector,
  partclass oidvector, partcollation oidvector, partexprs pg_node_tree
) WITH (oid = 3350);

CREATE TABLE pg_catalog.pg_policy (
  oid oid, polname name, polrelid oid, polcmd "char", polpermissive bool, polroles oid[],
  polqual pg_node_tree, polwithcheck pg_node_tree
) WITH (oid = 3256, key = polrelid);

CREATE TABLE pg_catalog.pg_proc (
  oid oid, proname name, pronamespace oid, proowner oid DEFAULT 10, prolang oid, procost float4,
  prorows float4, provariadic oid, prosupport regproc NOT NULL, prokind "char", prosecdef bool,
  proleakproof bool, proisstrict bool, proretset bool, provolatile "char", proparallel "char",
  pronargs int2, pronargdefaults int2, prorettype oid, proargtypes oidvector, proallargtypes oid[],
  proargmodes "char"[], proargnames text[], proargdefaults pg_node_tree, protrftypes oid[],
  prosrc text, probin text, prosqlbody pg_node_tree, proconfig text[], proacl aclitem[]
) WITH (oid = 1255);

CREATE TABLE pg_catalog.pg_publication (
  oid oid, pubname name, pubowner oid, puballtables bool, pubinsert bool, pubupdate bool,
  pubdelete bool, pubtruncate bool, pubviaroot bool
) WITH (oid = 6104);

CREATE TABLE pg_catalog.pg_publication_namespace (
  oid oid, pnpubid oid, pnnspid oid
) WITH (oid = 6237);

CREATE TABLE pg_catalog.pg_publication_rel (
  oid oid, prpubid oid, prrelid oid, prqual pg_node_tree, prattrs int2vector
) WITH (oid = 6106);

CREATE TABLE pg_catalog.pg_range (
  rngtypid oid, rngsubtype oid, rngmultitypid oid, rngcollation oid, rngsubopc oid,
  rngcanonical regproc, rngsubdiff regproc
) WITH (oid = 3541);

CREATE TABLE pg_catalog.pg_rewrite (
  oid oid, rulename name, ev_class oid, ev_type "char", ev_enabled "char", is_instead bool,
  ev_qual pg_node_tree, ev_action pg_node_tree
) WITH (oid = 2618, key = ev_class);

CREATE TABLE pg_catalog.pg_shdescription (
  objoid oid, classoid oid, description text
) WITH (oid = 2396);

CREATE TABLE pg_catalog.pg_statistic_ext (
  oid oid, stxrelid oid, stxname name, stxnamespace oid, stxowner oid, stxstattarget int4,
  stxkeys int2vector, stxkind "char"[], stxexprs pg_node_tree
) WITH (oid = 3381);

CREATE TABLE pg_catalog.pg_trigger (
  oid oid, tgrelid oid, tgparentid oid, tgname name, tgfoid oid, tgtype int2, tgenabled "char",
  tgisinternal bool, tgconstrrelid oid, tgconstrindid oid, tgconstraint oid, tgdeferrable bool,
  tginitdeferred bool, tgnargs int2, tgattr int2vector, tgargs bytea, tgqual pg_node_tree,
  tgoldtable name, tgnewtable name
) WITH (oid = 2620, key = tgrelid);
