-- NOT NULL, CHECK, PRIMARY KEY and UNIQUE.
CREATE TABLE t (id int PRIMARY KEY, u text UNIQUE, a int NOT NULL DEFAULT 1 CHECK (a > 0), b int, CHECK (a < b), UNIQUE (a, b));
--> CREATE TABLE
INSERT INTO t VALUES (1, 'x', 1, 2), (2, NULL, 1, NULL), (3, NULL, 1, NULL);
--> INSERT 0 3
INSERT INTO t VALUES (1, 'y', 2, 3);
--> ERROR 23505
INSERT INTO t VALUES (4, 'x', 2, 3);
--> ERROR 23505
INSERT INTO t VALUES (4, 'y', 1, 2);
--> ERROR 23505
INSERT INTO t VALUES (4, 'y', 2, 3), (4, 'z', 3, 4);
--> ERROR 23505
INSERT INTO t VALUES (4, 'y', 2, 3), (5, 'y', 3, 4);
--> ERROR 23505
INSERT INTO t VALUES (NULL, 'y', 2, 3);
--> ERROR 23502
INSERT INTO t VALUES (4, 'y', NULL, 3);
--> ERROR 23502
INSERT INTO t VALUES (4, 'y', 0, 3);
--> ERROR 23514
INSERT INTO t VALUES (4, 'y', 3, 3);
--> ERROR 23514
UPDATE t SET u = 'x' WHERE id = 2;
--> ERROR 23505
UPDATE t SET id = 1 WHERE id = 2;
--> ERROR 23505
UPDATE t SET a = NULL;
--> ERROR 23502
UPDATE t SET b = 1;
--> ERROR 23514
UPDATE t SET id = id + 10;
--> UPDATE 3
UPDATE t SET u = 'w' WHERE u = 'x';
--> UPDATE 1
INSERT INTO t VALUES (4, 'x', 2, 3);
--> INSERT 0 1
SELECT * FROM t WHERE u IN ('w', 'x');
--> id int4 | u text | a int4 | b int4
--> 11 | w | 1 | 2
--> 4 | x | 2 | 3
DELETE FROM t WHERE u = 'x';
--> DELETE 1
INSERT INTO t VALUES (4, 'x', 2, 3) ON CONFLICT (u) DO NOTHING;
--> INSERT 0 1
INSERT INTO t VALUES (5, 'x', 5, 6) ON CONFLICT (u) DO UPDATE SET id = excluded.id RETURNING *;
--> id int4 | u text | a int4 | b int4
--> 5 | x | 2 | 3
SELECT * FROM t WHERE a = 1;
--> id int4 | u text | a int4 | b int4
--> 11 | w | 1 | 2
--> 12 | NULL | 1 | NULL
--> 13 | NULL | 1 | NULL
SELECT conname, contype, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass;
--> conname name | contype char | pg_get_constraintdef text
--> t_a_b_key | u | UNIQUE (a, b)
--> t_a_check | c | CHECK ((a > 0))
--> t_check | c | CHECK ((a < b))
--> t_pkey | p | PRIMARY KEY (id)
--> t_u_key | u | UNIQUE (u)

-- PostgreSQL checks a unique value at each row, and so fails in some orders of rows.
UPDATE t SET id = CASE id WHEN 12 THEN 13 ELSE 12 END WHERE id IN (12, 13);
--> ERROR 23505
--! UPDATE 2

-- Equal values with different forms.
CREATE TABLE forms (n numeric PRIMARY KEY, f float8 UNIQUE, c char(4) UNIQUE, i interval UNIQUE);
--> CREATE TABLE
INSERT INTO forms VALUES (1.0, 0, 'a', '1 month'), (-10, 'NaN', 'b', '1 day');
--> INSERT 0 2
INSERT INTO forms (n) VALUES (1.00);
--> ERROR 23505
INSERT INTO forms (n) VALUES (NULL);
--> ERROR 23502
INSERT INTO forms (n, f) VALUES (2, '-0');
--> ERROR 23505
INSERT INTO forms (n, f) VALUES (2, 'NaN');
--> ERROR 23505
INSERT INTO forms (n, c) VALUES (2, 'a  ');
--> ERROR 23505
INSERT INTO forms (n, i) VALUES (2, '30 days');
--> ERROR 23505
SELECT * FROM forms WHERE n = 1;
--> n numeric | f float8 | c character(4) | i interval
--> 1.0 | 0 | 'a   ' | 1 mon
SELECT * FROM forms WHERE n BETWEEN -10.5 AND 0.5;
--> n numeric | f float8 | c character(4) | i interval
--> -10 | NaN | 'b   ' | 1 day
SELECT * FROM forms WHERE i = '24 hours' AND c = 'b';
--> n numeric | f float8 | c character(4) | i interval
--> -10 | NaN | 'b   ' | 1 day
CREATE TABLE padded (c char(3), d date, at timestamptz, PRIMARY KEY (c, d, at));
--> CREATE TABLE
INSERT INTO padded VALUES ('a', 'infinity', '-infinity'), ('a', '2020-01-01', '2020-01-01 10:00+02');
--> INSERT 0 2
INSERT INTO padded VALUES ('a ', '2020-01-01', '2020-01-01 08:00+00');
--> ERROR 23505
SELECT * FROM padded WHERE c = 'a' AND d >= '2020-01-01';
--> c character(3) | d date | at timestamptz
--> 'a  ' | 2020-01-01 | 2020-01-01 08:00:00+00
--> 'a  ' | infinity | -infinity
SELECT * FROM padded WHERE c = 'a' AND d <= '2020-01-01';
--> c character(3) | d date | at timestamptz
--> 'a  ' | 2020-01-01 | 2020-01-01 08:00:00+00

