SELECT '{"a": 1}' ? 'a';
--> ?column? bool
--> t
CREATE EXTENSION hstore;
--> CREATE EXTENSION
SELECT typname, typarray <> 0 FROM pg_type WHERE typname = 'hstore';
--> typname name | ?column? bool
--> hstore | t
SELECT p::hstore FROM unnest(ARRAY['', 'a=>b', ' bb => 1 , a=>NULL, c=>"NULL",', '"a b"=>"c,\"d\\", ""=>""', 'a\ b=>c=d,ä=>nUll,zz=>\,, a=>1', 'a=>1,a=>2']) p;
--> p other
--> ""=>"", "a b"=>"c,\"d\\"
--> "a"=>"1"
--> "a"=>"1", "zz"=>",", "ä"=>NULL, "a b"=>"c=d"
--> "a"=>"b"
--> "a"=>NULL, "c"=>"NULL", "bb"=>"1"
--> ''
SELECT 'a=>'::hstore;
--> ERROR XX000
--! ERROR 42601
SELECT 'a=>"b'::hstore;
--> ERROR XX000
--! ERROR 42601
CREATE TABLE items (id int PRIMARY KEY, tags hstore NOT NULL DEFAULT ''::hstore, many hstore[], UNIQUE (tags));
--> CREATE TABLE
CREATE INDEX items_gin ON items USING gin (tags);
--> CREATE INDEX
CREATE INDEX ON items USING gist (tags gist_hstore_ops);
--> CREATE INDEX
CREATE INDEX items_a ON items ((tags -> 'a'));
--> CREATE INDEX
SELECT indexdef FROM pg_indexes WHERE indexname IN ('items_gin', 'items_a') ORDER BY 1;
--> indexdef text
--> CREATE INDEX items_a ON public.items USING btree (((tags -> 'a'::text)))
--> CREATE INDEX items_gin ON public.items USING gin (tags)
INSERT INTO items VALUES (1, 'a=>1, b=>2', ARRAY['a=>"x y"'::hstore, NULL]), (2, 'a=>NULL, cc=>3', NULL), (3, DEFAULT, NULL), (4, 'a=>"", cc=>3', NULL), (5, 'a=>1b2', NULL);
--> INSERT 0 5
INSERT INTO items VALUES (6, 'b=>2, a=>1');
--> ERROR 23505
SELECT id, many, tags -> 'a', tags -> ARRAY['cc', NULL, 'a'], tags ? 'a', defined(tags, 'a'), exist(tags, 'b'), tags ?& ARRAY['a', 'b', NULL], tags ?| '{b,cc}', tags @> 'a=>NULL', tags <@ 'a=>1,b=>2,c=>3', tags = '' FROM items ORDER BY tags;
--> id int4 | many other | ?column? text | ?column? _text | ?column? bool | defined bool | exist bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> 3 | NULL | NULL | {NULL,NULL,NULL} | f | f | f | f | f | f | t | t
--> 5 | NULL | 1b2 | {NULL,NULL,1b2} | t | t | f | f | f | f | f | f
--> 1 | {"\"a\"=>\"x y\"",NULL} | 1 | {NULL,NULL,1} | t | t | t | t | t | f | t | f
--> 4 | NULL | '' | {3,NULL,""} | t | t | f | f | t | f | f | f
--> 2 | NULL | NULL | {3,NULL,NULL} | t | f | f | f | t | t | f | f
SELECT id FROM items WHERE tags @> 'a=>1' AND tags ? 'b' AND tags -> 'a' = '1';
--> id int4
--> 1
SELECT tags || 'a=>9,z=>0', tags - 'a'::text, tags - ARRAY['b', 'cc'], tags - 'a=>1,cc=>4'::hstore, delete(tags, 'b'), slice(tags, '{a,x}'), akeys(tags), avals(tags), %% tags FROM items WHERE id < 4 ORDER BY id;
--> ?column? other | ?column? other | ?column? other | ?column? other | delete other | slice other | akeys _text | avals _text | ?column? _text
--> "a"=>"9", "b"=>"2", "z"=>"0" | "b"=>"2" | "a"=>"1" | "b"=>"2" | "a"=>"1" | "a"=>"1" | {a,b} | {1,2} | {a,1,b,2}
--> "a"=>"9", "z"=>"0", "cc"=>"3" | "cc"=>"3" | "a"=>NULL | "a"=>NULL, "cc"=>"3" | "a"=>NULL, "cc"=>"3" | "a"=>NULL | {a,cc} | {NULL,3} | {a,NULL,cc,3}
--> "a"=>"9", "z"=>"0" | '' | '' | '' | '' | '' | {} | {} | {}
SELECT id, key, value FROM items, each(tags) WHERE id < 4 ORDER BY 1, 2;
--> id int4 | key text | value text
--> 1 | a | 1
--> 1 | b | 2
--> 2 | a | NULL
--> 2 | cc | 3
SELECT skeys(tags), svals(tags), (each(tags)).key FROM items WHERE id = 2;
--> skeys text | svals text | key text
--> a | NULL | a
--> cc | 3 | cc
SELECT * FROM skeys('a=>1');
--> skeys text
--> a
SELECT hstore('a', 'b'), hstore('a', NULL), hstore(NULL, 'b'), hstore(ARRAY['a', '1', 'b', NULL]), hstore(ARRAY['a', 'b'], ARRAY['1', '2']), hstore(ARRAY['a'], NULL), ARRAY['a', '1']::hstore, hstore(ROW(1, true)), hstore(NULL::items);
--> hstore other | hstore other | hstore other | hstore other | hstore other | hstore other | array other | hstore other | hstore other
--> "a"=>"b" | "a"=>NULL | NULL | "a"=>"1", "b"=>NULL | "a"=>"1", "b"=>"2" | "a"=>NULL | "a"=>"1" | "f1"=>"1", "f2"=>"t" | "id"=>NULL, "many"=>NULL, "tags"=>NULL
SELECT hstore(ARRAY['a']);
--> ERROR 2202E
SELECT hstore(ARRAY[NULL, 'a']);
--> ERROR 22004
SELECT hstore(ARRAY['a'], ARRAY['1', '2']);
--> ERROR 2202E
SELECT tags::json, tags::jsonb, hstore_to_json(tags), hstore_to_jsonb(tags), to_jsonb(tags), row_to_json(items), hstore(items) FROM items WHERE id < 3 ORDER BY id;
--> tags json | tags jsonb | hstore_to_json json | hstore_to_jsonb jsonb | to_jsonb jsonb | row_to_json json | hstore other
--> {"a": "1", "b": "2"} | {"a": "1", "b": "2"} | {"a": "1", "b": "2"} | {"a": "1", "b": "2"} | {"a": "1", "b": "2"} | {"id":1,"tags":{"a": "1", "b": "2"},"many":[{"a": "x y"},null]} | "id"=>"1", "many"=>"{\"\\\"a\\\"=>\\\"x y\\\"\",NULL}", "tags"=>"\"a\"=>\"1\", \"b\"=>\"2\""
--> {"a": null, "cc": "3"} | {"a": null, "cc": "3"} | {"a": null, "cc": "3"} | {"a": null, "cc": "3"} | {"a": null, "cc": "3"} | {"id":2,"tags":{"a": null, "cc": "3"},"many":null} | "id"=>"2", "many"=>NULL, "tags"=>"\"a\"=>NULL, \"cc\"=>\"3\""
SELECT * FROM jsonb_populate_record(NULL::items, '{"tags": "a=>1"}');
--> id int4 | tags other | many other
--> NULL | "a"=>"1" | NULL
CREATE TABLE changes (change hstore);
--> CREATE TABLE
CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO changes VALUES (hstore(NEW.*) - hstore(OLD)); RETURN NEW; END $$;
--> CREATE FUNCTION
CREATE TRIGGER audit AFTER UPDATE ON items FOR EACH ROW EXECUTE FUNCTION audit();
--> CREATE TRIGGER
UPDATE items SET tags = tags || hstore('n', '1') WHERE id = 3;
--> UPDATE 1
SELECT DISTINCT change FROM changes;
--> change other
--> "tags"=>"\"n\"=>\"1\""
SELECT tags['a'] FROM items WHERE id = 1;
--> tags text
--> 1
--! ERROR 0A000
SELECT items #= 'id=>7'::hstore FROM items WHERE id = 2;
--> ?column? other
--> (7,"""a""=>NULL, ""cc""=>""3""",)
--! ERROR 0A000
