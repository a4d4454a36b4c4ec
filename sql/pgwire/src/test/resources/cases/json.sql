-- Input and output
SELECT ' {"bb": 1.50, "a": [1e2, -0, 1E-2, true], "é": "\u00e9\n\/\ud83d\ude00\u0001", "bb": null}'::jsonb, ' {"a" :1, "a":"\u0000"}'::json;
--> jsonb jsonb | json json
--> {"a": [100, 0, 0.01, true], "bb": null, "é": "é\n/😀\u0001"} | ' {"a" :1, "a":"\u0000"}'
SELECT '01'::jsonb;
--> ERROR 22P02
SELECT '[1,]'::json;
--> ERROR 22P02
SELECT '{"a" 1}'::jsonb;
--> ERROR 22P02
SELECT ''::jsonb;
--> ERROR 22P02
SELECT 'truex'::json;
--> ERROR 22P02
SELECT E'"\n"'::json;
--> ERROR 22P02
SELECT '"\x"'::json;
--> ERROR 22P02
SELECT '"\u0000"'::jsonb;
--> ERROR 22P05
SELECT '"\ud83d"'::jsonb;
--> ERROR 22P02
SELECT '1e999999'::jsonb;
--> ERROR 22003
SELECT repeat('[', 100000)::jsonb;
--> ERROR 54001
SELECT jsonb_typeof((repeat('[', 201) || repeat(']', 201))::jsonb);
--> jsonb_typeof text
--> array
--! ERROR 54001
SELECT json_typeof(('[' || repeat('0,', 1100000) || '0]')::json);
--> json_typeof text
--> array
--! ERROR 54000
SELECT j FROM unnest(ARRAY['{"b":1}', '{"aa":1}', '{}', '[2]', '[1,1]', '[[]]', '[]', 'true', 'false', '10', '9', '"b"', '"aa"', 'null']::jsonb[]) j ORDER BY j;
--> j jsonb
--> []
--> null
--> "aa"
--> "b"
--> 9
--> 10
--> false
--> true
--> [2]
--> [[]]
--> [1, 1]
--> {}
--> {"aa": 1}
--> {"b": 1}
SELECT '{"a":1.0}'::jsonb = '{"a":1}', count(DISTINCT j) FROM unnest(ARRAY['[1.0]', '[1]', '["1"]']::jsonb[]) j;
--> ?column? bool | count int8
--> t | 2
SELECT '1'::json = '1'::json;
--> ERROR 42883
-- Parts
CREATE TABLE t (j json, b jsonb);
--> CREATE TABLE
INSERT INTO t SELECT x::json, x::jsonb FROM (VALUES ('{"k": 0, "a": [1, {"x" : "\u0041"}, null], "k": {"n":null, "e": 1e1}}')) v(x);
--> INSERT 0 1
SELECT j->'k', j->>'k', j->'a'->1->'x', j->'a'->-2->>'x', j->'a'->2, j->'a'->>2, j->'z', j->0, j->'a'->'0', j->'a'->3 FROM t;
--> ?column? json | ?column? text | ?column? json | ?column? text | ?column? json | ?column? text | ?column? json | ?column? json | ?column? json | ?column? json
--> {"n":null, "e": 1e1} | {"n":null, "e": 1e1} | "\u0041" | A | null | NULL | NULL | NULL | NULL | NULL
SELECT b->'k', b->>'k', b->'a'->1->'x', b->'a'->-2->>'x', b->'a'->2, b->'a'->>2, b->'z', b->0, b->'a'->'0', b->'a'->3 FROM t;
--> ?column? jsonb | ?column? text | ?column? jsonb | ?column? text | ?column? jsonb | ?column? text | ?column? jsonb | ?column? jsonb | ?column? jsonb | ?column? jsonb
--> {"e": 10, "n": null} | {"e": 10, "n": null} | "A" | A | null | NULL | NULL | NULL | NULL | NULL
SELECT j#>'{a,1}', j#>>'{a,-2,x}', j#>'{a,x}', j#>'{a,NULL}', b#>'{a,1}', b#>>'{a,1,x}', b#>'{a,0,0}', b->'k'#>>'{}', json_extract_path(j, 'a', '0'), jsonb_extract_path_text(b, 'k', 'e') FROM t;
--> ?column? json | ?column? text | ?column? json | ?column? json | ?column? jsonb | ?column? text | ?column? jsonb | ?column? text | json_extract_path json | jsonb_extract_path_text text
--> {"x" : "\u0041"} | A | NULL | NULL | {"x": "A"} | A | NULL | {"e": 10, "n": null} | 1 | 10
SELECT '1'::jsonb->0, '1'::json->0, '"a"'::jsonb#>>'{}', ' "a" '::json#>'{}';
--> ?column? jsonb | ?column? json | ?column? text | ?column? json
--> 1 | NULL | a | ' "a"'
SELECT '{}' -> 'a';
--> ERROR 42725
SELECT json_typeof(x::json), jsonb_typeof(x::jsonb) FROM unnest(ARRAY[' {}', '[]', '""', '-1', 'false', 'null']) x;
--> json_typeof text | jsonb_typeof text
--> array | array
--> boolean | boolean
--> null | null
--> number | number
--> object | object
--> string | string
SELECT json_array_length(j->'a'), jsonb_array_length(b->'a'), json_strip_nulls(j), jsonb_strip_nulls(b), jsonb_pretty(b), jsonb_pretty('[[], {}]') FROM t;
--> json_array_length int4 | jsonb_array_length int4 | json_strip_nulls json | jsonb_strip_nulls jsonb | jsonb_pretty text | jsonb_pretty text
--> 3 | 3 | {"k":0,"a":[1,{"x":"A"},null],"k":{"e":1e1}} | {"a": [1, {"x": "A"}, null], "k": {"e": 10}} | {\n    "a": [\n        1,\n        {\n            "x": "A"\n        },\n        null\n    ],\n    "k": {\n        "e": 10,\n        "n": null\n    }\n} | [\n    [\n    ],\n    {\n    }\n]
SELECT jsonb_array_length('{}');
--> ERROR 22023
SELECT e.* FROM t, json_each(j) WITH ORDINALITY e;
--> key text | value json | ordinality int8
--> a | [1, {"x" : "\u0041"}, null] | 2
--> k | 0 | 1
--> k | {"n":null, "e": 1e1} | 3
SELECT e.* FROM t, jsonb_each_text(b) WITH ORDINALITY e;
--> key text | value text | ordinality int8
--> a | [1, {"x": "A"}, null] | 1
--> k | {"e": 10, "n": null} | 2
SELECT jsonb_each('{"a": 1}'), json_object_keys('{"b": 1, "b": 2}');
--> jsonb_each record | json_object_keys text
--> (a,1) | b
--> NULL | b
SELECT * FROM jsonb_array_elements('[1, "a", null]');
--> value jsonb
--> "a"
--> 1
--> null
SELECT value, e FROM json_array_elements_text('[1, "a", null]') e;
--> value text | e text
--> 1 | 1
--> NULL | NULL
--> a | a
SELECT json_array_elements('[ 1 ]');
--> json_array_elements json
--> 1
SELECT jsonb_each('[]');
--> ERROR 22023
SELECT json_array_elements('1');
--> ERROR 22023
-- Searching
SELECT a, b, a @> b, a <@ b FROM (VALUES ('[1,2,[3,4]]'::jsonb, '[[3],1,1.0]'::jsonb), ('[1,[3]]', '[3]'), ('["a"]', '"a"'), ('1', '1'), ('{"a":[1]}', '{"a":1}'),
  ('{"a":{"b":1,"c":2}}', '{"a":{}}'), ('{}', '[]'), ('[{"a":1,"b":2}]', '[{"a":1}]'), ('{"a":null}', '{"b":null}')) v(a, b);
