DROP EXTENSION IF EXISTS hstore;
--> DROP EXTENSION
DROP EXTENSION citext;
--> ERROR 42704
CREATE EXTENSION IF NOT EXISTS plpgsql WITH SCHEMA pg_catalog;
--> CREATE EXTENSION
COMMENT ON EXTENSION plpgsql IS 'PL/pgSQL procedural language';
--> COMMENT
SELECT uuid_generate_v4();
--> ERROR 42883
SELECT 'a'::citext;
--> ERROR 42704
BEGIN;
--> BEGIN
CREATE EXTENSION citext;
--> CREATE EXTENSION
CREATE EXTENSION cube;
--> CREATE EXTENSION
--! ERROR 0A000
ROLLBACK;
--> ROLLBACK
CREATE SCHEMA tools;
--> CREATE SCHEMA
CREATE EXTENSION "uuid-ossp" WITH SCHEMA public;
--> CREATE EXTENSION
CREATE EXTENSION pgcrypto SCHEMA tools VERSION '1.3' CASCADE;
--> CREATE EXTENSION
CREATE EXTENSION citext;
--> CREATE EXTENSION
CREATE EXTENSION citext;
--> ERROR 42710
COMMENT ON EXTENSION citext IS 'for addresses';
--> COMMENT
SELECT extname, extversion, extnamespace::regnamespace, obj_description(oid, 'pg_extension') FROM pg_extension ORDER BY 1;
--> extname name | extversion text | extnamespace regnamespace | obj_description text
--> citext | 1.6 | public | for addresses
--> pgcrypto | 1.3 | tools | cryptographic functions
--> plpgsql | 1.0 | pg_catalog | PL/pgSQL procedural language
--> uuid-ossp | 1.1 | public | generate universally unique identifiers (UUIDs)
SELECT * FROM pg_available_extensions WHERE installed_version IS NOT NULL ORDER BY 1;
--> name name | default_version text | installed_version text | comment text
--> citext | 1.6 | 1.6 | data type for case-insensitive character strings
--> pgcrypto | 1.3 | 1.3 | cryptographic functions
--> plpgsql | 1.0 | 1.0 | PL/pgSQL procedural language
--> uuid-ossp | 1.1 | 1.1 | generate universally unique identifiers (UUIDs)

-- uuid-ossp
SELECT uuid_nil(), uuid_ns_x500(), uuid_generate_v3(uuid_ns_url(), 'ä'), public.uuid_generate_v5(uuid_ns_dns(), 'example.org');
--> uuid_nil uuid | uuid_ns_x500 uuid | uuid_generate_v3 uuid | uuid_generate_v5 uuid
--> 00000000-0000-0000-0000-000000000000 | 6ba7b814-9dad-11d1-80b4-00c04fd430c8 | 31ce97d4-4445-3ad5-87b8-dfa3e223e816 | aad03681-8b63-5304-89e0-8ca8f49461b5
SELECT substr(uuid_generate_v1()::text, 15, 1), substr(uuid_generate_v1mc()::text, 15, 1), substr(u::text, 15, 1) FROM uuid_generate_v4() u;
--> substr text | substr text | substr text
--> 1 | 1 | 4
SELECT tools.uuid_nil();
--> ERROR 42883

