-- Roles belong to the whole server, so the end of this file drops them.
CREATE ROLE p_app;
--> CREATE ROLE
CREATE ROLE p_owner;
--> CREATE ROLE
CREATE TABLE members (org int, name text);
--> CREATE TABLE
CREATE TABLE docs (id int PRIMARY KEY, org int, body text, is_draft bool DEFAULT false);
--> CREATE TABLE
CREATE INDEX ON docs (org);
--> CREATE INDEX
INSERT INTO members VALUES (1, 'p_app'), (2, 'other');
--> INSERT 0 2
INSERT INTO docs VALUES (1, 2, 'hidden'), (2, 1, '20'), (3, 1, '30'), (4, 2, 'secret');
--> INSERT 0 4
GRANT ALL ON ALL TABLES IN SCHEMA public TO p_app, p_owner;
--> GRANT
ALTER TABLE docs OWNER TO p_owner, ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
PREPARE ids AS SELECT array_agg(id ORDER BY id) FROM docs;
--> PREPARE
EXECUTE ids;
--> array_agg _int4
--> {1,2,3,4}
SET ROLE p_app;
--> SET
EXECUTE ids;
--> array_agg _int4
--> NULL
INSERT INTO docs VALUES (5, 1, '50');
--> ERROR 42501
CREATE POLICY own ON docs USING (true);
--> ERROR 42501
ALTER TABLE docs DISABLE ROW LEVEL SECURITY;
--> ERROR 42501
SET ROLE p_owner;
--> SET
CREATE POLICY own ON docs USING (org = current_setting('app.org')::int);
--> CREATE POLICY
CREATE POLICY own ON docs USING (true);
--> ERROR 42710
CREATE POLICY odd ON docs FOR INSERT USING (true);
--> ERROR 42601
CREATE POLICY odd ON docs USING (org);
--> ERROR 42804
CREATE POLICY final ON docs AS RESTRICTIVE FOR UPDATE TO p_app USING (id <> 3) WITH CHECK (NOT is_draft);
--> CREATE POLICY
SELECT policyname, permissive, roles, cmd, qual, with_check FROM pg_policies ORDER BY 1;
--> policyname name | permissive text | roles _name | cmd text | qual text | with_check text
--> final | RESTRICTIVE | {p_app} | UPDATE | (id <> 3) | (NOT is_draft)
--> own | PERMISSIVE | {public} | ALL | (org = (current_setting('app.org'::text))::integer) | NULL
EXECUTE ids;
--> array_agg _int4
--> {1,2,3,4}
ALTER TABLE docs FORCE ROW LEVEL SECURITY;
--> ALTER TABLE
SET app.org = 2;
--> SET
EXECUTE ids;
--> array_agg _int4
--> {1,4}
SET ROLE p_app;
--> SET
SET app.org = 1;
--> SET
EXECUTE ids;
--> array_agg _int4
--> {2,3}
SELECT row_security_active('docs'), relrowsecurity, relforcerowsecurity FROM pg_class WHERE relname = 'docs';
--> row_security_active bool | relrowsecurity bool | relforcerowsecurity bool
--> t | t | t
SELECT min(id), max(id) FROM docs;
--> min int4 | max int4
--> 2 | 3
SELECT id FROM docs WHERE id = 1 FOR UPDATE;
--> id int4
SELECT id FROM docs FOR UPDATE;
--> id int4
--> 2
UPDATE docs SET body = '21';
--> UPDATE 1
UPDATE docs SET org = 1 WHERE id = 1;
--> UPDATE 0
UPDATE docs SET org = 2 WHERE id = 2;
--> ERROR 42501
UPDATE docs SET is_draft = true;
--> ERROR 42501
DELETE FROM docs WHERE id = 4 RETURNING body;
--> body text
INSERT INTO docs VALUES (5, 2, '50');
--> ERROR 42501
INSERT INTO docs VALUES (5, 1, '50') RETURNING id;
--> id int4
--> 5
INSERT INTO docs VALUES (1, 1, '10');
--> ERROR 23505
INSERT INTO docs VALUES (1, 1, '10') ON CONFLICT DO NOTHING;
--> INSERT 0 0
INSERT INTO docs VALUES (1, 2, '10') ON CONFLICT DO NOTHING;
--> ERROR 42501
INSERT INTO docs VALUES (1, 1, '10') ON CONFLICT (id) DO UPDATE SET org = 1 RETURNING body;
--> ERROR 42501
INSERT INTO docs VALUES (5, 1, '51') ON CONFLICT (id) DO UPDATE SET org = 2;
--> ERROR 42501
INSERT INTO docs VALUES (5, 1, '51') ON CONFLICT (id) DO UPDATE SET body = excluded.body RETURNING body;
--> body text
--> 51
WITH gone AS (DELETE FROM docs WHERE id > 3 RETURNING id) TABLE gone;
--> id int4
--> 5
SET row_security = off;
--> SET
EXECUTE ids;
--> ERROR 42501
RESET row_security;
--> RESET
-- With a subquery. The cast would fail for a hidden row, whatever the plan.
RESET ROLE;
--> RESET
ALTER POLICY own ON docs USING (EXISTS (SELECT FROM members m WHERE m.org = docs.org AND name = current_user));
--> ALTER POLICY
CREATE VIEW all_docs AS TABLE docs;
--> CREATE VIEW
CREATE VIEW my_docs WITH (security_invoker = true) AS TABLE docs;
--> CREATE VIEW
GRANT SELECT ON all_docs, my_docs TO p_app;
--> GRANT
SET ROLE p_app;
--> SET
SELECT id FROM docs WHERE body::int > 0 ORDER BY id;
--> id int4
--> 2
--> 3
SELECT id FROM docs WHERE body::int > 0 ORDER BY id LIMIT 1;
--> id int4
--> 2
SELECT id FROM docs WHERE body::int > 0 AND id = 1;
--> id int4
SELECT max(id), sum(body::int) FROM docs WHERE body::int > 0;
--> max int4 | sum int8
--> 3 | 51
SELECT n, body FROM generate_series(1, 4) n LEFT JOIN docs ON id = n AND body::int > n ORDER BY n;
--> n int4 | body text
--> 1 | NULL
--> 2 | 21
--> 3 | 30
--> 4 | NULL
SELECT a.id FROM docs a JOIN docs b ON a.body::int = b.body::int ORDER BY 1;
--> id int4
--> 2
--> 3
SELECT n, (SELECT count(*) FROM docs WHERE id >= n AND body::int > 0) FROM generate_series(1, 4) n;
--> n int4 | count int8
--> 1 | 2
--> 2 | 2
--> 3 | 1
--> 4 | 0
SELECT count(*) FROM docs d FULL JOIN members m ON m.org = d.org;
--> count int8
--> 3
UPDATE docs SET body = body WHERE body::int > 0 AND id = 1;
--> UPDATE 0
INSERT INTO docs VALUES (6, 1, '60'), (7, 2, '70');
--> ERROR 42501
WITH members AS (SELECT 2 AS org, 'p_app' AS name) SELECT id FROM docs ORDER BY 1;
--> id int4
--> 2
--> 3
SELECT (SELECT count(*) FROM all_docs), (SELECT count(*) FROM my_docs);
--> count int8 | count int8
--> 4 | 2
RESET ROLE;
--> RESET
DROP VIEW all_docs, my_docs;
--> DROP VIEW
DROP TABLE members;
--> ERROR 2BP01
ALTER TABLE docs DROP COLUMN is_draft;
--> ERROR 2BP01
ALTER TABLE docs RENAME is_draft TO is_open;
--> ALTER TABLE
ALTER POLICY final ON docs RENAME TO closed;
--> ALTER POLICY
COMMENT ON POLICY closed ON docs IS 'no drafts';
--> COMMENT
SELECT pg_get_expr(polwithcheck, polrelid), obj_description(oid, 'pg_policy') FROM pg_policy WHERE polname = 'closed';
--> pg_get_expr text | obj_description text
--> (NOT is_open) | no drafts
BEGIN;
--> BEGIN
ALTER TABLE members RENAME name TO login;
--> ALTER TABLE
--! ERROR 0A000
ROLLBACK;
--> ROLLBACK
ALTER TABLE members ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY back ON members USING (org IN (SELECT org FROM docs));
--> CREATE POLICY
SET ROLE p_app;
--> SET
EXECUTE ids;
--> ERROR 42P17
RESET ROLE;
--> RESET
DROP TABLE members CASCADE;
--> DROP TABLE
SELECT polname FROM pg_policy;
--> polname name
--> closed
-- Functions
CREATE SCHEMA auth;
--> CREATE SCHEMA
CREATE FUNCTION auth.org() RETURNS int STABLE LANGUAGE sql AS $$ SELECT current_setting('app.org')::int $$;
--> CREATE FUNCTION
CREATE FUNCTION seen() RETURNS text LANGUAGE sql AS $$ SELECT count(*) || ' ' || (current_user = session_user) FROM docs $$;
--> CREATE FUNCTION
SET search_path = auth, public;
--> SET
CREATE POLICY by_call ON docs USING (org = (SELECT org()));
--> CREATE POLICY
RESET search_path;
--> RESET
DROP FUNCTION auth.org;
--> ERROR 2BP01
SELECT seen();
--> seen text
--> 4 true
SET ROLE p_app;
--> SET
SELECT seen();
--> seen text
--> 2 false
SELECT auth.org();
--> ERROR 42501
ALTER FUNCTION seen SECURITY DEFINER;
--> ERROR 42501
RESET ROLE;
--> RESET
ALTER FUNCTION seen SECURITY DEFINER;
--> ALTER FUNCTION
REVOKE ALL ON ALL FUNCTIONS IN SCHEMA public FROM PUBLIC;
--> REVOKE
SET ROLE p_app;
--> SET
SELECT seen();
--> ERROR 42501
RESET ROLE;
--> RESET
GRANT EXECUTE ON FUNCTION seen() TO p_app;
--> GRANT
SET ROLE p_app;
--> SET
SELECT seen(), count(*) FROM docs;
--> seen text | count int8
--> 4 true | 2
RESET ROLE;
--> RESET
ALTER FUNCTION seen() OWNER TO p_owner;
--> ALTER FUNCTION
SELECT seen();
--> seen text
--> 2 false
DO $$ BEGIN CREATE ROLE p_app; EXCEPTION WHEN duplicate_object THEN NULL; END $$;
--> DO
-- Policies see the row that a trigger has made.
CREATE FUNCTION flip() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.org := 3 - NEW.org; RETURN NEW; END $$;
--> CREATE FUNCTION
SET ROLE p_app;
--> SET
CREATE TRIGGER flip BEFORE INSERT OR UPDATE ON docs FOR EACH ROW EXECUTE FUNCTION flip();
--> CREATE TRIGGER
DROP TRIGGER flip ON docs;
--> ERROR 42501
INSERT INTO docs VALUES (8, 1);
--> ERROR 42501
INSERT INTO docs VALUES (8, 2);
--> INSERT 0 1
UPDATE docs SET body = '1';
--> ERROR 42501
RESET ROLE;
--> RESET
ALTER ROLE p_app BYPASSRLS;
--> ALTER ROLE
SET ROLE p_app;
--> SET
EXECUTE ids;
--> array_agg _int4
--> {1,2,3,4,8}
RESET ROLE;
--> RESET
DROP POLICY IF EXISTS own ON docs;
--> DROP POLICY
DROP OWNED BY p_app, p_owner;
--> DROP OWNED
DROP ROLE p_app, p_owner;
--> DROP ROLE
