-- Aggregates other than those of numbers.
CREATE TABLE t (id int PRIMARY KEY, g text, n int, b boolean, v varchar(5), c char(3), j jsonb);
--> CREATE TABLE
SELECT count(*), count(n), min(n), max(g), bool_and(b), string_agg(g, ','), array_agg(n), json_agg(n), jsonb_object_agg(g, n), bit_or(n) FROM t;
--> count int8 | count int8 | min int4 | max text | bool_and bool | string_agg text | array_agg _int4 | json_agg json | jsonb_object_agg jsonb | bit_or int4
--> 0 | 0 | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL
INSERT INTO t VALUES (1, 'a', 6, true, 'x', 'p', '{"k": 1}'), (2, 'a', NULL, NULL, NULL, NULL, NULL),
  (3, 'bb', 3, false, 'é', 'q', '[1]'), (4, NULL, 7, true, '', 'p ', 'null');
--> INSERT 0 4
SELECT count(*), count(n), count(DISTINCT g), count(NULL), count('x'), count(j) FROM t;
--> count int8 | count int8 | count int8 | count int8 | count int8 | count int8
--> 4 | 3 | 2 | 0 | 4 | 3
SELECT min(n), max(n), min(g), max(v), min(c), max(ARRAY[n]), min('a'), max(NULL), max(n * 1.50) FROM t;
--> min int4 | max int4 | min text | max text | min bpchar | max _int4 | min text | max text | max numeric
--> 3 | 7 | a | é | 'p  ' | {NULL} | a | NULL | 10.50
SELECT min(x), max(x) FROM (VALUES (1.0), (1.00)) v(x);
--> min numeric | max numeric
--> 1.00 | 1.00
SELECT max(date '2020-01-01' + n), min(n * interval '1 day'), max(n::float4), min(n::oid), max(g::name) FROM t;
--> max date | min interval | max float4 | min oid | max text
--> 2020-01-08 | 3 days | 7 | 3 | bb
SELECT max(b) FROM t;
--> ERROR 42883
SELECT max(j) FROM t;
--> ERROR 42883
SELECT g, bool_and(b), bool_or(b), every(n > 3) FROM t GROUP BY g;
--> g text | bool_and bool | bool_or bool | every bool
--> NULL | t | t | t
--> a | t | t | t
--> bb | f | f | f
SELECT bit_and(n), bit_or(n::int8), bit_xor(n::int2) FROM t;
--> bit_and int4 | bit_or int8 | bit_xor int2
--> 2 | 7 | 2
SELECT string_agg(g, ', ' ORDER BY id), string_agg(g, NULL ORDER BY id), string_agg(v, id::text ORDER BY id DESC) FROM t;
--> string_agg text | string_agg text | string_agg text
--> a, a, bb | aabb | 3é1x
SELECT string_agg(g::bytea, '\x00' ORDER BY id) FROM t;
--> string_agg bytea
--> \x610061006262
SELECT array_agg(n ORDER BY id), array_agg(v ORDER BY id), array_agg(DISTINCT g ORDER BY g) FROM t;
--> array_agg _int4 | array_agg _varchar | array_agg _text
--> {6,NULL,3,7} | {x,NULL,é,""} | {a,bb,NULL}
SELECT array_agg(ARRAY[id] ORDER BY id) FROM t;
--> array_agg _int4
--> {{1},{2},{3},{4}}
--! ERROR 0A000
SELECT json_agg(n ORDER BY id), jsonb_agg(j ORDER BY id), json_agg(j ORDER BY id), json_agg(ARRAY[id] ORDER BY id) FROM t;
--> json_agg json | jsonb_agg jsonb | json_agg json | json_agg json
--> [6, null, 3, 7] | [{"k": 1}, null, [1], null] | [{"k": 1}, null, [1], null] | [[1], \n [2], \n [3], \n [4]]
SELECT json_agg(x ORDER BY id), jsonb_agg(x ORDER BY id) FROM (SELECT id, g FROM t) x;
--> json_agg json | jsonb_agg jsonb
--> [{"id":1,"g":"a"}, \n {"id":2,"g":"a"}, \n {"id":3,"g":"bb"}, \n {"id":4,"g":null}] | [{"g": "a", "id": 1}, {"g": "a", "id": 2}, {"g": "bb", "id": 3}, {"g": null, "id": 4}]
SELECT json_object_agg(g, n ORDER BY id), jsonb_object_agg(g, n ORDER BY id), json_object_agg(id, b ORDER BY id) FROM t WHERE id < 4;
--> json_object_agg json | jsonb_object_agg jsonb | json_object_agg json
--> { "a" : 6, "a" : null, "bb" : 3 } | {"a": null, "bb": 3} | { "1" : true, "2" : null, "3" : false }
SELECT json_object_agg(g, n) FROM t;
--> ERROR 22023
SELECT jsonb_object_agg(g, n) FROM t;
--> ERROR 22023
SELECT array_agg(n) OVER w, string_agg(g, '') OVER w, json_agg(id) OVER w, max(n) OVER w FROM t WINDOW w AS (ORDER BY id) ORDER BY id;
--> array_agg _int4 | string_agg text | json_agg json | max int4
--> {6} | a | [1] | 6
--> {6,NULL} | aa | [1, 2] | 6
--> {6,NULL,3} | aabb | [1, 2, 3] | 6
--> {6,NULL,3,7} | aabb | [1, 2, 3, 4] | 7
