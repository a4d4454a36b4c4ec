CREATE TABLE t (k int PRIMARY KEY, s text);
--> CREATE TABLE
COMMIT;
--> COMMIT
ROLLBACK AND CHAIN;
--> ERROR 25P01
SAVEPOINT a;
--> ERROR 25P01
RELEASE a;
--> ERROR 25P01
ROLLBACK TO a;
--> ERROR 25P01
-- Savepoints before the first use of a table, and with equal names.
BEGIN;
--> BEGIN
SAVEPOINT a;
--> SAVEPOINT
INSERT INTO t VALUES (1);
--> INSERT 0 1
SAVEPOINT b;
--> SAVEPOINT
INSERT INTO t VALUES (2);
--> INSERT 0 1
SAVEPOINT a;
--> SAVEPOINT
INSERT INTO t VALUES (3), (1);
--> ERROR 23505
SELECT 1;
--> ERROR 25P02
RELEASE a;
--> ERROR 25P02
ROLLBACK TO missing;
--> ERROR 3B001
ROLLBACK TO a;
--> ROLLBACK
SELECT k FROM t;
--> k int4
--> 1
--> 2
RELEASE a;
--> RELEASE
ROLLBACK TO b;
--> ROLLBACK
SELECT k FROM t;
--> k int4
--> 1
ROLLBACK TO a;
--> ROLLBACK
ROLLBACK TO b;
--> ERROR 3B001
ROLLBACK TO a;
--> ROLLBACK
INSERT INTO t VALUES (4);
--> INSERT 0 1
COMMIT;
--> COMMIT
SELECT k FROM t;
--> k int4
--> 4
-- A failed block commits nothing.
BEGIN;
--> BEGIN
INSERT INTO t VALUES (5);
--> INSERT 0 1
SELECT 1 / 0;
--> ERROR 22012
SHOW timezone;
--> ERROR 25P02
COMMIT;
--> ROLLBACK
BEGIN;
--> BEGIN
TRUNCATE t;
--> TRUNCATE TABLE
ROLLBACK;
--> ROLLBACK
SELECT k FROM t;
--> k int4
--> 4
-- Modes.
START TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY;
--> START TRANSACTION
SHOW transaction_isolation;
--> transaction_isolation text
--> repeatable read
COMMIT AND CHAIN;
--> COMMIT
SELECT current_setting('transaction_isolation'), current_setting('transaction_read_only');
--> current_setting text | current_setting text
--> repeatable read | on
DELETE FROM t;
--> ERROR 25006
ROLLBACK AND CHAIN;
--> ROLLBACK
CREATE TABLE u (k int);
--> ERROR 25006
ROLLBACK AND CHAIN;
--> ROLLBACK
SELECT k FROM t FOR UPDATE;
--> ERROR 25006
ROLLBACK AND CHAIN;
--> ROLLBACK
SELECT 1;
--> ?column? int4
--> 1
SET TRANSACTION READ WRITE;
--> ERROR 25001
ROLLBACK;
--> ROLLBACK
SHOW transaction_isolation;
--> transaction_isolation text
--> read committed
BEGIN;
--> BEGIN
SELECT 1;
--> ?column? int4
--> 1
SET TRANSACTION READ ONLY;
--> SET
SET TRANSACTION ISOLATION LEVEL SERIALIZABLE;
--> ERROR 25001
ROLLBACK;
--> ROLLBACK
SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY;
--> SET
SHOW TRANSACTION ISOLATION LEVEL;
--> transaction_isolation text
--> serializable
DELETE FROM t;
--> ERROR 25006
BEGIN READ WRITE;
--> BEGIN
RESET ALL;
--> RESET
SHOW transaction_isolation;
--> transaction_isolation text
--> serializable
DELETE FROM t;
--> DELETE 1
COMMIT;
--> COMMIT
SHOW transaction_read_only;
--> transaction_read_only text
--> off
BEGIN;
--> BEGIN
VACUUM;
--> ERROR 25001
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
ANALYZE t;
--> ANALYZE
DISCARD ALL;
--> ERROR 25001
ROLLBACK;
--> ROLLBACK
VACUUM ANALYZE t;
--> VACUUM
VACUUM missing;
--> ERROR 42P01
