-- Unicode's cases
SELECT lower('ÄPFEL ΣΟΦΟΣ İ 𐐀'), upper('äpfel straße ǆ ı'), initcap('äPFEL éCLAIR-ñu 1ü');
--> lower text | upper text | initcap text
--> äpfel σοφοσ i 𐐨 | ÄPFEL STRAßE Ǆ I | Äpfel Éclair-Ñu 1ü
SELECT lower('Ä' COLLATE "C"), upper('straße' COLLATE "de-x-icu"), lower('I' COLLATE "tr-x-icu"), initcap('äB o''neil' COLLATE "en-x-icu"), initcap('äb' COLLATE "C");
--> lower text | upper text | lower text | initcap text | initcap text
--> Ä | STRASSE | ı | Äb O'neil | äB
SELECT 'Äpfel' ILIKE 'äp%', 'Äpfel' NOT ILIKE '_PFEL', 'Äpfel' ILIKE 'äp%' COLLATE "C", 'Äpfel' ILIKE ANY (ARRAY['x', 'ä%']), 'Ä'::char(2) ILIKE 'ä ';
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | f | f | t | t
SELECT 'Äpfel' ~* '^äp', 'Äpfel' ~ '^\w+$', 'Ä' ~ '\W', 'Б' ~* '[а-я]', 'Ä' ~* '[^ä]', 'Ä' ~ '\w' COLLATE "C", 'ä' SIMILAR TO '[[:lower:]]';
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | t | f | t | f | f | t
SELECT c, c ~ '[[:alpha:]]', c ~ '[[:upper:]]', c ~ '[[:punct:]]', c ~ '\s', c ~ '\d', c ~ '[[:graph:]]' FROM unnest(ARRAY['é', 'Ж', '中', '€', '٣', chr(8195), chr(160)]) c;
--> c text | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> ' ' | f | f | f | t | f | f
-->   | f | f | t | f | f | t
--> é | t | f | f | f | f | t
--> Ж | t | t | f | f | f | t
--> ٣ | t | f | f | f | f | t
--> € | f | f | t | f | f | t
--> 中 | t | f | f | f | f | t
SELECT regexp_replace('Crème brûlée!', '\W+', '-', 'g'), substring('«größe»' FROM '\w+'), regexp_split_to_array('aÖbö', 'ö', 'i');
--> regexp_replace text | substring text | regexp_split_to_array _text
--> Crème-brûlée- | größe | {a,b,""}
SELECT 'Äpfel' ~ '\ypfel', 'ein Äpfel.' ~* '\mäpfel\M', 'café' ~ 'caf\y';
--> ?column? bool | ?column? bool | ?column? bool
--> f | t | f
SELECT 'ä b' ~ 'ä\y b';
--> ?column? bool
--> t
SELECT p, replace(regexp_replace(E'Äpfel, café 😀𝒜b\nà a', p, '<\&>', 'g'), E'\n', '/')
  FROM unnest(ARRAY['\y', '\Y', '\y.', '\y(caf|à)\y', '\m\w+\M', '(?n)^\y.', '.\Y.']) p;
--> p text | replace text
--> (?n)^\y. | <Ä>pfel, café 😀𝒜b/<à> a
--> .\Y. | <Äp><fe>l<, ><ca><fé>< 😀><𝒜b>/à a
--> \Y | Ä<>p<>f<>e<>l,<> c<>a<>f<>é <>😀𝒜<>b/à a
--> \m\w+\M | <Äpfel>, <café> 😀<𝒜b>/<à> <a>
--> \y | <>Äpfel<>, <>café<> 😀<>𝒜b<>/<>à<> <>a<>
--> \y(caf|à)\y | Äpfel, café 😀𝒜b/<à> a
--> \y. | <Ä>pfel<,> <c>afé< >😀<𝒜>b</><à>< ><a>
CREATE TABLE words (id serial PRIMARY KEY, plain varchar(20), de text COLLATE "de-x-icu", sv varchar(20) NOT NULL COLLATE "sv-x-icu");
--> CREATE TABLE
INSERT INTO words (plain, de, sv) SELECT w, w, w FROM unnest(ARRAY['Äpfel', 'apfel', 'Zebra', 'zoo', 'Öl', 'ol', 'Bär', 'a b', 'Ab', '10', '9']) w;
--> INSERT 0 11
CREATE UNIQUE INDEX words_lower ON words (lower(plain));
--> CREATE INDEX
INSERT INTO words (plain, sv) VALUES ('äPFEL', '');
--> ERROR 23505
INSERT INTO words (plain, sv) VALUES ('äPFEL', '') ON CONFLICT (lower(plain)) DO NOTHING;
--> INSERT 0 0
SELECT plain FROM words WHERE lower(plain) = lower('ÖL');
--> plain character varying(20)
--> Öl
SELECT plain FROM words WHERE upper(plain::text) LIKE upper('%äp%');
--> plain character varying(20)
--> Äpfel
SELECT lower(plain), count(*) FROM words WHERE plain > 'z' GROUP BY lower(plain) ORDER BY 1;
--> lower text | count int8
--> zoo | 1
--> äpfel | 1
--> öl | 1