-- pgcrypto
SELECT digest('a', 'md5');
--> ERROR 42883
SELECT tools.digest('ä', a), tools.hmac('ä', 'key', a), tools.hmac('\x00'::bytea, '', a) FROM unnest(ARRAY['md5', 'sha1', 'sha224', 'SHA256', 'sha384', 'sha512']) a;
--> digest bytea | hmac bytea | hmac bytea
--> \x33e6d73fee82904c8d7afb78de1154d1e8dc2a0edb08120e63df5b9385c2d9cc | \x927d0fe1d8e9f36a655c4cac8c803372ebe3f2f64e7316d319d81248dd9572de | \x6620b31f2924b8c01547745f41825d322336f83ebb13d723678789d554d8a3ef
--> \x64868c5784a6004e675bcf405f549369bf607cd3269c0cac1711e21ba9f40a5abbf0c7535856e7cf77ea55a072dd04aa89eea361e95f497aa965309b50587157 | \x4884dc691b00b62726f0e964ca41bec1aec8a47289ce8d2383958d48e45b7cf878e9e841e82c19c0d880e00d7849d8c5bde025aef535d549abcd69c085d8262d | \x869b81e40c5d97086fcaed2e14edb49ec5db2e4eb5d015b4639cc51098eaa4a4f2155695f831773ad03c716f6f859482cfbf7d0074d4ec7801921fedd07d253d
--> \x8419b71c87a225a2c70b50486fbee545 | \x4ef4e82a96b9c7b6a3d0290de87cfeea | \x069ae042daa1893db55db3d88e52fd39
--> \x961fa22f61a56e19f3f5f8867901ac8cf5e6d11f | \xf010a37d803fefbe5003ae0ce902bb98c75b5e67 | \x3bed69f1c6abb4c8a2dcb7207b0e9458196f59ae
--> \xc572481646b087da99346cdb773838644b4b47178711d8975b1dbb1ba16c4ceddde75e359480be8b2ac20176b29270db | \xc4e789ad7119403dffc16b4c60665ec3ec7a0ef44d4183a22babeb0874fc9e68f564e065a29927b750eaaf0e27add54c | \x69c78992c662c70010838088c04369c59be4c5b8bb14ef1e0d43c554fa86a170c95764435d45328fdac527dba8ccdcde
--> \xcbb9f3a6213c49e6586745b34dcf084c0567580de1bd587423a76956 | \xd0363a34abad468eabf9918077a44bdd19c9c75507be80f01ea01bde | \x35990f2b6428e2cf3454bea2771354992f447b51b465281e286effae
SELECT tools.digest('a', 'none');
--> ERROR 22023
SELECT length(tools.gen_random_bytes(13)), tools.gen_random_uuid() IS NULL;
--> length int4 | ?column? bool
--> 13 | f
SELECT tools.gen_random_bytes(1025);
--> ERROR 39000
SELECT length(tools.gen_salt('bf'));
--> length int4
--> 29
SET search_path = public, tools;
--> SET
CREATE TABLE tokens (id uuid PRIMARY KEY DEFAULT public.uuid_generate_v4(), secret text DEFAULT encode(gen_random_bytes(8), 'hex'));
--> CREATE TABLE
CREATE UNIQUE INDEX by_hash ON tokens (digest(secret, 'sha256'));
--> CREATE INDEX
CREATE VIEW hashes AS SELECT digest(secret, 'md5') FROM tokens;
--> CREATE VIEW
RESET search_path;
--> RESET
INSERT INTO tokens (secret) VALUES (DEFAULT), ('x');
--> INSERT 0 2
SELECT secret, (SELECT count(digest) FROM hashes) FROM tokens WHERE tools.digest(secret, 'sha256') = tools.digest('x', 'sha256');
--> secret text | count int8
--> x | 2
SET search_path = '';
--> SET
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef ORDER BY adnum;
--> pg_get_expr text
--> public.uuid_generate_v4()
--> encode(tools.gen_random_bytes(8), 'hex'::text)
RESET search_path;
--> RESET
DROP EXTENSION "uuid-ossp";
--> ERROR 2BP01
DROP SCHEMA tools;
--> ERROR 2BP01
DROP SCHEMA tools CASCADE;
--> DROP SCHEMA
SELECT column_default, to_regclass('hashes'), to_regclass('by_hash') FROM information_schema.columns WHERE table_name = 'tokens' ORDER BY ordinal_position;
--> column_default varchar | to_regclass regclass | to_regclass regclass
--> uuid_generate_v4() | NULL | NULL
--> NULL | NULL | NULL

