SELECT 1, 2147483648, 9223372036854775808, -2147483648, 1.50, 'a', true, NULL;
--> ?column? int4 | ?column? int8 | ?column? numeric | ?column? int4 | ?column? numeric | ?column? text | ?column? bool | ?column? text
--> 1 | 2147483648 | 9223372036854775808 | -2147483648 | 1.50 | a | t | NULL
SELECT 1::text, (SELECT 2 AS two)::text, CASE WHEN true THEN 1 END, ARRAY[1], ROW(1, 'a'), EXISTS (SELECT), coalesce(1), date '2026-01-02', date(timestamp '2026-01-02 03:04');
--> text text | two text | case int4 | array _int4 | row record | exists bool | coalesce int4 | date date | date date
--> 1 | 2 | 1 | {1} | (1,a) | t | 1 | 2026-01-02 | 2026-01-02
SELECT NULL AND false, NULL AND true, NULL OR true, NOT NULL, NULL IS TRUE, NULL IS NOT FALSE, NULL IS UNKNOWN;
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> f | NULL | t | NULL | f | t | t
SELECT 1 IN (1, NULL), 2 IN (1, NULL), 2 NOT IN (1, NULL), 2 NOT IN (1, 3), 1.0 IN (1, 2), '1' IN (1, 2);
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | NULL | NULL | t | t | t
SELECT 1 = ANY ('{1,2}'), 1 < ALL (ARRAY[2, NULL]), NULL::int = ALL ('{}'), 1 = ANY (NULL::int[]), 'ab' LIKE ANY (ARRAY['x', 'a%']);
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | NULL | t | NULL | t
SELECT NULL IS DISTINCT FROM NULL, 1 IS DISTINCT FROM 1.0, (1, NULL) IS NOT DISTINCT FROM (1, NULL);
--> ?column? bool | ?column? bool | ?column? bool
--> f | f | t
SELECT (1, 2) < (1, 3), (1, NULL) < (2, 1), (NULL, 1) < (1, 2), (1, 2) <> (NULL, 3), (1, 'a') IN ((2, 'b'), (1, 'a'));
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | t | NULL | t | t
SELECT ROW(NULL, NULL) IS NULL, ROW(1, NULL) IS NULL, ROW(1, NULL) IS NOT NULL, (ROW(1, 2)).f2;
--> ?column? bool | ?column? bool | ?column? bool | f2 int4
--> t | f | f | 2
SELECT CASE 2 WHEN 1 THEN 'a' WHEN 2 THEN 'b' END, CASE WHEN false THEN 1 ELSE 2.5 END;
--> case text | case numeric
--> b | 2.5
-- The operand of CASE is evaluated once.
SELECT count(CASE random() < 0.5 WHEN true THEN 1 WHEN false THEN 1 END) FROM generate_series(1, 100);
--> count int8
--> 100
SELECT nullif(1, 1), nullif(1, 2::int8), nullif(1, 2.0), greatest(1, NULL, 2.5), least('b', 'a'), coalesce(NULL, 1, 2.0), pg_typeof(1.0);
--> nullif int4 | nullif int4 | nullif numeric | greatest numeric | least text | coalesce numeric | pg_typeof regtype
--> NULL | 1 | 1 | 2.5 | a | 1 | numeric
SELECT v[2], v[9], v[2:], v[:1], v[3:2], v[NULL], ('{"a": [5]}'::jsonb)['a'][0] FROM (SELECT ARRAY[1, 2, 3] AS v) q;
--> v int4 | v int4 | v _int4 | v _int4 | v _int4 | v int4 | jsonb jsonb
--> 2 | NULL | {2,3} | {1} | {} | NULL | 5
SELECT ARRAY[]::int[], ARRAY['1', '2']::int[], 'abc'::varchar(2), 'a' COLLATE "C" < 'B';
--> array _int4 | array _int4 | varchar character varying(2) | ?column? bool
--> {} | {1,2} | ab | f
SELECT ARRAY[];
--> ERROR 42P18
SELECT ARRAY[[1], [2]];
--> array _int4
--> {{1},{2}}
--! ERROR 0A000
SELECT 1 WHERE 1;
--> ERROR 42804
SELECT 1 WHERE 'x';
--> ERROR 22P02
SELECT CASE WHEN true THEN 1 ELSE true END;
--> ERROR 42804
SELECT (1, 2) = (1, 2, 3);
--> ERROR 42601
SELECT 1 IN (true, false);
--> ERROR 42883
SELECT true::date;
--> ERROR 42846
SELECT 1::nothing;
--> ERROR 42704
SELECT nothing;
--> ERROR 42703
SELECT nothing(1);
--> ERROR 42883
SELECT $1;
--> ERROR 42P02
SELECT *;
--> ERROR 42601
SELECT DEFAULT;
--> ERROR 42601
