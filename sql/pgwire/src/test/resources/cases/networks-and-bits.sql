CREATE TABLE hosts (ip inet PRIMARY KEY, net cidr, mac macaddr UNIQUE, others inet[] DEFAULT '{::1}');
--> CREATE TABLE
CREATE INDEX ON hosts (net);
--> CREATE INDEX
INSERT INTO hosts VALUES ('10.0.0.9', '10/8', '0800.2B01.0203'), ('10.0.0.10', '10.0.0.10', NULL), ('10.9.0.1/8', NULL, NULL), ('::FFFF:1.2.3.4', '2001:db8::/32', NULL), ('9.0.0.0', '10.1/16', NULL);
--> INSERT 0 5
INSERT INTO hosts VALUES ('10.0.0.9/32');
--> ERROR 23505
INSERT INTO hosts VALUES ('1.1.1.1', '1.1.1.1/8');
--> ERROR 22P02
INSERT INTO hosts VALUES ('example.org');
--> ERROR 22P02
SELECT *, ip::text, host(ip) FROM hosts ORDER BY hosts.ip;
--> ip inet | net cidr | mac macaddr | others _inet | ip text | host text
--> 9.0.0.0 | 10.1.0.0/16 | NULL | {::1} | 9.0.0.0/32 | 9.0.0.0
--> 10.9.0.1/8 | NULL | NULL | {::1} | 10.9.0.1/8 | 10.9.0.1
--> 10.0.0.9 | 10.0.0.0/8 | 08:00:2b:01:02:03 | {::1} | 10.0.0.9/32 | 10.0.0.9
--> 10.0.0.10 | 10.0.0.10/32 | NULL | {::1} | 10.0.0.10/32 | 10.0.0.10
--> ::ffff:1.2.3.4 | 2001:db8::/32 | NULL | {::1} | ::ffff:1.2.3.4/128 | ::ffff:1.2.3.4
SELECT ip FROM hosts WHERE ip > '10.0.0.9' ORDER BY ip LIMIT 2;
--> ip inet
--> 10.0.0.10
--> ::ffff:1.2.3.4
SELECT ip FROM hosts WHERE net = '10.0.0.0/8' OR mac = '08-00-2b-01-02-03';
--> ip inet
--> 10.0.0.9
SELECT ip FROM hosts WHERE net = '10.0.0.1/8';
--> ip inet
SELECT min(ip), count(DISTINCT net) FROM hosts WHERE ip <<= net AND '::1' = ANY (others);
--> min inet | count int8
--> 10.0.0.9 | 2
SELECT to_json(h) FROM hosts h WHERE mac IS NOT NULL;
--> to_json json
--> {"ip":"10.0.0.9","net":"10.0.0.0/8","mac":"08:00:2b:01:02:03","others":["::1"]}
CREATE TABLE masks (id int PRIMARY KEY, states bit(8) DEFAULT B'11110101', flag bit, rest varbit(4));
--> CREATE TABLE
CREATE UNIQUE INDEX ON masks (rest) WHERE get_bit(states, 7) = 1;
--> CREATE INDEX
INSERT INTO masks VALUES (1, DEFAULT, '1', '10'), (2, X'f0', B'0', '10'), (3, 5::bit(8), NULL, '');
--> INSERT 0 3
INSERT INTO masks VALUES (4, DEFAULT, '1', '10');
--> ERROR 23505
INSERT INTO masks VALUES (4, '1');
--> ERROR 22026
INSERT INTO masks VALUES (4, NULL, NULL, '10101');
--> ERROR 22001
SELECT *, states::int AS n, states & B'00001111' AS low, flag || rest AS joined FROM masks WHERE states > '0' ORDER BY states;
--> id int4 | states bit(8) | flag bit(1) | rest bit varying(4) | n int4 | low bit | joined varbit
--> 3 | 00000101 | NULL | '' | 5 | 00000101 | NULL
--> 2 | 11110000 | 0 | 10 | 240 | 00000000 | 010
--> 1 | 11110101 | 1 | 10 | 245 | 00000101 | 110
SELECT ('x' || md5('a'))::bit(64)::bigint, (-2)::bit(4), B'1'::bit(3), B'101'::varbit(2), X'ffffffff'::int;
--> int8 int8 | bit bit(4) | bit bit(3) | varbit bit varying(2) | int4 int4
--> 919145239626757800 | 1110 | 100 | 10 | -1
SELECT B'12';
--> ERROR 22P02
SELECT B'1';
--> ?column? bit
--> 1
SELECT data_type, character_maximum_length, column_default FROM information_schema.columns WHERE table_name = 'masks' ORDER BY ordinal_position;
--> data_type varchar | character_maximum_length int4 | column_default varchar
--> integer | NULL | NULL
--> bit | 8 | '11110101'::"bit"
--> bit | 1 | NULL
--> bit varying | 4 | NULL
