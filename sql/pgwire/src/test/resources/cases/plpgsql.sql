CREATE TABLE jobs (id serial PRIMARY KEY, name varchar(5) UNIQUE, tries int NOT NULL DEFAULT 0);
--> CREATE TABLE
INSERT INTO jobs (name) VALUES ('a'), ('b'), ('c');
--> INSERT 0 3
CREATE FUNCTION flow() RETURNS SETOF text LANGUAGE plpgsql AS $$
<<top>> DECLARE n int := '3'; a int[]; j jsonb = '{}'; t text; d numeric(3,1) DEFAULT 1.26; b bool := 1;
BEGIN
  <<outer>> FOR i IN REVERSE 9..n BY 2 LOOP
    FOR k IN 1..3 LOOP CONTINUE outer WHEN k = 2; EXIT outer WHEN i = 5; a[i] := k; END LOOP;
  END LOOP outer;
  RETURN NEXT a; RETURN NEXT FOUND;
  WHILE n > 0 LOOP n = n - 1; CASE n WHEN 0, 1 THEN t := t || n; ELSE t := 'x'; END CASE; END LOOP;
  DECLARE n text := n + 5; m ALIAS FOR n; BEGIN top.n := 7; RETURN NEXT m || top.n || t || d || b; END;
  FOREACH n IN ARRAY a LOOP
    IF n > 1 THEN NULL; ELSIF n IS NULL THEN j['k'] := 1; ELSE RETURN NEXT j; END IF;
  END LOOP;
  LOOP <<inner>> BEGIN EXIT inner; END; BEGIN EXIT; END; RETURN NEXT 'never'; END LOOP;
  RETURN; RETURN NEXT 'never';
END $$;
--> CREATE FUNCTION
SELECT * FROM flow();
--> flow text
--> 57x101.3true
--> [7:9]={1,NULL,1}
--> true
--> {"k": 1}
--> {}
CREATE FUNCTION rows() RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE r record; j jobs%ROWTYPE; t jobs.name%TYPE; n bigint; u refcursor;
  c CURSOR (low int) FOR SELECT name FROM jobs WHERE id > low ORDER BY id;
BEGIN
  SELECT * INTO j FROM jobs WHERE id = 9; RETURN NEXT concat(FOUND, j, j IS NULL);
  SELECT INTO STRICT j * FROM jobs WHERE id = 1; j.id := 10; j.name = 'z';
  INSERT INTO jobs SELECT j.* RETURNING name, id INTO t, n; RETURN NEXT t || n || row_to_json(j.*);
  j.id := 11; j.name := NULL; INSERT INTO jobs VALUES (j.*);
  FOR r IN SELECT * FROM jobs ORDER BY id LOOP UPDATE jobs SET tries = tries + r.id; END LOOP;
  DELETE FROM jobs WHERE id >= 10; GET DIAGNOSTICS n = ROW_COUNT; RETURN NEXT n;
  FOREACH t IN ARRAY ARRAY['id', 'name'] LOOP
    EXECUTE format('SELECT %I AS x FROM jobs WHERE id = $1', t) INTO r USING 2; RETURN NEXT t;
  END LOOP;
  RETURN NEXT r.x; EXECUTE 'SELECT ($1).id' USING j INTO n; RETURN NEXT n;
  n := max(tries) FROM jobs; PERFORM FROM jobs WHERE tries > n; RETURN NEXT n || ' ' || FOUND;
  FOR x IN c(1) LOOP RETURN NEXT x.name; END LOOP;
  OPEN u FOR EXECUTE 'VALUES (1), (2)'; MOVE u;
  LOOP FETCH u INTO n; EXIT WHEN NOT FOUND; RETURN NEXT n; END LOOP; CLOSE u;
  CREATE TEMP TABLE copied ON COMMIT DROP AS SELECT j.id AS v; RETURN QUERY SELECT v::text FROM copied;
  RETURN QUERY EXECUTE 'SELECT $1 || $2' USING 'a', 1;
END $$;
--> CREATE FUNCTION
SELECT * FROM rows();
--> rows text
--> 11
--> 11
--> 2
--> 2
--> 27 false
--> a1
--> b
--> b
--> c
--> f(,,)t
--> id
--> name
--> z10{"id":10,"name":"z","tries":0}
CREATE FUNCTION take(wanted text DEFAULT NULL) RETURNS jobs LANGUAGE plpgsql AS $$
DECLARE job jobs; BEGIN
  WITH next AS (SELECT id FROM jobs WHERE wanted IS NULL OR name = wanted ORDER BY tries, id LIMIT 1 FOR UPDATE SKIP LOCKED)
  UPDATE jobs SET tries = tries + 1 FROM next WHERE jobs.id = next.id RETURNING jobs.* INTO job; RETURN job;
