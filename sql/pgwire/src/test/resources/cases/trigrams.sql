CREATE TABLE words (id int PRIMARY KEY, word text, code varchar(40));
--> CREATE TABLE
CREATE INDEX ON words USING gin (word gin_trgm_ops);
--> ERROR 42704
SELECT 'teapot'::text % 'teapots';
--> ERROR 42883
CREATE EXTENSION pg_trgm;
--> CREATE EXTENSION
SELECT show_trgm('Tea, a tea-pot 4'), show_trgm(''), similarity('teapot', 'teacup'), similarity('', ''), similarity('Käse', 'KÄSE');
--> show_trgm _text | show_trgm _text | similarity float4 | similarity float4 | similarity float4
--> {"  4","  a","  p","  t"," 4 "," a "," po"," te","ea ","ot ",pot,tea} | {} | 0.27272728 | 0 | 1
SELECT 'teapot' % 'teapots', 'teapot' <-> 'teacup', 7 % 4, 'word' <% 'two words', 'two words' %> 'word', 'word' <<% 'two words', 'two words' %>> 'word';
--> ?column? bool | ?column? float4 | ?column? int4 | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | 0.72727275 | 3 | t | t | t | t
SELECT 'word' <<-> 'two words', 'two words' <->> 'word', 'word' <<<-> 'two words', 'two words' <->>> 'word', 'teapot' OPERATOR(public.%) 'teapots';
--> ?column? float4 | ?column? float4 | ?column? float4 | ?column? float4 | ?column? bool
--> 0.19999999 | 0.19999999 | 0.4285714 | 0.4285714 | t
INSERT INTO words SELECT n, translate(md5(n::text), '0123456789', ' abc ABC_%'), left(md5(n::text), 12) FROM generate_series(1, 600) n;
--> INSERT 0 600
INSERT INTO words VALUES (601, 'Käse 100% fett', NULL), (602, NULL, ''), (603, '', 'x');
--> INSERT 0 3
SELECT md5(string_agg(format('%s %s %s', similarity(part, word), word_similarity(part, word), strict_word_similarity(part, word)), ',' ORDER BY id, part COLLATE "C"))
FROM words, unnest(ARRAY['abc', 'a b', 'fade cab', 'bb cc ddb']) part;
--> md5 text
--> 9f24bdea83cd18bf93cd3b8ecb458833
CREATE INDEX words_word ON words USING gin (word public.gin_trgm_ops);
--> CREATE INDEX
CREATE INDEX words_code ON words USING gist (code gist_trgm_ops (siglen = 32));
--> CREATE INDEX
CREATE INDEX words_upper ON words USING gin (upper(code) gin_trgm_ops);
--> CREATE INDEX
CREATE INDEX ON words USING gin (id gin_trgm_ops);
--> ERROR 42804
CREATE INDEX ON words USING gist (word gin_trgm_ops);
--> ERROR 42704
SELECT pg_get_indexdef('words_word'::regclass);
--> pg_get_indexdef text
--> CREATE INDEX words_word ON public.words USING gin (word gin_trgm_ops)
SELECT pattern, (SELECT count(*) FROM words WHERE word LIKE pattern), (SELECT count(*) FROM words WHERE word ILIKE pattern)
FROM unnest(ARRAY['%fade%', 'ab%', '%ab', '% ab %', '%a_c_e%', '%\%abc%', '%ab\_%', '%', '', '%KÄSE%', '%100\% f%', '%a', NULL]) WITH ORDINALITY p (pattern, n) ORDER BY n;
--> pattern text | count int8 | count int8
--> %fade% | 3 | 4
--> ab% | 4 | 13
--> %ab | 10 | 23
--> % ab % | 1 | 8
--> %a_c_e% | 16 | 41
--> %\%abc% | 2 | 8
--> %ab\_% | 16 | 40
--> % | 602 | 602
--> '' | 1 | 1
--> %KÄSE% | 0 | 1
--> %100\% f% | 1 | 1
--> %a | 60 | 101
--> NULL | 0 | 0
SELECT id FROM words WHERE code LIKE '%a42%' ORDER BY 1;
--> id int4
--> 1
SELECT id FROM words WHERE upper(code) LIKE upper('%a42%') ORDER BY 1;
--> id int4
--> 1
SELECT id FROM words WHERE code % 'c4ca4238' ORDER BY 1;
--> id int4
--> 1
SELECT id FROM words WHERE 'kase fett' <% word ORDER BY 1;
--> id int4
SELECT id FROM words WHERE similarity('fett', word) > 0.2 ORDER BY 1;
--> id int4
--> 601
UPDATE words SET word = 'Butter' WHERE id = 601;
--> UPDATE 1
SELECT id FROM words WHERE word ILIKE '%utte%' OR word LIKE '%fett%';
--> id int4
--> 601
SET pg_trgm.similarity_threshold = 0.1;
--> SET
SELECT count(*) FROM words WHERE code % 'c4ca4238';
--> count int8
--> 5
SET pg_trgm.similarity_threshold = 0;
--> SET
SELECT count(*) FROM words WHERE code % 'c4ca4238';
--> count int8
--> 602
SET pg_trgm.similarity_threshold = 2;
--> ERROR 22023
SELECT id FROM words ORDER BY code <-> 'c4ca4238', id LIMIT 3;
--> id int4
--> 1
--> 116
--> 214
SET search_path = '';
--> SET
SELECT pg_catalog.pg_get_indexdef('public.words_word'::regclass);
--> pg_get_indexdef text
--> CREATE INDEX words_word ON public.words USING gin (word public.gin_trgm_ops)
RESET search_path;
--> RESET
DROP EXTENSION pg_trgm;
--> ERROR 2BP01
DROP EXTENSION pg_trgm CASCADE;
--> DROP EXTENSION
SELECT indexname FROM pg_indexes WHERE tablename = 'words';
--> indexname name
--> words_pkey
