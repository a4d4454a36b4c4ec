SHOW search_path;
--> search_path text
--> "$user", public
SET search_path = a, "B c", 'x,y';
--> SET
SHOW search_path;
--> search_path text
--> a, "B c", "x,y"
SELECT set_config('search_path', '', false);
--> set_config text
--> ''
CREATE TABLE t (k int);
--> ERROR 3F000
SELECT set_config('search_path', 'a b', false);
--> ERROR 22023
SET search_path TO DEFAULT;
--> SET
SET TIME ZONE 'america/new_york';
--> SET
SHOW TIME ZONE;
--> TimeZone text
--> America/New_York
SELECT timestamptz '2024-07-01 12:00Z'::text;
--> text text
--> 2024-07-01 08:00:00-04
SET TIME ZONE -3;
--> SET
SELECT timestamptz '2024-07-01 12:00Z'::text;
--> text text
--> 2024-07-01 09:00:00-03
SHOW timezone;
--> TimeZone text
--> <-03>+03
SET TIME ZONE 'Nowhere/City';
--> ERROR 22023
SET TIME ZONE 'UTC';
--> SET
SET statement_timeout = 90000;
--> SET
SHOW statement_timeout;
--> statement_timeout text
--> 90s
SET statement_timeout = '1.5 h';
--> SET
SHOW statement_timeout;
--> statement_timeout text
--> 90min
SET statement_timeout = -1;
--> ERROR 22023
SET statement_timeout = 'soon';
--> ERROR 22023
SET statement_timeout = 1, 2;
--> ERROR 22023
RESET statement_timeout;
--> RESET
SET missing = 1;
--> ERROR 42704
SHOW missing;
--> ERROR 42704
SET server_version = '9';
--> ERROR 55P02
SET client_min_messages = loud;
--> ERROR 22023
-- A rollback undoes SET, and a commit ends SET LOCAL.
SET app.name = 'first';
--> SET
BEGIN;
--> BEGIN
SET app.name = 'second';
--> SET
SAVEPOINT s;
--> SAVEPOINT
SET app.name = 'third';
--> SET
ROLLBACK TO s;
--> ROLLBACK
SHOW app.name;
--> app.name text
--> second
SET LOCAL app.name = 'local';
--> SET
SELECT current_setting('APP.NAME');
--> current_setting text
--> local
COMMIT;
--> COMMIT
SHOW app.name;
--> app.name text
--> second
BEGIN;
--> BEGIN
SELECT set_config('app.name', 'undone', false);
--> set_config text
--> undone
ROLLBACK;
--> ROLLBACK
SET LOCAL app.name = 'ignored';
--> SET
SHOW app.name;
--> app.name text
--> second
SELECT current_setting('app.other', true);
--> current_setting text
--> NULL
-- A custom setting stays known after it has ended.
SELECT set_config('app.other', 'x', true);
--> set_config text
--> x
SELECT current_setting('app.other');
--> current_setting text
--> ''
DISCARD ALL;
--> DISCARD ALL
SHOW app.name;
--> app.name text
--> ''
-- What pg_dump and drivers set.
SET lock_timeout = 0;
--> SET
SET idle_in_transaction_session_timeout = 0;
--> SET
SET client_encoding = 'utf-8';
--> SET
SET standard_conforming_strings = on;
--> SET
SET check_function_bodies = false;
--> SET
SET xmloption = content;
--> SET
SET client_min_messages = warning;
--> SET
SET row_security = off;
--> SET
SET default_tablespace = '';
--> SET
SET default_table_access_method = heap;
--> SET
SET default_with_oids = false;
--> SET
SET extra_float_digits = 3;
--> SET
SET datestyle = iso, mdy;
--> SET
SHOW datestyle;
--> DateStyle text
--> ISO, MDY
SET application_name = 'café';
--> SET
SHOW application_name;
--> application_name text
--> caf??
-- What we can't honor.
SET extra_float_digits = 0;
--> SET
--! ERROR 0A000
SET bytea_output = escape;
--> SET
