CREATE TABLE t (id int PRIMARY KEY, n int, tags text[], j jsonb, prices numeric[]);
--> CREATE TABLE
INSERT INTO t VALUES (1, 1, '{a,b,a}', '{"a": 1.0, "b": [{"c": "x"}, 2]}', '{1.0,2}'), (2, 2, '{b,NULL}', '["a", 1, null]', '{1}'), (3, 1, '{}', '"a"', '{}'), (4, 2, NULL, NULL, NULL), (5, 1, '{c}', '{"b": {}}', '{3}');
--> INSERT 0 5
CREATE INDEX ON t USING gin (tags, prices) WITH (fastupdate = off);
--> CREATE INDEX
CREATE INDEX CONCURRENTLY ON t USING gin (j jsonb_ops);
--> CREATE INDEX
CREATE INDEX ON t USING gin ((j -> 'b') jsonb_path_ops) WHERE n = 1;
--> CREATE INDEX
CREATE INDEX ON t USING hash (n);
--> CREATE INDEX
CREATE INDEX ON t USING brin (n, id);
--> CREATE INDEX
SELECT indexdef FROM pg_indexes WHERE tablename = 't' AND indexname !~ 'tags' ORDER BY indexname;
--> indexdef text
--> CREATE INDEX t_expr_idx ON public.t USING gin (((j -> 'b'::text)) jsonb_path_ops) WHERE (n = 1)
--> CREATE INDEX t_j_idx ON public.t USING gin (j)
--> CREATE INDEX t_n_id_idx ON public.t USING brin (n, id)
--> CREATE INDEX t_n_idx ON public.t USING hash (n)
--> CREATE UNIQUE INDEX t_pkey ON public.t USING btree (id)
SELECT relname, amname, opcname FROM pg_class c JOIN pg_am a ON a.oid = relam JOIN pg_index ON indexrelid = c.oid JOIN pg_opclass o ON o.oid = indclass[0] AND opcmethod = relam WHERE indrelid = 't'::regclass AND amname IN ('gin', 'btree') ORDER BY 1;
--> relname name | amname name | opcname name
--> t_expr_idx | gin | jsonb_path_ops
--> t_j_idx | gin | jsonb_ops
--> t_pkey | btree | int4_ops
--> t_tags_prices_idx | gin | array_ops
CREATE INDEX ON t USING gin (n);
--> ERROR 42704
CREATE INDEX ON t USING gist (j);
--> ERROR 42704
CREATE INDEX ON t USING gin (tags jsonb_path_ops);
--> ERROR 42804
CREATE INDEX ON t USING gin (j DESC);
--> ERROR 0A000
CREATE UNIQUE INDEX ON t USING gin (j);
--> ERROR 0A000
CREATE INDEX ON t USING hash (n, id);
--> ERROR 0A000
CREATE INDEX ON t USING other (n);
--> ERROR 42704
SELECT id FROM t WHERE tags @> '{b}' AND prices @> '{1.00}' ORDER BY id;
--> id int4
--> 1
--> 2
SELECT id FROM t WHERE tags @> '{}' ORDER BY id;
--> id int4
--> 1
--> 2
--> 3
--> 5
SELECT id FROM t WHERE tags && '{a,b,NULL}' ORDER BY id;
--> id int4
--> 1
--> 2
SELECT id FROM t WHERE tags && '{}' OR tags @> NULL;
--> id int4
SELECT id FROM t WHERE '{a,b}' @> tags ORDER BY id;
--> id int4
--> 1
--> 3
SELECT id FROM t WHERE j @> '{"a": 1, "b": [{"c": "x"}]}';
--> id int4
--> 1
SELECT id FROM t WHERE j @> '{"b": 2}';
--> id int4
SELECT id FROM t WHERE j @> '{"b": {}}';
--> id int4
--> 5
SELECT id FROM t WHERE j @> '"a"' ORDER BY id;
--> id int4
--> 2
--> 3
SELECT id FROM t WHERE j ? 'a' OR tags @> '{b}' OR id = 4 ORDER BY id;
--> id int4
--> 1
--> 2
--> 3
--> 4
SELECT id FROM t WHERE j ?& '{a,b,NULL}';
--> id int4
--> 1
SELECT id FROM t WHERE j ?| '{a,b,c,d,e}' ORDER BY id;
--> id int4
--> 1
--> 2
--> 3
--> 5
SELECT id FROM t WHERE j -> 'b' @> '[2]' AND n = 1;
--> id int4
--> 1
SELECT a.id, b.id FROM t a JOIN t b ON a.tags @> b.tags ORDER BY 1, 2;
--> id int4 | id int4
--> 1 | 1
--> 1 | 3
--> 2 | 3
--> 3 | 3
--> 5 | 3
--> 5 | 5
BEGIN;
--> BEGIN
UPDATE t SET tags = tags || '{d}', id = id + 10 WHERE tags && '{b,d}';
--> UPDATE 2
UPDATE t SET tags = '{d,e}' WHERE tags @> '{c}';
--> UPDATE 1
DELETE FROM t WHERE j @> '[null]';
--> DELETE 1
SELECT id FROM t WHERE tags && '{c,d}' ORDER BY id FOR UPDATE;
--> id int4
--> 5
--> 11
COMMIT;
--> COMMIT
ALTER TABLE t RENAME tags TO labels;
--> ALTER TABLE
ALTER TABLE t ALTER prices TYPE int[];
--> ALTER TABLE
ALTER TABLE t ALTER labels TYPE text;
--> ERROR 42704
REINDEX TABLE t;
--> REINDEX
SELECT id FROM t WHERE labels @> '{d}' AND prices && '{2}';
--> id int4
--> 11
CREATE TABLE u (j jsonb UNIQUE, a numeric[] PRIMARY KEY);
--> CREATE TABLE
INSERT INTO u VALUES ('{"a": [1.0]}', '{1.0,NULL}'), ('2', '{}'), ('10', '{1}'), ('"2"', '{NULL}');
--> INSERT 0 4
INSERT INTO u VALUES ('{"a": [1]}', '{5}');
--> ERROR 23505
INSERT INTO u VALUES ('3', '{1,NULL}');
--> ERROR 23505
SELECT j FROM u WHERE a IN ('{1.00}', '{}') ORDER BY j;
--> j jsonb
--> 2
--> 10
SELECT a FROM u WHERE j IN ('2.0', '2', '{"a": [1]}') ORDER BY a LIMIT 2;
--> a _numeric
--> {}
--> {1.0,NULL}
SELECT j FROM u WHERE j > '1' ORDER BY j LIMIT 2;
--> j jsonb
--> 2
--> 10
CREATE TABLE v (a numeric[] REFERENCES u ON DELETE CASCADE, j jsonb REFERENCES u (j));
--> CREATE TABLE
CREATE INDEX ON v USING gin (a);
--> CREATE INDEX
INSERT INTO v VALUES ('{1.00}', '2.0');
--> INSERT 0 1
DELETE FROM u WHERE j = '2';
--> ERROR 23503
DELETE FROM u WHERE j = '10';
--> DELETE 1
SELECT count(*) FROM v;
--> count int8
--> 0
