CREATE FUNCTION shown(path text) RETURNS text LANGUAGE plpgsql AS $$ BEGIN ASSERT path::jsonpath::text::jsonpath::text = path::jsonpath::text; RETURN path::jsonpath; EXCEPTION WHEN OTHERS THEN RETURN SQLSTATE; END $$;
--> CREATE FUNCTION
CREATE FUNCTION found(doc jsonb, path text) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN jsonb_path_query_array(doc, path::jsonpath, '{"n": 2, "s": "a", "l": ["a", 1]}'); EXCEPTION WHEN OTHERS THEN RETURN SQLSTATE; END $$;
--> CREATE FUNCTION

-- Reading and printing
SELECT p, shown(p) FROM unnest(ARRAY['$', 'strict $', 'LAX $.a."b c".*', '$.a[*][0]', '$[1,2 to last - 1, $.a]', '$.**', '$.**{2}.a', '$.**{1 to last}', '$.**{last}', '$.**{0 to last}', '$.**{last to 3}', '$a', '$"a b".c', '$.last.true.to.type.Size()', '$.ä', '$ /* c */ . a', '($.a).b', '"a".type()', 'null.type()']) p;
--> p text | shown text
--> "a".type() | "a".type()
--> $ /* c */ . a | $."a"
--> $ | $
--> $"a b".c | $"a b"."c"
--> $.** | $.**
--> $.**{0 to last} | $.**
--> $.**{1 to last} | $.**{1 to last}
--> $.**{2}.a | $.**{2}."a"
--> $.**{last to 3} | $.**{last to 3}
--> $.**{last} | $.**{last}
--> $.a[*][0] | $."a"[*][0]
--> $.last.true.to.type.Size() | $."last"."true"."to"."type".size()
--> $.ä | $."ä"
--> $[1,2 to last - 1, $.a] | $[1,2 to last - 1,$."a"]
--> $a | $"a"
--> ($.a).b | $."a"."b"
--> LAX $.a."b c".* | $."a"."b c".*
--> null.type() | null.type()
--> strict $ | strict $
SELECT p, shown(p) FROM unnest(ARRAY['1', '1.', '.5', '1.50', '1e3', '1.5e-3', '-1', '+1', '- -1', '(1).type()', '1..type()', '1.2.a', '(-1).abs()', '-(1).abs()', '-$', '- -$.a', '-($ + 1)', '1 - -1', '1 + 2 * 3', '(1 + 2) * 3', '1 - (2 - 3) - 4', '1 * 2 % 3 / -$', '($.a + 1).abs()', '(-$).abs()', '($ > 1).type()']) p;
--> p text | shown text
--> ($ > 1).type() | ($ > 1).type()
--> ($.a + 1).abs() | ($."a" + 1).abs()
--> (-$).abs() | (-$).abs()
--> (-1).abs() | (-1).abs()
--> (1 + 2) * 3 | ((1 + 2) * 3)
--> (1).type() | (1).type()
--> +1 | 1
--> - -$.a | (-(-$."a"))
--> - -1 | 1
--> -$ | (-$)
--> -($ + 1) | (-($ + 1))
--> -(1).abs() | (-(1).abs())
--> -1 | -1
--> .5 | 0.5
--> 1 * 2 % 3 / -$ | (((1 * 2) % 3) / -$)
--> 1 + 2 * 3 | (1 + 2 * 3)
--> 1 - (2 - 3) - 4 | ((1 - (2 - 3)) - 4)
--> 1 - -1 | (1 - -1)
--> 1 | 1
--> 1. | 1
--> 1..type() | (1).type()
--> 1.2.a | (1.2)."a"
--> 1.50 | 1.50
--> 1.5e-3 | 0.0015
--> 1e3 | 1000
SELECT p, shown(p) FROM unnest(ARRAY['$ ? (@ == 1 || @ <> 2 && @ >= 3)', '$ ? ((@ == 1 || @ < 2) && !(@ <= 3))', '$ ? ((@ > 1) is unknown)', '$ ? (!exists(@.a ? (@ > $x)))', '$.a starts with "x"', '$ ? (@ starts with $p && @ like_regex "a" flag "qsiim")', '$ like_regex "\\d" flag ""', '($ + 1) like_regex "a"', 'exists($)', '!($ == 1)', '(($ == 1))', '$[0] ? (@ == 1) ? (@ == true).a', '$[$ ? (@ == last)]']) p;
--> p text | shown text
--> !($ == 1) | !($ == 1)
--> $ ? (!exists(@.a ? (@ > $x))) | $?(!(exists (@."a"?(@ > $"x"))))
--> $ ? ((@ == 1 || @ < 2) && !(@ <= 3)) | $?((@ == 1 || @ < 2) && !(@ <= 3))
--> $ ? ((@ > 1) is unknown) | $?((@ > 1) is unknown)
--> $ ? (@ == 1 || @ <> 2 && @ >= 3) | $?(@ == 1 || @ != 2 && @ >= 3)
--> $ ? (@ starts with $p && @ like_regex "a" flag "qsiim") | $?(@ starts with $"p" && @ like_regex "a" flag "ismq")
--> $ like_regex "\\d" flag "" | ($ like_regex "\\d")
--> $.a starts with "x" | ($."a" starts with "x")
--> $[$ ? (@ == last)] | $[$?(@ == last)]
--> $[0] ? (@ == 1) ? (@ == true).a | $[0]?(@ == 1)?(@ == true)."a"
--> ($ + 1) like_regex "a" | (($ + 1) like_regex "a")
--> (($ == 1)) | ($ == 1)
--> exists($) | exists ($)
SELECT p, shown(p) FROM unnest(ARRAY['"\b\f\n\r\t\v\"\\\/\z"', '"\x41\u00e4\u{1F600}\ud83d\ude00"', '$.a\u0041\.b', '"\u0000"', '"\ud83d"', '"\ude00a"', '"\u12"', '"\x4"', '"\u{110000}"', '"a', '$.a\', '$ /* a']) p;
--> p text | shown text
--> "\b\f\n\r\t\v\"\\\/\z" | "\b\f\n\r\t\u000b\"\\/z"
--> "\u0000" | 22P05
--> "\u12" | 42601
--> "\ud83d" | 22P02
--> "\ude00a" | 22P02
--> "\u{110000}" | 42601
--> "\x4" | 42601
--> "\x41\u00e4\u{1F600}\ud83d\ude00" | "Aä😀😀"
--> "a | 42601
--> $ /* a | 42601
--> $.a\ | 42601
--> $.a\u0041\.b | $."aA.b"
SELECT p, shown(p) FROM unnest(ARRAY['', 'strict', 'a', 'TRUE', '@', 'last', '$ ? (last > 0)', '$.', '$.1', '$[', '$[]', '$[*,1]', '$..a', '1a', '00', '1e', '1.type()', '$.a()', '$.size(1)', '$ ? (@)', '$ ? (true)', '$ = 1', '1 < 2 < 3', '(1 < 2) + 1', '1 && 2', '!$', '! $ == 1', '($) is unknown', 'exists(1 < 2)', 'exists($).a', '$[1 < 2]', '$ starts with 1', '$ starts with "a".b', '$ like_regex $a', '$ like_regex "a" flag "z"', '$ like_regex "a" flag "x"', '$.**{1.5}', '$.**{-1}', '$ ** 2', '$ $']) p;
--> p text | shown text
--> ! $ == 1 | 42601
--> !$ | 42601
--> $ $ | 42601
--> $ ** 2 | 42601
--> $ = 1 | 42601
--> $ ? (@) | 42601
--> $ ? (last > 0) | 42601
--> $ ? (true) | 42601
--> $ like_regex "a" flag "x" | 0A000
--> $ like_regex "a" flag "z" | 42601
--> $ like_regex $a | 42601
--> $ starts with "a".b | 42601
--> $ starts with 1 | 42601
--> $. | 42601
--> $.**{-1} | 42601
--> $.**{1.5} | 42601
--> $..a | 42601
--> $.1 | 42601
--> $.a() | 42601
--> $.size(1) | 42601
--> $[ | 42601
--> $[*,1] | 42601
--> $[1 < 2] | 42601
--> $[] | 42601
--> '' | 22P02
--> ($) is unknown | 42601
--> (1 < 2) + 1 | 42601
--> 00 | 42601
--> 1 && 2 | 42601
--> 1 < 2 < 3 | 42601
--> 1.type() | 42601
--> 1a | 42601
--> 1e | 42601
--> @ | 42601
--> TRUE | 42601
--> a | 42601
--> exists($).a | 42601
--> exists(1 < 2) | 42601
--> last | 42601
--> strict | 42601

-- Accessors
SELECT p, found(d, p) AS lax, found(d, 'strict ' || p) AS strict, d @? p::jsonpath AS e, d @? ('strict ' || p)::jsonpath AS se, jsonb_path_query_array(d, ('strict ' || p)::jsonpath, silent => true) AS silent FROM (SELECT '{"a": [{"b": 1}, 2, [{"b": 3}], {"b": [4, 5]}], "c": null}'::jsonb d) x, unnest(ARRAY['$.c', '$.x', '$.c.x', '$.a.b', '$.a[*].b', '$.a.*', '$.c.*', '$.*[0]', '$.c[*]', '$.c[0]', '$.c[1]', '$.a[3].b[last]', '$.a[1, 0]', '$.a[1.9]', '$.a[-1 to 1]', '$.a[3 to 9]', '$.a[2 to 1]', '$.a[1, 7]', '$.a[$.a[1]]', '$.a[$.a[3].b[last] - last - 1]', '$.a["1"]', '$.a[$.a[3].b]', '$.a[1e10]', '$.**.b', '$.a.**{1}.b', '$.**{2}', '$.**{3 to last}', '$.**{last}', '$.c.**{last}', '$.c.**', '$.**{last to 2}', '$.**[0]', '$.**.size()', '$.** ? (@.b > 2)', '$.**.abs()']) p;
--> p text | lax text | strict text | e bool | se bool | silent jsonb
--> $.** ? (@.b > 2) | [[{"b": 3}], {"b": [4, 5]}, {"b": 3}, {"b": 3}, {"b": [4, 5]}] | [{"b": 3}] | t | t | [{"b": 3}]
--> $.**.abs() | 22036 | 22036 | NULL | NULL | []
--> $.**.b | [1, [4, 5], 1, 3, 3, [4, 5]] | [1, 3, [4, 5]] | t | t | [1, 3, [4, 5]]
--> $.**.size() | [1, 4, 1, 1, 1, 1, 1, 1, 1, 2, 1, 1, 1] | [4, 1, 2] | t | t | [4, 1, 2]
--> $.**[0] | [{"a": [{"b": 1}, 2, [{"b": 3}], {"b": [4, 5]}], "c": null}, {"b": 1}, {"b": 1}, 1, 2, {"b": 3}, {"b": 3}, 3, {"b": [4, 5]}, 4, 4, 5, null] | [{"b": 1}, {"b": 3}, 4] | t | t | [{"b": 1}, {"b": 3}, 4]
--> $.**{2} | [{"b": 1}, 2, [{"b": 3}], {"b": [4, 5]}] | [{"b": 1}, 2, [{"b": 3}], {"b": [4, 5]}] | t | t | [{"b": 1}, 2, [{"b": 3}], {"b": [4, 5]}]
--> $.**{3 to last} | [1, {"b": 3}, 3, [4, 5], 4, 5] | [1, {"b": 3}, 3, [4, 5], 4, 5] | t | t | [1, {"b": 3}, 3, [4, 5], 4, 5]
--> $.**{last to 2} | [] | [] | f | f | []
--> $.**{last} | [1, 2, 3, 4, 5, null] | [1, 2, 3, 4, 5, null] | t | t | [1, 2, 3, 4, 5, null]
--> $.*[0] | [{"b": 1}, null] | 22039 | t | NULL | [{"b": 1}]
--> $.a.* | [1, [4, 5]] | 2203C | t | NULL | []
--> $.a.**{1}.b | [1, 3, [4, 5]] | [1, [4, 5]] | t | t | [1, [4, 5]]
--> $.a.b | [1, [4, 5]] | 2203A | t | NULL | []
--> $.a["1"] | 22033 | 22033 | NULL | NULL | []
--> $.a[$.a[1]] | [[{"b": 3}]] | [[{"b": 3}]] | t | t | [[{"b": 3}]]
--> $.a[$.a[3].b[last] - last - 1] | [2] | [2] | t | t | [2]
--> $.a[$.a[3].b] | 22033 | 22033 | NULL | NULL | []
--> $.a[*].b | [1, 3, [4, 5]] | 2203A | t | NULL | [1]
--> $.a[-1 to 1] | [{"b": 1}, 2] | 22033 | t | NULL | []
--> $.a[1, 0] | [2, {"b": 1}] | [2, {"b": 1}] | t | t | [2, {"b": 1}]
--> $.a[1, 7] | [2] | 22033 | t | NULL | [2]
--> $.a[1.9] | [2] | [2] | t | t | [2]
--> $.a[1e10] | 22033 | 22033 | NULL | NULL | []
--> $.a[2 to 1] | [] | 22033 | f | NULL | []
--> $.a[3 to 9] | [{"b": [4, 5]}] | 22033 | t | NULL | []
--> $.a[3].b[last] | [5] | [5] | t | t | [5]
--> $.c | [null] | [null] | t | t | [null]
--> $.c.* | [] | 2203C | f | NULL | []
--> $.c.** | [null] | [null] | t | t | [null]
--> $.c.**{last} | [] | [] | f | f | []
--> $.c.x | [] | 2203A | f | NULL | []
--> $.c[*] | [null] | 22039 | t | NULL | []
--> $.c[0] | [null] | 22039 | t | NULL | []
--> $.c[1] | [] | 22039 | f | NULL | []
--> $.x | [] | 2203A | f | NULL | []

-- Arithmetic and methods
SELECT p, found(d, p) AS lax, found(d, 'strict ' || p) AS strict, d @? p::jsonpath AS e, d @? ('strict ' || p)::jsonpath AS se, jsonb_path_query_array(d, ('strict ' || p)::jsonpath, silent => true) AS silent FROM (SELECT '{"n": 2.50, "l": [1.5, -2.5], "o": [7], "s": "1.23456789012345678e1", "t": "x", "e": 1e2, "k": {"a": 1, "b": [2]}}'::jsonb d) x, unnest(ARRAY['$.n + 1', '$.n * $.n - $.e', '$.e / 3', '-7 % $.n', '$.n / 0', '$.n % 0', '$.o + 1', '$.l + 1', '1 + $.x', '$.s + 1', '-$.l', '+$.l[*]', '-$.t', '(-$.t).abs()', '-$.*', '$.l.abs()', '$.l[*].floor()', '$.l[*].ceiling()', '$.e.floor()', '$.t.abs()', '$.n.double()', '$.s.double()', '$.t.double()', '$.k.double()', '"nan".double()', '"1e400".double()', '(1e400).double()', '$.*.type()', '$.*.size()', '$.l.keyvalue()', '$.k.keyvalue().key', '$.k.keyvalue() ? (@.key == "b").value', '$.keyvalue() ? (@.key == "t")', '($.n > 1).type()', '($.t > 1).type()']) p;
--> p text | lax text | strict text | e bool | se bool | silent jsonb
--> "1e400".double() | 22036 | 22036 | NULL | NULL | []
--> "nan".double() | 22036 | 22036 | NULL | NULL | []
--> $.*.size() | [1, 1, 2, 1, 1, 1, 1] | 22039 | t | NULL | []
--> $.*.type() | ["number", "object", "array", "number", "array", "string", "string"] | ["number", "object", "array", "number", "array", "string", "string"] | t | t | ["number", "object", "array", "number", "array", "string", "string"]
--> $.e / 3 | [33.3333333333333333] | [33.3333333333333333] | t | t | [33.3333333333333333]
--> $.e.floor() | [100] | [100] | t | t | [100]
--> $.k.double() | 22036 | 22036 | NULL | NULL | []
--> $.k.keyvalue() ? (@.key == "b").value | [[2]] | [[2]] | t | t | [[2]]
--> $.k.keyvalue().key | ["a", "b"] | ["a", "b"] | t | t | ["a", "b"]
--> $.keyvalue() ? (@.key == "t") | [{"id": 0, "key": "t", "value": "x"}] | [{"id": 0, "key": "t", "value": "x"}] | t | t | [{"id": 0, "key": "t", "value": "x"}]
--> $.l + 1 | 22038 | 22038 | NULL | NULL | []
--> $.l.abs() | [1.5, 2.5] | 22036 | t | NULL | []
--> $.l.keyvalue() | 2203C | 2203C | NULL | NULL | []
--> $.l[*].ceiling() | [2, -2] | [2, -2] | t | t | [2, -2]
--> $.l[*].floor() | [1, -3] | [1, -3] | t | t | [1, -3]
--> $.n % 0 | 22012 | 22012 | NULL | NULL | []
--> $.n * $.n - $.e | [-93.7500] | [-93.7500] | t | t | [-93.7500]
--> $.n + 1 | [3.50] | [3.50] | t | t | [3.50]
--> $.n / 0 | 22012 | 22012 | NULL | NULL | []
--> $.n.double() | [2.50] | [2.50] | t | t | [2.50]
--> $.o + 1 | [8] | 22038 | t | NULL | []
--> $.s + 1 | 22038 | 22038 | NULL | NULL | []
--> $.s.double() | [12.3456789012346] | [12.3456789012346] | t | t | [12.3456789012346]
--> $.t.abs() | 22036 | 22036 | NULL | NULL | []
--> $.t.double() | 22036 | 22036 | NULL | NULL | []
--> ($.n > 1).type() | ["boolean"] | ["boolean"] | t | t | ["boolean"]
--> ($.t > 1).type() | ["null"] | ["null"] | t | t | ["null"]
--> (-$.t).abs() | 2203B | 2203B | NULL | NULL | []
--> (1e400).double() | 22036 | 22036 | NULL | NULL | []
--> +$.l[*] | [1.5, -2.5] | [1.5, -2.5] | t | t | [1.5, -2.5]
--> -$.* | 2203B | 2203B | t | NULL | [-100]
--> -$.l | [-1.5, 2.5] | 2203B | t | NULL | []
--> -$.t | 2203B | 2203B | f | NULL | []
--> -7 % $.n | [-2.00] | [-2.00] | t | t | [-2.00]
--> 1 + $.x | 22038 | 2203A | NULL | NULL | []

-- Predicates
SELECT p, found(d, p) AS lax, found(d, 'strict ' || p) AS strict, d @? p::jsonpath AS e, d @? ('strict ' || p)::jsonpath AS se, jsonb_path_query_array(d, ('strict ' || p)::jsonpath, silent => true) AS silent FROM (SELECT '[1, "ab", null, true, [2, "B"], {"a": 1}, 3, "a\nb"]'::jsonb d) x, unnest(ARRAY['$ ? (@ > 1)', '$[*] ? (@ > 1)', '$[*] ? (@ != 1)', '$[*] ? (@ == null)', '$[*] ? (@ != null)', '$[*] ? (@ <= null)', '$[*] ? (@ > false)', '$[*] ? (@ >= "a")', '$[*] ? (@ == @)', '$[*] ? ((@ > 1) is unknown)', '$[*] ? (!(@ > 1))', '$[*] ? (@ < 2 || @ == "ab")', '$[*] ? (@ > 0 && @ < 3.0)', '$[*] ? (exists (@.a))', '$[*] ? (!exists (@.a))', '$[*] ? (3 / (@ - 1) > 0)', '$[*] ? (@ == $[5].a)', '$[*] ? (@ starts with "a")', '$[*] ? (@ like_regex "b$" flag "i")', '$[*] ? (@ like_regex "a.b")', '$[*] ? (@ like_regex "a.b" flag "s")', '$[*] ? (@ like_regex "^b")', '$[*] ? (@ like_regex "^b" flag "m")', '$[*] ? (@ like_regex "a$.^b" flag "sm")', '$[*] ? (@ like_regex "A." flag "qi")', '$[*] > 2', '$[*] > 5', '$[0, 6] > 2', '$[9] > 2', '$[0] == 1 && $[1] == 1', '$[0] == 2 && $[1] == 1', '$[1] == 1 && $[0] == 2', '$[1] == 1 || $[0] == 1', '$[1] == 1 || $[0] == 2', 'exists ($[0, 9])']) p;
--> p text | lax text | strict text | e bool | se bool | silent jsonb
--> $ ? (@ > 1) | [[2, "B"], 3] | [] | t | f | []
--> $[*] > 2 | [true] | [null] | t | t | [null]
--> $[*] > 5 | [null] | [null] | t | t | [null]
--> $[*] ? (!(@ > 1)) | [1, null] | [1, null] | t | t | [1, null]
--> $[*] ? (!exists (@.a)) | [1, "ab", null, true, 2, "B", 3, "a\nb"] | [] | t | f | []
--> $[*] ? ((@ > 1) is unknown) | ["ab", true, "B", {"a": 1}, "a\nb"] | ["ab", true, [2, "B"], {"a": 1}, "a\nb"] | t | t | ["ab", true, [2, "B"], {"a": 1}, "a\nb"]
--> $[*] ? (3 / (@ - 1) > 0) | [2, 3] | [3] | t | t | [3]
--> $[*] ? (@ != 1) | [null, 2, 3] | [null, 3] | t | t | [null, 3]
--> $[*] ? (@ != null) | [1, "ab", true, 2, "B", {"a": 1}, 3, "a\nb"] | [1, "ab", true, [2, "B"], {"a": 1}, 3, "a\nb"] | t | t | [1, "ab", true, [2, "B"], {"a": 1}, 3, "a\nb"]
--> $[*] ? (@ < 2 || @ == "ab") | [1, "ab"] | [1, "ab"] | t | t | [1, "ab"]
--> $[*] ? (@ <= null) | [null] | [null] | t | t | [null]
--> $[*] ? (@ == $[5].a) | [1] | [1] | t | t | [1]
--> $[*] ? (@ == @) | [1, "ab", null, true, 2, "B", 3, "a\nb"] | [1, "ab", null, true, 3, "a\nb"] | t | t | [1, "ab", null, true, 3, "a\nb"]
--> $[*] ? (@ == null) | [null] | [null] | t | t | [null]
--> $[*] ? (@ > 0 && @ < 3.0) | [1, 2] | [1] | t | t | [1]
--> $[*] ? (@ > 1) | [2, 3] | [3] | t | t | [3]
--> $[*] ? (@ > false) | [true] | [true] | t | t | [true]
--> $[*] ? (@ >= "a") | ["ab", "a\nb"] | ["ab", "a\nb"] | t | t | ["ab", "a\nb"]
--> $[*] ? (@ like_regex "A." flag "qi") | [] | [] | f | f | []
--> $[*] ? (@ like_regex "^b" flag "m") | ["a\nb"] | ["a\nb"] | t | t | ["a\nb"]
--> $[*] ? (@ like_regex "^b") | [] | [] | f | f | []
--> $[*] ? (@ like_regex "a$.^b" flag "sm") | ["a\nb"] | ["a\nb"] | t | t | ["a\nb"]
--> $[*] ? (@ like_regex "a.b" flag "s") | ["a\nb"] | ["a\nb"] | t | t | ["a\nb"]
--> $[*] ? (@ like_regex "a.b") | [] | [] | f | f | []
--> $[*] ? (@ like_regex "b$" flag "i") | ["ab", "B", "a\nb"] | ["ab", "a\nb"] | t | t | ["ab", "a\nb"]
--> $[*] ? (@ starts with "a") | ["ab", "a\nb"] | ["ab", "a\nb"] | t | t | ["ab", "a\nb"]
--> $[*] ? (exists (@.a)) | [{"a": 1}] | [{"a": 1}] | t | t | [{"a": 1}]
--> $[0, 6] > 2 | [true] | [true] | t | t | [true]
--> $[0] == 1 && $[1] == 1 | [null] | [null] | t | t | [null]
--> $[0] == 2 && $[1] == 1 | [false] | [false] | t | t | [false]
--> $[1] == 1 && $[0] == 2 | [false] | [false] | t | t | [false]
--> $[1] == 1 || $[0] == 1 | [true] | [true] | t | t | [true]
--> $[1] == 1 || $[0] == 2 | [null] | [null] | t | t | [null]
--> $[9] > 2 | [false] | [null] | t | t | [null]
--> exists ($[0, 9]) | [true] | [null] | t | t | [null]
SELECT p, found('[1, 2, "ab"]', p) FROM unnest(ARRAY['$[*] ? (@ >= $n)', '$[$n]', '$l[1]', '$[*] ? (@ == $l)', '$[*] ? (@ starts with $s)', '$[*] ? (@ starts with $l)', '$x', '$ ? (@ == $x)', '$.a ? (@ == $x)', '$[*] ? (@ like_regex "(")']) p;
--> p text | found text
--> $ ? (@ == $x) | 42704
--> $.a ? (@ == $x) | []
--> $[$n] | ["ab"]
--> $[*] ? (@ == $l) | [1]
--> $[*] ? (@ >= $n) | [2]
--> $[*] ? (@ like_regex "(") | 2201B
--> $[*] ? (@ starts with $l) | []
--> $[*] ? (@ starts with $s) | ["ab"]
--> $l[1] | [1]
--> $x | 42704

-- Functions and operators
SELECT jsonb_path_exists('{"cup": {"size": 2}}', '$.cup.size'), jsonb_path_exists('{}', 'strict $.a', '{}', true), jsonb_path_exists('{}', NULL);
--> jsonb_path_exists bool | jsonb_path_exists bool | jsonb_path_exists bool
--> t | NULL | NULL
SELECT jsonb_path_exists('{}', 'strict $.a');
--> ERROR 2203A
SELECT jsonb_path_exists('{}', '$', '[]', true);
--> ERROR 22023
SELECT jsonb_path_exists('{}', '$x', silent => true);
--> ERROR 42704
SELECT jsonb_path_exists('{}', silent => true);
--> ERROR 42883
SELECT jsonb_path_match('[1]', '$[0] == $x', '{"x": 1}'), jsonb_path_match('[1]', '$[0] == "a"'), jsonb_path_match('false', '$'), jsonb_path_match('1', '$', silent => true);
--> jsonb_path_match bool | jsonb_path_match bool | jsonb_path_match bool | jsonb_path_match bool
--> t | NULL | f | NULL
SELECT jsonb_path_match('[true, true]', '$[*]');
--> ERROR 22038
SELECT '{"a": 1}'::jsonb @@ '$.a == 1', '{"a": 1}'::jsonb @@ '$.a', '{"a": 1}' @? '$.a == 2', '[true, 1]'::jsonb @@ 'strict $[0, 5]';
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | NULL | t | t
SELECT '1'::jsonb @@ '$x == null';
--> ?column? bool
--> t
SELECT jsonb_path_query('[1, 2, 3]', '$[*] ? (@ > $min)', vars => '{"min": 1}');
--> jsonb_path_query jsonb
--> 2
--> 3
SELECT * FROM jsonb_path_query(path => 'strict $[*].a', target => '[{"a": 1}, 2, {"a": 3}]', silent => true) WITH ORDINALITY;
--> jsonb_path_query jsonb | ordinality int8
--> 1 | 1
SELECT jsonb_path_query_first('[1, 2]', '$[*]'), jsonb_path_query_first('[]', '$[*]'), jsonb_path_query_first('[null]', '$[*]');
--> jsonb_path_query_first jsonb | jsonb_path_query_first jsonb | jsonb_path_query_first jsonb
--> 1 | NULL | null
SELECT jsonb_path_query_first('[{"a": 1}, 2]', 'strict $[*].a');
--> ERROR 2203A
SELECT '$'::jsonpath = '$'::jsonpath;
--> ERROR 42883
SELECT '$'::jsonpath ORDER BY 1;
--> ERROR 42883
SELECT to_jsonb('$.a'::jsonpath), ARRAY['$.a'::jsonpath], pg_typeof('$'::jsonpath);
--> to_jsonb jsonb | array _jsonpath | pg_typeof regtype
--> "$.\"a\"" | {"$.\"a\""} | jsonpath

-- Tables
CREATE TABLE docs (id int PRIMARY KEY, body jsonb CHECK (body @? '$.tags'), rule jsonpath DEFAULT '$.n > 1', n jsonb GENERATED ALWAYS AS (jsonb_path_query_first(body, '$.n')) STORED);
--> CREATE TABLE
CREATE INDEX ON docs USING gin (body);
--> CREATE INDEX
CREATE INDEX docs_tags ON docs USING gin (jsonb_path_query_array(body, '$.tags[*].name'));
--> CREATE INDEX
CREATE INDEX ON docs (normalize(body ->> 'name'));
--> CREATE INDEX
CREATE INDEX ON docs (rule);
--> ERROR 42704
INSERT INTO docs (id, body) VALUES (1, '{"n": 1, "tags": [{"name": "a"}]}'), (2, '{"n": 2, "tags": []}');
--> INSERT 0 2
INSERT INTO docs (id, body) VALUES (3, '{}');
--> ERROR 23514
SELECT id, rule, n FROM docs WHERE body @@ rule;
--> id int4 | rule jsonpath | n jsonb
--> 2 | ($."n" > 1) | 2
SELECT id FROM docs WHERE body @@ '$.n == 1' AND body @? '$.tags[*] ? (@.name == "a")';
--> id int4
--> 1
SELECT id FROM docs WHERE jsonb_path_query_array(body, '$.tags[*].name') @> '["a"]';
--> id int4
--> 1
SELECT id, tag FROM docs, jsonb_path_query(body, '$.tags[*].name') tag;
--> id int4 | tag jsonb
--> 1 | "a"
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'docs_body_check';
--> pg_get_constraintdef text
--> CHECK ((body @? '$."tags"'::jsonpath))

-- What differs
SELECT jsonb_path_query('"2020-01-01"', '$.datetime()');
--> jsonb_path_query jsonb
--> "2020-01-01"
--! ERROR 0A000
SELECT jsonb_path_exists_tz('1', '$');
--> jsonb_path_exists_tz bool
--> t
--! ERROR 0A000
SELECT jsonb_path_query_array('[{"a": 1}, {"a": 2, "b": 3}]', '$[*].keyvalue().id');
--> jsonb_path_query_array jsonb
--> [12, 36, 36]
--! jsonb_path_query_array jsonb
--! [1, 2, 2]
SELECT '($.a * 2).abs() + 1'::jsonpath;
--> jsonpath jsonpath
--> ($."a" * 2.abs() + 1)
--! jsonpath jsonpath
--! (($."a" * 2).abs() + 1)
SELECT length((repeat('(', 300) || '1' || repeat(')', 300))::jsonpath::text);
--> length int4
--> 1
--! ERROR 54001
SELECT length(('$' || repeat('.a', 300))::jsonpath::text);
--> length int4
--> 1201
--! ERROR 54001
SELECT length(('$' || repeat(' + 1', 300))::jsonpath::text);
--> length int4
--> 1801
--! ERROR 54001
SELECT length((repeat('-', 300) || '$')::jsonpath::text);
--> length int4
--> 901
--! ERROR 54001
SELECT length(('"' || repeat('a', 100000) || '"')::jsonpath::text);
--> length int4
--> 100002
--! ERROR 54000
SELECT length('$[1e60000, 1e60000]'::jsonpath::text);
--> length int4
--> 120006
--! ERROR 54000
SELECT jsonb_path_exists('1', ('strict $' || repeat('.**{0}', 197))::jsonpath), length(('$' || repeat(' + 1', 199))::jsonpath::text::jsonpath::text);
--> jsonb_path_exists bool | length int4
--> t | 1195
SELECT jsonb_path_query_first('1', ('$' || repeat('[0, 0]', 21))::jsonpath);
--> jsonb_path_query_first jsonb
--> 1
--! ERROR 54000
