-- Partitioned tables: what reaches the partitions, and the catalog.
CREATE TABLE owners (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO owners VALUES (1), (2);
--> INSERT 0 2
CREATE TABLE p (id serial, k int NOT NULL, owner int REFERENCES owners ON DELETE CASCADE, s text) PARTITION BY RANGE (k);
--> CREATE TABLE
CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (-5) TO (10);
--> CREATE TABLE
CREATE TABLE p2 (gone int, id int NOT NULL, k int, owner int, s text);
--> CREATE TABLE
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
--> ERROR 42804
ALTER TABLE p2 DROP gone;
--> ALTER TABLE
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
--> ERROR 42804
ALTER TABLE p2 ALTER k SET NOT NULL;
--> ALTER TABLE
INSERT INTO p2 VALUES (100, 11, 3);
--> INSERT 0 1
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
--> ERROR 23503
UPDATE p2 SET owner = 2;
--> UPDATE 1
ALTER TABLE ONLY p ATTACH PARTITION p2 FOR VALUES FROM (10) TO (20);
--> ALTER TABLE
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES FROM (20) TO (30);
--> ERROR 42809
INSERT INTO p (k, owner, s) VALUES (1, 1, 'a'), (12, 1, 'b');
--> INSERT 0 2
INSERT INTO p1 (k, owner) VALUES (2, 2);
--> INSERT 0 1
INSERT INTO p (k, owner) VALUES (13, 9);
--> ERROR 23503
DELETE FROM owners WHERE id = 2;
--> DELETE 1
SELECT * FROM p ORDER BY id;
--> id int4 | k int4 | owner int4 | s text
--> 1 | 1 | 1 | a
--> 2 | 12 | 1 | b
CREATE VIEW parts AS SELECT c.relname, c.relkind, c.relispartition, i.inhparent::regclass::text AS parent, x.indisvalid FROM pg_class c LEFT JOIN pg_inherits i ON i.inhrelid = c.oid LEFT JOIN pg_index x ON x.indexrelid = c.oid WHERE c.relname ~ '^p[0-9]?(_|$)' AND c.relkind <> 'S';
--> CREATE VIEW
CREATE VIEW rules AS SELECT conrelid::regclass::text AS tab, conname, conislocal, conparentid <> 0 AS has_parent, convalidated FROM pg_constraint WHERE conrelid::regclass::text ~ '^p[0-9]?$';
--> CREATE VIEW
ALTER TABLE p ADD PRIMARY KEY (id);
--> ERROR 0A000
CREATE UNIQUE INDEX ON p (s);
--> ERROR 0A000
ALTER TABLE p ADD PRIMARY KEY (id, k), ADD CONSTRAINT short CHECK (length(s) < 5) NOT VALID;
--> ALTER TABLE
CREATE INDEX p_lower ON p (lower(s)) WHERE k > 0;
--> CREATE INDEX
CREATE INDEX CONCURRENTLY ON p (s);
--> ERROR 0A000
CREATE INDEX p_s ON ONLY p (s);
--> CREATE INDEX
CREATE INDEX p1_s ON p1 (s);
--> CREATE INDEX
ALTER INDEX p_s ATTACH PARTITION p1_s;
--> ALTER INDEX
CREATE INDEX other ON p2 (owner);
--> CREATE INDEX
ALTER INDEX p_s ATTACH PARTITION other;
--> ERROR 42P17
DROP INDEX other;
--> DROP INDEX
ALTER TABLE p VALIDATE CONSTRAINT short;
--> ALTER TABLE
SELECT * FROM parts ORDER BY 1;
--> relname name | relkind char | relispartition bool | parent text | indisvalid bool
--> p | p | f | NULL | NULL
--> p1 | r | t | p | NULL
--> p1_lower_idx | i | t | p_lower | t
--> p1_pkey | i | t | p_pkey | t
--> p1_s | i | t | p_s | t
--> p2 | r | t | p | NULL
--> p2_lower_idx | i | t | p_lower | t
--> p2_pkey | i | t | p_pkey | t
--> p_lower | I | f | NULL | t
--> p_pkey | I | f | NULL | t
--> p_s | I | f | NULL | f
SELECT * FROM rules ORDER BY 1, 2;
--> tab text | conname name | conislocal bool | has_parent bool | convalidated bool
--> p | p_owner_fkey | t | f | t
--> p | p_pkey | t | f | t
--> p | short | t | f | t
--> p1 | p1_pkey | f | t | t
--> p1 | p_owner_fkey | f | t | t
--> p1 | short | f | f | t
--> p2 | p2_pkey | f | t | t
--> p2 | p_owner_fkey | f | t | t
--> p2 | short | f | f | t
SELECT pg_get_indexdef('p_s'::regclass), pg_get_expr(relpartbound, oid, true), pg_get_partition_constraintdef('p2'::regclass) FROM pg_class WHERE relname = 'p1';
--> pg_get_indexdef text | pg_get_expr text | pg_get_partition_constraintdef text
--> CREATE INDEX p_s ON ONLY public.p USING btree (s) | FOR VALUES FROM ('-5') TO (10) | ((k IS NOT NULL) AND (k >= 10) AND (k < 20))
SELECT relid::text, parentrelid::text, isleaf, level FROM pg_partition_tree('p') ORDER BY 1;
--> relid text | parentrelid text | isleaf bool | level int4
--> p | NULL | f | 0
--> p1 | p | t | 1
--> p2 | p | t | 1
SELECT pg_partition_root('p1')::text, pg_partition_root('owners')::text, ARRAY(SELECT pg_partition_ancestors('p2')::text);
--> pg_partition_root text | pg_partition_root text | array _text
--> p | NULL | {p2,p}
SELECT partstrat, partnatts, partattrs, partdefid FROM pg_partitioned_table;
--> partstrat char | partnatts int2 | partattrs int2vector | partdefid oid
--> r | 1 | 2 | 0
SELECT table_name, table_type FROM information_schema.tables WHERE table_name IN ('p', 'p1') ORDER BY 1;
--> table_name name | table_type varchar
--> p | BASE TABLE
--> p1 | BASE TABLE
DROP INDEX p1_s;
--> ERROR 2BP01
ALTER TABLE p1 DROP CONSTRAINT short;
--> ERROR 42P16
ALTER TABLE p1 DROP CONSTRAINT p1_pkey;
--> ERROR 42P16
ALTER TABLE p1 DROP CONSTRAINT p_owner_fkey;
--> ERROR 42P16
ALTER TABLE p1 ADD x int;
--> ERROR 42809
ALTER TABLE p1 DROP s;
--> ERROR 42P16
ALTER TABLE p1 RENAME s TO t;
--> ERROR 42P16
ALTER TABLE p1 ALTER k TYPE int USING k + 50;
--> ERROR 42P16
ALTER TABLE p ALTER k TYPE bigint;
--> ERROR 42P16
ALTER TABLE p DROP k;
--> ERROR 42P16
ALTER TABLE ONLY p ADD x int;
--> ERROR 42P16
ALTER TABLE ONLY p ADD CHECK (k > 0);
--> ERROR 42P16
ALTER TABLE p ADD CHECK (k < 10);
--> ERROR 23514
CREATE TABLE p3 (LIKE p);
--> CREATE TABLE
ALTER TABLE p ATTACH PARTITION p3 DEFAULT;
--> ERROR 42804
DROP TABLE p3;
--> DROP TABLE
ALTER TABLE p ADD x int NOT NULL DEFAULT 7 CHECK (x > 0), ALTER s TYPE varchar(9), ALTER s SET DEFAULT 'd';
--> ALTER TABLE
ALTER TABLE p RENAME s TO t;
--> ALTER TABLE
ALTER TABLE p RENAME k TO key;
--> ALTER TABLE
ALTER TABLE p RENAME CONSTRAINT short TO brief;
--> ALTER TABLE
ALTER TABLE p DROP CONSTRAINT p_pkey, DROP owner;
--> ALTER TABLE
DROP INDEX p_lower, p_s;
--> DROP INDEX
INSERT INTO p2 (id, key) VALUES (50, 15);
--> INSERT 0 1
ALTER TABLE p2 RENAME TO p4;
--> ALTER TABLE
SELECT * FROM p ORDER BY id;
--> id int4 | key int4 | t character varying(9) | x int4
--> 1 | 1 | a | 7
--> 2 | 12 | b | 7
--> 50 | 15 | d | 7
SELECT * FROM parts ORDER BY 1;
--> relname name | relkind char | relispartition bool | parent text | indisvalid bool
--> p | p | f | NULL | NULL
--> p1 | r | t | p | NULL
--> p4 | r | t | p | NULL
SELECT * FROM rules ORDER BY 1, 2;
--> tab text | conname name | conislocal bool | has_parent bool | convalidated bool
--> p | brief | t | f | t
--> p | p_x_check | t | f | t
--> p1 | brief | f | f | t
--> p1 | p_x_check | f | f | t
--> p4 | brief | f | f | t
--> p4 | p_x_check | f | f | t
-- Triggers.
CREATE TABLE log (n serial PRIMARY KEY, what text);
--> CREATE TABLE
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log (what) VALUES (concat_ws(' ', TG_NAME, TG_TABLE_NAME, TG_OP, OLD, NEW)); IF TG_OP = 'DELETE' THEN RETURN OLD; END IF; RETURN NEW; END $$;
--> CREATE FUNCTION
CREATE FUNCTION seen() RETURNS text LANGUAGE sql AS $$ WITH d AS (DELETE FROM log RETURNING *) SELECT string_agg(what, '; ' ORDER BY n) FROM d $$;
--> CREATE FUNCTION
CREATE TABLE t (k int PRIMARY KEY) PARTITION BY LIST (k);
--> CREATE TABLE
CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1, 2);
--> CREATE TABLE
CREATE TRIGGER br BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER ar AFTER INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER st AFTER INSERT OR UPDATE OR DELETE ON t EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER own AFTER INSERT OR UPDATE OR DELETE ON t1 EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TABLE t2 PARTITION OF t DEFAULT;
--> CREATE TABLE
INSERT INTO t VALUES (1), (5);
--> INSERT 0 2
SELECT seen();
--> seen text
--> br t1 INSERT (1); br t2 INSERT (5); ar t1 INSERT (1); ar t2 INSERT (5); st t INSERT
UPDATE t SET k = 7 WHERE k = 1;
--> UPDATE 1
SELECT seen();
--> seen text
--> br t1 UPDATE (1) (7); br t1 DELETE (1); br t2 INSERT (7); ar t1 DELETE (1); ar t2 INSERT (7); st t UPDATE
INSERT INTO t VALUES (7) ON CONFLICT (k) DO UPDATE SET k = 8;
--> INSERT 0 1
SELECT seen();
--> seen text
--> br t2 INSERT (7); br t2 UPDATE (7) (8); ar t2 UPDATE (7) (8); st t UPDATE; st t INSERT
INSERT INTO t1 VALUES (2);
--> INSERT 0 1
SELECT seen();
--> seen text
--> br t1 INSERT (2); ar t1 INSERT (2); own t1 INSERT
DROP TRIGGER br ON t1;
--> ERROR 2BP01
ALTER TABLE t DISABLE TRIGGER br;
--> ALTER TABLE
DELETE FROM t WHERE k = 2;
--> DELETE 1
SELECT seen();
--> seen text
--> ar t1 DELETE (2); st t DELETE
DROP TRIGGER br ON t;
--> DROP TRIGGER
ALTER TABLE t DETACH PARTITION t1;
--> ALTER TABLE
ALTER TABLE t DETACH PARTITION t1;
--> ERROR 42P01
SELECT tgrelid::regclass::text, tgname, tgparentid <> 0 FROM pg_trigger WHERE NOT tgisinternal ORDER BY 1, 2;
--> tgrelid text | tgname name | ?column? bool
--> t | ar | f
--> t | st | f
--> t1 | own | f
--> t2 | ar | t
CREATE FUNCTION shift() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.k := NEW.k + 100; RETURN NEW; END $$;
--> CREATE FUNCTION
ALTER TABLE t ATTACH PARTITION t1 FOR VALUES IN (1);
--> ALTER TABLE
CREATE TRIGGER shift BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION shift();
--> CREATE TRIGGER
INSERT INTO t VALUES (1);
--> ERROR 0A000
-- The privileges and policies of the named table apply.
CREATE ROLE partitions_reader;
--> CREATE ROLE
GRANT SELECT, UPDATE ON p TO partitions_reader;
--> GRANT
ALTER TABLE p ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY few ON p USING (id < 50 AND key < 19);
--> CREATE POLICY
SET ROLE partitions_reader;
--> SET
SELECT id FROM p ORDER BY id;
--> id int4
--> 1
--> 2
SELECT g, id FROM generate_series(12, 15) g JOIN p ON key = g;
--> g int4 | id int4
--> 12 | 2
SELECT id FROM p4;
--> ERROR 42501
UPDATE p SET key = 3;
--> UPDATE 2
UPDATE p SET key = 19;
--> ERROR 42501
DROP TABLE p1;
--> ERROR 42501
CREATE TABLE p9 PARTITION OF p DEFAULT;
--> ERROR 42501
RESET ROLE;
--> RESET
SELECT id, key FROM p ORDER BY id;
--> id int4 | key int4
--> 1 | 3
--> 2 | 3
--> 50 | 15
DROP TABLE p;
--> DROP TABLE
DROP ROLE partitions_reader;
--> DROP ROLE
-- Refused.
CREATE TABLE r1 (a int, b int) PARTITION BY RANGE (a, b);
--> CREATE TABLE
--! ERROR 0A000
CREATE TABLE r2 (a text) PARTITION BY LIST (lower(a));
--> CREATE TABLE
--! ERROR 0A000
CREATE TABLE r3 PARTITION OF t FOR VALUES IN (30) PARTITION BY LIST (k);
--> CREATE TABLE
--! ERROR 0A000
CREATE TABLE r4 (k int REFERENCES t);
--> CREATE TABLE
--! ERROR 0A000
CREATE TEMP TABLE r5 (a int) PARTITION BY LIST (a);
--> CREATE TABLE
--! ERROR 0A000
SELECT * FROM ONLY t;
--> k int4
--! ERROR 0A000
CREATE TABLE r6 (a int, b int) PARTITION BY LIST (a);
--> CREATE TABLE
CREATE TABLE r7 (b int, a int);
--> CREATE TABLE
ALTER TABLE r6 ATTACH PARTITION r7 DEFAULT;
--> ALTER TABLE
--! ERROR 0A000
