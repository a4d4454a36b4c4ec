-- Triggers: their order, rows, conditions and modes.
CREATE TABLE log (n serial PRIMARY KEY, what text);
--> CREATE TABLE
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log (what) VALUES (concat_ws(' ', TG_NAME, TG_OP, OLD, NEW, TG_ARGV[0], TG_ARGV[1])); IF TG_OP = 'DELETE' THEN RETURN OLD; END IF; RETURN NEW; END $$;
--> CREATE FUNCTION
CREATE FUNCTION seen() RETURNS text LANGUAGE sql AS $$ WITH d AS (DELETE FROM log RETURNING *) SELECT string_agg(what, '; ' ORDER BY n) FROM d $$;
--> CREATE FUNCTION
CREATE TABLE t (id int PRIMARY KEY, s text NOT NULL UNIQUE, n int);
--> CREATE TABLE
CREATE TRIGGER bs BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON t EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER br BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE PROCEDURE note('it''s', 7);
--> CREATE TRIGGER
CREATE TRIGGER ar AFTER INSERT OR UPDATE OR DELETE ON t FOR ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER "as" AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON t FOR EACH STATEMENT EXECUTE FUNCTION note();
--> CREATE TRIGGER
INSERT INTO t VALUES (1, 'a'), (2, 'b');
--> INSERT 0 2
SELECT seen();
--> seen text
--> bs INSERT; br INSERT (1,a,) it's 7; br INSERT (2,b,) it's 7; ar INSERT (1,a,); ar INSERT (2,b,); as INSERT
INSERT INTO t VALUES (1, 'c'), (3, 'd') ON CONFLICT (id) DO UPDATE SET s = excluded.s;
--> INSERT 0 2
SELECT seen();
--> seen text
--> bs INSERT; bs UPDATE; br INSERT (1,c,) it's 7; br UPDATE (1,a,) (1,c,) it's 7; br INSERT (3,d,) it's 7; ar UPDATE (1,a,) (1,c,); ar INSERT (3,d,); as UPDATE; as INSERT
UPDATE t SET n = 1 WHERE false;
--> UPDATE 0
DELETE FROM t WHERE id = 2;
--> DELETE 1
SELECT seen();
--> seen text
--> bs UPDATE; as UPDATE; bs DELETE; br DELETE (2,b,) it's 7; ar DELETE (2,b,); as DELETE
WITH x AS (UPDATE t SET n = 5 WHERE id = 1 RETURNING id) UPDATE t SET n = x.id FROM x WHERE t.id = 3 RETURNING *;
--> id int4 | s text | n int4 | id int4
--> 3 | d | 1 | 1
SELECT seen();
--> seen text
--> bs UPDATE; br UPDATE (1,c,) (1,c,5) it's 7; br UPDATE (3,d,) (3,d,1) it's 7; ar UPDATE (1,c,) (1,c,5); ar UPDATE (3,d,) (3,d,1); as UPDATE
UPDATE t SET id = id + 10, n = (SELECT sum(n) FROM t o WHERE o.id <> t.id) RETURNING *;
--> id int4 | s text | n int4
--> 11 | c | 1
--> 13 | d | 5
TRUNCATE log;
--> TRUNCATE TABLE
TRUNCATE t;
--> TRUNCATE TABLE
SELECT seen();
--> seen text
--> bs TRUNCATE; as TRUNCATE
SELECT tgname, tgtype, tgenabled, tgnargs, tgargs, tgfoid::regproc, pg_get_triggerdef(oid) FROM pg_trigger WHERE NOT tgisinternal;
--> tgname name | tgtype int2 | tgenabled char | tgnargs int2 | tgargs bytea | tgfoid regproc | pg_get_triggerdef text
--> ar | 29 | O | 0 | \x | note | CREATE TRIGGER ar AFTER INSERT OR DELETE OR UPDATE ON public.t FOR EACH ROW EXECUTE FUNCTION note()
--> as | 60 | O | 0 | \x | note | CREATE TRIGGER "as" AFTER INSERT OR DELETE OR UPDATE OR TRUNCATE ON public.t FOR EACH STATEMENT EXECUTE FUNCTION note()
--> br | 31 | O | 2 | \x69742773003700 | note | CREATE TRIGGER br BEFORE INSERT OR DELETE OR UPDATE ON public.t FOR EACH ROW EXECUTE FUNCTION note('it''s', '7')
--> bs | 62 | O | 0 | \x | note | CREATE TRIGGER bs BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON public.t FOR EACH STATEMENT EXECUTE FUNCTION note()
SELECT trigger_name, event_manipulation, action_order, action_statement, action_orientation, action_timing FROM information_schema.triggers;
--> trigger_name name | event_manipulation varchar | action_order int4 | action_statement varchar | action_orientation varchar | action_timing varchar
--> ar | DELETE | 1 | EXECUTE FUNCTION note() | ROW | AFTER
--> ar | INSERT | 1 | EXECUTE FUNCTION note() | ROW | AFTER
--> ar | UPDATE | 1 | EXECUTE FUNCTION note() | ROW | AFTER
--> as | DELETE | 1 | EXECUTE FUNCTION note() | STATEMENT | AFTER
--> as | INSERT | 1 | EXECUTE FUNCTION note() | STATEMENT | AFTER
--> as | UPDATE | 1 | EXECUTE FUNCTION note() | STATEMENT | AFTER
--> br | DELETE | 1 | EXECUTE FUNCTION note('it''s', '7') | ROW | BEFORE
--> br | INSERT | 1 | EXECUTE FUNCTION note('it''s', '7') | ROW | BEFORE
--> br | UPDATE | 1 | EXECUTE FUNCTION note('it''s', '7') | ROW | BEFORE
--> bs | DELETE | 1 | EXECUTE FUNCTION note() | STATEMENT | BEFORE
--> bs | INSERT | 1 | EXECUTE FUNCTION note() | STATEMENT | BEFORE
--> bs | UPDATE | 1 | EXECUTE FUNCTION note() | STATEMENT | BEFORE
ALTER TABLE t DISABLE TRIGGER USER, ENABLE REPLICA TRIGGER bs, ENABLE ALWAYS TRIGGER "as", ENABLE TRIGGER ar;
--> ALTER TABLE
INSERT INTO t VALUES (1, 'a');
--> INSERT 0 1
SET session_replication_role = replica;
--> SET
DELETE FROM t;
--> DELETE 1
RESET session_replication_role;
--> RESET
SELECT seen();
--> seen text
--> ar INSERT (1,a,); as INSERT; bs DELETE; as DELETE
ALTER TABLE t DISABLE TRIGGER ALL;
--> ALTER TABLE

