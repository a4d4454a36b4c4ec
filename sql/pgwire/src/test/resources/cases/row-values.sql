-- record as a parameter
CREATE TABLE notes (id int PRIMARY KEY, team int NOT NULL DEFAULT 7, title text, number serial);
--> CREATE TABLE
INSERT INTO notes (id, title) VALUES (1, 'tea'), (2, NULL);
--> INSERT 0 2
CREATE FUNCTION has_title(note record) RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RETURN note.title IS NOT NULL; END';
--> CREATE FUNCTION
SELECT id, has_title(notes), has_title(other) FROM notes, (SELECT 5 AS title) other ORDER BY id;
--> id int4 | has_title bool | has_title bool
--> 1 | t | t
--> 2 | f | t
SELECT has_title(ROW(1));
--> ERROR 42703
SELECT has_title(1);
--> ERROR 42883
CREATE FUNCTION changed(OUT before text, prefix text, note record, OUT after text) LANGUAGE plpgsql AS $$ BEGIN note.id := 9; before := prefix || to_jsonb(note); SELECT '5' AS a INTO note; after := note.id; END $$;
--> CREATE FUNCTION
SELECT changed.* FROM notes, changed('>', notes) WHERE id = 1;
--> before text | after text
--> >{"id": 9, "team": 7, "title": "tea", "number": 1} | 5
CREATE FUNCTION check_title() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN ASSERT has_title(NEW); RETURN NEW; END';
--> CREATE FUNCTION
CREATE TRIGGER check_title BEFORE UPDATE ON notes FOR EACH ROW EXECUTE FUNCTION check_title();
--> CREATE TRIGGER
UPDATE notes SET team = 1 WHERE id = 1;
--> UPDATE 1
UPDATE notes SET team = 1 WHERE id = 2;
--> ERROR P0004
CREATE FUNCTION in_sql(record) RETURNS int LANGUAGE sql AS 'SELECT 1';
--> ERROR 42P13
SELECT pg_get_function_arguments('has_title'::regproc);
--> pg_get_function_arguments text
--> note record
DROP FUNCTION changed(text, record);
--> DROP FUNCTION

-- Functions that return rows, in the only row of an INSERT
INSERT INTO notes (id, team, title) VALUES (unnest(ARRAY[3, 4]), DEFAULT, unnest(ARRAY['a'])) RETURNING *;
--> id int4 | team int4 | title text | number int4
--> 3 | 7 | a | 3
--> 4 | 7 | NULL | 4
INSERT INTO notes (id, team) VALUES (generate_series(4, 5) + 0, '8') ON CONFLICT (id) DO UPDATE SET title = 'b' RETURNING id, team, title;
--> id int4 | team int4 | title text
--> 4 | 7 | b
--> 5 | 8 | NULL
INSERT INTO notes (id) VALUES (unnest('{}'::int[]));
--> INSERT 0 0
INSERT INTO notes (id, team) VALUES (generate_series(6, 7), (SELECT count(*) FROM notes)) RETURNING id, team;
--> id int4 | team int4
--> 6 | 5
--> 7 | 5
INSERT INTO notes (id) VALUES (unnest(ARRAY[8])), (9);
--> ERROR 0A000
INSERT INTO notes (id) VALUES (count(*));
--> ERROR 42803

-- Indexes on composite values
CREATE TYPE extent AS (width int, height numeric);
--> CREATE TYPE
CREATE INDEX notes_extent ON notes ((ROW(id, team)::extent));
--> CREATE INDEX
SELECT pg_get_indexdef('notes_extent'::regclass);
--> pg_get_indexdef text
--> CREATE INDEX notes_extent ON public.notes USING btree ((ROW(id, (team)::numeric)::extent))
SELECT id FROM notes WHERE ROW(id, team)::extent = '(3,7.0)'::extent;
--> id int4
--> 3
CREATE TABLE boxes (id int PRIMARY KEY, size extent UNIQUE, sizes extent[]);
--> CREATE TABLE
CREATE INDEX ON boxes USING gin (sizes);
--> CREATE INDEX
INSERT INTO boxes VALUES (1, (1, 2), ARRAY[(1, 2)::extent]), (2, (1, NULL), NULL), (3, (NULL, NULL), NULL), (4, NULL, NULL), (5, NULL, NULL), (6, (-1, 10), '{}');
--> INSERT 0 6
INSERT INTO boxes VALUES (7, (1, 2.00));
--> ERROR 23505
INSERT INTO boxes VALUES (7, (1, NULL));
--> ERROR 23505
SET enable_seqscan = off;
--> SET
SELECT id FROM boxes WHERE size = (1, 2.0)::extent;
--> id int4
--> 1
SELECT id FROM boxes WHERE size = '(1,)'::extent;
--> id int4
--> 2
SELECT id FROM boxes WHERE size = ROW(1, 2.0);
--> id int4
--> 1
SELECT id FROM boxes WHERE size IS NULL ORDER BY id;
--> id int4
--> 3
--> 4
--> 5
SELECT id FROM boxes WHERE size IS NOT NULL ORDER BY id;
--> id int4
--> 1
--> 6
SELECT id FROM boxes WHERE size > (0, 0)::extent ORDER BY size;
--> id int4
--> 1
--> 2
--> 3
SELECT id FROM boxes WHERE sizes @> ARRAY[(1, 2.0)::extent];
--> id int4
--> 1
CREATE TABLE lids (size extent PRIMARY KEY REFERENCES boxes (size));
--> CREATE TABLE
INSERT INTO lids VALUES ((1, 2.0));
--> INSERT 0 1
INSERT INTO lids VALUES ((1, 3));
--> ERROR 23503
DELETE FROM boxes WHERE id = 1;
--> ERROR 23503
CREATE TYPE weight AS (grams int);
--> CREATE TYPE
CREATE INDEX ON notes ((ROW(id)::weight));
--> CREATE INDEX
ALTER TYPE weight ALTER ATTRIBUTE grams TYPE numeric;
--> ERROR 0A000
CREATE INDEX ON notes ((ROW(id, NULL, NULL)::boxes));
--> CREATE INDEX
--! ERROR 0A000
