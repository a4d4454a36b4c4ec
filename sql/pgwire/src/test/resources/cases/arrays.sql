SELECT ARRAY[1] || 2, 0 || ARRAY[1], ARRAY[1] || ARRAY[2.5], ARRAY[1] || '{2}', ARRAY[1] || NULL, ARRAY[1] || NULL::int, NULL::int[] || NULL::int[], NULL::int[] || 1, ARRAY['a'] || 'b'::varchar;
--> ?column? _int4 | ?column? _int4 | ?column? _numeric | ?column? _int4 | ?column? _int4 | ?column? _int4 | ?column? _int4 | ?column? _int4 | ?column? _text
--> {1,2} | {0,1} | {1,2.5} | {1,2} | {1} | {1,NULL} | NULL | {1} | {a,b}
SELECT ARRAY['a'] || 'b';
--> ERROR 22P02
SELECT array_append('[0:0]={1}'::int[], 2), array_prepend(0, '[5:5]={1}'::int[]), array_cat('{}'::int[], '[3:3]={1}'), array_cat('[3:3]={1}'::int[], '{2}'), array_append(NULL, 1);
--> array_append _int4 | array_prepend _int4 | array_cat _int4 | array_cat _int4 | array_append _int4
--> [0:1]={1,2} | [5:6]={0,1} | [3:3]={1} | [3:4]={1,2} | {1}
SELECT a, cardinality(a), array_length(a, 1), array_length(a, 2), array_lower(a, 1), array_upper(a, 1), array_ndims(a), array_dims(a) FROM (VALUES ('{}'::int[]), ('[0:1]={7,NULL}'), (NULL)) v(a);
--> a _int4 | cardinality int4 | array_length int4 | array_length int4 | array_lower int4 | array_upper int4 | array_ndims int4 | array_dims text
--> NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL
--> [0:1]={7,NULL} | 2 | 2 | NULL | 0 | 1 | 1 | [0:1]
--> {} | 0 | NULL | NULL | NULL | NULL | NULL | NULL
SELECT array_position(a, 2), array_position(a, NULL), array_position(a, 2, 2), array_position(a, 9), array_positions(a, 2), array_remove(a, 2), array_remove(a, NULL), array_replace(a, NULL, 0) FROM (VALUES ('[0:3]={1,2,NULL,2}'::int[]), ('{}'), (NULL)) v(a);
--> array_position int4 | array_position int4 | array_position int4 | array_position int4 | array_positions _int4 | array_remove _int4 | array_remove _int4 | array_replace _int4
--> 1 | 2 | 3 | NULL | {1,3} | [0:1]={1,NULL} | [0:2]={1,2,2} | [0:3]={1,2,0,2}
--> NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL
--> NULL | NULL | NULL | NULL | {} | {} | {} | {}
SELECT array_position(ARRAY[1], 1, NULL);
--> ERROR 22004
SELECT array_position(ARRAY['1'::json], '1');
--> ERROR 42883
SELECT a, b, a @> b, a <@ b, a && b FROM (VALUES ('{1,2}'::numeric[], '{2.0,2}'::numeric[]), ('{1}', '{}'), ('{NULL}', '{NULL}'), ('{1,NULL}', '{1}')) v(a, b);
--> a _numeric | b _numeric | ?column? bool | ?column? bool | ?column? bool
--> {1,2} | {2.0,2} | t | f | t
--> {1,NULL} | {1} | t | f | t
--> {1} | {} | t | f | f
--> {NULL} | {NULL} | f | f | f
SELECT ARRAY[1] @> ARRAY[1::int8];
--> ERROR 42883
SELECT array_to_string(ARRAY[1, NULL, 2], ','), array_to_string(ARRAY[true, NULL], ',', '*'), array_to_string(ARRAY[1, NULL], ',', NULL), array_to_string('{}'::int[], ','), array_to_string(ARRAY[1], NULL, '');
--> array_to_string text | array_to_string text | array_to_string text | array_to_string text | array_to_string text
--> 1,2 | t,* | 1 | '' | NULL
SELECT * FROM unnest(ARRAY['b', NULL, 'a']) WITH ORDINALITY;
--> unnest text | ordinality int8
--> NULL | 2
--> a | 3
--> b | 1
SELECT length(array_replace(string_to_array(repeat('a', 50), NULL), 'a', repeat('b', 1000000))::text);
--> length int4
--> 50000051
--! ERROR 54000
SELECT unnest(NULL::int[]);
--> unnest int4
SELECT unnest('{1}');
--> ERROR 42725
SELECT ARRAY(SELECT generate_subscripts('[2:4]={1,2,3}'::int[], 1, true)), ARRAY(SELECT generate_subscripts(ARRAY[1], 2));
--> array _int4 | array _int4
--> {4,3,2} | {}
SELECT array_upper('1 2'::int2vector, 1), array_to_string('1 2'::oidvector, ','), array_position('4 5'::int2vector, 5::int2), generate_subscripts('4 5'::int2vector, 1);
--> array_upper int4 | array_to_string text | array_position int4 | generate_subscripts int4
--> 1 | 1,2 | 1 | 0
--> 1 | 1,2 | 1 | 1
