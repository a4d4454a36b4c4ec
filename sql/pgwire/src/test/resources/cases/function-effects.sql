-- How often functions run, what they see of their statement, and which DDL they may run within it.
CREATE TABLE calls (a int);
--> CREATE TABLE
CREATE FUNCTION noted(a int) RETURNS int LANGUAGE sql AS 'INSERT INTO calls VALUES (a) RETURNING a';
--> CREATE FUNCTION
CREATE FUNCTION taken() RETURNS int[] LANGUAGE sql AS 'WITH d AS (DELETE FROM calls RETURNING a) SELECT array_agg(a ORDER BY a) FROM d';
--> CREATE FUNCTION
CREATE TABLE t (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO t VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
SELECT e FROM (SELECT noted(id) AS e, id FROM t) s WHERE id > 1 AND e < 3;
--> e int4
--> 2
SELECT taken();
--> taken _int4
--> {2,3}
SELECT e FROM (SELECT noted(id) AS e, id FROM t ORDER BY n) s WHERE id = 1;
--> e int4
--> 1
SELECT taken();
--> taken _int4
--> {1}
WITH s AS (SELECT noted(id) AS e, id FROM t) SELECT e FROM s WHERE id = 1;
--> e int4
--> 1
SELECT taken();
--> taken _int4
--> {1,2,3}
DO $$ DECLARE v int; BEGIN SELECT noted(id) INTO v FROM t ORDER BY n; END $$;
--> DO
SELECT taken();
--> taken _int4
--> {1}
-- A function that only some rows call sees all earlier rows.
CREATE FUNCTION next_n() RETURNS int LANGUAGE sql AS 'SELECT max(n) + 1 FROM t';
--> CREATE FUNCTION
INSERT INTO t VALUES (4, 10), (5, next_n()), (6, next_n()) RETURNING n;
--> n int4
--> 10
--> 11
--> 12
INSERT INTO t SELECT id, coalesce(n, next_n()) FROM (VALUES (7, 20), (8, NULL), (9, NULL)) v (id, n) RETURNING n;
--> n int4
--> 20
--> 21
--> 22
ALTER TABLE t ALTER n SET DEFAULT next_n();
--> ALTER TABLE
INSERT INTO t VALUES (10, 30), (11, DEFAULT), (12, DEFAULT) RETURNING n;
--> n int4
--> 30
--> 31
--> 32
CREATE FUNCTION has_room(int) RETURNS bool LANGUAGE sql AS 'SELECT count(*) < 2 FROM calls WHERE a = $1';
--> CREATE FUNCTION
ALTER TABLE calls ADD CHECK (has_room(a));
--> ALTER TABLE
INSERT INTO calls VALUES (1), (1), (1);
--> ERROR 23514
INSERT INTO calls VALUES (1), (2), (3);
--> INSERT 0 3
UPDATE calls SET a = 4;
--> ERROR 23514
-- DDL within a write.
CREATE TABLE tenants (name text PRIMARY KEY);
--> CREATE TABLE
CREATE FUNCTION provide() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN EXECUTE format('CREATE TABLE %I (id serial PRIMARY KEY); ALTER TABLE %1$I ADD a int; CREATE INDEX ON %1$I (a); INSERT INTO %1$I (a) VALUES (7); GRANT SELECT ON %1$I TO PUBLIC', NEW.name); RETURN NEW; END $$;
--> CREATE FUNCTION
CREATE TRIGGER provide AFTER INSERT ON tenants FOR EACH ROW EXECUTE FUNCTION provide();
--> CREATE TRIGGER
INSERT INTO tenants VALUES ('one'), ('two');
--> INSERT 0 2
SELECT * FROM one, two WHERE two.a = 7;
--> id int4 | a int4 | id int4 | a int4
--> 1 | 7 | 1 | 7
CREATE TABLE members (tenant text REFERENCES tenants ON UPDATE CASCADE);
--> CREATE TABLE
INSERT INTO members VALUES ('one');
--> INSERT 0 1
CREATE FUNCTION run(text) RETURNS text LANGUAGE plpgsql AS $$ BEGIN EXECUTE $1; RETURN 'uno'; END $$;
--> CREATE FUNCTION
UPDATE tenants SET name = run('CREATE INDEX ON tenants (name)') WHERE name = 'one';
--> ERROR 55006
UPDATE tenants SET name = run('CREATE INDEX ON members (tenant)') WHERE name = 'one';
--> UPDATE 1
--! ERROR 55006
-- A function that only claims to be immutable.
CREATE FUNCTION day_of(timestamptz) RETURNS date IMMUTABLE LANGUAGE sql AS 'SELECT $1::date';
--> CREATE FUNCTION
CREATE TABLE visits (at timestamptz);
--> CREATE TABLE
CREATE INDEX ON visits (day_of(at));
--> CREATE INDEX
PREPARE of_day AS SELECT count(*) FROM visits WHERE day_of(at) = '2020-01-02';
--> PREPARE
EXECUTE of_day;
--> count int8
--> 0
SET TIME ZONE 'Asia/Tokyo';
--> SET
INSERT INTO visits VALUES ('2020-01-02 01:00');
--> INSERT 0 1
EXECUTE of_day;
--> count int8
--> 1
-- A write does not skip a row that its function has changed.
CREATE FUNCTION touched(int) RETURNS int LANGUAGE sql AS 'UPDATE t SET n = n + 1 WHERE id = $1 RETURNING id';
--> CREATE FUNCTION
UPDATE t SET n = 0 WHERE id = (SELECT touched(1));
--> ERROR 27000
DELETE FROM t WHERE touched(id) = 1;
--> ERROR 27000
UPDATE t SET n = 0 WHERE id = (SELECT touched(1) + 1);
--> UPDATE 1
-- Whole rows and transition tables in other statements.
CREATE TABLE history (LIKE t);
--> CREATE TABLE
CREATE FUNCTION archive() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN EXECUTE 'INSERT INTO history VALUES ($1.*)' USING OLD; CREATE TABLE last AS SELECT * FROM gone WHERE id = OLD.id; RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER archive AFTER DELETE ON t REFERENCING OLD TABLE gone FOR EACH ROW EXECUTE FUNCTION archive();
--> CREATE TRIGGER
DELETE FROM t WHERE id = 1;
--> DELETE 1
SELECT * FROM history, last;
--> id int4 | n int4 | id int4 | n int4
--> 1 | 2 | 1 | 2