-- BEFORE triggers change and skip rows, ahead of constraints.
CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.id < 0 THEN RETURN NULL; END IF; NEW.s := 's' || NEW.id; RETURN NEW; END $$;
--> CREATE FUNCTION
CREATE TRIGGER fill BEFORE INSERT OR UPDATE ON t FOR EACH ROW EXECUTE FUNCTION fill();
--> CREATE TRIGGER
INSERT INTO t (id) VALUES (1), (-1), (2) RETURNING *;
--> id int4 | s text | n int4
--> 1 | s1 | NULL
--> 2 | s2 | NULL
INSERT INTO t (id) VALUES (1) ON CONFLICT (s) DO UPDATE SET id = 7 RETURNING *;
--> id int4 | s text | n int4
--> 7 | s7 | NULL
UPDATE t SET id = id - 3 RETURNING *;
--> id int4 | s text | n int4
--> 4 | s4 | NULL
SELECT * FROM t WHERE s = 's4';
--> id int4 | s text | n int4
--> 4 | s4 | NULL
CREATE FUNCTION rank_it() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN SELECT coalesce(max(n), 0) + 1 INTO NEW.n FROM t; RETURN NEW; END $$;
--> CREATE FUNCTION
CREATE TRIGGER rank BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION rank_it();
--> CREATE TRIGGER
INSERT INTO t (id) SELECT id + 10 FROM t ORDER BY id RETURNING *;
--> id int4 | s text | n int4
--> 12 | s12 | 1
--> 14 | s14 | 2
CREATE OR REPLACE TRIGGER rank BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION rank_it();
--> CREATE TRIGGER
UPDATE t SET n = 0 RETURNING n;
--> n int4
--> 3
--> 4
--> 5
--> 6
CREATE OR REPLACE TRIGGER rank BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
--> CREATE TRIGGER
UPDATE t SET n = 3;
--> UPDATE 3
DROP TRIGGER rank ON t;
--> DROP TRIGGER
CREATE FUNCTION next_n() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT max(n) + 1 FROM t); END $$;
--> CREATE FUNCTION
ALTER TABLE t ALTER n SET DEFAULT next_n();
--> ALTER TABLE
INSERT INTO t (id) VALUES (20), (21) RETURNING n;
--> n int4
--> 4
--> 5
CREATE FUNCTION meddle() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE t SET n = 99; RETURN CASE WHEN TG_NARGS = 0 THEN OLD END; END $$;
--> CREATE FUNCTION
CREATE TRIGGER meddle BEFORE DELETE ON t FOR EACH ROW EXECUTE FUNCTION meddle();
--> CREATE TRIGGER
DELETE FROM t WHERE id = 2;
--> ERROR 27000
CREATE OR REPLACE TRIGGER meddle BEFORE DELETE ON t FOR EACH ROW EXECUTE FUNCTION meddle(keep);
--> CREATE TRIGGER
DELETE FROM t WHERE id = 2;
--> DELETE 0
SELECT DISTINCT n FROM t;
--> n int4
--> 99
CREATE OR REPLACE TRIGGER meddle AFTER UPDATE ON t EXECUTE FUNCTION meddle(keep);
--> CREATE TRIGGER
UPDATE t SET n = 1;
--> ERROR 54001
CREATE OR REPLACE TRIGGER meddle AFTER UPDATE ON t WHEN (pg_trigger_depth() < 3) EXECUTE FUNCTION meddle(keep);
--> CREATE TRIGGER
UPDATE t SET n = 1;
--> UPDATE 6
DROP FUNCTION meddle;
--> ERROR 2BP01
DROP FUNCTION meddle CASCADE;
--> DROP FUNCTION

