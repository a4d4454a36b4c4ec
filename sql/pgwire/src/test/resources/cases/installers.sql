-- Options and indexes that affect only speed.
CREATE TABLE notes (id int, team int NOT NULL, title text COMPRESSION pglz, body jsonb, sender inet, PRIMARY KEY (id) WITH (fillfactor = 90) USING INDEX TABLESPACE pg_default);
--> CREATE TABLE
INSERT INTO notes VALUES (1, 1, 'a', '{"k": 1}', '10.0.0.1'), (2, 2, 'b', '{"k": 1}', '10.1.0.1');
--> INSERT 0 2
CREATE INDEX notes_length ON notes (length(title));
--> CREATE INDEX
ALTER TABLE notes ALTER title SET STORAGE EXTERNAL, ALTER title SET COMPRESSION pglz, CLUSTER ON notes_pkey;
--> ALTER TABLE
ALTER TABLE notes ALTER missing SET STORAGE MAIN;
--> ERROR 42703
ALTER TABLE notes SET WITHOUT CLUSTER, RESET (fillfactor, autovacuum_enabled), SET TABLESPACE pg_default;
--> ALTER TABLE
ALTER INDEX notes_length ALTER COLUMN 1 SET STATISTICS 200;
--> ALTER INDEX
ALTER INDEX notes_length SET (fillfactor = 70);
--> ALTER INDEX
ALTER INDEX missing SET (fillfactor = 70);
--> ERROR 42P01
CREATE INDEX ON notes USING gin (team, body jsonb_path_ops);
--> ERROR 42704
CREATE EXTENSION btree_gin;
--> CREATE EXTENSION
CREATE INDEX notes_both ON notes USING gin (team, body jsonb_path_ops);
--> CREATE INDEX
CREATE EXTENSION btree_gist;
--> CREATE EXTENSION
CREATE INDEX notes_numbers ON notes USING gist (team, id);
--> CREATE INDEX
CREATE INDEX notes_sender ON notes USING gist (sender inet_ops);
--> CREATE INDEX
CREATE INDEX notes_title ON notes USING spgist (title);
--> CREATE INDEX
CREATE INDEX ON notes USING gist (body);
--> ERROR 42704
SELECT split_part(indexdef, ' WITH ', 1) FROM pg_indexes WHERE tablename = 'notes' ORDER BY indexname;
--> split_part text
--> CREATE INDEX notes_both ON public.notes USING gin (team, body jsonb_path_ops)
--> CREATE INDEX notes_length ON public.notes USING btree (length(title))
--> CREATE INDEX notes_numbers ON public.notes USING gist (team, id)
--> CREATE UNIQUE INDEX notes_pkey ON public.notes USING btree (id)
--> CREATE INDEX notes_sender ON public.notes USING gist (sender inet_ops)
--> CREATE INDEX notes_title ON public.notes USING spgist (title)
INSERT INTO notes VALUES (3, 2, 'c', '{"k": 2}', '10.1.0.2');
--> INSERT 0 1
SELECT id FROM notes WHERE team = 2 AND body @> '{"k": 1}';
--> id int4
--> 2
SELECT id FROM notes WHERE sender && '10.1/16' AND title LIKE 'c%' AND team = 2;
--> id int4
--> 3
DROP EXTENSION btree_gist;
--> ERROR 2BP01

-- An index becomes the primary key.
CREATE TABLE drafts (id int, title text);
--> CREATE TABLE
INSERT INTO drafts VALUES (1, 'a'), (NULL, 'b');
--> INSERT 0 2
CREATE UNIQUE INDEX drafts_id ON drafts (id);
--> CREATE INDEX
ALTER TABLE drafts ADD PRIMARY KEY USING INDEX drafts_id;
--> ERROR 23502
DELETE FROM drafts WHERE id IS NULL;
--> DELETE 1
ALTER TABLE drafts ADD CONSTRAINT drafts_key PRIMARY KEY USING INDEX drafts_id;
--> ALTER TABLE
SELECT indexdef FROM pg_indexes WHERE tablename = 'drafts';
--> indexdef text
--> CREATE UNIQUE INDEX drafts_key ON public.drafts USING btree (id)
INSERT INTO drafts VALUES (1, 'c');
--> ERROR 23505
CREATE UNIQUE INDEX drafts_title ON drafts (title);
--> CREATE INDEX
ALTER TABLE drafts ADD PRIMARY KEY USING INDEX drafts_title;
--> ERROR 42P16
SELECT conname, contype FROM pg_constraint WHERE conrelid = 'drafts'::regclass;
--> conname name | contype char
--> drafts_key | p