END $$;
--> CREATE FUNCTION
SELECT take(), take(), take('none');
--> take other | take other | take other
--> (1,a,28) | (2,b,28) | (,,)
CREATE FUNCTION clash(id int) RETURNS TABLE (name text) LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY SELECT 'x' FROM jobs WHERE id = 1; END $$;
--> CREATE FUNCTION
SELECT clash(1);
--> ERROR 42702
CREATE OR REPLACE FUNCTION clash(id int) RETURNS TABLE (name text) LANGUAGE plpgsql AS $$ #variable_conflict use_column
  BEGIN RETURN QUERY SELECT name::text FROM jobs WHERE id = clash.id; name := 'end'; RETURN NEXT; END $$;
--> CREATE FUNCTION
SELECT clash(2);
--> clash text
--> b
--> end
CREATE OR REPLACE FUNCTION clash(id int) RETURNS TABLE (name text) LANGUAGE plpgsql AS $$ #variable_conflict use_variable
  BEGIN RETURN QUERY SELECT jobs.name::text FROM jobs WHERE jobs.id = id; END $$;
--> CREATE FUNCTION
SELECT clash(3);
--> clash text
--> c
-- Errors
CREATE FUNCTION try(command text, OUT state text, OUT detail text, OUT name text) LANGUAGE plpgsql AS $$
BEGIN
  UPDATE jobs SET tries = 0; PERFORM set_config('app.step', 'inner', true); name := 'kept'; EXECUTE command;
EXCEPTION
  WHEN integrity_constraint_violation OR SQLSTATE 'PT402' THEN
    GET STACKED DIAGNOSTICS state = RETURNED_SQLSTATE, detail = PG_EXCEPTION_DETAIL, name = CONSTRAINT_NAME;
  WHEN undefined_table THEN RAISE;
  WHEN OTHERS THEN state := SQLSTATE; detail := SQLERRM || current_setting('app.step');
END $$;
--> CREATE FUNCTION
SELECT t.* FROM unnest(ARRAY['UPDATE jobs SET name = ''b'' WHERE id = 1', 'CREATE TABLE undone (a int); ALTER TABLE jobs ADD c int; SELECT 1 / 0',
  $$DO 'BEGIN RAISE ''% is 100%%, %'', ROW(1, true), NULL; END'$$, $$DO 'BEGIN RAISE SQLSTATE ''PT402'' USING DETAIL = 1 + 1; END'$$,
  $$DO 'BEGIN RAISE serialization_failure; END'$$, $$DO 'BEGIN CASE 1 WHEN 2 THEN END CASE; END'$$]) c, try(c) t;