-- Conditions and columns follow changes of the table.
CREATE TYPE mood AS ENUM ('low', 'high');
--> CREATE TYPE
CREATE TABLE w (id int PRIMARY KEY, a int, m mood);
--> CREATE TABLE
INSERT INTO w VALUES (1, 1, 'low');
--> INSERT 0 1
CREATE TRIGGER whole AFTER UPDATE ON w FOR EACH ROW WHEN (OLD.* IS DISTINCT FROM NEW.*) EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER of_a AFTER UPDATE OF a ON w FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER rise BEFORE UPDATE ON w FOR EACH ROW WHEN (NEW.m = 'high' AND OLD.m <> NEW.m) EXECUTE FUNCTION note();
--> CREATE TRIGGER
ALTER TABLE w RENAME m TO "Mood";
--> ALTER TABLE
ALTER TYPE mood RENAME TO temper;
--> ALTER TYPE
ALTER TABLE w ADD b int;
--> ALTER TABLE
ALTER TABLE w ALTER id TYPE text;
--> ALTER TABLE
ALTER TRIGGER of_a ON w RENAME TO a_set;
--> ALTER TRIGGER
COMMENT ON TRIGGER a_set ON w IS 'hello';
--> COMMENT
UPDATE w SET a = a;
--> UPDATE 1
UPDATE w SET b = 1;
--> UPDATE 1
UPDATE w SET "Mood" = 'high';
--> UPDATE 1
SELECT seen();
--> seen text
--> a_set UPDATE (1,1,low,) (1,1,low,); whole UPDATE (1,1,low,) (1,1,low,1); rise UPDATE (1,1,low,1) (1,1,high,1); whole UPDATE (1,1,low,1) (1,1,high,1)
SELECT pg_get_triggerdef(oid), pg_get_triggerdef(oid, true), tgattr, obj_description(oid, 'pg_trigger') FROM pg_trigger WHERE tgrelid = 'w'::regclass;
--> pg_get_triggerdef text | pg_get_triggerdef text | tgattr int2vector | obj_description text
--> CREATE TRIGGER a_set AFTER UPDATE OF a ON public.w FOR EACH ROW EXECUTE FUNCTION note() | CREATE TRIGGER a_set AFTER UPDATE OF a ON w FOR EACH ROW EXECUTE FUNCTION note() | 2 | hello
--> CREATE TRIGGER rise BEFORE UPDATE ON public.w FOR EACH ROW WHEN (((new."Mood" = 'high'::temper) AND (old."Mood" <> new."Mood"))) EXECUTE FUNCTION note() | CREATE TRIGGER rise BEFORE UPDATE ON w FOR EACH ROW WHEN (new."Mood" = 'high'::temper AND old."Mood" <> new."Mood") EXECUTE FUNCTION note() | '' | NULL
--> CREATE TRIGGER whole AFTER UPDATE ON public.w FOR EACH ROW WHEN ((old.* IS DISTINCT FROM new.*)) EXECUTE FUNCTION note() | CREATE TRIGGER whole AFTER UPDATE ON w FOR EACH ROW WHEN (old.* IS DISTINCT FROM new.*) EXECUTE FUNCTION note() | '' | NULL
ALTER TABLE w ALTER a TYPE bigint;
--> ERROR 0A000
ALTER TABLE w DROP a;
--> ERROR 2BP01
ALTER TABLE w DROP a CASCADE;
--> ALTER TABLE
DROP TYPE temper CASCADE;
--> DROP TYPE
SELECT tgname FROM pg_trigger WHERE tgrelid = 'w'::regclass;
--> tgname name
--> whole
CREATE FUNCTION total() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log (what) SELECT count(*) || ' ' || sum(n.b - o.b) FROM o JOIN n USING (id); RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE OR REPLACE TRIGGER whole AFTER UPDATE ON w REFERENCING OLD TABLE o NEW TABLE AS n EXECUTE FUNCTION total();
--> CREATE TRIGGER
INSERT INTO w SELECT g, g FROM generate_series(1, 3000) g ON CONFLICT (id) DO UPDATE SET b = 5;
--> INSERT 0 3000
UPDATE w SET b = b + 2;
--> UPDATE 3000
SELECT seen();
--> seen text
--> 1 4; 3000 6000

