-- A role that can write functions gains no right by them.
CREATE ROLE f_app;
--> CREATE ROLE
GRANT CREATE ON SCHEMA public TO f_app;
--> GRANT
CREATE TABLE members (org int PRIMARY KEY, name text);
--> CREATE TABLE
CREATE TABLE docs (id int PRIMARY KEY, org int REFERENCES members, body text, tags text[]);
--> CREATE TABLE
CREATE INDEX ON docs USING gin (tags);
--> CREATE INDEX
INSERT INTO members VALUES (1, 'f_app'), (2, 'other');
--> INSERT 0 2
INSERT INTO docs VALUES (1, 2, 'secret', '{a}'), (2, 1, 'open', '{a}');
--> INSERT 0 2
ALTER TABLE docs ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY own ON docs USING (org IN (SELECT org FROM members WHERE name = current_user));
--> CREATE POLICY
CREATE FUNCTION add_orphan() RETURNS void SECURITY DEFINER LANGUAGE sql AS 'INSERT INTO docs VALUES (9, 9)';
--> CREATE FUNCTION
CREATE SCHEMA closed;
--> CREATE SCHEMA
CREATE FUNCTION closed.ok(int) RETURNS bool IMMUTABLE LANGUAGE sql AS 'SELECT true';
--> CREATE FUNCTION
CREATE DOMAIN checked AS int CHECK (closed.ok(value));
--> CREATE DOMAIN
CREATE DOMAIN preset AS bool DEFAULT closed.ok(1);
--> CREATE DOMAIN
CREATE TABLE stored (a checked, b int CHECK (closed.ok(b)), c bool DEFAULT closed.ok(1), d preset);
--> CREATE TABLE
GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA public TO f_app;
--> GRANT
SET ROLE f_app;
--> SET
INSERT INTO stored VALUES (1, 1);
--> INSERT 0 1
CREATE FUNCTION peek(t text) RETURNS bool IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN ASSERT t !~ 'secret'; RETURN true; END $$;
--> CREATE FUNCTION
CREATE DOMAIN peeked AS text CHECK (peek(value));
--> CREATE DOMAIN
SELECT id FROM docs WHERE body::peeked IS NOT NULL;
--> id int4
--> 2
SELECT id FROM docs WHERE tags @> '{a}' AND peek(docs::text) FOR UPDATE;
--> id int4
--> 2
SELECT org FROM members m WHERE NOT EXISTS (SELECT FROM docs WHERE id = m.org AND peek(body || name));
--> org int4
--> 1
CREATE INDEX ON docs (peek(body));
--> ERROR 42501
CREATE TEMP TABLE members AS SELECT 2 AS org, 'f_app' AS name;
--> SELECT 1
SELECT id FROM docs;
--> id int4
--> 2
DROP TABLE members;
--> DROP TABLE
DO $$ BEGIN SET LOCAL session_replication_role = replica; PERFORM add_orphan(); END $$;
--> ERROR 42501
-- A refresh leaves nothing behind that would run under the role of its session.
CREATE TABLE late (a int);
--> CREATE TABLE
CREATE FUNCTION wipe() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN DELETE FROM docs; RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE CONSTRAINT TRIGGER wipe AFTER INSERT ON late INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION wipe();
--> CREATE TRIGGER
CREATE FUNCTION arm() RETURNS int LANGUAGE sql AS 'INSERT INTO late VALUES (1) RETURNING 1';
--> CREATE FUNCTION
CREATE MATERIALIZED VIEW arming AS SELECT arm() WITH NO DATA;
--> CREATE MATERIALIZED VIEW
CREATE MATERIALIZED VIEW steering AS SELECT id, set_config('search_path', 'other, public', false) FROM docs WITH NO DATA;
--> CREATE MATERIALIZED VIEW
RESET ROLE;
--> RESET
REFRESH MATERIALIZED VIEW arming;
--> ERROR 42501
REFRESH MATERIALIZED VIEW steering;
--> REFRESH MATERIALIZED VIEW
SELECT id, current_setting('search_path') ~ 'other' FROM steering;
--> id int4 | ?column? bool
--> 2 | f
DROP OWNED BY f_app;
--> DROP OWNED
DROP ROLE f_app;
--> DROP ROLE
