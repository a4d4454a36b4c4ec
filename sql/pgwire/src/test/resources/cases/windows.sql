CREATE TABLE a (id int PRIMARY KEY, n int, s text);
--> CREATE TABLE
CREATE TABLE b (id int PRIMARY KEY, a_id int, x numeric(5,1));
--> CREATE TABLE
INSERT INTO a VALUES (1, 10, 'one'), (2, 20, 'two'), (3, NULL, 'three'), (4, 20, NULL);
--> INSERT 0 4
INSERT INTO b VALUES (1, 1, 1.5), (2, 1, 2.5), (3, 2, NULL), (4, NULL, 4), (5, 9, 5);
--> INSERT 0 5
SELECT id, row_number() OVER (ORDER BY id DESC), rank() OVER w, dense_rank() OVER w, percent_rank() OVER w, cume_dist() OVER w FROM a WINDOW w AS (ORDER BY n);
--> id int4 | row_number int8 | rank int8 | dense_rank int8 | percent_rank float8 | cume_dist float8
--> 1 | 4 | 1 | 1 | 0 | 0.25
--> 2 | 3 | 2 | 2 | 0.3333333333333333 | 0.75
--> 3 | 2 | 4 | 3 | 1 | 1
--> 4 | 1 | 2 | 2 | 0.3333333333333333 | 0.75
SELECT id, ntile(3) OVER w, ntile(9) OVER w, lag(x) OVER w, lead(id, 2, 0) OVER w FROM b WINDOW w AS (ORDER BY id);
--> id int4 | ntile int4 | ntile int4 | lag numeric | lead int4
--> 1 | 1 | 1 | NULL | 3
--> 2 | 1 | 2 | 1.5 | 4
--> 3 | 2 | 3 | 2.5 | 5
--> 4 | 2 | 4 | NULL | 0
--> 5 | 3 | 5 | 4.0 | 0
SELECT id, sum(id) OVER (), sum(id) OVER (PARTITION BY n), sum(id) OVER (ORDER BY n) FROM a;
--> id int4 | sum int8 | sum int8 | sum int8
--> 1 | 10 | 1 | 1
--> 2 | 10 | 6 | 7
--> 3 | 10 | 3 | 10
--> 4 | 10 | 6 | 7
SELECT id, first_value(id) OVER w, last_value(id) OVER w, nth_value(id, 3) OVER w FROM b WINDOW w AS (ORDER BY id ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING);
--> id int4 | first_value int4 | last_value int4 | nth_value int4
--> 1 | 1 | 2 | NULL
--> 2 | 1 | 3 | 3
--> 3 | 2 | 4 | 4
--> 4 | 3 | 5 | 5
--> 5 | 4 | 5 | NULL
SELECT id, sum(id) OVER (ORDER BY id ROWS BETWEEN 3 PRECEDING AND 2 PRECEDING), count(*) OVER (ORDER BY id ROWS BETWEEN 1 FOLLOWING AND UNBOUNDED FOLLOWING) FROM b;
--> id int4 | sum int8 | count int8
--> 1 | NULL | 4
--> 2 | NULL | 3
--> 3 | 1 | 2
--> 4 | 3 | 1
--> 5 | 5 | 0
SELECT id, sum(id) OVER (ORDER BY n GROUPS 1 PRECEDING), sum(id) OVER (ORDER BY n RANGE BETWEEN 10 PRECEDING AND 5 PRECEDING), sum(id) OVER (ORDER BY n DESC RANGE BETWEEN CURRENT ROW AND 10 FOLLOWING) FROM a;
--> id int4 | sum int8 | sum int8 | sum int8
--> 1 | 1 | NULL | 1
--> 2 | 7 | 1 | 7
--> 3 | 9 | 3 | 3
--> 4 | 7 | 1 | 7
SELECT id, count(*) OVER (ORDER BY date '2026-01-01' + id * id RANGE '5 days' PRECEDING) FROM b;
--> id int4 | count int8
--> 1 | 1
--> 2 | 2
--> 3 | 2
--> 4 | 1
--> 5 | 1
SELECT id, count(*) FILTER (WHERE x > 2) OVER (w ORDER BY id) FROM b WINDOW w AS (PARTITION BY a_id);
--> id int4 | count int8
--> 1 | 0
--> 2 | 1
--> 3 | 0
--> 4 | 1
--> 5 | 1
SELECT n, sum(count(*)) OVER (ORDER BY n) FROM a GROUP BY n;
--> n int4 | sum numeric
--> 10 | 1
--> 20 | 3
--> NULL | 4
SELECT id FROM (SELECT id, row_number() OVER (PARTITION BY n ORDER BY id) AS r FROM a) q WHERE r = 1 AND id > 1;
--> id int4
--> 2
--> 3
SELECT id FROM a WHERE rank() OVER () = 1;
--> ERROR 42P20
SELECT rank() FROM a;
--> ERROR 42809
SELECT lower(s) OVER () FROM a;
--> ERROR 42809
SELECT rank() OVER w FROM a;
--> ERROR 42704
SELECT sum(id) OVER (ROWS -1 PRECEDING) FROM a;
--> ERROR 22013
SELECT ntile(0) OVER () FROM a;
--> ERROR 22014
SELECT n, rank() OVER (ORDER BY id) FROM a GROUP BY n;
--> ERROR 42803