-- Order
SELECT array_agg(plain ORDER BY plain), array_agg(de ORDER BY de), array_agg(DISTINCT sv) FROM words;
--> array_agg _varchar | array_agg _text | array_agg _varchar
--> {10,9,Ab,Bär,Zebra,"a b",apfel,ol,zoo,Äpfel,Öl} | {10,9,"a b",Ab,apfel,Äpfel,Bär,ol,Öl,Zebra,zoo} | {10,9,"a b",Ab,apfel,Bär,ol,Zebra,zoo,Äpfel,Öl}
SELECT min(de), max(de), max(sv), max(plain), max(plain COLLATE "de-x-icu"), max(de COLLATE "C"), max(de || 'x'), max(de::varchar) FROM words;
--> min text | max text | max text | max text | max text | max text | max text | max text
--> 10 | zoo | Öl | Öl | zoo | Öl | zoox | zoo
SELECT greatest(de, 'b'), least(plain, 'b'), ARRAY[de] < ARRAY['b'], (de, 1) < ('b', 1), de BETWEEN 'a' AND 'b', de < ALL (ARRAY['b']) FROM words WHERE id = 1;
--> greatest text | least varchar | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> b | b | t | t | t | t
SELECT de, rank() OVER (ORDER BY coalesce(de, '')) FROM words ORDER BY id LIMIT 3;
--> de text | rank int8
--> Äpfel | 6
--> apfel | 5
--> Zebra | 10
SELECT de FROM words WHERE id < 4 UNION SELECT 'b' ORDER BY 1;
--> de text
--> apfel
--> Äpfel
--> b
--> Zebra
SELECT DISTINCT plain COLLATE "de-x-icu" FROM words ORDER BY 1 DESC LIMIT 2;
--> plain character varying(20)
--> zoo
--> Zebra
SELECT x FROM (SELECT plain COLLATE "de-x-icu" AS x FROM words) s WHERE x < 'B' COLLATE "C" ORDER BY x;
--> x character varying(20)
--> 10
--> 9
--> Ab
SELECT count(*) FROM words a JOIN words b ON a.de = b.plain;
--> count int8
--> 11
WITH RECURSIVE r (w) AS (SELECT de FROM words WHERE id = 1 UNION SELECT lower(w) FROM r) SELECT w FROM r ORDER BY w;
--> w text
--> äpfel
--> Äpfel

-- Conflicts
SELECT de || sv, length(de || sv), de < sv COLLATE "C" FROM words WHERE id = 1;
--> ?column? text | length int4 | ?column? bool
--> ÄpfelÄpfel | 10 | f
SELECT id FROM words WHERE de < sv;
--> ERROR 42P22
SELECT lower(de || sv) FROM words;
--> ERROR 42P22
CREATE TABLE mixed AS SELECT de || sv AS both_ FROM words;
--> ERROR 42P22
SELECT 'a' COLLATE "C" < 'b' COLLATE "de-x-icu";
--> ERROR 42P21
SELECT 1 COLLATE "C";
--> ERROR 42804
SELECT 'a' COLLATE nothing;
--> ERROR 42704
CREATE TABLE wrong (a int COLLATE "C");
--> ERROR 42804

