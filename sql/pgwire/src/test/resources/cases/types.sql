-- The texts of values.
SELECT ' Yes '::bool, 'of'::bool, ' +12 '::int2, '-1'::oid, '{A0EEBC999C0B4EF8BB6D6BB9BD380A11}'::uuid, 'é'::"char";
SELECT 'o'::bool;
SELECT '1.0'::int4;
SELECT '32768'::int2;
SELECT 2e23::float8, 1e23::float8, 5e-324::float8, 1e15::float8, 0.0001::float8, 1e-5::float8, '-0'::float8, 1e6::float4, 0.1::float4::float8;
SELECT '1e-400'::float8;
SELECT 'NaN'::float8 = 'NaN', 'NaN'::float8 > 'Infinity', '-0'::float8 = 0;
SELECT '1.50'::numeric, '1.5e3'::numeric, '-0.0'::numeric, '1e-20'::numeric;
SELECT '1e999999999'::numeric;
SELECT 'NaN'::numeric;
--! ERROR 0A000
SELECT '\x00 FF'::bytea, 'a\\b\001é'::bytea;
SELECT '\x1'::bytea;
SELECT '{"", "a b", "null", null, "\"", c d }'::text[], '[0:1]={1,2}'::int[], ' 1  2'::int2vector, '{1.005}'::numeric(4,2)[];
SELECT '{1,}'::int[];
SELECT '{{1},{2}}'::int[];
--! ERROR 0A000
SELECT ROW(1, NULL, '', 'a "b"', ARRAY['x y'], ROW(true, 'c\d'));
SELECT '12:00+02'::timetz;
--! ERROR 0A000

-- Order and equality.
SELECT 'ｚ' < '😀', 'Z' < 'a', 'a '::char(3) = 'a', 'a '::char(3) = 'a '::text, 'a '::char(3) = 'a '::varchar;
SELECT '80000000-0000-0000-0000-000000000000'::uuid > '70000000-0000-0000-0000-000000000000', '\x80'::bytea > '\x7f';
SELECT ARRAY[1, NULL] > ARRAY[1, 2], ARRAY[1] < ARRAY[1, 0], '[0:0]={1}' = ARRAY[1];
SELECT count(DISTINCT n), count(DISTINCT f), count(DISTINCT i), count(DISTINCT c)
  FROM (VALUES (10.0, '0'::float8, interval '1 mon', 'a'::bpchar), (10, '-0', '720 hours', 'a ')) v(n, f, i, c);
SELECT '1'::json = '1'::json;

-- Casts and modifiers.
SELECT 2.5::int, (-2.5)::int, 2.5::float8::int, 0.1::float8::numeric, 1234567::float4::numeric, true::text, 5::bool, '1.5'::jsonb::int;
SELECT 2147483647.5::int;
SELECT 1e39::float8::float4;
SELECT true::int8;
SELECT 'abcd'::varchar(2), 'a'::char(3), 'a'::char(3)::text, 12345::char(2), length(repeat('é', 40)::name);
SELECT 1.005::numeric(4,2), 1250::numeric(3,-2), 0.001::numeric(2,4), 1::numeric(5,3);
SELECT 99.995::numeric(4,2);
SELECT 1::numeric(1001);
SELECT int4('12'), float8(1), text(1.50), date(timestamp '2020-01-02 03:04');
CREATE TABLE t (id int PRIMARY KEY, v varchar(2), c char(2), n numeric(3,1), s timestamp(0));
INSERT INTO t VALUES (1.5, 'ab  ', 7, 1.25, '2020-01-01 00:00:00.5') RETURNING *;
INSERT INTO t (id, v) VALUES (3, 'abc');
INSERT INTO t (id) VALUES ('3'::text);

-- The choice of overloads and common types.
SELECT 1::int2 + 1::int2, 1::int2 + 1, 1 + 1::int8, 1 + 1.0, 1::float4 + 1::float4, 1::float4 + 1, 1 + '1', round(1), 2 ^ 2, 2 ^ 2.0;
SELECT 0.1::float4 = 0.1, 0.1::float4 = '0.1', 1::oid = 1, 'a'::name = 'a'::varchar, 'a'::"char" = 'a'::varchar, date '2020-01-01' < timestamptz '2020-01-01 00:01Z';
SELECT coalesce(1::int2, 1::int8), coalesce(1.5, 1::float4), coalesce(NULL, date '2020-01-01', now()), coalesce('a'::varchar, 'b'::text), coalesce(NULL, NULL);
SELECT coalesce(1, true);
SELECT 1 = 'a'::text;
SELECT '1' + '1';
SELECT no_such_function(1);
SELECT to_tsvector('a');
--! ERROR 0A000
