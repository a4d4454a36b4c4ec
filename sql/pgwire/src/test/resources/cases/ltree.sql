SELECT 'a'::ltree;
--> ERROR 42704
CREATE SCHEMA tools;
--> CREATE SCHEMA
CREATE EXTENSION ltree SCHEMA tools;
--> CREATE EXTENSION
SELECT tools.nlevel('a.b'::tools.ltree), pg_typeof('a'::tools.lquery), pg_typeof('{a}'::tools.lquery[]);
--> nlevel int4 | pg_typeof regtype | pg_typeof regtype
--> 2 | tools.lquery | tools.lquery[]
DROP EXTENSION ltree;
--> DROP EXTENSION
CREATE EXTENSION IF NOT EXISTS ltree;
--> CREATE EXTENSION
SELECT typname, typcategory, typlen, format_type(oid, NULL) FROM pg_type WHERE typname IN ('ltree', '_ltree', 'lquery') ORDER BY 1;
--> typname name | typcategory char | typlen int2 | format_type text
--> _ltree | A | -1 | ltree[]
--> lquery | U | -1 | lquery
--> ltree | U | -1 | ltree
CREATE FUNCTION tried(expression text) RETURNS text LANGUAGE plpgsql AS $$ DECLARE result text; BEGIN EXECUTE 'SELECT (' || expression || ')::text' INTO result; RETURN result; EXCEPTION WHEN OTHERS THEN RETURN SQLSTATE; END $$;
--> CREATE FUNCTION