--> a jsonb | b jsonb | ?column? bool | ?column? bool
--> 1 | 1 | t | t
--> ["a"] | "a" | t | f
--> [1, 2, [3, 4]] | [[3], 1, 1.0] | t | f
--> [1, [3]] | [3] | f | f
--> [{"a": 1, "b": 2}] | [{"a": 1}] | t | f
--> {"a": [1]} | {"a": 1} | f | f
--> {"a": null} | {"b": null} | f | f
--> {"a": {"b": 1, "c": 2}} | {"a": {}} | t | f
--> {} | [] | f | f
SELECT j, j ? 'a', j ?| '{a,b,NULL}', j ?& '{a,b,NULL}', j ?& '{}' FROM unnest(ARRAY['{"a":1}', '["a","b"]', '"a"', '[["a"]]']::jsonb[]) j;
--> j jsonb | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> "a" | t | t | f | t
--> ["a", "b"] | t | t | t | t
--> [["a"]] | f | f | f | t
--> {"a": 1} | t | t | f | t
-- Changes
SELECT '{"a":1,"b":1}'::jsonb || '{"a":2}', '[1]'::jsonb || '[2]', '1'::jsonb || '{}', '{}'::jsonb || '[]', '{"a":1}'::jsonb - 'a', '["a",1,"a"]'::jsonb - 'a', '[1,2]'::jsonb - -1, '[1]'::jsonb - 5, '{"a":1,"b":2,"c":3}'::jsonb - '{a,b}'::text[];
--> ?column? jsonb | ?column? jsonb | ?column? jsonb | ?column? jsonb | ?column? jsonb | ?column? jsonb | ?column? jsonb | ?column? jsonb | ?column? jsonb
--> {"a": 2, "b": 1} | [1, 2] | [1, {}] | [{}] | {} | [1] | [1] | [1] | {"c": 3}
SELECT '1'::jsonb - 'a';
--> ERROR 22023
SELECT '{}'::jsonb - 0;
--> ERROR 22023
SELECT p, jsonb_set(j, p, '0'), jsonb_set(j, p, '0', false), j #- p FROM (SELECT '{"a":[1,{"b":2}]}'::jsonb) x(j),
  (VALUES ('{}'::text[]), ('{a}'), ('{z}'), ('{z,y}'), ('{a,0}'), ('{a,9}'), ('{a,-9}'), ('{a,-1,b}'), ('{a,0,b}'), ('{a,9,b}')) y(p);
