SELECT normalize('ﬁ²', NFKC), length(normalize('ä', NFD)), length(normalize(E'a\u0308')), 'ä' IS NORMALIZED, 'ä' IS NOT NFD NORMALIZED;
--> normalize text | length int4 | length int4 | is_normalized bool | ?column? bool
--> fi2 | 2 | 1 | t | t
SELECT normalize('a', NFX);
--> ERROR 42601
SELECT unaccent('é');
--> ERROR 42883
CREATE EXTENSION unaccent;
--> CREATE EXTENSION
SELECT unaccent('Hôtel Straße Łódź Œuvre Ærø Việt đ ½ – “x”'), unaccent('ёлка йод ἀθῆναι 日本語 が'), unaccent('public.unaccent', E'e\u0301');
--> unaccent text | unaccent text | unaccent text
--> Hotel Strasse Lodz OEuvre AEro Viet d 1/2 - "x" | елка йод αθηναι 日本語 が | e
CREATE EXTENSION fuzzystrmatch;
--> CREATE EXTENSION
SELECT word, soundex(word), difference(word, 'Robert'), dmetaphone(word), dmetaphone_alt(word)
FROM unnest(ARRAY['Rupert', 'Ashcraft', 'Tymczak', ' 1 pfister', 'b-b', 'Schmidt', 'Thomas', 'gumbo', '']) word ORDER BY word COLLATE "C";
--> word text | soundex text | difference int4 | dmetaphone text | dmetaphone_alt text
--> '' | '' | 0 | '' | ''
--> ' 1 pfister' | P236 | 0 | PFST | PFST
--> Ashcraft | A226 | 0 | AXKR | AXKR
--> Rupert | R163 | 4 | RPRT | RPRT
--> Schmidt | S530 | 0 | XMT | SMT
--> Thomas | T520 | 0 | TMS | TMS
--> Tymczak | T522 | 0 | TMSK | TMXK
--> b-b | B100 | 1 | PP | PP
--> gumbo | G510 | 0 | KMP | KMP
SELECT levenshtein('kitten', 'sitting'), levenshtein('', 'ä😀'), levenshtein('GUMBO', 'GAMBOL', 2, 1, 1), levenshtein('GAMBOL', 'GUMBO', 2, 5, 9), levenshtein_less_equal('extensive', 'exhaustive', 4);
--> levenshtein int4 | levenshtein int4 | levenshtein int4 | levenshtein int4 | levenshtein_less_equal int4
--> 3 | 2 | 3 | 12 | 4
SELECT levenshtein(repeat('a', 256), 'a');
--> ERROR 22023
CREATE EXTENSION pgcrypto;
--> CREATE EXTENSION
SELECT crypt('tea', '$2a$04$abcdefghijklmnopqrstuu'), crypt('', '$2a$05$abcdefghijklmnopqrstuv'), crypt(repeat('ä', 50), '$2a$04$abcdefghijklmnopqrstuu');
--> crypt text | crypt text | crypt text
--> $2a$04$abcdefghijklmnopqrstuuPHboQSso93A9LgX56mhJlsAVxcpLvtq | $2a$05$abcdefghijklmnopqrstuu0oImNDIy4flhldV9YqunRgBAePKmw7m | $2a$04$abcdefghijklmnopqrstuuAg/vhymG.zjfOvPuw7BgQPjbFV1.SQW
SELECT crypt('tea', '$1$abcdefgh'), crypt('tea', 'ab');
--> crypt text | crypt text
--> $1$abcdefgh$78n5o8nXSm72wWhEJA9Bd/ | abNmcbfq4P33o
SELECT kind, length(hash), crypt('tea', hash) = hash, crypt('coffee', hash) = hash
FROM (SELECT kind, crypt('tea', gen_salt(kind)) hash FROM unnest(ARRAY['bf', 'des', 'md5']) kind ORDER BY 1 OFFSET 0) hashes ORDER BY 1;
--> kind text | length int4 | ?column? bool | ?column? bool
--> bf | 60 | t | f
--> des | 13 | t | f
--> md5 | 34 | t | f
SELECT left(gen_salt('bf', 8), 7), gen_salt('bf') = gen_salt('bf');
--> left text | ?column? bool
--> $2a$08$ | f
SELECT gen_salt('bf', 3);
--> ERROR 22023
SELECT gen_salt('rot13');
--> ERROR 22023
SELECT crypt('tea', '');
--> ERROR 22023