--> state text | detail text | name text
--> 20000 | case not found | kept
--> 22012 | division by zero | kept
--> 23505 | Key (name)=(b) already exists. | jobs_name_key
--> 40001 | serialization_failure | kept
--> P0001 | (1,t) is 100%, <NULL> | kept
--> PT402 | 2 | ''
SELECT try('TABLE undone');
--> ERROR 42P01
SELECT try($$DO 'BEGIN ASSERT true; ASSERT NULL, ''no''; END'$$);
--> ERROR P0004
SELECT * FROM jobs ORDER BY id;
--> id int4 | name character varying(5) | tries int4
--> 1 | a | 28
--> 2 | b | 28
--> 3 | c | 27
DO $$ BEGIN RAISE EXCEPTION 'own' USING ERRCODE = 'GWBID'; END $$;
--> ERROR GWBID
DO $$ DECLARE n int; BEGIN SELECT id INTO STRICT n FROM jobs; END $$;
--> ERROR P0003
DO $$ DECLARE n int; BEGIN SELECT id INTO STRICT n FROM jobs WHERE false; END $$;
--> ERROR P0002
DO $$ DECLARE n int; BEGIN UPDATE jobs SET tries = 1 RETURNING id INTO n; END $$;
--> ERROR P0003
DO $$ DECLARE n CONSTANT int = 1; BEGIN n = 2; END $$;
--> ERROR 22005
DO $$ DECLARE n int NOT NULL = 1; BEGIN n = NULL; END $$;
--> ERROR 22004
DO $$ DECLARE n jobs.name%TYPE = 'too long'; BEGIN END $$;
--> ERROR 22001
DO $$ DECLARE r record; BEGIN PERFORM r.a; END $$;
--> ERROR 55000
DO $$ BEGIN SELECT 1; END $$;
--> ERROR 42601
DO $$ BEGIN IF false THEN SELEC 1; END IF; END $$;
--> ERROR 42601
DO $$ BEGIN EXIT; END $$;
--> ERROR 42601
DO $$ BEGIN RAISE; END $$;
--> ERROR 0Z002
DO $$ BEGIN EXECUTE NULL; END $$;
--> ERROR 22004
DO $$ BEGIN EXCEPTION WHEN nonsense THEN END $$;
--> ERROR 42704
DO $$ BEGIN SAVEPOINT a; END $$;
--> ERROR 0A000
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE FUNCTION down(n positive) RETURNS positive LANGUAGE plpgsql AS $$ BEGIN IF n < 5 THEN RETURN n - 1; ELSIF n > 5 THEN RETURN down(n); END IF; END $$;
--> CREATE FUNCTION
SELECT down(2);
--> down int4
--> 1
SELECT down(1);
--> ERROR 23514
SELECT down(5);
--> ERROR 2F005
SELECT down(6);
--> ERROR 54001
SET statement_timeout = 100;
--> SET
DO $$ BEGIN LOOP BEGIN LOOP END LOOP; EXCEPTION WHEN OTHERS THEN END; END LOOP; END $$;
--> ERROR 57014
DO $$ BEGIN LOOP COMMIT; END LOOP; END $$;
--> ERROR 57014
RESET statement_timeout;
--> RESET
-- Migrations
DO $$ BEGIN FOR i IN 1..2 LOOP
  BEGIN CREATE TYPE mood AS ENUM ('ok'); EXCEPTION WHEN duplicate_object THEN NULL; END;
  IF NOT EXISTS (SELECT FROM information_schema.columns WHERE table_name = 'jobs' AND column_name = 'mood') THEN
    LOCK jobs; ALTER TABLE jobs ADD mood mood; UPDATE jobs SET mood = 'ok'; CREATE INDEX ON jobs (mood);
  END IF;
  BEGIN ALTER TABLE jobs ADD UNIQUE (mood); EXCEPTION WHEN unique_violation THEN UPDATE jobs SET tries = i; END;
END LOOP; END $$ LANGUAGE plpgsql;
--> DO
SELECT * FROM jobs WHERE mood = 'ok' ORDER BY id;
--> id int4 | name character varying(5) | tries int4 | mood other
--> 1 | a | 2 | ok
--> 2 | b | 2 | ok
--> 3 | c | 2 | ok
CREATE FUNCTION migrate() RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO jobs (id) VALUES (20); ALTER TABLE jobs ALTER tries TYPE text; UPDATE jobs SET tries = tries || '!';
END $$;
--> CREATE FUNCTION
SELECT migrate();
--> migrate void
--> ''
SELECT id, tries FROM jobs ORDER BY id;
--> id int4 | tries text
--> 1 | 2!
--> 2 | 2!
--> 3 | 2!
--> 20 | 0!
DO $$ BEGIN CREATE INDEX CONCURRENTLY ON jobs (tries); END $$;
--> ERROR 25001
CREATE TABLE batches (n int PRIMARY KEY);
--> CREATE TABLE
CREATE PROCEDURE fill(low int, OUT done int) LANGUAGE plpgsql AS $$ BEGIN
  FOR done IN SELECT generate_series(low, low + 3) LOOP
    INSERT INTO batches VALUES (done); IF done % 2 = 0 THEN COMMIT; ELSE ROLLBACK; END IF;
  END LOOP;
END $$;
--> CREATE PROCEDURE
CALL fill(1, NULL);
--> done int4
--> 4
DO $$ DECLARE n int; BEGIN CALL fill(5, n); CALL fill(done => n, low => n + 1); CALL fill(n, n); END $$;
--> ERROR 23505
BEGIN;
--> BEGIN
CALL fill(20, NULL);
--> ERROR 2D000
ROLLBACK;
--> ROLLBACK
DO $$ DECLARE n int; BEGIN CALL fill(30, n); EXCEPTION WHEN no_data_found THEN END $$;
--> ERROR 2D000
SELECT array_agg(n ORDER BY n) FROM batches;
--> array_agg _int4
--> {2,4,6,8,10,12}
