CREATE TABLE account (id int PRIMARY KEY, name text);
--> CREATE TABLE
CREATE TABLE event (id bigserial PRIMARY KEY, account int, at int, mail varchar(20), is_open bool, score int, note text);
--> CREATE TABLE
CREATE TABLE pair (a text, b uuid, PRIMARY KEY (a, b));
--> CREATE TABLE
CREATE INDEX ON event (at);
--> CREATE INDEX
CREATE INDEX ON event (account, at);
--> CREATE INDEX
CREATE UNIQUE INDEX ON event (mail);
--> CREATE INDEX
CREATE INDEX ON event (upper(mail));
--> CREATE INDEX
CREATE INDEX ON event (is_open);
--> CREATE INDEX
CREATE INDEX ON event (score DESC) INCLUDE (note);
--> CREATE INDEX
CREATE INDEX ON event (note) WHERE score < 0;
--> CREATE INDEX
INSERT INTO account SELECT g, 'a' || g FROM generate_series(0, 2) g;
--> INSERT 0 3
INSERT INTO event SELECT g, g % 3, nullif(g / 4, 9), CASE WHEN g > 3 THEN 'u' || g + 10000 END, g % 40 = 0, g / 2 - 3, 'n' || g FROM generate_series(1, 150) g;
--> INSERT 0 150
INSERT INTO pair SELECT 'k' || g % 2, md5(g::text)::uuid FROM generate_series(1, 150) g;
--> INSERT 0 150
PREPARE page(int, int, int, int, int) AS SELECT id FROM event WHERE account > $1 OR (account = $2 AND at > $3) ORDER BY account, at, id LIMIT $4 OFFSET $5;
--> PREPARE
PREPARE search(varchar) AS SELECT count(*) FROM event WHERE mail LIKE $1;
--> PREPARE
SELECT id FROM event ORDER BY id DESC LIMIT 3 OFFSET 2;
--> id int8
--> 148
--> 147
--> 146
SELECT id FROM event WHERE id > 7 AND id <= 10 ORDER BY note;
--> id int8
--> 10
--> 8
--> 9
SELECT id FROM event WHERE id BETWEEN 2 AND 3 OR id BETWEEN 1400 AND 1401 ORDER BY note;
--> id int8
--> 2
--> 3
SELECT id FROM event WHERE id > 9223372036854775807;
--> id int8
SELECT id FROM event WHERE 1 = 1 AND id % 5 = 0 ORDER BY id LIMIT 3;
--> id int8
--> 5
--> 10
--> 15
SELECT k FROM (SELECT id AS k, note FROM event) q ORDER BY k LIMIT 2;
--> k int8
--> 1
--> 2
SELECT id FROM (SELECT * FROM event ORDER BY id DESC) q LIMIT 2;
--> id int8
--> 149
--> 150
SELECT id FROM event ORDER BY at DESC, id DESC LIMIT 6;
--> id int8
--> 39
--> 38
--> 37
--> 36
--> 150
--> 149
SELECT id FROM event ORDER BY at DESC NULLS LAST, note LIMIT 3;
--> id int8
--> 148
--> 149
--> 150
SELECT id FROM event ORDER BY at NULLS FIRST, id LIMIT 6;
--> id int8
--> 36
--> 37
--> 38
--> 39
--> 1
--> 2
SELECT id FROM event ORDER BY score DESC, id DESC LIMIT 4;
--> id int8
--> 150
--> 149
--> 148
--> 147
SELECT id FROM event WHERE account = 1 ORDER BY at DESC, id LIMIT 3;
--> id int8
--> 37
--> 148
--> 145
SELECT id FROM event WHERE account = 1 ORDER BY id DESC LIMIT 3;
--> id int8
--> 148
--> 145
--> 142
SELECT id FROM event WHERE account IN (1, 2) AND at > 20 ORDER BY at, id LIMIT 4;
--> id int8
--> 85
--> 86
--> 88
--> 89
SELECT id FROM event WHERE at = 1 ORDER BY mail DESC LIMIT 2;
--> id int8
--> 7
--> 6
SELECT id FROM event WHERE (account, at) > (1, 7) ORDER BY account, at, id LIMIT 3;
--> id int8
--> 34
--> 40
--> 43
SELECT id FROM event WHERE account < 1 OR (account = 1 AND at < 1) ORDER BY account DESC, at DESC, id LIMIT 3;
--> id int8
--> 1
--> 36
--> 39
SELECT id FROM event WHERE (at, id) < (20, 82) ORDER BY at DESC, id DESC LIMIT 3;
--> id int8
--> 81
--> 80
--> 79
SELECT id FROM event WHERE NOT is_open ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED;
--> id int8
--> 1
--> 2
SELECT e.id, name FROM account a JOIN event e ON a.id = e.account ORDER BY e.id DESC LIMIT 3;
--> id int8 | name text
--> 150 | a0
--> 149 | a2
--> 148 | a1
SELECT e.id, name FROM event e LEFT JOIN account a ON a.id = e.account ORDER BY at, e.id LIMIT 3;
--> id int8 | name text
--> 1 | a1
--> 2 | a2
--> 3 | a0
SELECT (SELECT max(at) FROM event WHERE account = a.id) FROM account a ORDER BY name;
--> max int4
--> 37
--> 37
--> 37
SELECT (SELECT id FROM event WHERE id > a.id ORDER BY id LIMIT 1) FROM account a ORDER BY name;
--> id int8
--> 1
--> 2
--> 3
SELECT min(id), max(id), min(at), max(at), max(mail), min(score) FROM event;
--> min int8 | max int8 | min int4 | max int4 | max text | min int4
--> 1 | 150 | 0 | 37 | u10150 | -3
SELECT min(at), max(at) FROM event WHERE account = 7;
--> min int4 | max int4
--> NULL | NULL
SELECT count(*) FROM event WHERE mail LIKE 'u1012%';
--> count int8
--> 10
SELECT id FROM event WHERE mail LIKE 'u\1012_' ORDER BY mail DESC LIMIT 2;
--> id int8
--> 129
--> 128
SELECT count(*) FROM event WHERE mail IS NULL;
--> count int8
--> 3
SELECT count(*) FROM event WHERE is_open;
--> count int8
--> 3
SELECT count(*) FROM event WHERE is_open IS TRUE;
--> count int8
--> 3
SELECT count(*) FROM event WHERE mail = 'u10007' OR id = 7 OR at = 1 OR at IS NULL;
--> count int8
--> 8
SELECT id FROM event WHERE upper(mail) = 'U10007';
--> id int8
--> 7
SELECT e.id FROM account a LEFT JOIN event e ON upper(mail) = 'U1001' || a.id ORDER BY name;
--> id int8
--> 10
--> 11
--> 12
SELECT note FROM event WHERE score < -1 ORDER BY note DESC LIMIT 2;
--> note text
--> n3
--> n2
SELECT b FROM pair ORDER BY a DESC, b DESC LIMIT 2;
--> b uuid
--> fe9fc289-c3ff-0af1-42b6-d3bead98a923
--> fc490ca4-5c00-b124-9bbe-3554a4fdf6fb
SELECT b FROM pair WHERE (a, b) > ('k0', 'ffffffff-ffff-ffff-ffff-ffffffffffff') ORDER BY a, b LIMIT 2;
--> b uuid
--> 02e74f10-e032-7ad8-68d1-38f2b4fdd6f0
--> 03afdbd6-6e79-29b1-25f8-597834fa83a4
SELECT b FROM pair WHERE a = 'k1' AND b <= md5('1')::uuid ORDER BY b DESC LIMIT 2;
--> b uuid
--> c4ca4238-a0b9-2382-0dcc-509a6f75849b
--> c16a5320-fa47-5530-d958-3c34fd356ef5
EXECUTE page(1, 1, 20, 2, 1);
--> id int8
--> 88
--> 91
EXECUTE page(2, 1, NULL, 2, NULL);
--> id int8
EXECUTE search('u1012%');
--> count int8
--> 10
WITH u AS (UPDATE event SET note = 'x' WHERE id BETWEEN 5 AND 9 RETURNING id) SELECT sum(id) FROM u;
--> sum numeric
--> 35
WITH d AS (DELETE FROM event WHERE id < 4 RETURNING id) SELECT sum(id) FROM d;
--> sum numeric
--> 6
EXECUTE search('%7');
--> count int8
--> 15
EXECUTE search(NULL);
--> count int8
--> 0
SELECT id FROM event WHERE mail > repeat('u1', 3000) OR mail < 'u10006' ORDER BY mail LIMIT 1;
--> id int8
--> 4
SELECT id FROM event WHERE mail < repeat('u', 5000) ORDER BY mail DESC LIMIT 1;
--> id int8
--> 150
SELECT max(a) FROM pair WHERE a < 'k0' || repeat('u', 5000);
--> max text
--> k0
