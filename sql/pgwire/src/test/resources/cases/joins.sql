CREATE TABLE a (id int PRIMARY KEY, n int, s text);
--> CREATE TABLE
CREATE TABLE b (id int PRIMARY KEY, a_id int, x numeric(5,1));
--> CREATE TABLE
INSERT INTO a VALUES (1, 10, 'one'), (2, 20, 'two'), (3, NULL, 'three'), (4, 20, NULL);
--> INSERT 0 4
INSERT INTO b VALUES (1, 1, 1.5), (2, 1, 2.5), (3, 2, NULL), (4, NULL, 4), (5, 9, 5);
--> INSERT 0 5
SELECT a.id, b.id FROM a JOIN b ON b.a_id = a.id;
--> id int4 | id int4
--> 1 | 1
--> 1 | 2
--> 2 | 3
SELECT a.id, b.id FROM a, b WHERE a.n > 10 AND b.x > 4;
--> id int4 | id int4
--> 2 | 5
--> 4 | 5
SELECT a.id, b.id FROM a JOIN b ON a.id < b.a_id;
--> id int4 | id int4
--> 1 | 3
--> 1 | 5
--> 2 | 5
--> 3 | 5
--> 4 | 5
SELECT a.id, b.id FROM a LEFT JOIN b ON b.a_id = a.id AND b.x > 2;
--> id int4 | id int4
--> 1 | 2
--> 2 | NULL
--> 3 | NULL
--> 4 | NULL
SELECT a.id, b.id FROM a LEFT JOIN b ON b.a_id = a.id AND a.n = 20;
--> id int4 | id int4
--> 1 | NULL
--> 2 | 3
--> 3 | NULL
--> 4 | NULL
SELECT a.id FROM a LEFT JOIN b ON b.a_id = a.id WHERE b.id IS NULL;
--> id int4
--> 3
--> 4
SELECT a.id, b.id FROM a RIGHT JOIN b ON b.a_id = a.id;
--> id int4 | id int4
--> 1 | 1
--> 1 | 2
--> 2 | 3
--> NULL | 4
--> NULL | 5
SELECT a.id, b.id FROM a FULL JOIN b ON b.a_id = a.id;
--> id int4 | id int4
--> 1 | 1
--> 1 | 2
--> 2 | 3
--> 3 | NULL
--> 4 | NULL
--> NULL | 4
--> NULL | 5
SELECT a.id, b.id FROM a FULL JOIN b ON b.a_id = a.id AND b.x > 2 WHERE coalesce(a.id, b.id) < 3;
--> id int4 | id int4
--> 1 | 2
--> 2 | NULL
--> NULL | 1
SELECT * FROM a JOIN b USING (id);
--> id int4 | n int4 | s text | a_id int4 | x numeric(5,1)
--> 1 | 10 | one | 1 | 1.5
--> 2 | 20 | two | 1 | 2.5
--> 3 | NULL | three | 2 | NULL
--> 4 | 20 | NULL | NULL | 4.0
SELECT id, n, x FROM a NATURAL FULL JOIN b;
--> id int4 | n int4 | x numeric(5,1)
--> 1 | 10 | 1.5
--> 2 | 20 | 2.5
--> 3 | NULL | NULL
--> 4 | 20 | 4.0
--> 5 | NULL | 5.0
SELECT id FROM a RIGHT JOIN b USING (id);
--> id int4
--> 1
--> 2
--> 3
--> 4
--> 5
SELECT j.id, j.s FROM (a JOIN b USING (id)) AS j WHERE j.x > 2;
--> id int4 | s text
--> 2 | two
--> 4 | NULL
SELECT a.id, b.id, c.id FROM a LEFT JOIN (b JOIN a c ON c.id = b.id) ON b.a_id = a.id;
--> id int4 | id int4 | id int4
--> 1 | 1 | 1
--> 1 | 2 | 2
--> 2 | 3 | 3
--> 3 | NULL | NULL
--> 4 | NULL | NULL
SELECT a.id, b.id, c.id FROM a LEFT JOIN b ON b.a_id = a.id JOIN a c ON c.n = a.n;
--> id int4 | id int4 | id int4
--> 1 | 1 | 1
--> 1 | 2 | 1
--> 2 | 3 | 2
--> 2 | 3 | 4
--> 4 | NULL | 2
--> 4 | NULL | 4
-- Constants and whole rows of the outer side become null.
SELECT a.id, q.k, q FROM a LEFT JOIN (SELECT a_id, 7 AS k FROM b WHERE id > 1) q ON q.a_id = a.id;
--> id int4 | k int4 | q record
--> 1 | 7 | (1,7)
--> 2 | 7 | (2,7)
--> 3 | NULL | NULL
--> 4 | NULL | NULL
SELECT a.id, json_agg(b ORDER BY b.id) FROM a LEFT JOIN b ON b.a_id = a.id WHERE a.id > 1 GROUP BY a.id;
--> id int4 | json_agg json
--> 2 | [{"id":3,"a_id":2,"x":null}]
--> 3 | [null]
--> 4 | [null]
SELECT a.id, l.* FROM a LEFT JOIN LATERAL (SELECT a.n, x FROM b WHERE a_id = a.id ORDER BY x DESC LIMIT 1) l ON true;
--> id int4 | n int4 | x numeric(5,1)
--> 1 | 10 | 2.5
--> 2 | 20 | NULL
--> 3 | NULL | NULL
--> 4 | NULL | NULL
SELECT a.id, g FROM a, generate_series(3, a.id) g;
--> id int4 | g int4
--> 3 | 3
--> 4 | 3
--> 4 | 4
SELECT * FROM unnest(ARRAY['a', 'b'], ARRAY[1]) WITH ORDINALITY AS u (s, n);
--> s text | n int4 | ordinality int8
--> a | 1 | 1
--> b | NULL | 2
SELECT * FROM jsonb_each_text('{"k": 1}'), jsonb_array_elements('[2]') e, lower('X');
--> key text | value text | value jsonb | lower text
--> k | 1 | 2 | x
SELECT id FROM a, b;
--> ERROR 42702
SELECT a.id FROM a, a;
--> ERROR 42712
SELECT a.id FROM a x;
--> ERROR 42P01
SELECT 1 FROM a, (SELECT a.id) q;
--> ERROR 42P01
SELECT 1 FROM a JOIN b USING (s);
--> ERROR 42703
SELECT 1 FROM a RIGHT JOIN LATERAL (SELECT a.id) q ON true;
--> ERROR 42P10
SELECT * FROM a x (i, j, k, l);
--> ERROR 42P10
SELECT * FROM nowhere;
--> ERROR 42P01
