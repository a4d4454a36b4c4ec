-- Foreign keys and their actions.
CREATE TABLE p (id bigint PRIMARY KEY, code text UNIQUE);
--> CREATE TABLE
CREATE TABLE plain (id int PRIMARY KEY, p int REFERENCES p, code varchar(3) REFERENCES p (code));
--> CREATE TABLE
INSERT INTO p VALUES (0, 'o'), (1, 'a'), (2, 'b'), (3, 'c'), (4, NULL);
--> INSERT 0 5
INSERT INTO plain VALUES (1, 1, 'b'), (2, NULL, NULL);
--> INSERT 0 2
INSERT INTO plain VALUES (3, 9, NULL);
--> ERROR 23503
INSERT INTO plain VALUES (3, 1, 'z');
--> ERROR 23503
UPDATE plain SET p = 9;
--> ERROR 23503
DELETE FROM p WHERE id = 1;
--> ERROR 23503
DELETE FROM p WHERE id = 2;
--> ERROR 23503
UPDATE p SET id = 9 WHERE id = 1;
--> ERROR 23503
UPDATE p SET code = NULL WHERE id = 2;
--> ERROR 23503
UPDATE p SET id = id, code = code;
--> UPDATE 5
UPDATE p SET id = 5 WHERE id = 2;
--> UPDATE 1
DELETE FROM p WHERE id = 4;
--> DELETE 1
DROP TABLE p;
--> ERROR 2BP01
TRUNCATE p;
--> ERROR 0A000
ALTER TABLE p DROP CONSTRAINT p_code_key;
--> ERROR 2BP01
ALTER TABLE p DROP COLUMN code;
--> ERROR 2BP01
ALTER TABLE p DROP CONSTRAINT p_code_key CASCADE;
--> ALTER TABLE
INSERT INTO plain VALUES (3, 1, 'z');
--> INSERT 0 1
DROP TABLE plain;
--> DROP TABLE

CREATE TABLE cascading (id int PRIMARY KEY, p smallint REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE);
--> CREATE TABLE
CREATE INDEX ON cascading (p);
--> CREATE INDEX
CREATE TABLE deeper (c int REFERENCES cascading ON DELETE SET NULL, p int DEFAULT 0 REFERENCES p ON DELETE SET DEFAULT ON UPDATE SET NULL);
--> CREATE TABLE
INSERT INTO cascading VALUES (1, 1), (2, 1), (3, 3);
--> INSERT 0 3
INSERT INTO deeper VALUES (1, 1), (3, 5), (3, 3);
--> INSERT 0 3
UPDATE p SET id = 100000 WHERE id = 3;
--> ERROR 22003
UPDATE p SET id = 30 WHERE id = 3;
--> UPDATE 1
DELETE FROM p WHERE id = 1;
--> DELETE 1
SELECT * FROM cascading;
--> id int4 | p int2
--> 3 | 30
SELECT * FROM deeper;
--> c int4 | p int4
--> 3 | 5
--> 3 | NULL
--> NULL | 0
DELETE FROM p WHERE id = 0;
--> ERROR 23503
TRUNCATE p CASCADE;
--> TRUNCATE TABLE
SELECT count(*) FROM deeper;
--> count int8
--> 0
DROP TABLE p CASCADE;
--> DROP TABLE
INSERT INTO cascading VALUES (7, 7);
--> INSERT 0 1
DROP TABLE cascading, deeper;
--> DROP TABLE

