-- LIKE
SELECT 'abc' LIKE 'a%', 'abc' LIKE '_b_', 'abc' LIKE 'b', '😀' LIKE '_', '' LIKE '%%', 'abab' LIKE '%ab', 'a%' LIKE 'a\%', 'ab' NOT LIKE 'a\%', E'a\n' LIKE 'a_', NULL LIKE 'a';
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | t | f | t | t | t | t | t | t | NULL
SELECT 'ABC' ILIKE 'a%', 'É' ILIKE 'é', 'a' NOT ILIKE 'A', 'a'::char(2) LIKE 'a', 'a'::name LIKE 'a', 'a'::varchar LIKE 'a', '\xff00'::bytea LIKE '_\000';
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | t | f | f | t | t | t
SELECT 'a%' LIKE 'a#%' ESCAPE '#', 'a\' LIKE 'a\' ESCAPE '', '#\' LIKE '##\' ESCAPE '#', 'a' LIKE 'a\', like_escape('a\\\%', '\');
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | like_escape text
--> t | t | t | f | a\\\%
SELECT 'ab' LIKE 'a\';
--> ERROR 22025
SELECT 'a' LIKE 'a' ESCAPE 'xy';
--> ERROR 22025
SELECT 1 LIKE '1';
--> ERROR 42883
SELECT repeat('a', 2000) LIKE repeat('%a', 100) || 'b';
--> ?column? bool
--> f
-- SIMILAR TO
SELECT 'abc' SIMILAR TO 'a', 'abc' SIMILAR TO '%(b|d)%', 'a.c' SIMILAR TO 'a._', 'abc' SIMILAR TO 'a.c', 'a_' SIMILAR TO '[a-c]+#_' ESCAPE '#', '%' NOT SIMILAR TO '[%]', similar_to_escape('[^]%][[:alpha:]_]_\d$');
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | similar_to_escape text
--> f | t | t | f | t | f | ^(?:[^]%][[:alpha:]_].\d\$)$
SELECT substring('foobar' SIMILAR '%#"o_b#"%' ESCAPE '#');
--> substring text
--> oob
--! ERROR 0A000
-- Regular expressions
SELECT 'abc' ~ '^a.c$', 'ABC' ~* 'b', 'É' ~* 'é', 'abc' !~ 'd', 'abc' !~* 'B', E'a\nb' ~ 'a.b', E'a\n' ~ 'a$', E'a\nb' ~ '(?n)^b', 'a'::char(2) ~ 'a$', 'pg_x'::name ~ '^pg_';
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | t | t | t | f | t | f | t | f | t
SELECT 'a b' ~ '\ma\M', 'ab' ~ 'a\y', 'é' ~ '\w', ']' ~ '[]a]', '-' ~ '[a-]', '5' ~ '[^\D]', 'a{b' ~ 'a{b', 'é' ~ '\u00e9', 'a.' ~ '***=a.', 'ab' ~ '(?x) a b # c', 'A' ~* '[[:lower:]]', '' ~ '';
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | f | t | t | t | t | t | t | t | t | t | t
SELECT repeat('a', 5000) ~ '^(a|aa)*(a*)*b';
--> ?column? bool
--> f
SELECT 'a' ~ '(';
--> ERROR 2201B
SELECT 'a' ~ 'a**';
--> ERROR 2201B
SELECT 'a' ~ '[b-a]';
--> ERROR 2201B
SELECT 'a' ~ '\q';
--> ERROR 2201B
SELECT 'a' ~ 'a{256}';
--> ERROR 2201B
SELECT 'a' ~ '((a{255}){255}){255}';
--> ERROR 2201B
SELECT 'aa' ~ '(a)\1';
--> ?column? bool
--> t
--! ERROR 0A000
SELECT 'ab' ~ 'a(?=b)';
--> ?column? bool
--> t
--! ERROR 0A000
SELECT substring('foobar' FROM 'o+b'), substring('foobar' FROM 'o(.)a'), substring('a' FROM 'x'), substring('abcd' FROM 'a|abc'), substring('<a><b>' FROM '<(.*?)>'), substring('a' FROM 'a(b)?');
--> substring text | substring text | substring text | substring text | substring text | substring text
--> oob | b | NULL | abc | a | NULL
SELECT regexp_match('v1.25', '(\d+)(?:\.(\d+))?(x)?'), regexp_match('ABC', 'b', 'i'), regexp_match('a', 'b'), regexp_match('x.png', '^(.*)\.(jpg|png)$');
--> regexp_match _text | regexp_match _text | regexp_match _text | regexp_match _text
--> {1,25,NULL} | {B} | NULL | {x,png}
SELECT regexp_match('a', 'a', 'g');
--> ERROR 22023
SELECT regexp_match('abcd', '(a|ab)(c|bcd)(d*)');
--> regexp_match _text
--> {ab,c,d}
--! ERROR 0A000
SELECT regexp_match('abc123', '(.*?)(\d+)');
--> regexp_match _text
--> {abc,1}
--! ERROR 0A000
SELECT * FROM regexp_matches('a1b22', '([a-z])(\d+)', 'g');
--> regexp_matches _text
--> {a,1}
--> {b,22}
SELECT regexp_matches('a1b22', '\d+');
--> regexp_matches _text
--> {1}
SELECT regexp_replace('aXbX', 'x', '-', 'i'), regexp_replace('a😀', '', '-', 'g'), regexp_replace('abc', 'b*', '-', 'g'), regexp_replace('ab', '(a)(b)', '\2\1\&\\\3\x$1'), regexp_replace('aaa', '^a', '', 'g');
--> regexp_replace text | regexp_replace text | regexp_replace text | regexp_replace text | regexp_replace text
--> a-bX | -a-😀- | -a--c- | baab\\x$1 | aa
SELECT regexp_replace('aaaa', 'a', 'x', 2), regexp_replace('aaaa', 'a', 'x', 2, 0), regexp_replace('aaaa', 'A', 'x', 1, 3, 'i'), regexp_replace('aaa', 'a', 'x', 9);
--> regexp_replace text | regexp_replace text | regexp_replace text | regexp_replace text
--> axaa | axxx | aaxa | aaa
SELECT regexp_replace('a', 'a', 'x', 'z');
--> ERROR 22023
SELECT regexp_split_to_array(' a  b ', '\s+'), regexp_split_to_array('a b', '\s*'), regexp_split_to_array('a😀', ''), regexp_split_to_array('', ',');
--> regexp_split_to_array _text | regexp_split_to_array _text | regexp_split_to_array _text | regexp_split_to_array _text
--> {"",a,b,""} | {a,b} | {a,😀} | {""}
SELECT * FROM regexp_split_to_table('b,a', ',') WITH ORDINALITY;
--> regexp_split_to_table text | ordinality int8
--> a | 2
--> b | 1
SELECT regexp_like('A', 'a', 'i'), regexp_count('abab', 'ab'), regexp_count('abab', 'AB', 2, 'i'), regexp_substr('a1b22', '\d+', 1, 2), regexp_substr('a1b22', '([a-z])(\d+)', 3, 1, '', 2), regexp_substr('a', 'a', 1, 1, '', 1);
--> regexp_like bool | regexp_count int4 | regexp_count int4 | regexp_substr text | regexp_substr text | regexp_substr text
--> t | 2 | 1 | 22 | 22 | a
SELECT regexp_count('a', 'a', 0);
--> ERROR 22023