-- citext
CREATE TABLE users (email public.citext PRIMARY KEY CHECK (email ~ '@x$'), nick citext UNIQUE DEFAULT 'None', tags citext[]);
--> CREATE TABLE
INSERT INTO users VALUES ('Ärger@X', 'Zed', '{Red,blue}'), ('bob@x', 'amy', NULL), ('Cy@x'::text, DEFAULT, '{}');
--> INSERT 0 3
INSERT INTO users VALUES ('ärger@x', 'other');
--> ERROR 23505
INSERT INTO users VALUES ('d@x', 'n'), ('e@x', 'N');
--> ERROR 23505
INSERT INTO users VALUES ('BOB@x', 'AMY') ON CONFLICT (email) DO UPDATE SET nick = excluded.nick RETURNING *;
--> email other | nick other | tags other
--> bob@x | AMY | NULL
INSERT INTO users VALUES ('d@x', 'd'), ('D@x', 'e') ON CONFLICT DO NOTHING;
--> INSERT 0 1
SELECT email FROM users WHERE email = 'äRGER@x';
--> email other
--> Ärger@X
SELECT email FROM users WHERE email = 'äRGER@x'::text;
--> email other
SELECT email FROM users WHERE email OPERATOR(public.=) 'CY@x'::public.citext;
--> email other
--> Cy@x
SELECT email FROM users WHERE email IN ('BOB@X', 'Bob@x', 'cy@x') ORDER BY 1;
--> email other
--> bob@x
--> Cy@x
SELECT nick FROM users WHERE nick > 'B' ORDER BY nick LIMIT 3;
--> nick other
--> d
--> None
--> Zed
SELECT nick FROM users WHERE nick::text > 'B' ORDER BY nick::text LIMIT 3;
--> nick other
--> None
--> Zed
--> d
SELECT nick FROM users WHERE nick LIKE 'z%' AND nick !~ '^X' AND 'RED' = ANY (tags) AND tags @> '{BLUE}';
--> nick other
--> Zed
CREATE INDEX ON users USING gin (tags);
--> CREATE INDEX
SELECT nick FROM users WHERE tags @> '{rED}';
--> nick other
--> Zed
SELECT min(nick), public.max(nick), max(lower(nick)), max(nick || '!') FROM users;
--> min other | max other | max text | max text
--> AMY | Zed | zed | d!
SELECT strpos(c, 'b'), replace(c, 'b', '-'), split_part(c, 'b', 2), regexp_replace(c, 'b', '-'), regexp_match(c, 'a.'), length(c) FROM (SELECT 'ABcbd'::citext AS c) s;
--> strpos int4 | replace text | split_part text | regexp_replace text | regexp_match _text | length int4
--> 2 | A-c-d | c | A-cbd | {AB} | 5
CREATE TABLE posts (id int PRIMARY KEY, author citext REFERENCES users ON UPDATE CASCADE ON DELETE CASCADE, plain text);
--> CREATE TABLE
CREATE INDEX ON posts (plain);
--> CREATE INDEX
INSERT INTO posts VALUES (1, 'BOB@X', 'BOB@X'), (2, 'Bob@x', 'bob@x'), (3, 'cy@X', NULL);
--> INSERT 0 3
INSERT INTO posts VALUES (4, 'nobody');
--> ERROR 23503
SELECT lower(author), count(*) FROM posts GROUP BY author ORDER BY 1;
--> lower text | count int8
--> bob@x | 2
--> cy@x | 1
SELECT id, email FROM posts JOIN users ON author = email ORDER BY 1;
--> id int4 | email other
--> 1 | bob@x
--> 2 | bob@x
--> 3 | Cy@x
SELECT id FROM posts JOIN users ON plain = email WHERE email = 'BOB@X';
--> id int4
--> 2
SELECT id FROM posts WHERE plain::citext = 'Bob@x' ORDER BY 1;
--> id int4
--> 1
--> 2
UPDATE users SET email = 'CY@X' WHERE nick = 'none';
--> UPDATE 1
DELETE FROM users WHERE nick = 'Amy';
--> DELETE 1
SELECT * FROM posts;
--> id int4 | author other | plain text
--> 3 | CY@X | NULL
CREATE TABLE names (name text UNIQUE);
--> CREATE TABLE
INSERT INTO names VALUES ('a'), ('A');
--> INSERT 0 2
ALTER TABLE names ALTER name TYPE citext;
--> ERROR 23505
DELETE FROM names WHERE name = 'a';
--> DELETE 1
ALTER TABLE names ALTER name TYPE citext;
--> ALTER TABLE
SELECT * FROM names WHERE name = 'a';
--> name other
--> A
CREATE DOMAIN address AS citext CHECK (VALUE LIKE '%@x');
--> CREATE DOMAIN
SELECT 'A@X'::address = 'a@x';
--> ?column? bool
--> t
SELECT data_type, udt_schema, udt_name, column_default FROM information_schema.columns WHERE table_name = 'users' ORDER BY ordinal_position;
--> data_type varchar | udt_schema name | udt_name name | column_default varchar
--> USER-DEFINED | public | citext | NULL
--> USER-DEFINED | public | citext | 'None'::citext
--> ARRAY | public | _citext | NULL
SET search_path = '';
--> SET
SELECT format_type(oid, -1), typcategory FROM pg_type WHERE typname LIKE '%citext' ORDER BY 1;
--> format_type text | typcategory char
--> public.citext | S
--> public.citext[] | A
RESET search_path;
--> RESET
DROP EXTENSION citext;
--> ERROR 2BP01
DROP EXTENSION citext CASCADE;
--> DROP EXTENSION
SELECT *, to_regtype('address') FROM posts;
--> id int4 | plain text | to_regtype regtype
--> 3 | NULL | NULL

-- With the functions of users
CREATE EXTENSION pgcrypto;
--> CREATE EXTENSION
CREATE EXTENSION citext;
--> CREATE EXTENSION
CREATE FUNCTION digest(a text) RETURNS text IMMUTABLE LANGUAGE sql AS $$ SELECT encode(public.digest(lower(a), 'md5'), 'hex') $$;
--> CREATE FUNCTION
CREATE FUNCTION same(a citext) RETURNS bool LANGUAGE plpgsql AS $$ DECLARE b citext := 'Ä'; BEGIN RETURN a = b; END $$;
--> CREATE FUNCTION
SELECT digest('Ä' COLLATE "de-x-icu"), same('ä');
--> digest text | same bool
--> 8419b71c87a225a2c70b50486fbee545 | t
DROP EXTENSION citext;
--> ERROR 2BP01
