CREATE SCHEMA app;
--> CREATE SCHEMA
CREATE TYPE app.mood AS ENUM ('sad', 'ok');
--> CREATE TYPE
CREATE TABLE app.users (id serial PRIMARY KEY, name text UNIQUE, mood app.mood DEFAULT 'sad');
--> CREATE TABLE
CREATE TABLE posts (id int PRIMARY KEY, author int REFERENCES app.users, title text, moods app.mood[]);
--> CREATE TABLE
INSERT INTO app.users (name) VALUES ('ann'), ('bob');
--> INSERT 0 2
INSERT INTO posts VALUES (1, 1, 'hello', '{ok,sad}');
--> INSERT 0 1
CREATE VIEW everything AS SELECT * FROM app.users;
--> CREATE VIEW
CREATE VIEW app.joined AS SELECT app.users.name, title, 'ok'::app.mood = mood AS is_ok FROM app.users JOIN posts p ON author = users.id ORDER BY name;
--> CREATE VIEW
CREATE VIEW nested AS WITH people AS (SELECT 1) SELECT to_json(s), s.name FROM (SELECT name::varchar, (id, name)::text AS both FROM app.users) s;
--> CREATE VIEW
CREATE VIEW outer_name AS SELECT (SELECT title || name FROM app.users WHERE id = author) AS text FROM posts;
--> CREATE VIEW
CREATE MATERIALIZED VIEW names AS SELECT name FROM everything;
--> SELECT 2
CREATE MATERIALIZED VIEW counts AS SELECT name, count(*) FROM app.users GROUP BY name;
--> SELECT 2
ALTER TABLE app.users RENAME name TO title;
--> ALTER TABLE
ALTER TABLE app.users ADD name int;
--> ALTER TABLE
ALTER TABLE app.users RENAME TO people;
--> ALTER TABLE
CREATE TABLE app.users (id int);
--> CREATE TABLE
ALTER VIEW everything RENAME COLUMN name TO label;
--> ALTER VIEW
ALTER VIEW everything RENAME TO all_people;
--> ALTER VIEW
ALTER TYPE app.mood RENAME TO feeling;
--> ALTER TYPE
ALTER SCHEMA app RENAME TO public;
--> ERROR 42P06
BEGIN;
--> BEGIN
ALTER SCHEMA app RENAME TO "New App";
--> ALTER SCHEMA
CREATE SCHEMA app;
--> CREATE SCHEMA
INSERT INTO "New App".people (title) VALUES ('cy') RETURNING mood::text;
--> mood text
--> sad
COMMIT;
--> COMMIT
SELECT label, mood::text FROM all_people ORDER BY 1;
--> label text | mood text
--> ann | sad
--> bob | sad
--> cy | sad
SELECT * FROM "New App".joined;
--> name text | title text | is_ok bool
--> ann | hello | f
SELECT * FROM nested WHERE name = 'ann';
--> to_json json | name varchar
--> {"name":"ann","both":"(1,ann)"} | ann
SELECT * FROM outer_name;
--> text text
--> helloann
ALTER TABLE "New App".people SET SCHEMA app;
--> ALTER TABLE
ALTER TYPE "New App".feeling SET SCHEMA public;
--> ALTER TYPE
ALTER MATERIALIZED VIEW counts SET SCHEMA app;
--> ALTER MATERIALIZED VIEW
ALTER SEQUENCE app.users_id_seq SET SCHEMA public;
--> ERROR 0A000
DROP SCHEMA "New App" CASCADE;
--> DROP SCHEMA
INSERT INTO app.people (title) VALUES ('cy');
--> ERROR 23505
INSERT INTO posts VALUES (2, -1);
--> ERROR 23503
REFRESH MATERIALIZED VIEW names;
--> REFRESH MATERIALIZED VIEW
REFRESH MATERIALIZED VIEW app.counts;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM names JOIN app.counts USING (name) ORDER BY 1;
--> name text | count int8
--> ann | 1
--> bob | 1
--> cy | 1
DROP TABLE app.people;
--> ERROR 2BP01
ALTER TABLE app.people DROP title;
--> ERROR 2BP01
-- Labels.
CREATE INDEX ON app.people (mood) WHERE mood IN ('sad', 'ok');
--> CREATE INDEX
ALTER TABLE posts ADD main feeling DEFAULT 'sad';
--> ALTER TABLE
ALTER TYPE feeling RENAME VALUE 'sad' TO 'ok';
--> ERROR 42710
ALTER TYPE feeling RENAME VALUE 'none' TO 'some';
--> ERROR 22023
ALTER TYPE feeling RENAME VALUE 'sad' TO 'it''s bad';
--> ALTER TYPE
SELECT count(*) FROM all_people WHERE mood = 'it''s bad';
--> count int8
--> 3
SELECT moods::text, main::text FROM posts;
--> moods text | main text
--> {ok,"it's bad"} | it's bad
SELECT column_default FROM information_schema.columns WHERE table_name = 'people' ORDER BY ordinal_position;
--> column_default varchar
--> nextval('app.users_id_seq'::regclass)
--> NULL
--> 'it''s bad'::feeling
--> NULL
-- Texts that can't follow.
CREATE VIEW content AS SELECT id FROM posts WHERE main = 'ok';
--> CREATE VIEW
ALTER TYPE feeling RENAME VALUE 'ok' TO 'fine';
--> ALTER TYPE
--! ERROR 0A000
CREATE VIEW by_title AS SELECT title FROM posts JOIN app.people USING (title);
--> CREATE VIEW
ALTER TABLE posts RENAME title TO heading;
--> ALTER TABLE
--! ERROR 0A000
CREATE VIEW grouped AS SELECT author / 10 AS tens FROM posts GROUP BY tens;
--> CREATE VIEW
ALTER TABLE posts RENAME author TO tens;
--> ALTER TABLE
--! ERROR 0A000
CREATE TABLE near AS SELECT 7 AS a;
--> SELECT 1
CREATE VIEW shadowed AS SELECT (SELECT a FROM (near CROSS JOIN (SELECT 1) one) j) FROM (SELECT 1 AS a) far;
--> CREATE VIEW
ALTER TABLE near RENAME a TO b;
--> ALTER TABLE
--! ERROR 0A000
TABLE shadowed;
--> a int4
--> 7
CREATE TYPE sign AS ENUM ('plus');
--> CREATE TYPE
CREATE TABLE signed (n int);
--> CREATE TABLE
CREATE INDEX ON signed ((CASE WHEN n > 0 THEN 'plus'::sign END));
--> CREATE INDEX
ALTER TYPE sign RENAME VALUE 'plus' TO 'positive';
--> ALTER TYPE
--! ERROR 0A000