-- Indexes serve only the order of their own collation
CREATE INDEX words_de ON words (de);
--> CREATE INDEX
CREATE INDEX words_sv ON words (sv varchar_pattern_ops);
--> CREATE INDEX
CREATE INDEX words_plain ON words (plain COLLATE "sv-x-icu" DESC);
--> CREATE INDEX
SELECT pg_get_indexdef('words_plain'::regclass), pg_get_indexdef('words_lower'::regclass);
--> pg_get_indexdef text | pg_get_indexdef text
--> CREATE INDEX words_plain ON public.words USING btree (plain COLLATE "sv-x-icu" DESC) | CREATE UNIQUE INDEX words_lower ON public.words USING btree (lower((plain)::text))
SELECT de FROM words WHERE de > 'ab' AND de > 'Ä' AND de <= 'Bär' ORDER BY de LIMIT 9;
--> de text
--> Ab
--> apfel
--> Äpfel
--> Bär
SELECT de FROM words WHERE de > 'zoo' COLLATE "C" AND de < 'ü' COLLATE "C" ORDER BY de COLLATE "C" LIMIT 3;
--> de text
--> Äpfel
--> Öl
SELECT de FROM words WHERE de LIKE 'z%';
--> de text
--> zoo
SELECT de FROM words WHERE de IN ('Öl', 'öl');
--> de text
--> Öl
SELECT min(de), max(de), max(de COLLATE "C") FROM words;
--> min text | max text | max text
--> 10 | zoo | Öl
SELECT sv FROM words WHERE sv BETWEEN 'b' AND 'C' ORDER BY sv LIMIT 3;
--> sv character varying(20)
--> Bär
SELECT sv FROM words WHERE sv LIKE 'Z%';
--> sv character varying(20)
--> Zebra
SELECT plain FROM words ORDER BY plain COLLATE "sv-x-icu" LIMIT 4;
--> plain character varying(20)
--> 10
--> 9
--> a b
--> Ab
SELECT plain FROM words ORDER BY plain LIMIT 4;
--> plain character varying(20)
--> 10
--> 9
--> Ab
--> Bär
CREATE TABLE keyed (name text COLLATE "de-x-icu" PRIMARY KEY CHECK (name < 'zz'));
--> CREATE TABLE
INSERT INTO keyed SELECT plain FROM words;
--> INSERT 0 11
SELECT name FROM keyed WHERE name > 'ab' ORDER BY name LIMIT 4;
--> name text
--> Ab
--> apfel
--> Äpfel
--> Bär
SELECT name FROM keyed WHERE name = 'Öl';
--> name text
--> Öl
ALTER TABLE words ADD FOREIGN KEY (plain) REFERENCES keyed;
--> ALTER TABLE
ALTER TABLE words ALTER de TYPE text COLLATE "sv-x-icu";
--> ALTER TABLE
SELECT de FROM words WHERE de > 'z' ORDER BY de LIMIT 4;
--> de text
--> Zebra
--> zoo
--> Äpfel
--> Öl
CREATE TABLE checked (name text COLLATE "de-x-icu" CHECK (name < 'b'));
--> CREATE TABLE
INSERT INTO checked VALUES ('ä');
--> INSERT 0 1
ALTER TABLE checked ALTER name TYPE text;
--> ERROR 23514

-- Collations of users
CREATE COLLATION numbers (provider = icu, locale = 'en-u-kn-true');
--> CREATE COLLATION
CREATE COLLATION numbers FROM "C";
--> ERROR 42710
CREATE COLLATION IF NOT EXISTS numbers FROM "C";
--> CREATE COLLATION
CREATE COLLATION phone (provider = icu, locale = 'de@collation=phonebook');
--> CREATE COLLATION
CREATE COLLATION wrong (locale = 'xx_XX');
--> ERROR 22023
CREATE COLLATION wrong (provider = icu);
--> ERROR 42P17
CREATE COLLATION wrong (locale = 'C', deterministic = false);
--> ERROR 0A000
SELECT '9' < '10' COLLATE numbers, 'Äb' < 'Ad' COLLATE public.phone;
--> ?column? bool | ?column? bool
--> t | f
CREATE VIEW sorted AS SELECT plain COLLATE numbers AS n FROM words;
--> CREATE VIEW
CREATE TABLE copied AS SELECT n, 1 AS other FROM sorted;
--> SELECT 11
SELECT min(n) FROM copied;
--> min text
--> 9
CREATE INDEX words_numbers ON words (lower(plain) COLLATE numbers);
--> CREATE INDEX
DROP COLLATION numbers;
--> ERROR 2BP01
DROP COLLATION numbers CASCADE;
--> DROP COLLATION
SELECT *, to_regclass('sorted'), to_regclass('words_numbers') FROM copied LIMIT 1;
--> other int4 | to_regclass regclass | to_regclass regclass
--> 1 | NULL | NULL
DROP COLLATION numbers;
--> ERROR 42704