--> p _text | jsonb_set jsonb | jsonb_set jsonb | ?column? jsonb
--> {a,-1,b} | {"a": [1, {"b": 0}]} | {"a": [1, {"b": 0}]} | {"a": [1, {}]}
--> {a,-9} | {"a": [0, 1, {"b": 2}]} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]}
--> {a,0,b} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]}
--> {a,0} | {"a": [0, {"b": 2}]} | {"a": [0, {"b": 2}]} | {"a": [{"b": 2}]}
--> {a,9,b} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]}
--> {a,9} | {"a": [1, {"b": 2}, 0]} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]}
--> {a} | {"a": 0} | {"a": 0} | {}
--> {z,y} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]}
--> {z} | {"a": [1, {"b": 2}], "z": 0} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]}
--> {} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]} | {"a": [1, {"b": 2}]}
SELECT jsonb_insert('[1,2]', '{1}', '0'), jsonb_insert('[1,2]', '{-1}', '0', true), jsonb_insert('{}', '{a}', '0'), jsonb_insert('[]', '{3}', '0'), jsonb_set('{}', '{a}', NULL);
--> jsonb_insert jsonb | jsonb_insert jsonb | jsonb_insert jsonb | jsonb_insert jsonb | jsonb_set jsonb
--> [1, 0, 2] | [1, 2, 0] | {"a": 0} | [0] | NULL
SELECT jsonb_insert('{"a":1}', '{a}', '0');
--> ERROR 22023
SELECT jsonb_set('[1]', '{a}', '0');
--> ERROR 22P02
SELECT jsonb_set('[1]', '{NULL}', '0');
--> ERROR 22004
SELECT jsonb_set('1', '{a}', '0');
--> ERROR 22023
-- From SQL values
SELECT json_build_array(1, 1.50, 1e20::float8, 'NaN'::float8, '-inf'::float4, true, NULL, 'a"', 'a'::char(2), '\x01'::bytea, 1::oid, ARRAY[1, NULL], '{"a" :1}'::json, '{"a" :1}'::jsonb, ROW(1, 'a'::text));
--> json_build_array json
--> [1, 1.50, 1e+20, "NaN", "-Infinity", true, null, "a\"", "a ", "\\x01", "1", [1,null], {"a" :1}, {"a": 1}, {"f1":1,"f2":"a"}]
SELECT jsonb_build_array(date '2020-01-02', timestamp '2020-01-02 03:04:05.6', timestamptz '2020-01-02 03:04:05+01', timestamp 'infinity', time '01:02', interval '1 day', timestamptz '0001-01-01 BC');
--> jsonb_build_array jsonb
--> ["2020-01-02", "2020-01-02T03:04:05.6", "2020-01-02T02:04:05+00:00", "infinity", "01:02:00", "1 day", "0001-01-01T00:00:00+00:00 BC"]
SELECT json_build_object('a', 1, 2, 'b', true, NULL, 'a', 3), jsonb_build_object('a', 1, 2, 'b', true, NULL, 'a', 3), json_build_object(), jsonb_build_array();
--> json_build_object json | jsonb_build_object jsonb | json_build_object json | jsonb_build_array jsonb
--> {"a" : 1, "2" : "b", "true" : null, "a" : 3} | {"2": "b", "a": 3, "true": null} | {} | []
SELECT json_build_object('a');
--> ERROR 22023
SELECT json_build_object(NULL, 1);
--> ERROR 22023
SELECT jsonb_build_object(NULL, 1);
--> ERROR 22023
SELECT jsonb_build_object(ARRAY[1], 1);
--> ERROR 22023
SELECT to_json('a'::text), to_jsonb(1.0), to_json(NULL::int), to_jsonb(x), row_to_json(x), row_to_json(x, true), array_to_json(ARRAY[x]), array_to_json(ARRAY[1, 2], true) FROM (SELECT 1 AS b, 'x'::text AS "A") x;
--> to_json json | to_jsonb jsonb | to_json json | to_jsonb jsonb | row_to_json json | row_to_json json | array_to_json json | array_to_json json
--> "a" | 1.0 | NULL | {"A": "x", "b": 1} | {"b":1,"A":"x"} | {"b":1,\n "A":"x"} | [{"b":1,"A":"x"}] | [1,\n 2]
SELECT to_json('a');
--> ERROR 42804
