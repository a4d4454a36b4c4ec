-- DDL in transactions.
CREATE TABLE team (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO team VALUES (1), (2);
--> INSERT 0 2
CREATE TABLE orders (id serial PRIMARY KEY, team int REFERENCES team, net int, tax int);
--> CREATE TABLE
INSERT INTO orders (team, net, tax) VALUES (1, 200, 10), (2, 200, 20);
--> INSERT 0 2
CREATE TABLE history (version int PRIMARY KEY);
--> CREATE TABLE

-- A failed migration leaves nothing.
BEGIN;
--> BEGIN
ALTER TABLE orders DROP tax;
--> ALTER TABLE
DROP TABLE team CASCADE;
--> DROP TABLE
INSERT INTO history VALUES (1);
--> INSERT 0 1
CREATE UNIQUE INDEX ON orders (net);
--> ERROR 23505
COMMIT;
--> ROLLBACK
SELECT * FROM orders JOIN team ON team.id = team;
--> id int4 | team int4 | net int4 | tax int4 | id int4
--> 1 | 1 | 200 | 10 | 1
--> 2 | 2 | 200 | 20 | 2
TABLE history;
--> version int4
ALTER TABLE orders DROP tax, ADD UNIQUE (net);
--> ERROR 23505

-- Each USING reads the old row.
ALTER TABLE orders ALTER net TYPE bigint USING net * 100, ALTER tax TYPE bigint USING net * tax;
--> ALTER TABLE
TABLE orders;
--> id int4 | team int4 | net int8 | tax int8
--> 1 | 1 | 20000 | 2000
--> 2 | 2 | 20000 | 4000

-- A restart rolls back.
BEGIN;
--> BEGIN
TRUNCATE orders RESTART IDENTITY;
--> TRUNCATE TABLE
INSERT INTO orders DEFAULT VALUES RETURNING id;
--> id int4
--> 1
ROLLBACK;
--> ROLLBACK
INSERT INTO orders DEFAULT VALUES RETURNING id;
--> id int4
--> 3

-- A copy takes the name of its original.
BEGIN;
--> BEGIN
CREATE TYPE mood AS ENUM ('sad', 'glad');
--> CREATE TYPE
CREATE TABLE copy (id serial PRIMARY KEY, team int UNIQUE REFERENCES team, mood mood DEFAULT 'glad');
--> CREATE TABLE
INSERT INTO copy (team) SELECT team FROM orders ORDER BY id;
--> INSERT 0 3
SAVEPOINT s;
--> SAVEPOINT
ALTER TABLE copy DROP mood;
--> ALTER TABLE
INSERT INTO copy (team) VALUES (9);
--> ERROR 23503
ROLLBACK TO s;
--> ROLLBACK
DROP TABLE orders;
--> DROP TABLE
ALTER TABLE copy RENAME TO orders;
--> ALTER TABLE
INSERT INTO history VALUES ('orders'::regclass::oid::int);
--> INSERT 0 1
COMMIT;
--> COMMIT
SELECT version = 'orders'::regclass::oid::int FROM history;
--> ?column? bool
--> t
INSERT INTO orders DEFAULT VALUES RETURNING *;
--> id int4 | team int4 | mood other
--> 5 | NULL | glad
INSERT INTO orders (team) VALUES (1);
--> ERROR 23505
DELETE FROM team;
--> ERROR 23503

-- Writes before and after a change of their table.
BEGIN;
--> BEGIN
DELETE FROM orders WHERE team IS NULL;
--> DELETE 2
INSERT INTO team VALUES (3);
--> INSERT 0 1
INSERT INTO orders VALUES (7, 3);
--> INSERT 0 1
ALTER TABLE orders ADD code text;
--> ALTER TABLE
UPDATE orders SET code = 'c' || id;
--> UPDATE 3
ALTER TABLE orders ALTER code SET NOT NULL, ADD UNIQUE (code);
--> ALTER TABLE
WITH gone AS (DELETE FROM orders WHERE id = 1 RETURNING id) SELECT count(*) FROM orders, gone;
--> count int8
--> 3
SELECT * FROM orders ORDER BY id DESC LIMIT 5;
--> id int4 | team int4 | mood other | code text
--> 7 | 3 | glad | c7
--> 2 | 2 | glad | c2
COMMIT;
--> COMMIT
SELECT * FROM orders WHERE code IN ('c1', 'c2', 'c7');
--> id int4 | team int4 | mood other | code text
--> 2 | 2 | glad | c2
--> 7 | 3 | glad | c7

-- NOT VALID binds only new versions of rows.
ALTER TABLE orders ADD CONSTRAINT small CHECK (id < 5) NOT VALID;
--> ALTER TABLE
UPDATE orders SET mood = 'sad';
--> ERROR 23514
ALTER TABLE orders ALTER code TYPE varchar(5);
--> ALTER TABLE
ALTER TABLE orders VALIDATE CONSTRAINT small;
--> ERROR 23514
BEGIN;
--> BEGIN
DELETE FROM orders WHERE id = 7;
--> DELETE 1
ALTER TABLE orders VALIDATE CONSTRAINT small;
--> ALTER TABLE
COMMIT;
--> COMMIT
ALTER TABLE history ADD CONSTRAINT late FOREIGN KEY (version) REFERENCES team INITIALLY DEFERRED NOT VALID;
--> ALTER TABLE
SELECT conname, convalidated FROM pg_constraint WHERE conname IN ('small', 'late') AND conrelid IN ('orders'::regclass, 'history'::regclass);
--> conname name | convalidated bool
--> late | f
--> small | t

-- A table with deferred checks keeps its definition.
BEGIN;
--> BEGIN
INSERT INTO history VALUES (8);
--> INSERT 0 1
ALTER TABLE history ADD at date;
--> ERROR 55006
ROLLBACK;
--> ROLLBACK
