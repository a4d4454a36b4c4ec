-- The name of a constraint or index doesn't stand for the row type of its table.
CREATE TABLE t (a int CONSTRAINT positive CHECK (a > 0), b int CONSTRAINT mood UNIQUE);
--> CREATE TABLE
SELECT NULL::positive;
--> ERROR 42704
CREATE INDEX positive ON t (a);
--> CREATE INDEX
CREATE TYPE mood AS ENUM ('ok');
--> CREATE TYPE
CREATE DOMAIN email AS text;
--> CREATE DOMAIN
ALTER TABLE t ADD CONSTRAINT email CHECK (b > 0);
--> ALTER TABLE
SELECT 'ok'::mood::text AS m, 'x'::email::text AS e;
--> m text | e text
--> ok | x
ALTER TABLE t DROP CONSTRAINT email, DROP CONSTRAINT mood;
--> ALTER TABLE

-- An index can have the name of an enum or domain.
CREATE UNIQUE INDEX email ON t (b);
--> CREATE INDEX
ALTER TABLE t ADD CONSTRAINT mood UNIQUE USING INDEX email;
--> ALTER TABLE
ALTER INDEX mood RENAME TO email;
--> ALTER INDEX
ALTER TABLE t RENAME CONSTRAINT email TO mood;
--> ALTER TABLE
ALTER TABLE t ADD CONSTRAINT email UNIQUE (a);
--> ALTER TABLE
CREATE SCHEMA other;
--> CREATE SCHEMA
ALTER TYPE mood SET SCHEMA other;
--> ALTER TYPE
CREATE TABLE other.mood (a int);
--> ERROR 42710
ALTER TABLE t SET SCHEMA other;
--> ALTER TABLE

-- A composite type counts as a relation.
CREATE TYPE other.positive AS (a int);
--> ERROR 42P07
CREATE TYPE positive AS (a int);
--> CREATE TYPE
ALTER TYPE positive SET SCHEMA other;
--> ERROR 42P07
CREATE TYPE other.pair AS (a int);
--> CREATE TYPE
ALTER TYPE other.pair RENAME TO positive;
--> ERROR 42P07
CREATE INDEX pair ON other.t (a);
--> ERROR 42P07