CREATE TABLE g (a int, twice int GENERATED ALWAYS AS (a * 2) STORED);
--> CREATE TABLE
CREATE TRIGGER x AFTER INSERT OR UPDATE OF twice ON g FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER y BEFORE INSERT ON g FOR EACH ROW WHEN (NEW.twice > 0) EXECUTE FUNCTION note();
--> ERROR 42P17
INSERT INTO g VALUES (1);
--> INSERT 0 1
UPDATE g SET a = 2;
--> UPDATE 1
SELECT seen();
--> seen text
--> x INSERT (1,2); x UPDATE (1,2) (2,4)

CREATE TABLE films (title text, plot text, words tsvector NOT NULL);
--> CREATE TABLE
CREATE TRIGGER x BEFORE INSERT OR UPDATE ON films FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger(words, 'pg_catalog.english', title, plot);
--> CREATE TRIGGER
INSERT INTO films VALUES ('Cats of the', 'running dogs'), (NULL, NULL) RETURNING words;
--> words tsvector
--> ''
--> 'cat':1 'dog':5 'run':4

-- Foreign keys.
CREATE TABLE p (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE);
--> CREATE TABLE
INSERT INTO p VALUES (1), (2);
--> INSERT 0 2
INSERT INTO c VALUES (1, 1), (2, 2);
--> INSERT 0 2
CREATE TRIGGER pa AFTER UPDATE OR DELETE ON p FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER cb BEFORE UPDATE OF p OR DELETE ON c FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER ca AFTER UPDATE OR DELETE ON c FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER cs AFTER UPDATE OR DELETE ON c EXECUTE FUNCTION note();
--> CREATE TRIGGER
UPDATE p SET id = 3 WHERE id = 1;
--> UPDATE 1
DELETE FROM p WHERE id = 3;
--> DELETE 1
SELECT seen();
--> seen text
--> cb UPDATE (1,1) (1,3); pa UPDATE (1) (3); ca UPDATE (1,1) (1,3); cs UPDATE; cb DELETE (1,3); pa DELETE (3); ca DELETE (1,3); cs DELETE
BEGIN;
--> BEGIN
ALTER TABLE c DISABLE TRIGGER ALL;
--> ALTER TABLE
INSERT INTO c VALUES (8, 8);
--> INSERT 0 1
DELETE FROM p;
--> DELETE 1
ALTER TABLE p DISABLE TRIGGER ALL;
--> ALTER TABLE
INSERT INTO p VALUES (8);
--> INSERT 0 1
DELETE FROM p;
--> DELETE 1
ALTER TABLE c ENABLE TRIGGER ALL;
--> ALTER TABLE
ALTER TABLE p ENABLE TRIGGER ALL;
--> ALTER TABLE
COMMIT;
--> COMMIT
INSERT INTO c VALUES (9, 9);
--> ERROR 23503
SET session_replication_role = replica;
--> SET
INSERT INTO c VALUES (9, 9);
--> INSERT 0 1
RESET session_replication_role;
--> RESET
TABLE c;
--> id int4 | p int4
--> 8 | 8
--> 9 | 9
SELECT seen();
--> seen text
--> pa DELETE (2)

