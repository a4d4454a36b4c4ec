CREATE TABLE a (id int PRIMARY KEY, n int, s text);
--> CREATE TABLE
CREATE TABLE b (id int PRIMARY KEY, a_id int, x numeric(5,1));
--> CREATE TABLE
INSERT INTO a VALUES (1, 10, 'one'), (2, 20, 'two'), (3, NULL, 'three'), (4, 20, NULL);
--> INSERT 0 4
INSERT INTO b VALUES (1, 1, 1.5), (2, 1, 2.5), (3, 2, NULL), (4, NULL, 4), (5, 9, 5);
--> INSERT 0 5
SELECT n, count(*), count(s), min(s) FROM a GROUP BY n;
--> n int4 | count int8 | count int8 | min text
--> 10 | 1 | 1 | one
--> 20 | 2 | 1 | two
--> NULL | 1 | 1 | three
SELECT count(*), sum(n), max(s) FROM a WHERE false;
--> count int8 | sum int8 | max text
--> 0 | NULL | NULL
SELECT n, count(*) FROM a WHERE false GROUP BY n;
--> n int4 | count int8
SELECT n / 10 + 1 AS k, count(*) FROM a GROUP BY n / 10 HAVING count(*) < 2;
--> k int4 | count int8
--> 2 | 1
--> NULL | 1
SELECT upper(s) AS u, count(*) FROM a GROUP BY u ORDER BY 1;
--> u text | count int8
--> ONE | 1
--> THREE | 1
--> TWO | 1
--> NULL | 1
SELECT id, s, count(*) FROM a GROUP BY 1;
--> id int4 | s text | count int8
--> 1 | one | 1
--> 2 | two | 1
--> 3 | three | 1
--> 4 | NULL | 1
SELECT 1 FROM a HAVING count(*) > 3;
--> ?column? int4
--> 1
SELECT count(DISTINCT n), array_agg(DISTINCT n), string_agg(s, ',' ORDER BY s DESC), sum(id) FILTER (WHERE n = 20) FROM a;
--> count int8 | array_agg _int4 | string_agg text | sum int8
--> 2 | {10,20,NULL} | two,three,one | 6
SELECT n FROM a GROUP BY n ORDER BY sum(id) DESC;
--> n int4
--> 20
--> NULL
--> 10
SELECT unnest(ARRAY[n, 10]) AS v, count(*) FROM a GROUP BY v;
--> v int4 | count int8
--> 10 | 5
--> 20 | 2
--> NULL | 1
SELECT n, generate_series(1, count(*)) FROM a GROUP BY n;
--> n int4 | generate_series int8
--> 10 | 1
--> 20 | 1
--> 20 | 2
--> NULL | 1
SELECT generate_series(1, 3), generate_series(1, 2);
--> generate_series int4 | generate_series int4
--> 1 | 1
--> 2 | 2
--> 3 | NULL
SELECT generate_series(1, generate_series(1, 2));
--> generate_series int4
--> 1
--> 1
--> 2
SELECT s FROM a GROUP BY n;
--> ERROR 42803
SELECT n FROM a GROUP BY n ORDER BY s;
--> ERROR 42803
SELECT n FROM a WHERE count(*) > 1;
--> ERROR 42803
SELECT sum(count(*)) FROM a;
--> ERROR 42803
SELECT count(*) FROM a GROUP BY 1;
--> ERROR 42803
SELECT n FROM a GROUP BY 2;
--> ERROR 42P10
SELECT n FROM a WHERE generate_series(1, 2) = 1;
--> ERROR 0A000
SELECT DISTINCT n FROM a ORDER BY n DESC;
--> n int4
--> NULL
--> 20
--> 10
SELECT DISTINCT n FROM a ORDER BY id;
--> ERROR 42P10
SELECT DISTINCT '{}'::json;
--> ERROR 42883
SELECT DISTINCT ON (n) n, id FROM a ORDER BY n, id DESC;
--> n int4 | id int4
--> 10 | 1
--> 20 | 4
--> NULL | 3
SELECT DISTINCT ON (n) id FROM a ORDER BY id;
--> ERROR 42P10
SELECT id FROM a ORDER BY n NULLS FIRST, -id LIMIT 2 OFFSET 1;
--> id int4
--> 1
--> 4
SELECT -id AS id FROM a ORDER BY id LIMIT ALL;
--> id int4
--> -4
--> -3
--> -2
--> -1
SELECT g FROM generate_series(1, 5000) g ORDER BY g % 7 DESC, g LIMIT 2 OFFSET 1;
--> g int4
--> 13
--> 20
SELECT id FROM a LIMIT -1;
--> ERROR 2201W
SELECT id FROM a OFFSET -1;
--> ERROR 2201X
SELECT id FROM a LIMIT id;
--> ERROR 42P10
SELECT id AS k, n AS k FROM a ORDER BY k;
--> ERROR 42702
