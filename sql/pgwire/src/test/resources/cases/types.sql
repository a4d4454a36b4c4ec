-- The texts of values.
SELECT ' Yes '::bool, 'of'::bool, ' +12 '::int2, '-1'::oid, '{A0EEBC999C0B4EF8BB6D6BB9BD380A11}'::uuid, 'é'::"char";
--> bool bool | bool bool | int2 int2 | oid oid | uuid uuid | char char
--> t | f | 12 | 4294967295 | a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11 | \303
SELECT 'o'::bool;
--> ERROR 22P02
SELECT '1.0'::int4;
--> ERROR 22P02
SELECT '32768'::int2;
--> ERROR 22003
SELECT 2e23::float8, 1e23::float8, 5e-324::float8, 1e15::float8, 0.0001::float8, 1e-5::float8, '-0'::float8, 1e6::float4, 0.1::float4::float8;
--> float8 float8 | float8 float8 | float8 float8 | float8 float8 | float8 float8 | float8 float8 | float8 float8 | float4 float4 | float8 float8
--> 1.9999999999999998e+23 | 9.999999999999999e+22 | 5e-324 | 1e+15 | 0.0001 | 1e-05 | -0 | 1e+06 | 0.10000000149011612
SELECT '1e-400'::float8;
--> ERROR 22003
SELECT 'NaN'::float8 = 'NaN', 'NaN'::float8 > 'Infinity', '-0'::float8 = 0;
--> ?column? bool | ?column? bool | ?column? bool
--> t | t | t
SELECT '1.50'::numeric, '1.5e3'::numeric, '-0.0'::numeric, '1e-20'::numeric;
--> numeric numeric | numeric numeric | numeric numeric | numeric numeric
--> 1.50 | 1500 | 0.0 | 0.00000000000000000001
SELECT '1e999999999'::numeric;
--> ERROR 22003
SELECT 'NaN'::numeric;
--> numeric numeric
--> NaN
--! ERROR 0A000
SELECT '\x00 FF'::bytea, 'a\\b\001é'::bytea;
--> bytea bytea | bytea bytea
--> \x00ff | \x615c6201c3a9
SELECT '\x1'::bytea;
--> ERROR 22023
SELECT '{"", "a b", "null", null, "\"", c d }'::text[], '[0:1]={1,2}'::int[], ' 1  2'::int2vector, '{1.005}'::numeric(4,2)[];
--> text _text | int4 _int4 | int2vector int2vector | numeric numeric(4,2)[]
--> {"","a b","null",NULL,"\"","c d"} | [0:1]={1,2} | 1 2 | {1.01}
SELECT '{1,}'::int[];
--> ERROR 22P02
SELECT '{{1},{2}}'::int[];
--> int4 _int4
--> {{1},{2}}
--! ERROR 0A000
SELECT ROW(1, NULL, '', 'a "b"', ARRAY['x y'], ROW(true, 'c\d'));
--> row record
--> (1,,"","a ""b""","{""x y""}","(t,""c\\\\d"")")
SELECT '12:00+02'::timetz;
--> timetz other
--> 12:00:00+02
--! ERROR 0A000

-- Order and equality.
SELECT 'ｚ' < '😀', 'Z' < 'a', 'a '::char(3) = 'a', 'a '::char(3) = 'a '::text, 'a '::char(3) = 'a '::varchar;
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | t | t | f | t
SELECT '80000000-0000-0000-0000-000000000000'::uuid > '70000000-0000-0000-0000-000000000000', '\x80'::bytea > '\x7f';
--> ?column? bool | ?column? bool
--> t | t
SELECT ARRAY[1, NULL] > ARRAY[1, 2], ARRAY[1] < ARRAY[1, 0], '[0:0]={1}' = ARRAY[1];
--> ?column? bool | ?column? bool | ?column? bool
--> t | t | f
SELECT count(DISTINCT n), count(DISTINCT f), count(DISTINCT i), count(DISTINCT c)
  FROM (VALUES (10.0, '0'::float8, interval '1 mon', 'a'::bpchar), (10, '-0', '720 hours', 'a ')) v(n, f, i, c);
--> count int8 | count int8 | count int8 | count int8
--> 1 | 1 | 1 | 1
SELECT '1'::json = '1'::json;
--> ERROR 42883

