SET default_text_search_config = german;
--> SET
SELECT current_setting('default_text_search_config'), get_current_ts_config()::text, to_tsvector('Die Äpfel der Bäume');
--> current_setting text | get_current_ts_config text | to_tsvector tsvector
--> pg_catalog.german | german | 'apfel':2 'baum':4
SET default_text_search_config = 'klingon';
--> ERROR 22023
SET default_text_search_config = 'pg_catalog.english';
--> SET
SELECT to_tsvector('klingon', 'a');
--> ERROR 42704
SELECT cfgname, to_tsvector(oid::regconfig, 'les nationalités running книги kirjoissa') FROM pg_ts_config ORDER BY 1;
--> cfgname name | to_tsvector tsvector
--> arabic | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
--> armenian | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
--> basque | 'kirjois':5 'les':1 'nationalités':2 'running':3 'книги':4
--> catalan | 'kirj':5 'les':1 'national':2 'running':3 'книги':4
--> danish | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
--> dutch | 'kirjoissa':5 'les':1 'nationalites':2 'running':3 'книги':4
--> english | 'kirjoissa':5 'les':1 'nationalité':2 'run':3 'книги':4
--> finnish | 'kirj':5 'les':1 'nationalités':2 'running':3 'книги':4
--> french | 'kirjoiss':5 'le':1 'national':2 'running':3 'книги':4
--> german | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
--> greek | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
--> hindi | 'kirjoissa':5 'les':1 'nationalités':2 'run':3 'книги':4
--> hungarian | 'kirjoiss':5 'les':1 'nationalités':2 'running':3 'книги':4
--> indonesian | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
--> irish | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
--> italian | 'kirjoiss':5 'les':1 'nationalitès':2 'running':3 'книги':4
--> lithuanian | 'kirjoiss':5 'les':1 'nationalité':2 'runn':3 'книги':4
--> nepali | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
--> norwegian | 'kirjoiss':5 'les':1 'nationalités':2 'running':3 'книги':4
--> portuguese | 'kirjoiss':5 'les':1 'nationalités':2 'running':3 'книги':4
--> romanian | 'kirjoiss':5 'les':1 'nationalités':2 'running':3 'книги':4
--> russian | 'kirjoissa':5 'les':1 'nationalités':2 'run':3 'книг':4
--> serbian | 'kirjoiss':5 'knig':4 'les':1 'nationalités':2 'running':3
--> simple | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
--> spanish | 'kirjoiss':5 'nationalites':2 'running':3 'книги':4
--> swedish | 'kirjoiss':5 'les':1 'nationalités':2 'running':3 'книги':4
--> tamil | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
--> turkish | 'kirjois':5 'les':1 'nationalités':2 'runningi':3 'книги':4
--> yiddish | 'kirjoissa':5 'les':1 'nationalités':2 'running':3 'книги':4
SELECT to_tsvector('<a href="x">Well-known</a> https://example.org/a?b=1 ann@example.org &amp; v1.2 -3.5e2 /usr/bin don''t');
--> to_tsvector tsvector
--> '-3.5e2':9 '/a?b=1':6 '/usr/bin':10 'ann@example.org':7 'example.org':5 'example.org/a?b=1':4 'known':3 'v1.2':8 'well':2 'well-known':1
SELECT to_tsvector('{"a": "fat cats", "b": [1, "the", "rats"]}'::jsonb);
--> to_tsvector tsvector
--> 'cat':2 'fat':1 'rat':5
SELECT websearch_to_tsquery('"sad of cats" or fat -rats'), plainto_tsquery('The fat rats'), to_tsquery('the');
--> websearch_to_tsquery tsquery | plainto_tsquery tsquery | to_tsquery tsquery
--> 'sad' <2> 'cat' | 'fat' & !'rat' | 'fat' & 'rat' | ''
SELECT 'b:2,1A,2C a ''it''''s'''::tsvector, !!'a:*b'::tsquery && ('b'::tsquery <-> 'c | d'), numnode('a & !b');
--> tsvector tsvector | ?column? tsquery | numnode int4
--> 'a' 'b':1A,2C 'it''s' | !'a':*B & 'b' <-> ( 'c' | 'd' ) | 4
SELECT 'a b'::tsquery;
--> ERROR 42601
SELECT length(to_tsvector(string_agg(md5(g::text), ' '))) FROM generate_series(1, 40000) g;
--> ERROR 54000
SELECT length(to_tsvector(repeat('a.', 3000) || repeat(' <a ', 3000) || repeat('x', 3000) || repeat('/ab', 30000)));
--> length int4
--> 0
CREATE TABLE docs (id serial PRIMARY KEY, language regconfig DEFAULT 'english', title varchar(50), body text, v tsvector, q tsquery);
--> CREATE TABLE
INSERT INTO docs (title, body, q) VALUES ('Fat cats', 'A cat sat on a mat and ate a fat rat.', 'rat'), ('Catalogs', 'Rats read catalogs.', '!cat'), ('The', NULL, NULL);
--> INSERT 0 3
UPDATE docs SET v = setweight(to_tsvector(title), 'A') || to_tsvector(language, coalesce(body, ''));
--> UPDATE 3
CREATE INDEX ON docs USING gin (to_tsvector(body));
--> ERROR 42P17
CREATE INDEX ON docs USING gin (to_tsvector('english', coalesce(title, '') || ' ' || body));
--> CREATE INDEX
CREATE INDEX ON docs USING gin (to_tsvector(language, title));
--> CREATE INDEX
CREATE INDEX ON docs USING gin (setweight(to_tsvector('simple', title), 'A'));
--> CREATE INDEX
CREATE INDEX ON docs USING gist (v);
--> CREATE INDEX
SELECT indexdef FROM pg_indexes WHERE tablename = 'docs' ORDER BY indexname;
--> indexdef text
--> CREATE UNIQUE INDEX docs_pkey ON public.docs USING btree (id)
--> CREATE INDEX docs_setweight_idx ON public.docs USING gin (setweight(to_tsvector('simple'::regconfig, (title)::text), 'A'::"char"))
--> CREATE INDEX docs_to_tsvector_idx ON public.docs USING gin (to_tsvector('english'::regconfig, (((COALESCE(title, ''::character varying))::text || ' '::text) || body)))
--> CREATE INDEX docs_to_tsvector_idx1 ON public.docs USING gin (to_tsvector(language, (title)::text))
--> CREATE INDEX docs_v_idx ON public.docs USING gist (v)
SELECT language::text, v, q FROM docs ORDER BY v;
--> language text | v tsvector | q tsquery
--> english | '' | NULL
--> english | 'catalog':1A,4 'rat':2 'read':3 | !'cat'
--> english | 'ate':10 'cat':2A,4 'fat':1A,12 'mat':8 'rat':13 'sat':5 | 'rat'
SELECT id FROM docs WHERE v @@ 'cat:*A' ORDER BY id;
--> id int4
--> 1
--> 2
SELECT id FROM docs WHERE v @@ '!cat' ORDER BY id;
--> id int4
--> 2
--> 3
SELECT id FROM docs WHERE v @@ to_tsquery('the');
--> id int4
SELECT id FROM docs WHERE body @@ 'reading rat';
--> id int4
--> 2
SELECT count(*) FROM docs WHERE to_tsvector('english', body) @@ plainto_tsquery('rats');
--> count int8
--> 2
SELECT id FROM docs WHERE to_tsvector('english', coalesce(title, '') || ' ' || body) @@ phraseto_tsquery('sat on the mat');
--> id int4
--> 1
SELECT a.id, b.id FROM docs a JOIN docs b ON a.q @@ b.v ORDER BY 1, 2;
--> id int4 | id int4
--> 1 | 1
--> 1 | 2
--> 2 | 2
--> 2 | 3
SELECT id, ts_rank(v, w), ts_rank_cd('{0.5,-1,0.3,0.9}', v, w, 32), ts_headline(body, w, 'StartSel=''<i class="a">'', StopSel=</i>') FROM docs, websearch_to_tsquery('rats or cat') w WHERE v @@ w ORDER BY 2 DESC;
--> id int4 | ts_rank float4 | ts_rank_cd float4 | ts_headline text
--> 1 | 0.341959 | 0.6551724 | A <i class="a">cat</i> sat on a mat and ate a fat <i class="a">rat</i>.
--> 2 | 0.030396355 | 0.33333334 | <i class="a">Rats</i> read catalogs.
SELECT ts_headline('<p>cats</p>', 'cat'::tsquery, 'HighlightAll=true'), ts_headline('', 'a'::tsquery);
--> ts_headline text | ts_headline text
--> <p><b>cats</b></p> | ''
SELECT ts_headline('a', 'a'::tsquery, 'Other=1');
--> ERROR 22023
CREATE TABLE notes (body text, v tsvector GENERATED ALWAYS AS (to_tsvector('english', body)) STORED);
--> CREATE TABLE
CREATE INDEX ON notes USING gin (v);
--> CREATE INDEX
INSERT INTO notes VALUES ('cats');
--> INSERT 0 1
UPDATE notes SET body = 'dogs' WHERE v @@ 'cat';
--> UPDATE 1
SELECT * FROM notes WHERE v @@ 'dog';
--> body text | v tsvector
--> dogs | 'dog':1

-- A host has any number of parts.
SELECT length(to_tsvector('simple', repeat('a_', 100) || 'b.org'));
--> length int4
--> 1
