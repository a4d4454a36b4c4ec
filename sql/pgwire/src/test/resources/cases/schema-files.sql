-- Statements of the kinds that the schemas and migrations of applications contain.

-- A table is filled with what a write returns.
CREATE TABLE rules (id int PRIMARY KEY, name text UNIQUE);
--> CREATE TABLE
INSERT INTO rules VALUES (1, 'old');
--> INSERT 0 1
WITH made AS (INSERT INTO rules VALUES (2, 'new'), (3, 'old') ON CONFLICT DO NOTHING RETURNING id, name) SELECT * INTO TEMP TABLE made_rules FROM made;
--> SELECT 1
TABLE made_rules;
--> id int4 | name text
--> 2 | new
CREATE TABLE former AS WITH unused AS (UPDATE rules SET name = upper(name)) TABLE rules;
--> SELECT 2
SELECT * FROM former JOIN rules USING (id) ORDER BY id;
--> id int4 | name text | name text
--> 1 | old | OLD
--> 2 | new | NEW
CREATE TABLE shape AS WITH gone AS (DELETE FROM rules RETURNING id) TABLE gone WITH NO DATA;
--> CREATE TABLE AS
CREATE TABLE IF NOT EXISTS shape AS WITH gone AS (DELETE FROM rules RETURNING id) TABLE gone;
--> CREATE TABLE AS
CREATE TABLE failed AS WITH gone AS (DELETE FROM rules RETURNING id) SELECT 1 / (id - 2) FROM gone;
--> ERROR 22012
SELECT count(*), to_regclass('failed') FROM rules;
--> count int8 | to_regclass regclass
--> 2 | NULL
BEGIN;
--> BEGIN
CREATE TABLE archive AS WITH gone AS (DELETE FROM rules RETURNING *) TABLE gone;
--> SELECT 2
SELECT (SELECT count(*) FROM rules) AS kept, (SELECT count(*) FROM archive) AS moved;
--> kept int8 | moved int8
--> 0 | 2
ROLLBACK;
--> ROLLBACK
SELECT count(*), to_regclass('archive') FROM rules;
--> count int8 | to_regclass regclass
--> 2 | NULL

-- A comment on a row type is not that of its table.
COMMENT ON TYPE rules IS 'a row';
--> COMMENT
SELECT obj_description('rules'::regtype, 'pg_type') AS of_type, obj_description('rules'::regclass, 'pg_class') AS of_table;
--> of_type text | of_table text
--> a row | NULL
COMMENT ON TYPE rules IS NULL;
--> COMMENT
SELECT obj_description('rules'::regtype, 'pg_type');
--> obj_description text
--> NULL
COMMENT ON TYPE rules_pkey IS 'no type';
--> ERROR 42704

-- A B-tree on a tsvector.
CREATE TABLE pages (id int PRIMARY KEY, words tsvector);
--> CREATE TABLE
INSERT INTO pages VALUES (1, 'tea:1 cup:2'), (2, 'pot'), (3, NULL), (4, 'a b c'), (5, '');
--> INSERT 0 5
CREATE UNIQUE INDEX ON pages (words);
--> CREATE INDEX
INSERT INTO pages VALUES (6, 'cup:2 tea:1');
--> ERROR 23505
SET enable_seqscan = off;
--> SET
SELECT * FROM pages WHERE words = 'c b a';
--> id int4 | words tsvector
--> 4 | 'a' 'b' 'c'
SELECT id FROM pages WHERE words > 'pot' ORDER BY words;
--> id int4
--> 4
--> 1
SELECT id FROM pages WHERE words @@ 'tea';
--> id int4
--> 1
RESET enable_seqscan;
--> RESET