-- EXCLUDE
CREATE TABLE steps (id int PRIMARY KEY, level int);
--> CREATE TABLE
INSERT INTO steps VALUES (1, 1), (2, 2), (3, 2), (4, 2), (5, 4), (6, 5), (7, 5);
--> INSERT 0 7
SELECT id, sum(1 << id) OVER (ORDER BY id ROWS UNBOUNDED PRECEDING EXCLUDE CURRENT ROW), sum(1 << id) OVER (ORDER BY id ROWS UNBOUNDED PRECEDING EXCLUDE GROUP), sum(1 << id) OVER (ORDER BY id ROWS UNBOUNDED PRECEDING EXCLUDE TIES) FROM steps ORDER BY id;
--> id int4 | sum int8 | sum int8 | sum int8
--> 1 | NULL | NULL | 2
--> 2 | 2 | 2 | 6
--> 3 | 6 | 6 | 14
--> 4 | 14 | 14 | 30
--> 5 | 30 | 30 | 62
--> 6 | 62 | 62 | 126
--> 7 | 126 | 126 | 254
SELECT id, sum(1 << id) OVER (ORDER BY level RANGE BETWEEN 1 PRECEDING AND 1 FOLLOWING EXCLUDE CURRENT ROW), sum(1 << id) OVER (ORDER BY level RANGE BETWEEN 1 PRECEDING AND 1 FOLLOWING EXCLUDE GROUP), sum(1 << id) OVER (ORDER BY level RANGE BETWEEN 1 PRECEDING AND 1 FOLLOWING EXCLUDE TIES) FROM steps ORDER BY id;
--> id int4 | sum int8 | sum int8 | sum int8
--> 1 | 28 | 28 | 30
--> 2 | 26 | 2 | 6
--> 3 | 22 | 2 | 10
--> 4 | 14 | 2 | 18
--> 5 | 192 | 192 | 224
--> 6 | 160 | 32 | 96
--> 7 | 96 | 32 | 160
SELECT id, sum(1 << id) OVER (ORDER BY level GROUPS BETWEEN 1 FOLLOWING AND 2 FOLLOWING EXCLUDE CURRENT ROW), sum(1 << id) OVER (ORDER BY level GROUPS BETWEEN 1 FOLLOWING AND 2 FOLLOWING EXCLUDE GROUP), sum(1 << id) OVER (ORDER BY level GROUPS BETWEEN 1 FOLLOWING AND 2 FOLLOWING EXCLUDE TIES) FROM steps ORDER BY id;
--> id int4 | sum int8 | sum int8 | sum int8
--> 1 | 60 | 60 | 60
--> 2 | 224 | 224 | 224
--> 3 | 224 | 224 | 224
--> 4 | 224 | 224 | 224
--> 5 | 192 | 192 | 192
--> 6 | NULL | NULL | NULL
--> 7 | NULL | NULL | NULL
SELECT id, sum(1 << id) OVER (ORDER BY level RANGE BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE CURRENT ROW), sum(1 << id) OVER (ORDER BY level RANGE BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE GROUP), sum(1 << id) OVER (ORDER BY level RANGE BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE TIES) FROM steps ORDER BY id;
--> id int4 | sum int8 | sum int8 | sum int8
--> 1 | 252 | 252 | 254
--> 2 | 250 | 226 | 230
--> 3 | 246 | 226 | 234
--> 4 | 238 | 226 | 242
--> 5 | 222 | 222 | 254
--> 6 | 190 | 62 | 126
--> 7 | 126 | 62 | 190
SELECT level, first_value(level) OVER w, nth_value(level, 3) OVER w, last_value(level) OVER w, count(*) OVER w FROM steps WINDOW w AS (ORDER BY level GROUPS BETWEEN CURRENT ROW AND 1 FOLLOWING EXCLUDE CURRENT ROW) ORDER BY id;
--> level int4 | first_value int4 | nth_value int4 | last_value int4 | count int8
--> 1 | 2 | 2 | 2 | 3
--> 2 | 2 | 4 | 4 | 3
--> 2 | 2 | 4 | 4 | 3
--> 2 | 2 | 4 | 4 | 3
--> 4 | 5 | NULL | 5 | 2
--> 5 | 5 | NULL | 5 | 1
--> 5 | 5 | NULL | 5 | 1
SELECT level, first_value(level) OVER w, nth_value(level, 3) OVER w, last_value(level) OVER w, count(*) OVER w FROM steps WINDOW w AS (ORDER BY level GROUPS BETWEEN CURRENT ROW AND 1 FOLLOWING EXCLUDE GROUP) ORDER BY id;
--> level int4 | first_value int4 | nth_value int4 | last_value int4 | count int8
--> 1 | 2 | 2 | 2 | 3
--> 2 | 4 | NULL | 4 | 1
--> 2 | 4 | NULL | 4 | 1
--> 2 | 4 | NULL | 4 | 1
--> 4 | 5 | NULL | 5 | 2
--> 5 | NULL | NULL | NULL | 0
--> 5 | NULL | NULL | NULL | 0
SELECT level, first_value(level) OVER w, nth_value(level, 3) OVER w, last_value(level) OVER w, count(*) OVER w FROM steps WINDOW w AS (ORDER BY level GROUPS BETWEEN CURRENT ROW AND 1 FOLLOWING EXCLUDE TIES) ORDER BY id;
--> level int4 | first_value int4 | nth_value int4 | last_value int4 | count int8
--> 1 | 1 | 2 | 2 | 4
--> 2 | 2 | NULL | 4 | 2
--> 2 | 2 | NULL | 4 | 2
--> 2 | 2 | NULL | 4 | 2
--> 4 | 4 | 5 | 5 | 3
--> 5 | 5 | NULL | 5 | 1
--> 5 | 5 | NULL | 5 | 1
SELECT sum(id) OVER (ROWS CURRENT ROW EXCLUDE OTHERS) FROM steps;
--> ERROR 42601