-- Deferred triggers.
CREATE TABLE entries (amount int);
--> CREATE TABLE
CREATE FUNCTION balanced() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (SELECT sum(amount) FROM entries) <> 0 THEN RAISE 'unbalanced'; END IF; RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE CONSTRAINT TRIGGER balanced AFTER INSERT ON entries INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION balanced();
--> CREATE TRIGGER
CREATE CONSTRAINT TRIGGER noted AFTER INSERT ON entries DEFERRABLE FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
INSERT INTO entries VALUES (1);
--> ERROR P0001
BEGIN;
--> BEGIN
SET CONSTRAINTS noted DEFERRED;
--> SET CONSTRAINTS
INSERT INTO entries VALUES (1);
--> INSERT 0 1
SAVEPOINT a;
--> SAVEPOINT
INSERT INTO entries VALUES (2);
--> INSERT 0 1
SET CONSTRAINTS ALL IMMEDIATE;
--> ERROR P0001
ROLLBACK TO a;
--> ROLLBACK
TRUNCATE entries;
--> ERROR 55006
ROLLBACK TO a;
--> ROLLBACK
INSERT INTO entries VALUES (-1);
--> INSERT 0 1
SELECT seen();
--> seen text
--> NULL
COMMIT;
--> COMMIT
SELECT seen();
--> seen text
--> noted INSERT (1); noted INSERT (-1)
SELECT contype, pg_get_constraintdef(c.oid), pg_get_triggerdef(t.oid) FROM pg_constraint c JOIN pg_trigger t ON tgconstraint = c.oid WHERE NOT tgisinternal;
--> contype char | pg_get_constraintdef text | pg_get_triggerdef text
--> t | TRIGGER DEFERRABLE INITIALLY DEFERRED | CREATE CONSTRAINT TRIGGER balanced AFTER INSERT ON public.entries DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION balanced()
--> t | TRIGGER DEFERRABLE | CREATE CONSTRAINT TRIGGER noted AFTER INSERT ON public.entries DEFERRABLE INITIALLY IMMEDIATE FOR EACH ROW EXECUTE FUNCTION note()

-- Refusals.
CREATE TRIGGER pa AFTER DELETE ON p EXECUTE FUNCTION note();
--> ERROR 42710
CREATE TRIGGER x AFTER DELETE ON p EXECUTE FUNCTION seen();
--> ERROR 42P17
CREATE TRIGGER x AFTER DELETE ON p EXECUTE FUNCTION nothing();
--> ERROR 42883
CREATE TRIGGER x AFTER DELETE OR DELETE ON p EXECUTE FUNCTION note();
--> ERROR 42601
CREATE TRIGGER x AFTER TRUNCATE ON p FOR EACH ROW EXECUTE FUNCTION note();
--> ERROR 0A000
CREATE TRIGGER x AFTER INSERT ON p FOR EACH ROW WHEN (OLD.id = 1) EXECUTE FUNCTION note();
--> ERROR 42P17
CREATE TRIGGER x AFTER INSERT ON p WHEN (NEW.id = 1) EXECUTE FUNCTION note();
--> ERROR 42P17
CREATE TRIGGER x AFTER INSERT ON p WHEN (EXISTS (TABLE p)) EXECUTE FUNCTION note();
--> ERROR 0A000
CREATE TRIGGER x BEFORE INSERT ON p REFERENCING NEW TABLE n EXECUTE FUNCTION note();
--> ERROR 42P17
CREATE TRIGGER x AFTER UPDATE OF nothing ON p EXECUTE FUNCTION note();
--> ERROR 42703
ALTER TABLE p DROP CONSTRAINT pa;
--> ERROR 42704
ALTER TABLE p DISABLE TRIGGER x;
--> ERROR 42704
DROP TRIGGER x ON p;
--> ERROR 42704
DROP TRIGGER IF EXISTS x ON nothing;
--> DROP TRIGGER
DROP SCHEMA public CASCADE;
--> DROP SCHEMA
