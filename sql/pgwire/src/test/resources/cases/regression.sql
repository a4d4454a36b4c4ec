CREATE TABLE points (id int PRIMARY KEY, team int, y float8, x int);
--> CREATE TABLE
INSERT INTO points VALUES (1, 1, 2, 1), (2, 1, 4.5, 2), (3, 1, 5, 4), (4, 1, NULL, 9), (5, 1, 9, 5), (6, 2, 1, 1), (7, 3, 7, 1), (8, 3, 7, 2), (9, 4, 1, NULL), (10, 5, 'inf', 1), (11, 5, 1, 3);
--> INSERT 0 11
SELECT team, regr_count(y, x), corr(y, x)::float4, covar_pop(y, x)::float4, covar_samp(y, x)::float4, regr_avgx(y, x)::float4, regr_avgy(y, x)::float4, regr_sxx(y, x)::float4, regr_syy(y, x)::float4, regr_sxy(y, x)::float4, regr_slope(y, x)::float4, regr_intercept(y, x)::float4, regr_r2(y, x)::float4 FROM points GROUP BY team ORDER BY team;
--> team int4 | regr_count int8 | corr float4 | covar_pop float4 | covar_samp float4 | regr_avgx float4 | regr_avgy float4 | regr_sxx float4 | regr_syy float4 | regr_sxy float4 | regr_slope float4 | regr_intercept float4 | regr_r2 float4
--> 1 | 4 | 0.9136408 | 3.625 | 4.8333335 | 3 | 5.125 | 10 | 25.1875 | 14.5 | 1.45 | 0.775 | 0.83473945
--> 2 | 1 | NULL | 0 | NULL | 1 | 1 | 0 | 0 | 0 | NULL | NULL | NULL
--> 3 | 2 | NULL | 0 | 0 | 1.5 | 7 | 0.5 | 0 | 0 | 0 | 7 | 1
--> 4 | 0 | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL
--> 5 | 2 | NaN | NaN | NaN | 2 | Infinity | 2 | NaN | NaN | NaN | NaN | NaN
SELECT regr_count(y, x), corr(y, x) FROM points WHERE id < 0;
--> regr_count int8 | corr float8
--> 0 | NULL
SELECT corr(id, x)::float4, regr_intercept(id, x)::float4 FROM points;
--> corr float4 | regr_intercept float4
--> -0.19925845 | 6.4533105
SELECT id, regr_slope(y, x) OVER (ORDER BY id ROWS 1 PRECEDING) FROM points WHERE team = 1 ORDER BY id;
--> id int4 | regr_slope float8
--> 1 | NULL
--> 2 | 2.5
--> 3 | 0.25
--> 4 | NULL
--> 5 | NULL
SELECT corr(x, x) FROM (VALUES (1e200::float8), (-1e200)) v (x);
--> ERROR 22003
