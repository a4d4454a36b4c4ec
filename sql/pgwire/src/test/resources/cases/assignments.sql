CREATE TABLE t (id int PRIMARY KEY, n bigint, s varchar(3), tags varchar(3)[], doc jsonb);
--> CREATE TABLE
INSERT INTO t VALUES (1, 10, 'a', '{a,b}', '{"a": {"b": 1}, "l": [1]}'), (2, 20, 'b', NULL, NULL);
--> INSERT 0 2
-- Several columns from a subquery.
UPDATE t SET (s, n) = (SELECT s, id FROM t o WHERE o.id = t.id + 1) RETURNING id, n, s;
--> id int4 | n int8 | s character varying(3)
--> 1 | 2 | b
--> 2 | NULL | NULL
CREATE SEQUENCE calls;
--> CREATE SEQUENCE
UPDATE t SET (s, n) = (SELECT x::text, x FROM (SELECT nextval('calls') + t.id AS x) q) RETURNING s = n::text;
--> ?column? bool
--> t
--> t
UPDATE t SET (n, s) = (SELECT n, s FROM t);
--> ERROR 21000
UPDATE t SET (n, s) = (SELECT 1);
--> ERROR 42601
UPDATE t SET (n, s) = (SELECT 1, 'long');
--> ERROR 22001
UPDATE t SET (n, s) = ROW(v.*) FROM (VALUES (7, 'v')) v RETURNING n, s;
--> n int8 | s character varying(3)
--> 7 | v
--> 7 | v
INSERT INTO t VALUES (1, 5, 'x') ON CONFLICT (id) DO UPDATE SET (n, s) = (SELECT excluded.n + t.n, excluded.s) RETURNING n, s;
--> n int8 | s character varying(3)
--> 12 | x
-- Elements.
UPDATE t SET tags[1] = 'x', tags[4] = 'y' RETURNING tags;
--> tags character varying(3)[]
--> {x,NULL,NULL,y}
--> {x,b,NULL,y}
UPDATE t SET tags[id] = NULL RETURNING tags;
--> tags character varying(3)[]
--> {NULL,b,NULL,y}
--> {x,NULL,NULL,y}
UPDATE t SET tags[1] = 'long';
--> ERROR 22001
UPDATE t SET tags[NULL] = 'x';
--> ERROR 22004
UPDATE t SET tags[2000000000] = 'x';
--> ERROR 54000
UPDATE t SET tags[1] = 'x', tags = '{}';
--> ERROR 42601
UPDATE t SET n[1] = 1;
--> ERROR 42804
UPDATE t SET tags[-1] = 'z';
--> UPDATE 2
--! ERROR 0A000
UPDATE t SET doc['a']['c'] = '2', doc['l'][2]['k'] = NULL RETURNING doc;
--> doc jsonb
--> {"a": {"b": 1, "c": 2}, "l": [1, null, {"k": null}]}
--> {"a": {"c": 2}, "l": [null, null, {"k": null}]}
UPDATE t SET doc['l'][-1] = 'true' RETURNING doc;
--> doc jsonb
--> {"a": {"b": 1, "c": 2}, "l": [1, null, true]}
--> {"a": {"c": 2}, "l": [null, null, true]}
UPDATE t SET doc['l'][-9] = '1';
--> ERROR 22023
UPDATE t SET doc['l']['x'] = '1';
--> ERROR 22P02
UPDATE t SET doc['a']['c']['d'] = '1';
--> ERROR 22023
-- Upserts tell whether they have inserted.
INSERT INTO t (id) VALUES (1), (3) ON CONFLICT (id) DO UPDATE SET n = 0 RETURNING id, xmax = 0, xmax::text::bigint > 0;
--> id int4 | ?column? bool | ?column? bool
--> 1 | f | t
--> 3 | t | f
WITH w AS (INSERT INTO t (id) VALUES (3), (4) ON CONFLICT (id) DO UPDATE SET n = 0 RETURNING *, (xmax != 0) AS old) TABLE w;
--> id int4 | n int8 | s character varying(3) | tags character varying(3)[] | doc jsonb | old bool
--> 3 | 0 | NULL | NULL | NULL | t
--> 4 | NULL | NULL | NULL | NULL | f
INSERT INTO t AS excluded VALUES (1, 9) ON CONFLICT (id) DO UPDATE SET n = excluded.n;
--> ERROR 42P09