-- Rows without a key.
CREATE TABLE bag (v int);
--> CREATE TABLE
INSERT INTO bag VALUES (1), (1), (2), (NULL);
--> INSERT 0 4
UPDATE bag SET v = v + 1;
--> UPDATE 4
ALTER TABLE bag ADD UNIQUE (v);
--> ERROR 23505
ALTER TABLE bag ADD CHECK (v > 2);
--> ERROR 23514
ALTER TABLE bag ALTER v SET NOT NULL;
--> ERROR 23502
SELECT count(*) FROM pg_constraint WHERE conrelid = 'bag'::regclass;
--> count int8
--> 0
SELECT count(*) FROM pg_index WHERE indrelid = 'bag'::regclass;
--> count int8
--> 0
INSERT INTO bag VALUES (3), (NULL), (0);
--> INSERT 0 3
DELETE FROM bag WHERE v IS NULL OR v > 1;
--> DELETE 6
CREATE INDEX ON bag (v);
--> CREATE INDEX
ALTER TABLE bag ADD PRIMARY KEY (v), ADD CHECK (v < 5);
--> ALTER TABLE
ALTER TABLE bag ADD PRIMARY KEY (v);
--> ERROR 42P16
INSERT INTO bag VALUES (0);
--> ERROR 23505
INSERT INTO bag VALUES (5);
--> ERROR 23514
ALTER TABLE bag ALTER v DROP NOT NULL;
--> ERROR 42P16
ALTER TABLE bag DROP CONSTRAINT bag_pkey, DROP CONSTRAINT bag_v_check, DROP CONSTRAINT IF EXISTS none;
--> ALTER TABLE
INSERT INTO bag VALUES (0), (5);
--> INSERT 0 2
INSERT INTO bag VALUES (NULL);
--> ERROR 23502
SELECT * FROM bag WHERE v >= 0;
--> v int4
--> 0
--> 0
--> 5

-- Definitions that are wrong.
CREATE TABLE bad (a int PRIMARY KEY, b int PRIMARY KEY);
--> ERROR 42P16
CREATE TABLE bad (a int, PRIMARY KEY (b));
--> ERROR 42703
CREATE TABLE bad (a int, UNIQUE (a, a));
--> ERROR 42701
CREATE TABLE bad (a int CHECK (b > 0));
--> ERROR 42703
CREATE TABLE bad (a int CHECK (a));
--> ERROR 42804
CREATE TABLE bad (a int CHECK (a > (SELECT 1)));
--> ERROR 0A000
CREATE TABLE bad (a int CHECK (sum(a) > 0));
--> ERROR 42803
CREATE TABLE bad (a int CONSTRAINT c CHECK (a > 0), CONSTRAINT c CHECK (a < 9));
--> ERROR 42710
CREATE TABLE bad (a int CONSTRAINT t UNIQUE);
--> ERROR 42P07
CREATE TABLE bad (a json UNIQUE);
--> ERROR 42704
CREATE TABLE bad (a int, b int DEFAULT a);
--> ERROR 0A000
CREATE TABLE bad (a int DEFAULT 'x');
--> ERROR 22P02
CREATE TABLE bad (a int DEFAULT true);
--> ERROR 42804
DROP INDEX t_u_key;
--> ERROR 2BP01
ALTER TABLE t DROP CONSTRAINT none;
--> ERROR 42704

-- Default names.
CREATE TABLE named (a int UNIQUE PRIMARY KEY CHECK (a > 0) CHECK (a < 9), b int UNIQUE, UNIQUE (b), CHECK (true));
--> CREATE TABLE
CREATE INDEX ON named (a, b DESC);
--> CREATE INDEX
CREATE INDEX ON named (a, b);
--> CREATE INDEX
CREATE TABLE a_table_with_a_name_that_is_rather_long_for_one (a_column_with_a_name_that_is_long_too serial UNIQUE);
--> CREATE TABLE
SELECT conname FROM pg_constraint WHERE conrelid = 'named'::regclass;
--> conname name
--> named_a_check
--> named_a_check1
--> named_b_key
--> named_check
--> named_pkey
SELECT relname FROM pg_class WHERE relname LIKE 'named%' OR relname LIKE 'a\_table%';
--> relname name
--> a_table_with_a_name_that_is_r_a_column_with_a_name_that_is__key
--> a_table_with_a_name_that_is_r_a_column_with_a_name_that_is__seq
--> a_table_with_a_name_that_is_rather_long_for_one
--> named
--> named_a_b_idx
--> named_a_b_idx1
--> named_b_key
--> named_pkey
