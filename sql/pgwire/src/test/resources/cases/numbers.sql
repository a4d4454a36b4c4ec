-- Integers.
SELECT 7 / 2, -7 / 2, -7 % 2, mod(7, -2), @ -3, 6 & 3, 6 | 3, 6 # 3, ~6, 1 << 31, 1::int8 << 31, -8 >> 1, gcd(12, -18), lcm(4, 6);
--> ?column? int4 | ?column? int4 | ?column? int4 | mod int4 | ?column? int4 | ?column? int4 | ?column? int4 | ?column? int4 | ?column? int4 | ?column? int4 | ?column? int8 | ?column? int4 | gcd int4 | lcm int4
--> 3 | -3 | -1 | 1 | 3 | 2 | 7 | 5 | -7 | -2147483648 | 2147483648 | -4 | 6 | 12
SELECT 2147483647 + 1;
--> ERROR 22003
SELECT 200::int2 * 200::int2;
--> ERROR 22003
SELECT (-9223372036854775807 - 1) / -1;
--> ERROR 22003
SELECT abs(-2147483647 - 1);
--> ERROR 22003
SELECT 1 % 0;
--> ERROR 22012

-- Numerics and their scales.
SELECT 1.50 + 1, 1.50 * 2.0, 1 / 3.0, 10 / 4.0, 100000 / 3.0, 0.0001 / 7, 1e20 / 3, -7.50 % 2, div(7.5, 2);
--> ?column? numeric | ?column? numeric | ?column? numeric | ?column? numeric | ?column? numeric | ?column? numeric | ?column? numeric | ?column? numeric | div numeric
--> 2.50 | 3.000 | 0.33333333333333333333 | 2.5000000000000000 | 33333.333333333333 | 0.000014285714285714285714 | 33333333333333333333 | -1.50 | 3
SELECT round(2.5), round(-2.345, 2), round(1250, -2), round(1.5, 3), trunc(-2.79, 1), ceil(-0.5), floor(-0.5), sign(-2.0), scale(1.50), min_scale(1.50), trim_scale(100.00);
--> round numeric | round numeric | round numeric | round numeric | trunc numeric | ceil numeric | floor numeric | sign numeric | scale int4 | min_scale int4 | trim_scale numeric
--> 3 | -2.35 | 1300 | 1.500 | -2.7 | 0 | -1 | -1 | 2 | 1 | 100
SELECT sqrt(2.0), sqrt(1e10), exp(1.0), exp(-10.0), ln(2.0), ln(1.000001), log(1000.0), log(2, 64);
--> sqrt numeric | sqrt numeric | exp numeric | exp numeric | ln numeric | ln numeric | log numeric | log numeric
--> 1.414213562373095 | 100000.00000000000 | 2.7182818284590452 | 0.00004539992976248485 | 0.6931471805599453 | 0.0000009999995000003333 | 3.0000000000000000 | 6.0000000000000000
SELECT 1.1 ^ 10, 2.0 ^ -2, 2 ^ 0.5, 10 ^ 20.5, 0.0 ^ 0, (-2.0) ^ 3, factorial(20);
--> ?column? numeric | ?column? numeric | ?column? numeric | ?column? numeric | ?column? numeric | ?column? numeric | factorial numeric
--> 2.5937424601000000 | 0.2500000000000000 | 1.4142135623730950 | 316227766016837933199.9 | 1.0000000000000000 | -8.0000000000000000 | 2432902008176640000
SELECT 10.0 ^ 2000000000;
--> ERROR 22003
SELECT exp(1e9);
--> ERROR 22003
SELECT (-8) ^ 0.5;
--> ERROR 2201F
SELECT ln(0.0);
--> ERROR 2201E
SELECT 1 / 0.0;
--> ERROR 22012

-- Floating-point numbers.
SELECT 0.1::float8 + 0.2, 1::float4 / 3::float4, round(2.5::float8), trunc(-0.5::float8), sqrt(2), |/ 16, degrees(pi()), cos(0), log(100), power(2, 10);
--> ?column? float8 | ?column? float4 | round float8 | trunc float8 | sqrt float8 | ?column? float8 | degrees float8 | cos float8 | log float8 | power float8
--> 0.30000000000000004 | 0.33333334 | 2 | -0 | 1.4142135623730951 | 4 | 180 | 1 | 2 | 1024
SELECT 1e308::float8 * 10;
--> ERROR 22003
SELECT 1e-308::float8 * 1e-308;
--> ERROR 22003
SELECT 1::float8 / 0;
--> ERROR 22012
SELECT asin(2);
--> ERROR 22003
SELECT width_bucket(5.35, 0.024, 10.06, 5), width_bucket(-1, 0, 10, 5), width_bucket(10, 0, 10, 5), width_bucket(3, 10, 0, 5);
--> width_bucket int4 | width_bucket int4 | width_bucket int4 | width_bucket int4
--> 3 | 0 | 6 | 4
SELECT min(random()) >= 0 AND max(random()) < 1, count(DISTINCT gen_random_uuid()), bool_and(gen_random_uuid()::text ~ '^.{14}4.{4}[89ab]') FROM generate_series(1, 100);
--> ?column? bool | count int8 | bool_and bool
--> t | 100 | t

-- Aggregates.
SELECT sum(n), sum(n::int8), sum(n * 1.50), sum(n::float4), avg(n), avg(n::float4), avg(n * interval '1 mon') FROM (VALUES (1), (2), (NULL), (7)) v(n);
--> sum int8 | sum numeric | sum numeric | sum float4 | avg numeric | avg float8 | avg interval
--> 10 | 10 | 15.00 | 10 | 3.3333333333333333 | 3.3333333333333335 | 3 mons 10 days
SELECT variance(n), var_pop(n), stddev(n), stddev_pop(n * 0.1), stddev(n::float8) FROM (VALUES (1), (2), (7)) v(n);
--> variance numeric | var_pop numeric | stddev numeric | stddev_pop numeric | stddev float8
--> 10.3333333333333333 | 6.8888888888888889 | 3.2145502536643183 | 0.26246692913372703399 | 3.2145502536643185
SELECT var_samp(1), var_pop(1), stddev(1::float8), sum(1) FILTER (WHERE false), avg(1::float8) FILTER (WHERE false);
--> var_samp numeric | var_pop numeric | stddev float8 | sum int8 | avg float8
--> NULL | 0 | NULL | NULL | NULL
SELECT sum(n) FROM (VALUES (9223372036854775807), (1)) v(n);
--> sum numeric
--> 9223372036854775808

-- Series.
SELECT generate_series(5, 1, -2), generate_series(1, 2, 0.50), generate_series(9223372036854775806, 9223372036854775807);
--> generate_series int4 | generate_series numeric | generate_series int8
--> 1 | 2.00 | NULL
--> 3 | 1.50 | 9223372036854775807
--> 5 | 1 | 9223372036854775806
SELECT generate_series(1, 2, 0);
--> ERROR 22023

-- Templates.
SELECT to_char(1234.567, '9,999.99'), to_char(-12, '9G999'), to_char(7, 'FM000'), to_char(0.5, '99.99'), to_char(1.5, 'FM$990.09'), to_char(1234, 'S99');
--> to_char text | to_char text | to_char text | to_char text | to_char text | to_char text
--> ' 1,234.57' | '   -12' | 007 | '   .50' | $1.5 | +##
SELECT to_char(4, 'RN');
--> to_char text
--> '             IV'
--! ERROR 0A000
