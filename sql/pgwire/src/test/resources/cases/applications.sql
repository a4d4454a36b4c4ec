-- bytea_output, also at the partitions.
CREATE TABLE blobs (id int PRIMARY KEY, b bytea);
--> CREATE TABLE
INSERT INTO blobs VALUES (1, '\x000a1f20275c417e7f80ff'), (2, ''), (3, 'abc');
--> INSERT 0 3
SET bytea_output = escape;
--> SET
SELECT b, ARRAY[b], to_json(b), b::text::bytea = b FROM blobs ORDER BY id;
--> b bytea | array _bytea | to_json json | ?column? bool
--> \000\012\037 '\\A~\177\200\377 | {"\\000\\012\\037 '\\\\A~\\177\\200\\377"} | "\\000\\012\\037 '\\\\A~\\177\\200\\377" | t
--> '' | {""} | "" | t
--> abc | {abc} | "abc" | t
SELECT sum(length(b::text)) FROM blobs;
--> sum int8
--> 33
ALTER TABLE blobs ALTER b SET DEFAULT '\x5c7800';
--> ALTER TABLE
SET bytea_output = octal;
--> ERROR 22023
RESET bytea_output;
--> RESET
INSERT INTO blobs VALUES (4) RETURNING b;
--> b bytea
--> \x5c7800

-- Advice on statistics.
ALTER TABLE blobs ALTER COLUMN b SET (n_distinct = -0.02), ALTER id SET STATISTICS 1000;
--> ALTER TABLE
ALTER TABLE blobs ALTER b RESET (n_distinct);
--> ALTER TABLE
ALTER TABLE blobs ALTER b SET (colour = 1);
--> ERROR 22023
ALTER TABLE blobs ALTER b SET STATISTICS -2;
--> ERROR 22023
ALTER TABLE blobs ALTER absent SET STATISTICS 10;
--> ERROR 42703

-- Functions follow a change of their composite type.
CREATE TYPE spec AS (name text, priority int);
--> CREATE TYPE
COMMENT ON TYPE spec IS 'a job';
--> COMMENT
CREATE FUNCTION head(specs spec[] DEFAULT '{}') RETURNS spec LANGUAGE sql AS 'SELECT specs[1]';
--> CREATE FUNCTION
BEGIN;
--> BEGIN
ALTER TYPE spec ALTER ATTRIBUTE priority TYPE date;
--> ALTER TYPE
ROLLBACK;
--> ROLLBACK
SELECT * FROM head(ARRAY[('a', 40000)::spec]);
--> name text | priority int4
--> a | 40000
ALTER TYPE spec ALTER ATTRIBUTE priority TYPE smallint, ALTER ATTRIBUTE name SET DATA TYPE varchar(5);
--> ALTER TYPE
SELECT * FROM head(ARRAY[('a', 40000)::spec]);
--> ERROR 22003
SELECT *, pg_typeof(priority), head() FROM head(ARRAY[('a', 4)::spec]);
--> name character varying(5) | priority int2 | pg_typeof regtype | head other
--> a | 4 | smallint | NULL
SELECT obj_description(oid, 'pg_type') FROM pg_type WHERE oid = 'spec'::regtype;
--> obj_description text
--> a job
DROP TYPE spec;
--> ERROR 2BP01
ALTER TYPE spec ALTER ATTRIBUTE absent TYPE int;
--> ERROR 42703
ALTER TYPE spec ALTER ATTRIBUTE name TYPE spec;
--> ERROR 42P16
ALTER TYPE spec ALTER ATTRIBUTE name TYPE record;
--> ERROR 42P16
CREATE TABLE specs (s spec[]);
--> CREATE TABLE
ALTER TYPE spec ALTER ATTRIBUTE priority TYPE int;
--> ERROR 0A000
DROP TABLE specs;
--> DROP TABLE
ALTER TYPE spec ALTER ATTRIBUTE priority TYPE int;
--> ALTER TYPE
DROP TYPE spec CASCADE;
--> DROP TYPE
SELECT head();
--> ERROR 42883

-- An aggregate of outer columns belongs to the outer query.
CREATE TABLE pokes (id int PRIMARY KEY, host int, stream int);
--> CREATE TABLE
CREATE INDEX ON pokes (stream);
--> CREATE INDEX
INSERT INTO pokes SELECT i, i % 3, i / 2 FROM generate_series(1, 20) i;
--> INSERT 0 20
SELECT host, max(stream), (SELECT min(q.id) FROM pokes q WHERE q.host = p.host AND q.stream = max(p.stream)) FROM pokes p GROUP BY host HAVING count(*) > 1 ORDER BY 1;
--> host int4 | max int4 | min int4
--> 0 | 9 | 18
--> 1 | 9 | 19
--> 2 | 10 | 20
SELECT (SELECT sum(p.id)), (SELECT sum(q.id + max(p.id)) FROM pokes q) FROM pokes p;
--> sum int8 | sum int8
--> 210 | 610
SELECT (SELECT count(p.id)) FROM pokes p WHERE id < 0;
--> count int8
--> 0
SELECT host FROM pokes p GROUP BY host HAVING EXISTS (SELECT FROM pokes q WHERE q.id = max(p.id) + 1) ORDER BY (SELECT -avg(p.id));
--> host int4
--> 0
--> 1
SELECT * FROM (SELECT host, (SELECT x FROM (SELECT min(p.id) x) s) m FROM pokes p GROUP BY host) g WHERE m = 3;
--> host int4 | m int4
--> 0 | 3
SELECT id, (SELECT (SELECT count(p.id)) FROM pokes p WHERE p.host = o.id) FROM pokes o WHERE id < 5 ORDER BY 1;
--> id int4 | count int8
--> 1 | 7
--> 2 | 7
--> 3 | 0
--> 4 | 0
SELECT id, (SELECT max(p.id)) FROM pokes p;
--> ERROR 42803
SELECT id FROM pokes p WHERE id = (SELECT max(p.id));
--> ERROR 42803
SELECT sum((SELECT max(p.id))) FROM pokes p;
--> ERROR 42803
UPDATE pokes p SET host = (SELECT max(p.id));
--> ERROR 42803
SET enable_seqscan = off;
--> SET
SELECT count(*) FROM pokes p JOIN pokes q ON q.id = p.stream WHERE p.stream > 2;
--> count int8
--> 15
RESET enable_seqscan;
--> RESET
