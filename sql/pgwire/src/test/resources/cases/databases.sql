-- Databases, as test runners create and drop them.
DROP DATABASE test_app;
--> ERROR 3D000
DROP DATABASE IF EXISTS test_app;
--> DROP DATABASE
CREATE DATABASE "test_app" ENCODING = 'unicode' LC_COLLATE = 'C' LC_CTYPE = 'C' TEMPLATE = "template0" CONNECTION LIMIT = -1;
--> CREATE DATABASE
CREATE DATABASE test_app;
--> ERROR 42P04
CREATE DATABASE postgres;
--> ERROR 42P04
CREATE DATABASE "test_app-1" WITH TEMPLATE "test_app" OWNER DEFAULT IS_TEMPLATE = true;
--> CREATE DATABASE
SELECT datname, datistemplate, datallowconn FROM pg_database WHERE datname ~ '^test_app' ORDER BY 1;
--> datname name | datistemplate bool | datallowconn bool
--> test_app | f | t
--> test_app-1 | t | t
SELECT count(*) FROM pg_database WHERE datname = current_database();
--> count int8
--> 1
SELECT nspname FROM pg_namespace WHERE nspname !~ '^pg_' ORDER BY 1;
--> nspname name
--> information_schema
--> public
CREATE DATABASE other TEMPLATE missing;
--> ERROR 3D000
CREATE DATABASE other COLOR red;
--> ERROR 42601
CREATE DATABASE other ENCODING 'UTF8' ENCODING 'UTF8';
--> ERROR 42601
SELECT * FROM test_app.public.t;
--> ERROR 0A000
BEGIN;
--> BEGIN
CREATE DATABASE other;
--> ERROR 25001
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
DROP DATABASE test_app;
--> ERROR 25001
ROLLBACK;
--> ROLLBACK
DROP DATABASE "test_app-1";
--> ERROR 42809
ALTER DATABASE other IS_TEMPLATE false;
--> ERROR 3D000
ALTER DATABASE test_app ENCODING 'UTF8';
--> ERROR 42601
ALTER DATABASE "test_app-1" WITH is_template false allow_connections false;
--> ALTER DATABASE
SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'test_app-1';
--> pg_terminate_backend bool
DROP DATABASE IF EXISTS "test_app-1" WITH (FORCE);
--> DROP DATABASE
DROP DATABASE test_app;
--> DROP DATABASE
DROP DATABASE test_app;
--> ERROR 3D000
SELECT datname FROM pg_database WHERE datname ~ '^(test_app|other)';
--> datname name
