-- What defaults, checks and views depend on, and how their texts follow renames.
CREATE TYPE mood AS ENUM ('sad', 'ok');
--> CREATE TYPE
CREATE SEQUENCE numbers;
--> CREATE SEQUENCE
CREATE TABLE t (a text CHECK (a::mood <> 'sad'), b text DEFAULT 'ok'::mood, n int CHECK (n < nextval('numbers')), mood int);
--> CREATE TABLE
CREATE VIEW casts AS SELECT a FROM t WHERE CAST(a AS mood) = mood 'ok';
--> CREATE VIEW
CREATE VIEW counts AS SELECT nextval('numbers');
--> CREATE VIEW
CREATE VIEW unrelated AS SELECT (SELECT mood AS mood) FROM t WHERE a <> '::mood';
--> CREATE VIEW
DROP TYPE mood;
--> ERROR 2BP01
DROP SEQUENCE numbers;
--> ERROR 2BP01
DROP TYPE mood CASCADE;
--> DROP TYPE
DROP SEQUENCE numbers CASCADE;
--> DROP SEQUENCE
INSERT INTO t (a, n, mood) VALUES ('sad', 99, 1) RETURNING *;
--> a text | b text | n int4 | mood int4
--> sad | NULL | 99 | 1
TABLE casts;
--> ERROR 42P01
TABLE counts;
--> ERROR 42P01
TABLE unrelated;
--> mood int4
--> 1
CREATE TABLE words (zone timestamptz CHECK (zone > '2020-01-01 00:00+00'), year int, CHECK (year = extract(year FROM zone)), text text CHECK (text <> 'text' AND text NOT LIKE 'x%'));
--> CREATE TABLE
ALTER TABLE words RENAME zone TO at;
--> ALTER TABLE
ALTER TABLE words RENAME year TO y;
--> ALTER TABLE
ALTER TABLE words RENAME text TO "AND";
--> ALTER TABLE
ALTER TABLE words RENAME "AND" TO word;
--> ALTER TABLE
INSERT INTO words VALUES ('2021-06-01 00:00+00', 2021, 'a');
--> INSERT 0 1
INSERT INTO words VALUES ('2021-06-01 00:00+00', 2022, 'a');
--> ERROR 23514
INSERT INTO words VALUES ('2021-06-01 00:00+00', 2021, 'text');
--> ERROR 23514
CREATE SEQUENCE "it's";
--> CREATE SEQUENCE
CREATE TABLE quoted (n int DEFAULT nextval('"it''s"'), s text DEFAULT '"it''s"');
--> CREATE TABLE
ALTER SEQUENCE "it's" RENAME TO plain;
--> ALTER SEQUENCE
CREATE SEQUENCE "it's" START 50;
--> CREATE SEQUENCE
DROP SEQUENCE plain;
--> ERROR 2BP01
INSERT INTO quoted DEFAULT VALUES RETURNING *;
--> n int4 | s text
--> 1 | "it's"
CREATE TYPE zone AS ENUM ('a');
--> CREATE TYPE
CREATE TYPE state AS ENUM ('new');
--> CREATE TYPE
CREATE TABLE typed (s state DEFAULT 'new', CONSTRAINT known CHECK ('state'::regtype IS NOT NULL));
--> CREATE TABLE
CREATE VIEW utc AS SELECT at AT TIME ZONE 'utc' FROM words;
--> CREATE VIEW
ALTER TYPE state RENAME TO line;
--> ALTER TYPE
DROP TYPE zone;
--> DROP TYPE
INSERT INTO typed DEFAULT VALUES RETURNING s::text;
--> s text
--> new
ALTER TABLE typed VALIDATE CONSTRAINT known;
--> ALTER TABLE
ALTER TABLE typed VALIDATE CONSTRAINT unknown;
--> ERROR 42704
ALTER TABLE quoted ADD CONSTRAINT one UNIQUE (n);
--> ALTER TABLE
ALTER TABLE quoted VALIDATE CONSTRAINT one;
--> ERROR 42809
