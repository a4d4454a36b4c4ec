CREATE TABLE sales (id int PRIMARY KEY, shop text, total numeric(8,2), note text);
--> CREATE TABLE
INSERT INTO sales VALUES (1, 'a', 1.5), (2, 'a', 2), (3, 'b', NULL);
--> INSERT 0 3
CREATE MATERIALIZED VIEW revenue (shop, sum) AS SELECT shop, sum(total), count(*) FROM sales GROUP BY 1;
--> SELECT 2
CREATE MATERIALIZED VIEW revenue AS SELECT 1;
--> ERROR 42P07
CREATE MATERIALIZED VIEW IF NOT EXISTS revenue AS SELECT 1;
--> CREATE MATERIALIZED VIEW
CREATE UNIQUE INDEX ON revenue (shop);
--> CREATE INDEX
INSERT INTO sales VALUES (4, 'c', 7);
--> INSERT 0 1
SELECT * FROM revenue ORDER BY 1;
--> shop text | sum numeric | count int8
--> a | 3.50 | 2
--> b | NULL | 1
REFRESH MATERIALIZED VIEW CONCURRENTLY revenue;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM revenue WHERE shop = 'c';
--> shop text | sum numeric | count int8
--> c | 7.00 | 1

-- A refresh belongs to its transaction.
BEGIN;
--> BEGIN
DELETE FROM sales WHERE shop = 'a';
--> DELETE 2
REFRESH MATERIALIZED VIEW revenue;
--> REFRESH MATERIALIZED VIEW
SELECT count(*) FROM revenue;
--> count int8
--> 2
ROLLBACK;
--> ROLLBACK
SELECT count(*) FROM revenue;
--> count int8
--> 3

-- Only a refresh changes it.
INSERT INTO revenue VALUES ('x', 1, 1);
--> ERROR 42809
UPDATE revenue SET sum = 0 WHERE false;
--> ERROR 42809
DELETE FROM revenue;
--> ERROR 42809
TRUNCATE revenue;
--> ERROR 42809
ALTER TABLE revenue ADD COLUMN x int;
--> ERROR 42809
DROP TABLE revenue;
--> ERROR 42809
DROP VIEW revenue;
--> ERROR 42809
CREATE TABLE child (shop text REFERENCES revenue (shop));
--> ERROR 42809
REFRESH MATERIALIZED VIEW sales;
--> ERROR 0A000
--! ERROR 42809
REFRESH MATERIALIZED VIEW missing;
--> ERROR 42P01

-- A failure leaves nothing behind, or the old rows.
CREATE MATERIALIZED VIEW broken AS SELECT 1 / (id - 1) FROM sales;
--> ERROR 22012
TABLE broken;
--> ERROR 42P01
CREATE MATERIALIZED VIEW shops AS SELECT shop FROM sales WHERE id > 2;
--> SELECT 2
CREATE UNIQUE INDEX ON shops (shop);
--> CREATE INDEX
INSERT INTO sales VALUES (5, 'c', 1);
--> INSERT 0 1
REFRESH MATERIALIZED VIEW shops;
--> ERROR 23505
SELECT * FROM shops ORDER BY 1;
--> shop text
--> b
--> c
DROP MATERIALIZED VIEW shops;
--> DROP MATERIALIZED VIEW

CREATE VIEW large AS SELECT id, total FROM sales WHERE total > 1;
--> CREATE VIEW
CREATE MATERIALIZED VIEW later AS SELECT * FROM large WITH NO DATA;
--> CREATE MATERIALIZED VIEW
TABLE later;
--> ERROR 55000
SELECT matviewname, hasindexes, ispopulated FROM pg_matviews ORDER BY 1;
--> matviewname name | hasindexes bool | ispopulated bool
--> later | f | f
--> revenue | t | t
SELECT relname, relkind, relispopulated FROM pg_class WHERE relname IN ('later', 'revenue') ORDER BY 1;
--> relname name | relkind char | relispopulated bool
--> later | m | f
--> revenue | m | t
SELECT table_name FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 1;
--> table_name name
--> large
--> sales
REFRESH MATERIALIZED VIEW later WITH DATA;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM later ORDER BY 1;
--> id int4 | total numeric(8,2)
--> 1 | 1.50
--> 2 | 2.00
--> 4 | 7.00
ALTER MATERIALIZED VIEW later RENAME TO earlier;
--> ALTER MATERIALIZED VIEW
COMMENT ON MATERIALIZED VIEW earlier IS 'old';
--> COMMENT
REFRESH MATERIALIZED VIEW earlier;
--> REFRESH MATERIALIZED VIEW
SELECT obj_description('earlier'::regclass, 'pg_class'), count(*) FROM earlier;
--> obj_description text | count int8
--> old | 3

-- It depends on what it reads, and its star stays as it was.
CREATE MATERIALIZED VIEW copy AS SELECT * FROM sales;
--> SELECT 5
ALTER TABLE sales ADD COLUMN extra int;
--> ALTER TABLE
REFRESH MATERIALIZED VIEW copy;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM copy WHERE id = 1;
--> id int4 | shop text | total numeric(8,2) | note text
--> 1 | a | 1.50 | NULL
ALTER TABLE sales DROP COLUMN note;
--> ERROR 2BP01
ALTER TABLE sales DROP COLUMN note CASCADE;
--> ALTER TABLE
ALTER TABLE sales ALTER COLUMN total TYPE int;
--> ERROR 0A000
REFRESH MATERIALIZED VIEW revenue;
--> REFRESH MATERIALIZED VIEW
CREATE MATERIALIZED VIEW top AS SELECT max(sum) FROM revenue;
--> SELECT 1
DROP MATERIALIZED VIEW revenue;
--> ERROR 2BP01
DROP VIEW large;
--> ERROR 2BP01
DROP TABLE sales;
--> ERROR 2BP01
DROP TABLE sales CASCADE;
--> DROP TABLE
SELECT count(*) FROM pg_class WHERE relnamespace = 'public'::regnamespace;
--> count int8
--> 0

-- A name in a view keeps its meaning.
CREATE SCHEMA early;
--> CREATE SCHEMA
CREATE TABLE plain (id int);
--> CREATE TABLE
INSERT INTO plain VALUES (1);
--> INSERT 0 1
SET search_path = early, public;
--> SET
CREATE MATERIALIZED VIEW public.stored AS TABLE plain;
--> SELECT 1
CREATE VIEW public.live AS TABLE plain;
--> CREATE VIEW
CREATE TABLE early.plain AS SELECT 'secret' AS id;
--> SELECT 1
REFRESH MATERIALIZED VIEW stored;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM stored, live;
--> id int4 | id int4
--> 1 | 1