-- Exclusion by equality.
CREATE TABLE users (id int PRIMARY KEY, login text, active bool, EXCLUDE (lower(login) WITH =) WHERE (active));
--> CREATE TABLE
INSERT INTO users VALUES (1, 'ada', true), (2, 'Ada', false), (3, NULL, true), (4, NULL, true);
--> INSERT 0 4
INSERT INTO users VALUES (5, 'ADA', true);
--> ERROR 23P01
UPDATE users SET active = true WHERE id = 2;
--> ERROR 23P01
INSERT INTO users VALUES (5, 'ADA', true) ON CONFLICT DO NOTHING;
--> INSERT 0 0
ALTER TABLE users ADD CONSTRAINT one_each EXCLUDE USING btree (active WITH =);
--> ERROR 23P01
ALTER TABLE users ADD CONSTRAINT one_each EXCLUDE USING btree (login WITH =, active WITH =);
--> ALTER TABLE
SELECT conname, contype, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'users'::regclass ORDER BY 1;
--> conname name | contype char | pg_get_constraintdef text
--> one_each | x | EXCLUDE USING btree (login WITH =, active WITH =)
--> users_lower_excl | x | EXCLUDE USING btree (lower(login) WITH =) WHERE (active)
--> users_pkey | p | PRIMARY KEY (id)
SELECT constraint_name FROM information_schema.table_constraints WHERE table_name = 'users' AND constraint_type <> 'CHECK';
--> constraint_name name
--> users_pkey
DROP INDEX one_each;
--> ERROR 2BP01
CREATE TABLE guests (LIKE users INCLUDING INDEXES);
--> CREATE TABLE
INSERT INTO guests VALUES (1, 'ada', true), (2, 'Ada', true);
--> ERROR 23P01
ALTER TABLE users DROP CONSTRAINT users_lower_excl;
--> ALTER TABLE
INSERT INTO users VALUES (5, 'ADA', true);
--> INSERT 0 1

-- Sizes and statistics are numbers.
SELECT n_live_tup >= 0, n_dead_tup >= 0, seq_scan >= 0 FROM pg_stat_user_tables WHERE relname = 'users';
--> ?column? bool | ?column? bool | ?column? bool
--> t | t | t
SELECT pg_relation_size('users') > 0, pg_total_relation_size('users') = pg_table_size('users') + pg_indexes_size('users'), pg_relation_size('one_each') > 0,
  pg_database_size(current_database()) >= pg_total_relation_size('users'), pg_relation_size(0);
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | pg_relation_size int8
--> t | t | t | t | NULL
SELECT numbackends > 0, xact_commit >= 0, xact_rollback >= 0 FROM pg_stat_database WHERE datname = current_database() AND pg_relation_is_updatable('users', true) = 28;
--> ?column? bool | ?column? bool | ?column? bool
--> t | t | t
CREATE EXTENSION pgstattuple;
--> CREATE EXTENSION
SELECT tuple_count > 0 FROM pgstattuple('pg_class');
--> ?column? bool
--> t
--! ERROR 0A000
SELECT count(*), min(buffers_alloc) >= 0 AND min(stats_reset) < now() FROM pg_stat_bgwriter;
--> count int8 | ?column? bool
--> 1 | t
SELECT name, vartype, short_desc IS NULL FROM pg_settings WHERE name IN ('max_connections', 'row_security', 'search_path') ORDER BY name;
--> name text | vartype text | ?column? bool
--> max_connections | integer | f
--> row_security | bool | f
--> search_path | string | f
SELECT name, utc_offset, is_dst FROM pg_timezone_names WHERE name IN ('Asia/Kolkata', 'UTC', 'Mars/Olympus') ORDER BY name;
--> name text | utc_offset interval | is_dst bool
--> Asia/Kolkata | 05:30:00 | f
--> UTC | 00:00:00 | f
