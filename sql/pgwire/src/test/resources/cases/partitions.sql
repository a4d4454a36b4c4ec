-- Partitioned tables: reads and writes.
CREATE TABLE logs (id int NOT NULL, day date NOT NULL, note text DEFAULT 'none', n int CHECK (n >= 0), twice int GENERATED ALWAYS AS (n * 2) STORED, PRIMARY KEY (id, day)) PARTITION BY RANGE (day);
--> CREATE TABLE
SELECT * FROM logs;
--> id int4 | day date | note text | n int4 | twice int4
INSERT INTO logs VALUES (1, '2024-01-05');
--> ERROR 23514
CREATE TABLE logs_01 PARTITION OF logs FOR VALUES FROM ('2024-01-01') TO ('2024-02-01');
--> CREATE TABLE
CREATE TABLE logs_02 PARTITION OF logs FOR VALUES FROM ('2024-02-01') TO (date '2024-02-01' + 29);
--> CREATE TABLE
CREATE TABLE logs_old PARTITION OF logs FOR VALUES FROM (MINVALUE) TO ('2023-01-01');
--> CREATE TABLE
CREATE TABLE bad PARTITION OF logs FOR VALUES FROM ('2024-01-31') TO ('2024-05-01');
--> ERROR 42P17
CREATE TABLE bad PARTITION OF logs FOR VALUES FROM ('2025-01-01') TO ('2025-01-01');
--> ERROR 42P17
CREATE TABLE bad PARTITION OF logs FOR VALUES FROM (NULL) TO ('2025-01-01');
--> ERROR 42P17
CREATE TABLE bad PARTITION OF logs FOR VALUES IN ('2025-01-01');
--> ERROR 42P16
CREATE TABLE bad PARTITION OF logs_01 DEFAULT;
--> ERROR 42P17
INSERT INTO logs (id, day, n) VALUES (1, '2024-02-01', 1), (2, '2024-01-31', 2), (3, '2024-02-29', 3), (4, '2020-01-01', 4) RETURNING *;
--> id int4 | day date | note text | n int4 | twice int4
--> 1 | 2024-02-01 | none | 1 | 2
--> 2 | 2024-01-31 | none | 2 | 4
--> 3 | 2024-02-29 | none | 3 | 6
--> 4 | 2020-01-01 | none | 4 | 8
INSERT INTO logs VALUES (5, '2024-03-01');
--> ERROR 23514
INSERT INTO logs VALUES (1, '2024-02-01');
--> ERROR 23505
INSERT INTO logs VALUES (6, '2024-02-01', 'x', -1);
--> ERROR 23514
INSERT INTO logs_01 VALUES (5, '2024-02-01');
--> ERROR 23514
INSERT INTO logs_01 VALUES (5, '2024-01-01');
--> INSERT 0 1
UPDATE logs_01 SET day = '2024-02-02';
--> ERROR 23514
SELECT * FROM logs ORDER BY id;
--> id int4 | day date | note text | n int4 | twice int4
--> 1 | 2024-02-01 | none | 1 | 2
--> 2 | 2024-01-31 | none | 2 | 4
--> 3 | 2024-02-29 | none | 3 | 6
--> 4 | 2020-01-01 | none | 4 | 8
--> 5 | 2024-01-01 | none | NULL | NULL
SELECT id FROM logs_02 ORDER BY id;
--> id int4
--> 1
--> 3
CREATE TABLE logs_rest PARTITION OF logs DEFAULT;
--> CREATE TABLE
CREATE TABLE bad PARTITION OF logs DEFAULT;
--> ERROR 42P17
INSERT INTO logs VALUES (6, '2024-03-01'), (7, '2023-06-01');
--> INSERT 0 2
INSERT INTO logs_rest VALUES (8, '2024-01-10');
--> ERROR 23514
CREATE TABLE logs_03 PARTITION OF logs FOR VALUES FROM ('2024-03-01') TO ('2024-04-01');
--> ERROR 23514
SELECT tableoid::regclass::text, count(*) FROM logs GROUP BY 1 ORDER BY 1;
--> tableoid text | count int8
--> logs_01 | 2
--> logs_02 | 2
--> logs_old | 1
--> logs_rest | 2
SELECT x, l.tableoid::regclass::text FROM (VALUES (1), (99)) v (x) LEFT JOIN logs l ON l.id = x ORDER BY 1;
--> x int4 | tableoid text
--> 1 | logs_02
--> 99 | NULL
SELECT id FROM logs WHERE day >= '2024-01-31' AND day < '2024-03-01' ORDER BY id;
--> id int4
--> 1
--> 2
--> 3
SELECT id FROM logs WHERE day >= '2024-01-31' AND day <= '2024-03-01' ORDER BY id;
--> id int4
--> 1
--> 2
--> 3
--> 6
SELECT id FROM logs WHERE day < '2024-01-02' ORDER BY id;
--> id int4
--> 4
--> 5
--> 7
SELECT id FROM logs WHERE day > timestamp '2024-02-28 12:00' ORDER BY id;
--> id int4
--> 3
--> 6
SELECT id FROM logs WHERE day IN ('2024-02-29', '2023-06-01', NULL) ORDER BY id;
--> id int4
--> 3
--> 7
SELECT id FROM logs WHERE day = '2024-02-29' OR id = 4 ORDER BY id;
--> id int4
--> 3
--> 4
SELECT min(day), max(day), count(*), sum(n) FROM logs;
--> min date | max date | count int8 | sum int8
--> 2020-01-01 | 2024-03-01 | 7 | 10
SELECT id FROM logs ORDER BY day DESC LIMIT 3;
--> id int4
--> 6
--> 3
--> 1
SELECT a.id, b.id FROM logs a JOIN logs b ON b.day = a.day + 1 ORDER BY 1;
--> id int4 | id int4
--> 2 | 1
--> 3 | 6
SELECT id, (SELECT count(*) FROM logs b WHERE b.day < a.day) FROM logs a ORDER BY 1;
--> id int4 | count int8
--> 1 | 4
--> 2 | 3
--> 3 | 5
--> 4 | 0
--> 5 | 2
--> 6 | 6
--> 7 | 1
SELECT l FROM logs l WHERE id = 1;
--> l other
--> (1,2024-02-01,none,1,2)
PREPARE since (date) AS SELECT id FROM logs WHERE day >= $1 ORDER BY id;
--> PREPARE
EXECUTE since ('2024-02-02');
--> id int4
--> 3
--> 6
EXECUTE since ('2023-01-01');
--> id int4
--> 1
--> 2
--> 3
--> 5
--> 6
--> 7
EXECUTE since (NULL);
--> id int4
SELECT id FROM logs WHERE n > 1 ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED;
--> id int4
--> 2
--> 3
UPDATE logs SET note = 'new' WHERE id < 3;
--> UPDATE 2
UPDATE logs SET day = day + 1, n = 10 WHERE id = 2 RETURNING *;
--> id int4 | day date | note text | n int4 | twice int4
--> 2 | 2024-02-01 | new | 10 | 20
UPDATE logs SET day = day + 31;
--> UPDATE 7
SELECT tableoid::regclass::text, * FROM logs ORDER BY id;
--> tableoid text | id int4 | day date | note text | n int4 | twice int4
--> logs_rest | 1 | 2024-03-03 | new | 1 | 2
--> logs_rest | 2 | 2024-03-03 | new | 10 | 20
--> logs_rest | 3 | 2024-03-31 | none | 3 | 6
--> logs_old | 4 | 2020-02-01 | none | 4 | 8
--> logs_02 | 5 | 2024-02-01 | none | NULL | NULL
--> logs_rest | 6 | 2024-04-01 | none | NULL | NULL
--> logs_rest | 7 | 2023-07-02 | none | NULL | NULL
INSERT INTO logs (id, day, n) VALUES (5, '2024-02-01', 7), (9, '2024-01-09', 8), (1, '2024-03-03', 9) ON CONFLICT (id, day) DO UPDATE SET n = excluded.n RETURNING id, note, twice;
--> id int4 | note text | twice int4
--> 1 | new | 18
--> 5 | none | 14
--> 9 | none | 16
INSERT INTO logs VALUES (5, '2024-02-01') ON CONFLICT (id, day) DO UPDATE SET day = '2024-01-01';
--> ERROR 0A000
INSERT INTO logs VALUES (5, '2024-02-01'), (5, '2024-02-01') ON CONFLICT ON CONSTRAINT logs_pkey DO UPDATE SET n = 1;
--> ERROR 21000
CREATE UNIQUE INDEX ON logs_01 (n);
--> CREATE INDEX
INSERT INTO logs (id, day, n) VALUES (10, '2024-01-10', 8), (10, '2024-02-10', 8) ON CONFLICT DO NOTHING RETURNING day;
--> day date
--> 2024-02-10
INSERT INTO logs (id, day) SELECT id + 100, day FROM logs;
--> INSERT 0 9
INSERT INTO logs_02 (id, day) SELECT id + 1000, '2024-02-15' FROM logs;
--> INSERT 0 18
WITH gone AS (DELETE FROM logs WHERE id > 1000 RETURNING id) INSERT INTO logs (id, day) SELECT id, '2024-01-20' FROM gone;
--> INSERT 0 18
DELETE FROM logs l USING generate_series(1, 2) g WHERE l.id > 100;
--> DELETE 27
CREATE VIEW recent AS SELECT id, day FROM logs WHERE day >= '2024-02-01';
--> CREATE VIEW
CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM logs;
--> SELECT 1
SELECT * FROM recent ORDER BY id FOR UPDATE;
--> id int4 | day date
--> 1 | 2024-03-03
--> 2 | 2024-03-03
--> 3 | 2024-03-31
--> 5 | 2024-02-01
--> 6 | 2024-04-01
--> 10 | 2024-02-10
DROP TABLE logs_rest;
--> DROP TABLE
REFRESH MATERIALIZED VIEW total;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM total;
--> count int8
--> 4
ALTER TABLE logs DETACH PARTITION logs_02;
--> ALTER TABLE
EXECUTE since ('2000-01-01');
--> id int4
--> 4
--> 9
INSERT INTO logs_02 VALUES (11, '1999-01-01');
--> INSERT 0 1
ALTER TABLE logs ATTACH PARTITION logs_02 FOR VALUES FROM ('2024-02-01') TO (MAXVALUE);
--> ERROR 23514
DELETE FROM logs_02 WHERE id = 11;
--> DELETE 1
ALTER TABLE logs ATTACH PARTITION logs_02 FOR VALUES FROM ('2024-02-01') TO (MAXVALUE);
--> ALTER TABLE
EXECUTE since ('2000-01-01');
--> id int4
--> 10
--> 4
--> 5
--> 9
BEGIN;
--> BEGIN
LOCK logs;
--> LOCK TABLE
DROP TABLE logs_02;
--> DROP TABLE
CREATE TABLE logs_new PARTITION OF logs DEFAULT;
--> CREATE TABLE
INSERT INTO logs VALUES (12, '2024-02-02');
--> INSERT 0 1
EXECUTE since ('2000-01-01');
--> id int4
--> 12
--> 4
--> 9
ROLLBACK;
--> ROLLBACK
EXECUTE since ('2000-01-01');
--> id int4
--> 10
--> 4
--> 5
--> 9
TRUNCATE logs;
--> TRUNCATE TABLE
SELECT count(*) FROM logs_02;
--> count int8
--> 0
DROP TABLE logs;
--> ERROR 2BP01
DROP TABLE logs CASCADE;
--> DROP TABLE
SELECT to_regclass('logs_01');
--> to_regclass regclass
--> NULL
-- Lists. Two partitions may have the same keys.
CREATE TYPE color AS ENUM ('red', 'green', 'blue');
--> CREATE TYPE
CREATE TABLE things (id int, c color, n int) PARTITION BY LIST (c);
--> CREATE TABLE
CREATE TABLE warm PARTITION OF things (PRIMARY KEY (id)) FOR VALUES IN ('red', NULL);
--> CREATE TABLE
CREATE TABLE cold PARTITION OF things (PRIMARY KEY (id)) FOR VALUES IN ('green', 'blue');
--> CREATE TABLE
CREATE TABLE bad PARTITION OF things FOR VALUES IN (NULL);
--> ERROR 42P17
INSERT INTO things VALUES (1, 'red'), (1, 'blue'), (2, NULL), (2, 'green');
--> INSERT 0 4
UPDATE things SET n = g FROM (VALUES (1), (1)) v (g) WHERE id = g;
--> UPDATE 2
SELECT * FROM things WHERE c IS NULL;
--> id int4 | c other | n int4
--> 2 | NULL | NULL
SELECT * FROM things WHERE c < 'blue' ORDER BY c;
--> id int4 | c other | n int4
--> 1 | red | 1
--> 2 | green | NULL
UPDATE things SET c = 'red' WHERE id = 1;
--> ERROR 23505
ALTER TYPE color RENAME VALUE 'red' TO 'rose';
--> ALTER TYPE
SELECT * FROM things WHERE c = 'rose';
--> id int4 | c other | n int4
--> 1 | rose | 1
SELECT relname, pg_get_expr(relpartbound, oid), pg_get_partkeydef(oid) FROM pg_class WHERE relname IN ('things', 'warm', 'cold') ORDER BY 1;
--> relname name | pg_get_expr text | pg_get_partkeydef text
--> cold | FOR VALUES IN ('green', 'blue') | NULL
--> things | NULL | LIST (c)
--> warm | FOR VALUES IN ('rose', NULL) | NULL
-- Hashes agree with PostgreSQL's.
CREATE TABLE hi (k bigint) PARTITION BY HASH (k);
--> CREATE TABLE
CREATE TABLE hi0 PARTITION OF hi FOR VALUES WITH (MODULUS 2, REMAINDER 0);
--> CREATE TABLE
CREATE TABLE hi1 PARTITION OF hi FOR VALUES WITH (MODULUS 4, REMAINDER 1);
--> CREATE TABLE
CREATE TABLE bad PARTITION OF hi FOR VALUES WITH (MODULUS 4, REMAINDER 2);
--> ERROR 42P17
CREATE TABLE bad PARTITION OF hi FOR VALUES WITH (MODULUS 4, REMAINDER 4);
--> ERROR 42P16
CREATE TABLE bad PARTITION OF hi DEFAULT;
--> ERROR 42P16
CREATE TABLE hi3 PARTITION OF hi FOR VALUES WITH (MODULUS 4, REMAINDER 3);
--> CREATE TABLE
INSERT INTO hi SELECT g * g * g * 1000003::bigint FROM generate_series(-40, 40) g UNION ALL SELECT NULL;
--> INSERT 0 82
SELECT tableoid::regclass::text, count(*), sum(k) FROM hi GROUP BY 1 ORDER BY 1;
--> tableoid text | count int8 | sum numeric
--> hi0 | 44 | -16392049176
--> hi1 | 18 | 104277312831
--> hi3 | 20 | -87885263655
SELECT k FROM hi WHERE k IN (1000003, -8000024) OR k IS NULL ORDER BY k;
--> k int8
--> -8000024
--> 1000003
--> NULL
SELECT k FROM hi WHERE k = 27000081;
--> k int8
--> 27000081
CREATE TABLE ht (k text) PARTITION BY HASH (k);
--> CREATE TABLE
CREATE TABLE ht0 PARTITION OF ht FOR VALUES WITH (MODULUS 2, REMAINDER 0);
--> CREATE TABLE
CREATE TABLE ht1 PARTITION OF ht FOR VALUES WITH (MODULUS 2, REMAINDER 1);
--> CREATE TABLE
INSERT INTO ht SELECT left('é' || md5(g::text), g) FROM generate_series(0, 33) g;
--> INSERT 0 34
SELECT array_agg(length(k) ORDER BY length(k)) FROM ht0;
--> array_agg _int4
--> {0,2,3,7,8,9,10,14,15,18,22,23,27,29,30,31,32}
CREATE TABLE hu (k uuid) PARTITION BY HASH (k);
--> CREATE TABLE
CREATE TABLE hu0 PARTITION OF hu FOR VALUES WITH (MODULUS 2, REMAINDER 0);
--> CREATE TABLE
CREATE TABLE hu1 PARTITION OF hu FOR VALUES WITH (MODULUS 2, REMAINDER 1);
--> CREATE TABLE
INSERT INTO hu SELECT md5(g::text)::uuid FROM generate_series(1, 20) g;
--> INSERT 0 20
SELECT string_agg(left(k::text, 2), ' ' ORDER BY k) FROM hu0;
--> string_agg text
--> 1f 6f 98 a8 c4 c5 c7 c9 d3 ec