-- Nondeterministic collations
CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
--> CREATE COLLATION
CREATE TABLE tags (name varchar(20) COLLATE loose PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO tags VALUES ('ÄPFEL', 1), ('ZOO', 2);
--> INSERT 0 2
INSERT INTO tags VALUES ('äpfel', 3);
--> ERROR 23505
INSERT INTO tags VALUES ('äpfel', 3) ON CONFLICT (name) DO UPDATE SET n = excluded.n;
--> INSERT 0 1
SELECT * FROM tags WHERE name = 'Äpfel';
--> name character varying(20) | n int4
--> ÄPFEL | 3
SELECT * FROM tags WHERE name = 'Äpfel' COLLATE "C";
--> name character varying(20) | n int4
SELECT * FROM tags WHERE name = ANY (ARRAY['zoo', 'Zoo']);
--> name character varying(20) | n int4
--> ZOO | 2
SELECT plain FROM words JOIN tags ON plain = name ORDER BY 1;
--> plain character varying(20)
--> zoo
--> Äpfel
SELECT plain FROM words WHERE plain IN (SELECT name FROM tags) ORDER BY 1;
--> plain character varying(20)
--> zoo
--> Äpfel
SELECT name FROM keyed WHERE name = 'ZOO' COLLATE loose;
--> name text
--> zoo
SELECT count(DISTINCT w COLLATE loose) FROM unnest(ARRAY['a', 'A', 'ä']) w;
--> count int8
--> 2
SELECT * FROM tags WHERE name LIKE 'z%';
--> ERROR 0A000

-- The catalog
COMMENT ON COLLATION loose IS 'ignores cases';
--> COMMENT
SELECT collname, collprovider, collisdeterministic, colliculocale FROM pg_collation WHERE collname IN ('C', 'de-x-icu', 'loose') ORDER BY 1;
--> collname name | collprovider char | collisdeterministic bool | colliculocale text
--> C | c | t | NULL
--> de-x-icu | i | t | de
--> loose | i | f | und-u-ks-level2
SELECT attname, collname FROM pg_attribute JOIN pg_collation c ON c.oid = attcollation WHERE attrelid IN ('words'::regclass, 'tags'::regclass) ORDER BY 1;
--> attname name | collname name
--> de | sv-x-icu
--> name | loose
--> plain | default
--> sv | sv-x-icu
SELECT collation_schema, collation_name FROM information_schema.columns WHERE table_name = 'tags' ORDER BY 1;
--> collation_schema name | collation_name name
--> public | loose
--> NULL | NULL
SELECT datcollate, current_setting('lc_ctype') FROM pg_database WHERE datname = current_database();
--> datcollate text | current_setting text
--> C.UTF-8 | C.UTF-8
CREATE DOMAIN german AS text COLLATE "de-x-icu" CHECK (VALUE <> '');
--> CREATE DOMAIN
CREATE TABLE typed (word german DEFAULT 'ä', big text GENERATED ALWAYS AS (upper(word || 'ß')) STORED);
--> CREATE TABLE
INSERT INTO typed DEFAULT VALUES RETURNING big, word < 'B';
--> big text | ?column? bool
--> ÄSS | t
CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
--> CREATE COLLATION
CREATE FUNCTION same(x text, y text) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN x = y; END';
--> CREATE FUNCTION
CREATE FUNCTION small(x text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower(x)';
--> CREATE FUNCTION
SELECT same('a', 'A'), same(a, 'A'), small(a) = 'A', small('Ä'), small('Ä' COLLATE "C") FROM (SELECT 'a' COLLATE caseless AS a) s;
--> same bool | same bool | ?column? bool | small text | small text
--> f | t | t | ä | Ä