-- A table that refers to itself is checked at the end of the statement.
CREATE TABLE tree (id int PRIMARY KEY, up int REFERENCES tree ON DELETE CASCADE ON UPDATE CASCADE);
--> CREATE TABLE
INSERT INTO tree VALUES (3, 2), (2, 1), (1, 1), (4, NULL), (5, 4);
--> INSERT 0 5
UPDATE tree SET id = id + 10;
--> UPDATE 5
SELECT * FROM tree;
--> id int4 | up int4
--> 11 | 11
--> 12 | 11
--> 13 | 12
--> 14 | NULL
--> 15 | 14
DELETE FROM tree WHERE id = 11;
--> DELETE 1
SELECT * FROM tree;
--> id int4 | up int4
--> 14 | NULL
--> 15 | 14
CREATE TABLE list (id int PRIMARY KEY, next int REFERENCES list);
--> CREATE TABLE
INSERT INTO list VALUES (1, 2), (2, 1);
--> INSERT 0 2
DELETE FROM list WHERE id = 1;
--> ERROR 23503
DELETE FROM list;
--> DELETE 2

-- NO ACTION accepts another parent with the same values; RESTRICT does not.
CREATE TABLE q (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO q VALUES (1), (2);
--> INSERT 0 2
CREATE TABLE r (q int REFERENCES q);
--> CREATE TABLE
INSERT INTO r VALUES (1);
--> INSERT 0 1
UPDATE q SET id = id - 1;
--> UPDATE 2
ALTER TABLE r DROP CONSTRAINT r_q_fkey, ADD FOREIGN KEY (q) REFERENCES q ON UPDATE RESTRICT;
--> ALTER TABLE
UPDATE q SET id = id - 1;
--> ERROR 23503

-- Several columns, in another order than that of the key.
CREATE TABLE pair (a int, b text, PRIMARY KEY (a, b));
--> CREATE TABLE
CREATE TABLE half (y text, x int, FOREIGN KEY (y, x) REFERENCES pair (b, a) ON UPDATE CASCADE, PRIMARY KEY (x, y));
--> CREATE TABLE
CREATE TABLE whole (x int, y text, FOREIGN KEY (x, y) REFERENCES pair MATCH FULL);
--> CREATE TABLE
INSERT INTO pair VALUES (1, 'a'), (1, 'b');
--> INSERT 0 2
INSERT INTO half VALUES ('a', 1);
--> INSERT 0 1
INSERT INTO half VALUES ('c', 1);
--> ERROR 23503
INSERT INTO whole VALUES (NULL, NULL), (1, 'b');
--> INSERT 0 2
INSERT INTO whole VALUES (1, NULL);
--> ERROR 23503
UPDATE pair SET a = 2 WHERE b = 'a';
--> UPDATE 1
SELECT * FROM half;
--> y text | x int4
--> a | 2

-- Existing rows are validated.
CREATE TABLE late (q int);
--> CREATE TABLE
INSERT INTO late VALUES (1), (7), (NULL);
--> INSERT 0 3
ALTER TABLE late ADD FOREIGN KEY (q) REFERENCES q;
--> ERROR 23503
INSERT INTO late VALUES (8);
--> INSERT 0 1
DELETE FROM late WHERE q > 1;
--> DELETE 2
ALTER TABLE late ADD FOREIGN KEY (q) REFERENCES q;
--> ALTER TABLE
INSERT INTO late VALUES (8);
--> ERROR 23503
ALTER TABLE late ADD COLUMN other int DEFAULT 8 REFERENCES q;
--> ERROR 23503
ALTER TABLE late ALTER q TYPE bigint;
--> ALTER TABLE
ALTER TABLE q RENAME TO renamed;
--> ALTER TABLE
INSERT INTO late VALUES (8);
--> ERROR 23503
SELECT * FROM late;
--> q int8
--> 1
--> NULL

CREATE TABLE bad (a int REFERENCES late);
--> ERROR 42704
CREATE TABLE bad (a int REFERENCES late (q));
--> ERROR 42830
CREATE TABLE bad (a int REFERENCES pair);
--> ERROR 42830
CREATE TABLE bad (a text REFERENCES renamed);
--> ERROR 42804
CREATE TABLE bad (a int REFERENCES renamed (none));
--> ERROR 42703
CREATE TABLE bad (a int REFERENCES none);
--> ERROR 42P01
