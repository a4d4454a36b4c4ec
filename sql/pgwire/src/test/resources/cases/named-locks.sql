CREATE TABLE t (id serial PRIMARY KEY);
--> CREATE TABLE
CREATE VIEW v AS SELECT * FROM t;
--> CREATE VIEW
LOCK t;
--> ERROR 25P01
BEGIN READ ONLY;
--> BEGIN
LOCK TABLE ONLY t, v IN ACCESS SHARE MODE NOWAIT;
--> LOCK TABLE
LOCK t IN SHARE ROW EXCLUSIVE MODE;
--> LOCK TABLE
LOCK v;
--> LOCK TABLE
SELECT pg_advisory_xact_lock(1), pg_advisory_xact_lock_shared(1, -2), pg_try_advisory_xact_lock(1, 2), pg_try_advisory_xact_lock_shared(2);
--> pg_advisory_xact_lock void | pg_advisory_xact_lock_shared void | pg_try_advisory_xact_lock bool | pg_try_advisory_xact_lock_shared bool
--> '' | '' | t | t
SELECT pg_advisory_unlock(1);
--> pg_advisory_unlock bool
--> f
SAVEPOINT s;
--> SAVEPOINT
LOCK t_id_seq;
--> ERROR 42809
ROLLBACK TO s;
--> ROLLBACK
LOCK missing;
--> ERROR 42P01
ROLLBACK TO s;
--> ROLLBACK
LOCK t IN ROW MODE;
--> ERROR 42601
ROLLBACK;
--> ROLLBACK
SELECT pg_advisory_lock(1), pg_try_advisory_lock(1), pg_advisory_lock(NULL);
--> pg_advisory_lock void | pg_try_advisory_lock bool | pg_advisory_lock void
--> '' | t | NULL
SELECT pg_advisory_unlock(0, 1), pg_advisory_unlock_shared(1), pg_advisory_unlock(1), pg_advisory_unlock(1), pg_advisory_unlock(1);
--> pg_advisory_unlock bool | pg_advisory_unlock_shared bool | pg_advisory_unlock bool | pg_advisory_unlock bool | pg_advisory_unlock bool
--> f | f | t | t | f
SELECT pg_advisory_lock_shared(1, -1), pg_try_advisory_lock_shared('-9223372036854775808');
--> pg_advisory_lock_shared void | pg_try_advisory_lock_shared bool
--> '' | t
SELECT pg_advisory_unlock_shared(2, -1), pg_advisory_unlock_shared(1, -1);
--> pg_advisory_unlock_shared bool | pg_advisory_unlock_shared bool
--> f | t
SELECT pg_advisory_unlock_all();
--> pg_advisory_unlock_all void
--> ''
SELECT pg_advisory_unlock_shared('-9223372036854775808');
--> pg_advisory_unlock_shared bool
--> f
SELECT * FROM pg_advisory_xact_lock(3);
--> pg_advisory_xact_lock void
--> ''
SELECT pg_advisory_xact_lock(3)::text;
--> pg_advisory_xact_lock text
--> ''