-- Reading and printing
SELECT p, tried(format('%L::ltree', p)) FROM unnest(ARRAY['', 'a', 'Top.b_1.007', '.', 'a.', '.a', 'a..b', 'a b', 'a-b', 'a.*']) p;
--> p text | tried text
--> '' | ''
--> . | 42601
--> .a | 42601
--> Top.b_1.007 | Top.b_1.007
--> a b | 42601
--> a | a
--> a-b | 42601
--> a. | 42601
--> a.* | 42601
--> a..b | 42601
SELECT tried($q$length(repeat('a', 255)::ltree::text)$q$), tried($q$repeat('a', 256)::ltree$q$), tried($q$nlevel((repeat('a.', 65534) || 'a')::ltree)$q$), tried($q$(repeat('a.', 65535) || 'a')::ltree$q$);
--> tried text | tried text | tried text | tried text
--> 255 | 42622 | 65535 | 54000
SELECT p, tried(format('%L::lquery', p)) FROM unnest(ARRAY['', '*', '*{2}.*{1,}.*{,3}.*{1,2}.*{,}.*{0}', 'a{1}.b{,}.c{0,65535}.d{02,2}', '!a|b*@%|c**.d@', 'a|', '!*', '!', '!!a', '*a', 'a*b', '*|a', 'a{}', 'a{2,1}', 'a{1}b', 'a{1', '*{65536}', 'a.', '@']) p;
--> p text | tried text
--> ! | 42601
--> !!a | 42601
--> !* | 42601
--> !a|b*@%|c**.d@ | !a|b%@*|c*.d@
--> '' | 42601
--> * | *
--> *a | 42601
--> *{2}.*{1,}.*{,3}.*{1,2}.*{,}.*{0} | *{2}.*{1,}.*{,3}.*{1,2}.*.*{0}
--> *{65536} | 54000
--> *|a | 42601
--> @ | 42601
--> a*b | 42601
--> a. | 42601
--> a{1 | 42601
--> a{1}.b{,}.c{0,65535}.d{02,2} | a{1}.b{,}.c{,}.d{2}
--> a{1}b | 42601
--> a{2,1} | 42601
--> a{} | 42601
--> a| | 42601

-- Operators and functions
CREATE TABLE nodes (path ltree PRIMARY KEY, name text, depth int GENERATED ALWAYS AS (nlevel(path)) STORED CHECK (path ~ '!x.*' OR path = ''), others ltree[] DEFAULT '{}');
--> CREATE TABLE
CREATE INDEX nodes_gist ON nodes USING gist (path);
--> CREATE INDEX
CREATE INDEX nodes_named ON nodes USING gist (path public.gist_ltree_ops);
--> CREATE INDEX
CREATE INDEX ON nodes USING gist (path gist_ltree_ops (siglen = 100));
--> CREATE INDEX
CREATE INDEX ON nodes USING gist (others gist__ltree_ops);
--> CREATE INDEX
CREATE INDEX ON nodes USING gin (others);
--> CREATE INDEX
CREATE INDEX ON nodes USING gist (name gist_ltree_ops);
--> ERROR 42804
--! ERROR 42704
CREATE INDEX nodes_root ON nodes (subpath(path, 0, 1)) WHERE path ~ '*{1,}';
--> CREATE INDEX
SELECT indexdef FROM pg_indexes WHERE indexname IN ('nodes_gist', 'nodes_named', 'nodes_root') ORDER BY indexname;
--> indexdef text
--> CREATE INDEX nodes_gist ON public.nodes USING gist (path)
--> CREATE INDEX nodes_named ON public.nodes USING gist (path)
--> CREATE INDEX nodes_root ON public.nodes USING btree (subpath(path, 0, 1)) WHERE (path ~ '*{1,}'::lquery)
INSERT INTO nodes (path) SELECT p::ltree FROM unnest(ARRAY['', 'a', 'a.b', 'a.b.c', 'a.bc', 'a.b.b.d', 'a_b', 'a0.b', 'ab', 'A.Big_red_box', 'b.a.b']) p;
--> INSERT 0 11
INSERT INTO nodes (path) VALUES ('a.b');
--> ERROR 23505
INSERT INTO nodes (path) VALUES ('x.b');
--> ERROR 23514
SELECT path, depth, path @> 'a.b', path <@ 'a.b', path < 'a.bc', path || 'z', 'z'::text || path, path || 7::text FROM nodes ORDER BY path;
--> path other | depth int4 | ?column? bool | ?column? bool | ?column? bool | ?column? other | ?column? other | ?column? other
--> '' | 0 | t | f | t | z | z | 7
--> A.Big_red_box | 2 | f | f | t | A.Big_red_box.z | z.A.Big_red_box | A.Big_red_box.7
--> a | 1 | t | f | t | a.z | z.a | a.7
--> a.b | 2 | t | t | t | a.b.z | z.a.b | a.b.7
--> a.b.b.d | 4 | f | t | t | a.b.b.d.z | z.a.b.b.d | a.b.b.d.7
--> a.b.c | 3 | f | t | t | a.b.c.z | z.a.b.c | a.b.c.7
--> a.bc | 2 | f | f | f | a.bc.z | z.a.bc | a.bc.7
--> a0.b | 2 | f | f | f | a0.b.z | z.a0.b | a0.b.7
--> a_b | 1 | f | f | f | a_b.z | z.a_b | a_b.7
--> ab | 1 | f | f | f | ab.z | z.ab | ab.7
--> b.a.b | 3 | f | f | f | b.a.b.z | z.b.a.b | b.a.b.7
SELECT path FROM nodes WHERE path > 'a.b' AND path <= 'a_b' ORDER BY path DESC;
--> path other
--> a_b
--> a0.b
--> a.bc
--> a.b.c
--> a.b.b.d
SELECT path FROM nodes WHERE path >= 'a.b' AND path < 'a.b0' ORDER BY path;
--> path other
--> a.b
--> a.b.b.d
--> a.b.c
SELECT q, ARRAY(SELECT path FROM nodes WHERE path ~ q::lquery ORDER BY path) FROM unnest(ARRAY['*', 'a', 'a.*', '*.b', '*.b.*', '*{2}', 'a.*{1,2}', '*{,1}', 'a*', 'a@.*', '*.b*@', '*.red%', '*.box_BIG%@', '*.bo_r%*', '*.bo%', 'a|b.*', '!a.*', 'a.!b|c.*', 'a.b{2}.*', 'a.b{,}.c|d', '!b{1,}', '*.!b.*', 'a{0}.*', '*.a.*.b']) q;
--> q text | array other
--> !a.* | {A.Big_red_box,a0.b,a_b,ab,b.a.b}
--> !b{1,} | {A.Big_red_box,a,a.bc,a_b,ab}
--> * | {"",A.Big_red_box,a,a.b,a.b.b.d,a.b.c,a.bc,a0.b,a_b,ab,b.a.b}
--> *.!b.* | {A.Big_red_box,a,a.b,a.b.b.d,a.b.c,a.bc,a0.b,a_b,ab,b.a.b}
--> *.a.*.b | {a.b,b.a.b}
--> *.b | {a.b,a0.b,b.a.b}
--> *.b*@ | {A.Big_red_box,a.b,a.bc,a0.b,b.a.b}
--> *.b.* | {a.b,a.b.b.d,a.b.c,a0.b,b.a.b}
--> *.bo% | {}
--> *.bo_r%* | {A.Big_red_box}
--> *.box_BIG%@ | {A.Big_red_box}
--> *.red% | {A.Big_red_box}
--> *{,1} | {"",a,a_b,ab}
--> *{2} | {A.Big_red_box,a.b,a.bc,a0.b}
--> a | {a}
--> a* | {a,a_b,ab}
--> a.!b|c.* | {a.bc}
--> a.* | {a,a.b,a.b.b.d,a.b.c,a.bc}
--> a.*{1,2} | {a.b,a.b.c,a.bc}
--> a.b{,}.c|d | {a.b.b.d,a.b.c}
--> a.b{2}.* | {a.b.b.d}
--> a@.* | {A.Big_red_box,a,a.b,a.b.b.d,a.b.c,a.bc}
--> a{0}.* | {"",A.Big_red_box,a,a.b,a.b.b.d,a.b.c,a.bc,a0.b,a_b,ab,b.a.b}
--> a|b.* | {a,a.b,a.b.b.d,a.b.c,a.bc,b.a.b}
SELECT path FROM nodes WHERE path ? ARRAY['*.c', 'b.*']::lquery[] AND '*{3}'::lquery ~ path ORDER BY 1;
--> path other
--> a.b.c
--> b.a.b
SELECT path FROM nodes WHERE path <@ ANY ('{a.b.c, b}') OR path IN ('ab', 'zz') ORDER BY 1;
--> path other
--> a.b.c
--> ab
--> b.a.b
SELECT 'a'::ltree ? ARRAY['a', NULL]::lquery[];
--> ERROR 22004
SELECT 'a'::ltree || 'b c'::text;
--> ERROR 42601
SELECT 'a'::lquery = 'a'::lquery;
--> ERROR 42883
UPDATE nodes SET path = 'n' || subpath(path, 1), others = ARRAY[path, 'o'] WHERE path <@ 'a.b' RETURNING 1;
--> ?column? int4
--> 1
--> 1
--> 1
SELECT path, others @> 'a.b.c'::ltree, others <@ 'a.b.b'::ltree, 'o.p'::ltree <@ others, 'a'::ltree @> others, others ~ '*.d', others ? '{*.c}', others ?@> 'o.p', others ?<@ 'a', others ?~ '*{1}' FROM nodes WHERE others @> 'o.p'::ltree ORDER BY 1;
--> path other | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? other | ?column? other | ?column? other
--> n.b | t | f | t | t | f | f | o | a.b | o
--> n.b.b.d | f | t | t | t | t | f | o | a.b.b.d | o
--> n.b.c | t | f | t | t | f | t | o | a.b.c | o
SELECT child.path, count(*) FROM nodes child JOIN nodes parent ON parent.path @> child.path WHERE child.depth > 2 GROUP BY 1 ORDER BY 1;
--> path other | count int8
--> b.a.b | 2
--> n.b.b.d | 3
--> n.b.c | 3
SELECT n, tried(format($q$subpath('a.b.c', %s)$q$, n)), ARRAY(SELECT tried(format($q$subpath('a.b.c', %s, %s)$q$, n, m)) FROM generate_series(-4, 4) m), ARRAY(SELECT tried(format($q$subltree('a.b.c', %s, %s)$q$, n, m)) FROM generate_series(-1, 4) m), index('a.b.a.b.c', 'a.b', n) FROM unnest(ARRAY[-7, -4, -3, -1, 0, 1, 2, 3]) n;
--> n int4 | tried text | array _text | array _text | index int4
--> -1 | c | {22023,22023,22023,"","",c,c,c,c} | {22023,22023,22023,22023,22023,22023} | -1
--> -3 | a.b.c | {22023,"",a,a.b,"",a,a.b,a.b.c,a.b.c} | {22023,22023,22023,22023,22023,22023} | 2
--> -4 | c | {22023,22023,22023,"","",c,c,c,c} | {22023,22023,22023,22023,22023,22023} | 2
--> -7 | 22023 | {22023,22023,22023,22023,22023,22023,22023,22023,22023} | {22023,22023,22023,22023,22023,22023} | 0
--> 0 | a.b.c | {22023,"",a,a.b,"",a,a.b,a.b.c,a.b.c} | {22023,"",a,a.b,a.b.c,a.b.c} | 0
--> 1 | b.c | {22023,22023,"",b,"",b,b.c,b.c,b.c} | {22023,22023,"",b,b.c,b.c} | 2
--> 2 | c | {22023,22023,22023,"","",c,c,c,c} | {22023,22023,22023,"",c,c} | 2
--> 3 | 22023 | {22023,22023,22023,22023,22023,22023,22023,22023,22023} | {22023,22023,22023,22023,22023,22023} | -1
SELECT index('a.b.c', 'b.c'), index('a.b', 'c'), index('a', ''), nlevel(''), text2ltree('a.b'), ltree2text('a.b'), to_json('a.b'::ltree);
--> index int4 | index int4 | index int4 | nlevel int4 | text2ltree other | ltree2text text | to_json json
--> 1 | -1 | -1 | 0 | a.b | a.b | "a.b"
SELECT lca('a.b.c', 'a.b.d.e'), lca('a.b', 'a.b'), lca('a', 'b'), lca('a.b', ''), lca('a.b.c', 'a.b.c.d', 'a.x'), lca(ARRAY['a.b.c']::ltree[]), lca('{}'::ltree[]);
--> lca other | lca other | lca other | lca other | lca other | lca other | lca other
--> a.b | a | '' | NULL | a | a.b | NULL
SELECT 'a' || 'b', 'a' ~ 'a';
--> ?column? text | ?column? bool
--> ab | t
DROP EXTENSION ltree;
--> ERROR 2BP01
DROP EXTENSION ltree CASCADE;
--> DROP EXTENSION
SELECT * FROM nodes LIMIT 0;
--> name text
