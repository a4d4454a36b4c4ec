CREATE TABLE t (a int, b text, n numeric(4,1), c char(3), v varchar(3), PRIMARY KEY (a, b));
--> CREATE TABLE
CREATE INDEX ON t (n);
--> CREATE INDEX
CREATE INDEX ON t (c);
--> CREATE INDEX
CREATE INDEX ON t (v, a);
--> CREATE INDEX
INSERT INTO t VALUES (1, 'a', 1.5, 'x', 'x'), (1, 'b', 2, 'y', 'x '), (1, 'c', NULL, NULL, NULL), (2, 'a', -1, 'x', 'x');
--> INSERT 0 4
SELECT b FROM t WHERE a = 1 AND b > 'a';
--> b text
--> b
--> c
SELECT b FROM t WHERE 1 = a AND 'b' >= b;
--> b text
--> a
--> b
SELECT a, b FROM t WHERE a IN (1, 2, 2, NULL) AND b IN ('a', 'c');
--> a int4 | b text
--> 1 | a
--> 1 | c
--> 2 | a
SELECT a, b FROM t WHERE a = ANY (ARRAY[2, 5000000000]);
--> a int4 | b text
--> 2 | a
SELECT a, b FROM t WHERE a = 2.0;
--> a int4 | b text
--> 2 | a
SELECT a, b FROM t WHERE a = 1 AND a = 2;
--> a int4 | b text
SELECT a, b FROM t WHERE a = 1 AND b > NULL;
--> a int4 | b text
SELECT a, b FROM t WHERE n IN (1.5, 1.50, 2);
--> a int4 | b text
--> 1 | a
--> 1 | b
SELECT a, b FROM t WHERE n > -1 AND n < 2;
--> a int4 | b text
--> 1 | a
SELECT a, b FROM t WHERE c = 'x    ';
--> a int4 | b text
--> 1 | a
--> 2 | a
SELECT a, b FROM t WHERE c = 'x '::text;
--> a int4 | b text
SELECT a, b FROM t WHERE v = 'x' AND a >= 2;
--> a int4 | b text
--> 2 | a
SELECT a, b FROM t WHERE v = 'x'::char(3);
--> a int4 | b text
--> 1 | a
--> 1 | b
--> 2 | a
SELECT t.a, t.b, u.a FROM t JOIN t u ON u.n = t.a;
--> a int4 | b text | a int4
--> 2 | a | 1
SELECT a, b FROM t WHERE a IN (SELECT n::int FROM t WHERE n > 1);
--> a int4 | b text
--> 2 | a
SELECT a, b FROM t WHERE (a, b) IN ((1, 'b'), (2, 'a'));
--> a int4 | b text
--> 1 | b
--> 2 | a
SELECT a, b FROM t WHERE a = 2 OR n = 2;
--> a int4 | b text
--> 1 | b
--> 2 | a
SELECT * FROM (SELECT a, count(*) FROM t GROUP BY a) q WHERE a = 1 AND count > 1;
--> a int4 | count int8
--> 1 | 3
SELECT * FROM (SELECT a FROM t UNION ALL SELECT n FROM t) q WHERE a = 2;
--> a numeric
--> 2
--> 2.0
