-- Options that affect only speed are stored.
CREATE TABLE notes (id int PRIMARY KEY, title text, body text) WITH (fillfactor = 90, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX notes_length ON notes (length(title)) WITH (fillfactor = 70, deduplicate_items = off) WHERE id > 0;
--> CREATE INDEX
ALTER TABLE notes ALTER title SET STORAGE EXTERNAL, ALTER title SET STATISTICS 50, ALTER body SET (n_distinct = -0.5), ALTER body SET COMPRESSION pglz, CLUSTER ON notes_pkey;
--> ALTER TABLE
ALTER TABLE notes SET (parallel_workers = 2), RESET (autovacuum_enabled);
--> ALTER TABLE
ALTER INDEX notes_length ALTER COLUMN 1 SET STATISTICS 200;
--> ALTER INDEX
ALTER TABLE notes CLUSTER ON missing;
--> ERROR 42704
ALTER TABLE notes SET (fillfactor = 'a,b');
--> ERROR 22023
ALTER TABLE notes ADD rank int;
--> ALTER TABLE
ALTER TABLE notes ALTER rank TYPE text;
--> ALTER TABLE
SELECT 'fillfactor=90' = ANY (reloptions), 'parallel_workers=2' = ANY (reloptions), 'autovacuum_enabled=off' = ANY (reloptions) FROM pg_class WHERE relname = 'notes';
--> ?column? bool | ?column? bool | ?column? bool
--> t | t | f
SELECT attname, attstattarget, attstorage, attcompression FROM pg_attribute WHERE attrelid = 'notes'::regclass AND attname = 'title';
--> attname name | attstattarget int4 | attstorage char | attcompression char
--> title | 50 | e | ''
SELECT attoptions FROM pg_attribute WHERE attrelid = 'notes'::regclass AND attname = 'body';
--> attoptions _text
--> {n_distinct=-0.5}
SELECT attstattarget FROM pg_attribute WHERE attrelid = 'notes_length'::regclass;
--> attstattarget int4
--> 200
SELECT reloptions, indisclustered, substring(pg_get_indexdef(oid) FROM 'USING.*WHERE') FROM pg_class JOIN pg_index ON indexrelid = oid WHERE indrelid = 'notes'::regclass ORDER BY relname;
--> reloptions _text | indisclustered bool | substring text
--> {fillfactor=70,deduplicate_items=off} | f | USING btree (length(title)) WITH (fillfactor='70', deduplicate_items=off) WHERE
--> NULL | t | NULL
DROP INDEX notes_length;
--> DROP INDEX
ALTER TABLE notes ADD UNIQUE (title), SET WITHOUT CLUSTER;
--> ALTER TABLE
SELECT reloptions, indisclustered FROM pg_class JOIN pg_index ON indexrelid = oid WHERE indrelid = 'notes'::regclass ORDER BY relname;
--> reloptions _text | indisclustered bool
--> NULL | f
--> NULL | f
CREATE STATISTICS notes_pairs (dependencies) ON title, body FROM notes;
--> CREATE STATISTICS
COMMENT ON STATISTICS notes_pairs IS 'pairs';
--> COMMENT
ALTER STATISTICS notes_pairs SET STATISTICS 10;
--> ALTER STATISTICS
DROP STATISTICS notes_pairs;
--> DROP STATISTICS
-- Small tables come in the order of their keys.
CREATE TABLE steps (id serial PRIMARY KEY, name text);
--> CREATE TABLE
INSERT INTO steps (name) SELECT chr(96 + n) FROM generate_series(1, 9) n;
--> INSERT 0 9
SELECT ARRAY(SELECT name FROM steps), ARRAY(SELECT id FROM steps WHERE name > 'b' LIMIT 3 OFFSET 1), (SELECT 1);
--> array _text | array _int4 | ?column? int4
--> {a,b,c,d,e,f,g,h,i} | {4,5,6} | 1
SELECT string_agg(name, ''), array_agg(id) FROM steps WHERE id <> 4;
--> string_agg text | array_agg _int4
--> abcefghi | {1,2,3,5,6,7,8,9}
CREATE TABLE copies (id serial PRIMARY KEY, name text);
--> CREATE TABLE
INSERT INTO copies (name) SELECT name FROM steps;
--> INSERT 0 9
SELECT ARRAY(SELECT c.name || s.name FROM steps s JOIN copies c USING (id));
--> array _text
--> {aa,bb,cc,dd,ee,ff,gg,hh,ii}
INSERT INTO steps (name) SELECT 'x' FROM generate_series(1, 1500);
--> INSERT 0 1500
SELECT count(DISTINCT id), count(*), sum(id) FROM unnest(ARRAY(SELECT id FROM steps)) id;
--> count int8 | count int8 | sum int8
--> 1509 | 1509 | 1139295
-- Monitoring finds no replication.
SELECT pg_wal_lsn_diff(pg_current_wal_lsn(), pg_lsn('0/0')) + pg_wal_lsn_diff(pg_current_wal_lsn(), replay_lsn) AS lag FROM pg_stat_replication;
--> lag numeric
SELECT slot_name, active, pg_wal_lsn_diff(pg_current_wal_lsn(), restart_lsn) FROM pg_replication_slots;
--> slot_name name | active bool | pg_wal_lsn_diff numeric
DO $$ BEGIN CREATE STATISTICS notes_pairs ON title, body FROM notes; END $$;
--> DO
