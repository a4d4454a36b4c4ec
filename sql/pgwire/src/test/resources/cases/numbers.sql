-- Integers.
SELECT 7 / 2, -7 / 2, -7 % 2, mod(7, -2), @ -3, 6 & 3, 6 | 3, 6 # 3, ~6, 1 << 31, 1::int8 << 31, -8 >> 1, gcd(12, -18), lcm(4, 6);
SELECT 2147483647 + 1;
SELECT 200::int2 * 200::int2;
SELECT (-9223372036854775807 - 1) / -1;
SELECT abs(-2147483647 - 1);
SELECT 1 % 0;

-- Numerics and their scales.
SELECT 1.50 + 1, 1.50 * 2.0, 1 / 3.0, 10 / 4.0, 100000 / 3.0, 0.0001 / 7, 1e20 / 3, -7.50 % 2, div(7.5, 2);
SELECT round(2.5), round(-2.345, 2), round(1250, -2), round(1.5, 3), trunc(-2.79, 1), ceil(-0.5), floor(-0.5), sign(-2.0), scale(1.50), min_scale(1.50), trim_scale(100.00);
SELECT sqrt(2.0), sqrt(1e10), exp(1.0), exp(-10.0), ln(2.0), ln(1.000001), log(1000.0), log(2, 64);
SELECT 1.1 ^ 10, 2.0 ^ -2, 2 ^ 0.5, 10 ^ 20.5, 0.0 ^ 0, (-2.0) ^ 3, factorial(20);
SELECT 10.0 ^ 2000000000;
SELECT exp(1e9);
SELECT (-8) ^ 0.5;
SELECT ln(0.0);
SELECT 1 / 0.0;

-- Floating-point numbers.
SELECT 0.1::float8 + 0.2, 1::float4 / 3::float4, round(2.5::float8), trunc(-0.5::float8), sqrt(2), |/ 16, degrees(pi()), cos(0), log(100), power(2, 10);
SELECT 1e308::float8 * 10;
SELECT 1e-308::float8 * 1e-308;
SELECT 1::float8 / 0;
SELECT asin(2);
SELECT width_bucket(5.35, 0.024, 10.06, 5), width_bucket(-1, 0, 10, 5), width_bucket(10, 0, 10, 5), width_bucket(3, 10, 0, 5);
SELECT min(random()) >= 0 AND max(random()) < 1, count(DISTINCT gen_random_uuid()), bool_and(gen_random_uuid()::text ~ '^.{14}4.{4}[89ab]') FROM generate_series(1, 100);

-- Aggregates.
SELECT sum(n), sum(n::int8), sum(n * 1.50), sum(n::float4), avg(n), avg(n::float4), avg(n * interval '1 mon') FROM (VALUES (1), (2), (NULL), (7)) v(n);
SELECT variance(n), var_pop(n), stddev(n), stddev_pop(n * 0.1), stddev(n::float8) FROM (VALUES (1), (2), (7)) v(n);
SELECT var_samp(1), var_pop(1), stddev(1::float8), sum(1) FILTER (WHERE false), avg(1::float8) FILTER (WHERE false);
SELECT sum(n) FROM (VALUES (9223372036854775807), (1)) v(n);

-- Series.
SELECT generate_series(5, 1, -2), generate_series(1, 2, 0.50), generate_series(9223372036854775806, 9223372036854775807);
SELECT generate_series(1, 2, 0);

-- Templates.
SELECT to_char(1234.567, '9,999.99'), to_char(-12, '9G999'), to_char(7, 'FM000'), to_char(0.5, '99.99'), to_char(1.5, 'FM$990.09'), to_char(1234, 'S99');
SELECT to_char(4, 'RN');
--! ERROR 0A000