-- Casts and modifiers.
SELECT 2.5::int, (-2.5)::int, 2.5::float8::int, 0.1::float8::numeric, 1234567::float4::numeric, true::text, 5::bool, '1.5'::jsonb::int;
--> int4 int4 | int4 int4 | int4 int4 | numeric numeric | numeric numeric | text text | bool bool | int4 int4
--> 3 | -3 | 2 | 0.1 | 1234570 | true | t | 2
SELECT 2147483647.5::int;
--> ERROR 22003
SELECT 1e39::float8::float4;
--> ERROR 22003
SELECT true::int8;
--> ERROR 42846
SELECT 'abcd'::varchar(2), 'a'::char(3), 'a'::char(3)::text, 12345::char(2), length(repeat('é', 40)::name);
--> varchar character varying(2) | bpchar character(3) | text text | bpchar character(2) | length int4
--> ab | 'a  ' | a | 12 | 31
SELECT 1.005::numeric(4,2), 1250::numeric(3,-2), 0.001::numeric(2,4), 1::numeric(5,3);
--> numeric numeric(4,2) | numeric numeric(3,-2) | numeric numeric(2,4) | numeric numeric(5,3)
--> 1.01 | 1300 | 0.0010 | 1.000
SELECT 99.995::numeric(4,2);
--> ERROR 22003
SELECT 1::numeric(1001);
--> ERROR 22023
SELECT int4('12'), float8(1), text(1.50), date(timestamp '2020-01-02 03:04');
--> int4 int4 | float8 float8 | text text | date date
--> 12 | 1 | 1.50 | 2020-01-02
CREATE TABLE t (id int PRIMARY KEY, v varchar(2), c char(2), n numeric(3,1), s timestamp(0));
--> CREATE TABLE
INSERT INTO t VALUES (1.5, 'ab  ', 7, 1.25, '2020-01-01 00:00:00.5') RETURNING *;
--> id int4 | v character varying(2) | c character(2) | n numeric(3,1) | s timestamp(0) without time zone
--> 2 | ab | '7 ' | 1.3 | 2020-01-01 00:00:01
INSERT INTO t (id, v) VALUES (3, 'abc');
--> ERROR 22001
INSERT INTO t (id) VALUES ('3'::text);
--> ERROR 42804

-- The choice of overloads and common types.
SELECT 1::int2 + 1::int2, 1::int2 + 1, 1 + 1::int8, 1 + 1.0, 1::float4 + 1::float4, 1::float4 + 1, 1 + '1', round(1), 2 ^ 2, 2 ^ 2.0;
--> ?column? int2 | ?column? int4 | ?column? int8 | ?column? numeric | ?column? float4 | ?column? float8 | ?column? int4 | round float8 | ?column? float8 | ?column? numeric
--> 2 | 2 | 2 | 2.0 | 2 | 2 | 2 | 1 | 4 | 4.0000000000000000
SELECT 0.1::float4 = 0.1, 0.1::float4 = '0.1', 1::oid = 1, 'a'::name = 'a'::varchar, 'a'::"char" = 'a'::varchar, date '2020-01-01' < timestamptz '2020-01-01 00:01Z';
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> f | t | t | t | t | t
SELECT coalesce(1::int2, 1::int8), coalesce(1.5, 1::float4), coalesce(NULL, date '2020-01-01', now()), coalesce('a'::varchar, 'b'::text), coalesce(NULL, NULL);
--> coalesce int8 | coalesce float4 | coalesce timestamptz | coalesce varchar | coalesce text
--> 1 | 1.5 | 2020-01-01 00:00:00+00 | a | NULL
SELECT coalesce(1, true);
--> ERROR 42804
SELECT 1 = 'a'::text;
--> ERROR 42883
SELECT '1' + '1';
--> ERROR 42725
SELECT no_such_function(1);
--> ERROR 42883
SELECT ARRAY[ROW(1, 2), ROW(1.5, 3)];
--> array _record
--> {"(1,2)","(1.5,3)"}
--! ERROR 0A000
SELECT ARRAY[ROW(1, 'a'::varchar(2)), ROW(2, 'b'::varchar), NULL];
--> array _record
--> {"(1,a)","(2,b)",NULL}
