-- Row types of tables and views.
CREATE TABLE jobs (id int PRIMARY KEY, task varchar(5), tags text[], payload jsonb);
--> CREATE TABLE
INSERT INTO jobs VALUES (1, 'mail', '{a,b}', '{"x": 1}'), (2, NULL, NULL, NULL);
--> INSERT 0 2
SELECT j::text, pg_typeof(j)::text, (j).task, j IS NULL, j IS NOT NULL FROM jobs j ORDER BY j;
--> j text | pg_typeof text | task character varying(5) | ?column? bool | ?column? bool
--> (1,mail,"{a,b}","{""x"": 1}") | jobs | mail | f | t
--> (2,,,) | jobs | NULL | f | f
SELECT to_json(j) FROM jobs j (a, b) ORDER BY a;
--> to_json json
--> {"id":1,"task":"mail","tags":["a","b"],"payload":{"x": 1}}
--> {"id":2,"task":null,"tags":null,"payload":null}
SELECT (j).* FROM (SELECT j FROM jobs j) s ORDER BY 1;
--> id int4 | task character varying(5) | tags _text | payload jsonb
--> 1 | mail | {a,b} | {"x": 1}
--> 2 | NULL | NULL | NULL
SELECT u.id, pg_typeof(u)::text FROM unnest((SELECT array_agg(j ORDER BY id) FROM jobs j)) u;
--> id int4 | pg_typeof text
--> 1 | jobs
--> 2 | jobs
SELECT id FROM jobs j WHERE j = '(2,,,)'::jobs;
--> id int4
--> 2
SELECT count(DISTINCT j), json_agg(j ORDER BY id)::jsonb FROM jobs j;
--> count int8 | json_agg jsonb
--> 2 | [{"id": 1, "tags": ["a", "b"], "task": "mail", "payload": {"x": 1}}, {"id": 2, "tags": null, "task": null, "payload": null}]
SELECT j::text FROM jobs j GROUP BY id ORDER BY id;
--> j text
--> (1,mail,"{a,b}","{""x"": 1}")
--> (2,,,)
CREATE VIEW whole AS SELECT j FROM jobs j;
--> CREATE VIEW
CREATE TYPE batch AS (first jobs, size int);
--> CREATE TYPE
ALTER TABLE jobs ADD attempts int DEFAULT 3;
--> ALTER TABLE
SELECT (j).attempts, (ROW(j, 1)::batch).first.attempts FROM whole;
--> attempts int4 | attempts int4
--> 3 | 3
--> 3 | 3
CREATE OR REPLACE VIEW whole AS SELECT j, NULL::whole AS own FROM jobs j;
--> ERROR 42P16
ALTER TABLE jobs ADD parent jobs;
--> ERROR 42P16
CREATE TYPE jobs AS (a int);
--> ERROR 42710
DROP VIEW whole;
--> DROP VIEW
DROP TABLE jobs;
--> ERROR 2BP01
DROP TYPE batch;
--> DROP TYPE
-- Composite types.
CREATE TYPE mood AS ENUM ('sad', 'ok');
--> CREATE TYPE
CREATE TYPE spec AS (name varchar(8), at date, price numeric(5,2), mood mood, flags text[]);
--> CREATE TYPE
CREATE TYPE pair AS (a int, s spec);
--> CREATE TYPE
CREATE TYPE twice AS (a int, a int);
--> ERROR 42701
SELECT ROW('a', '2020-01-02', 1.234, 'ok', NULL)::spec::text;
--> row text
--> (a,2020-01-02,1.23,ok,)
SELECT (' ("a,""b\\",2020-01-02,1.239,,"{x,y}") '::spec).*;
--> name character varying(8) | at date | price numeric(5,2) | mood other | flags _text
--> a,"b\ | 2020-01-02 | 1.24 | NULL | {x,y}
SELECT ('("",,,,)'::spec).name, ('(1,"(x,,,sad,)")'::pair).s.mood::text;
--> name character varying(8) | mood text
--> '' | sad
SELECT '(a)'::spec;
--> ERROR 22P02
SELECT '(,,,,,)'::spec;
--> ERROR 22P02
SELECT '(,,,,)x'::spec;
--> ERROR 22P02
SELECT '(,,,,"'::spec;
--> ERROR 22P02
SELECT '(much too long,,,,)'::spec;
--> ERROR 22001
SELECT ROW(1)::pair;
--> ERROR 42846
SELECT (NULL::pair).b;
--> ERROR 42703
SELECT (1).*;
--> ERROR 42809
SELECT name, price, ordinality FROM unnest(ARRAY[('a', NULL, 1, 'ok', '{}'), NULL]::spec[]) WITH ORDINALITY;
--> name character varying(8) | price numeric(5,2) | ordinality int8
--> NULL | NULL | 2
--> a | 1.00 | 1
SELECT name, at FROM unnest('{"(a,2020-01-01,,,)","(b,,,,)"}'::spec[]);
--> name character varying(8) | at date
--> a | 2020-01-01
--> b | NULL
SELECT r::text FROM (SELECT ARRAY(SELECT (id, NULL)::pair FROM jobs ORDER BY id) r) s;
--> r text
--> {"(1,)","(2,)"}
CREATE TABLE stored (id int PRIMARY KEY, p pair DEFAULT ROW(0, NULL) CHECK ((p).a >= 0), list spec[]);
--> CREATE TABLE
INSERT INTO stored VALUES (1, ROW(1, ROW('a', '2020-01-01', 2, 'ok', '{x}')), ARRAY['(b,,,sad,)'::spec]), (2, '(2,)', '{}'), (3, DEFAULT, NULL), (4, NULL, '{NULL}');
--> INSERT 0 4
INSERT INTO stored VALUES (5, (-1, NULL));
--> ERROR 23514
CREATE UNIQUE INDEX ON stored (((p).a));
--> CREATE INDEX
INSERT INTO stored VALUES (5, (2, NULL));
--> ERROR 23505
PREPARE put AS INSERT INTO stored VALUES ($1, ROW($2, NULL)::pair, $3);
--> PREPARE
EXECUTE put(6, 7, '{"(c,,,,)"}');
--> INSERT 0 1
UPDATE stored SET p = ROW((p).a + 10, (p).s) WHERE (p).s.mood = 'ok';
--> UPDATE 1
SELECT id, p::text, list[1].name, to_jsonb(p) FROM stored ORDER BY stored.p;
--> id int4 | p text | name character varying(8) | to_jsonb jsonb
--> 3 | (0,) | NULL | {"a": 0, "s": null}
--> 2 | (2,) | NULL | {"a": 2, "s": null}
--> 6 | (7,) | c | {"a": 7, "s": null}
--> 1 | (11,"(a,2020-01-01,2.00,ok,{x})") | b | {"a": 11, "s": {"at": "2020-01-01", "mood": "ok", "name": "a", "flags": ["x"], "price": 2.00}}
--> 4 | NULL | NULL | NULL
SELECT p::text, count(*) FROM stored WHERE p > '(0,)'::pair GROUP BY stored.p ORDER BY 1;
--> p text | count int8
--> (11,"(a,2020-01-01,2.00,ok,{x})") | 1
--> (2,) | 1
--> (7,) | 1
ALTER TYPE mood ADD VALUE 'glad';
--> ALTER TYPE
ALTER TYPE pair RENAME TO couple;
--> ALTER TYPE
INSERT INTO stored VALUES (7, '(8,"(,,,glad,)")') RETURNING pg_typeof(p)::text;
--> pg_typeof text
--> couple
DROP TYPE spec;
--> ERROR 2BP01
-- JSON and column definitions.
SELECT * FROM json_populate_record(NULL::jobs, '{"id": "7", "tags": ["a", null], "payload": "x", "other": 1}');
--> id int4 | task character varying(5) | tags _text | payload jsonb | attempts int4
--> 7 | NULL | {a,NULL} | "x" | NULL
SELECT (jsonb_populate_record(j, '{"task": null, "tags": "{z}"}')).* FROM jobs j ORDER BY 1;
--> id int4 | task character varying(5) | tags _text | payload jsonb | attempts int4
--> 1 | NULL | {z} | {"x": 1} | 3
--> 2 | NULL | {z} | NULL | 3
SELECT a, s::text FROM jsonb_populate_recordset(NULL::couple, '[{"a": 1, "s": {"price": 1.005}}, {}]');
--> a int4 | s text
--> 1 | (,,1.01,,)
--> NULL | NULL
SELECT * FROM json_populate_record(NULL::jobs, '{"task": "too long"}');
--> ERROR 22001
SELECT * FROM json_populate_record(NULL::jobs, '{"tags": 1}');
--> ERROR 22P02
SELECT * FROM json_populate_recordset(NULL::jobs, '[1]');
--> ERROR 22023
SELECT * FROM json_to_recordset('[{"a": 1, "b": {"c":  2}}, {"b": true}]') AS x (a int, b text);
--> a int4 | b text
--> 1 | {"c":  2}
--> NULL | true
SELECT * FROM jsonb_to_record('{"a": [1, 2]}') AS (a int[]);
--> a _int4
--> {1,2}
SELECT id, r.x FROM jobs, jsonb_to_record(payload) r (x numeric(3,1)) ORDER BY id;
--> id int4 | x numeric(3,1)
--> 1 | 1.0
--> 2 | NULL
SELECT * FROM json_to_record('{}');
--> ERROR 42601
SELECT * FROM generate_series(1, 2) AS g (a int);
--> ERROR 42601
SELECT * FROM unnest(ARRAY[(1, 2), (3, 4)]) AS u (a int, b int);
--> a int4 | b int4
--> 1 | 2
--> 3 | 4
SELECT * FROM unnest(ARRAY[(1, 2)]) AS u (a int, b text);
--> ERROR 42804
SELECT * FROM ROWS FROM (generate_series(1, 3), json_to_recordset('[{"a": 1}]') AS (a int), unnest(ARRAY['x', 'y'])) WITH ORDINALITY r (n);
--> n int4 | a int4 | unnest text | ordinality int8
--> 1 | 1 | x | 1
--> 2 | NULL | y | 2
--> 3 | NULL | NULL | 3
-- The catalog.
COMMENT ON COLUMN couple.a IS 'first';
--> COMMENT
SELECT typname, typtype, typcategory, typinput::text, c.relkind, c.reltype = t.oid FROM pg_type t LEFT JOIN pg_class c ON c.oid = typrelid WHERE typname ~ '^_?(jobs|couple)$' ORDER BY 1;
--> typname name | typtype char | typcategory char | typinput text | relkind char | ?column? bool
--> _couple | b | A | array_in | NULL | NULL
--> _jobs | b | A | array_in | NULL | NULL
--> couple | c | C | record_in | c | t
--> jobs | c | C | record_in | r | t
SELECT attname, format_type(atttypid, atttypmod), col_description(attrelid, attnum) FROM pg_attribute WHERE attrelid = 'couple'::regclass ORDER BY attnum;
--> attname name | format_type text | col_description text
--> a | integer | first
--> s | spec | NULL
SELECT attribute_name, data_type, attribute_udt_name, numeric_scale FROM information_schema.attributes WHERE udt_name = 'spec' ORDER BY ordinal_position;
--> attribute_name name | data_type varchar | attribute_udt_name name | numeric_scale int4
--> name | character varying | varchar | NULL
--> at | date | date | NULL
--> price | numeric | numeric | 2
--> mood | USER-DEFINED | mood | NULL
--> flags | ARRAY | _text | NULL
DROP TYPE spec, couple CASCADE;
--> DROP TYPE
SELECT * FROM stored WHERE id = 1;
--> id int4
--> 1
CREATE TABLE archive (job jobs);
--> CREATE TABLE
--! ERROR 0A000
-- A view keeps the fields that a row type had.
CREATE TABLE items (a int, b int);
--> CREATE TABLE
CREATE VIEW spread AS SELECT *, 'last'::text AS z FROM json_populate_record(NULL::items, '{"a": 1}');
--> CREATE VIEW
ALTER TABLE items ADD c int;
--> ALTER TABLE
CREATE VIEW picked AS SELECT (i).c FROM items i;
--> CREATE VIEW
SELECT * FROM spread;
--> a int4 | b int4 | z text
--> 1 | NULL | last
ALTER TABLE items DROP c;
--> ERROR 2BP01
ALTER TABLE items DROP a;
--> ERROR 2BP01
CREATE FUNCTION all_items() RETURNS SETOF items LANGUAGE sql AS 'TABLE items';
--> CREATE FUNCTION
CREATE VIEW called AS SELECT * FROM all_items();
--> CREATE VIEW
SELECT pg_get_viewdef('called') LIKE '%all_items()%';
--> ?column? bool
--> t
CREATE VIEW defined AS SELECT m::text FROM json_to_record('{"m": "ok"}') AS x (n int, m mood);
--> CREATE VIEW
ALTER TYPE mood RENAME TO feeling;
--> ALTER TYPE
SELECT * FROM defined;
--> m text
--> ok
DROP TYPE feeling;
--> ERROR 2BP01
CREATE TYPE halves AS (a int, b int);
--> CREATE TYPE
CREATE TABLE half AS SELECT (1, NULL)::halves AS h UNION ALL SELECT NULL;
--> SELECT 2
ALTER TABLE half ALTER h SET NOT NULL;
--> ERROR 23502
DELETE FROM half WHERE h IS NULL;
--> DELETE 1
ALTER TABLE half ALTER h SET NOT NULL;
--> ALTER TABLE
