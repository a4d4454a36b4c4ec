-- A char refers to a varchar without its padding.
CREATE TABLE shelves (code varchar(8) PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE jars (id int PRIMARY KEY, shelf char(3) REFERENCES shelves ON UPDATE CASCADE);
--> CREATE TABLE
CREATE INDEX ON jars (shelf);
--> CREATE INDEX
INSERT INTO shelves VALUES ('a'), ('a '), ('bb '), ('c');
--> INSERT 0 4
INSERT INTO jars VALUES (1, 'a'), (2, 'c');
--> INSERT 0 2
INSERT INTO jars VALUES (3, 'bb');
--> ERROR 23503
INSERT INTO jars SELECT n, 'bb' FROM generate_series(10, 3000) n;
--> ERROR 23503
DELETE FROM shelves WHERE code = 'a';
--> ERROR 23503
UPDATE shelves SET code = 'd' WHERE code = 'c';
--> UPDATE 1
SELECT id, shelf FROM jars ORDER BY id;
--> id int4 | shelf character(3)
--> 1 | 'a  '
--> 2 | 'd  '
-- A varchar refers to a char with any spaces at its end.
CREATE TABLE racks (code char(4) PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE tins (id int PRIMARY KEY, rack varchar(6) REFERENCES racks ON DELETE CASCADE);
--> CREATE TABLE
CREATE INDEX ON tins (rack);
--> CREATE INDEX
INSERT INTO racks VALUES ('a'), ('b'), ('c');
--> INSERT 0 3
INSERT INTO tins VALUES (1, 'a'), (2, 'a '), (3, 'a     '), (4, 'b '), (5, 'c');
--> INSERT 0 5
INSERT INTO tins VALUES (6, 'd');
--> ERROR 23503
DELETE FROM racks WHERE code = 'a';
--> DELETE 1
UPDATE racks SET code = 'e' WHERE code = 'b';
--> ERROR 23503
SELECT id FROM tins ORDER BY id;
--> id int4
--> 4
--> 5
-- A new type for a column of a foreign key checks the key again.
ALTER TABLE racks ALTER code TYPE varchar(12);
--> ERROR 23503
DELETE FROM tins WHERE id = 4;
--> DELETE 1
ALTER TABLE racks ALTER code TYPE varchar(12);
--> ALTER TABLE
ALTER TABLE tins ALTER rack TYPE text USING rack || 'x';
--> ERROR 23503
ALTER TABLE tins ALTER rack TYPE int USING length(rack);
--> ERROR 42804
ALTER TABLE tins ALTER rack TYPE char(5);
--> ALTER TABLE
INSERT INTO tins VALUES (7, 'z');
--> ERROR 23503
SELECT convalidated, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'tins'::regclass AND contype = 'f';
--> convalidated bool | pg_get_constraintdef text
--> t | FOREIGN KEY (rack) REFERENCES racks(code) ON DELETE CASCADE
DELETE FROM racks;
--> DELETE 2
SELECT count(*) FROM tins;
--> count int8
--> 0
CREATE TABLE nodes (id int PRIMARY KEY, parent int REFERENCES nodes);
--> CREATE TABLE
INSERT INTO nodes VALUES (1, NULL), (2, 1);
--> INSERT 0 2
ALTER TABLE nodes ALTER id TYPE text;
--> ERROR 42804
ALTER TABLE nodes ALTER id TYPE text, ALTER parent TYPE text;
--> ALTER TABLE
DELETE FROM nodes WHERE id = '1';
--> ERROR 23503
BEGIN;
--> BEGIN
CREATE TABLE leaves (node text REFERENCES nodes);
--> CREATE TABLE
INSERT INTO leaves VALUES ('2');
--> INSERT 0 1
ALTER TABLE leaves ALTER node TYPE varchar USING node || '0';
--> ERROR 23503
ROLLBACK;
--> ROLLBACK
