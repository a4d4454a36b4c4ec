-- Every kind of object that a dump must keep.
CREATE SCHEMA "Other";
CREATE TYPE state AS ENUM ('draft', 'sold');
CREATE DOMAIN positive AS int DEFAULT 1 CHECK (VALUE > 0);
CREATE DOMAIN open_state AS state DEFAULT 'draft' CHECK (VALUE::state <> 'sold');
CREATE TYPE address AS (street text, state state);
CREATE EXTENSION citext;
CREATE EXTENSION "uuid-ossp";
CREATE COLLATION german (provider = icu, locale = 'de');
CREATE FUNCTION twice(n int, s state DEFAULT 'sold') RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT n * 2';
CREATE SEQUENCE tickets START 5 INCREMENT 2 MAXVALUE 99 CYCLE;
CREATE TABLE authors (
  id serial PRIMARY KEY, gone int, name varchar(50) COLLATE german NOT NULL UNIQUE DEFERRABLE,
  mail citext CHECK (mail <> 'ROOT'), token uuid DEFAULT uuid_generate_v4(), home address, rank positive, ip inet);
ALTER TABLE authors DROP gone;
CREATE TABLE books (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, author int REFERENCES authors ON DELETE CASCADE,
  price numeric(8, 2) CHECK (price > 0), gross numeric GENERATED ALWAYS AS (price * 1.19) STORED,
  state state DEFAULT 'draft' CHECK (state <> 'sold' OR twice(author) > 0), tags text[] DEFAULT '{new}',
  facts jsonb, title text, words tsvector GENERATED ALWAYS AS (to_tsvector('english', title)) STORED);
CREATE UNLOGGED TABLE "Other"."Log" (id serial, ticket int DEFAULT nextval('tickets'), at timestamptz, data bytea);
CREATE INDEX ON books (lower(title) DESC) INCLUDE (price) WHERE state = 'sold';
CREATE INDEX ON books USING gin (facts jsonb_path_ops);
CREATE INDEX ON books USING gin (words);
INSERT INTO authors (name, mail, token, home, ip) VALUES ('Zoë', 'Z@example.org', NULL, ('a "b"', 'sold'), '192.0.2.1');
INSERT INTO books (author, price, facts, title) SELECT 1, n, jsonb_build_object('n', n), E'two\tcats\n' FROM generate_series(1, 9) n;
INSERT INTO "Other"."Log" (at, data) VALUES ('2020-01-02 03:04:05+01', '\x00ff');
SELECT setval('authors_id_seq', 1), setval('books_id_seq', 9), setval('"Other"."Log_id_seq"', 1);
ALTER TABLE books ADD CONSTRAINT cheap CHECK (price < 5) NOT VALID;

-- The names of the views sort against the order in which they need each other.
CREATE VIEW sales AS SELECT name, sum(price) FROM authors JOIN books ON author = authors.id WHERE state = 'draft'::state GROUP BY authors.id;
CREATE MATERIALIZED VIEW kept AS SELECT * FROM sales;
CREATE UNIQUE INDEX ON kept (name);
CREATE VIEW best AS SELECT name, twice(1) FROM kept;
CREATE MATERIALIZED VIEW again AS TABLE best;
CREATE VIEW stars AS SELECT *, (SELECT count(*) FROM (TABLE books) b) FROM books JOIN authors USING (id);
CREATE VIEW zoe AS SELECT id FROM authors WHERE mail = 'z@EXAMPLE.org';
ALTER TABLE books ADD name text;

CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN NEW.title := upper(NEW.title); RETURN NEW; END$$;
CREATE TRIGGER shout BEFORE INSERT ON books FOR EACH ROW WHEN (NEW.state = 'draft') EXECUTE FUNCTION shout();
CREATE FUNCTION all_books() RETURNS SETOF books LANGUAGE sql SECURITY DEFINER SET search_path = public AS 'SELECT * FROM books';
CREATE PROCEDURE clear() LANGUAGE sql AS 'DELETE FROM books';
ALTER TABLE books ENABLE ROW LEVEL SECURITY;
CREATE POLICY sold ON books FOR SELECT USING (state = 'sold' AND author IN (SELECT id FROM authors));
GRANT SELECT ON books, sales TO PUBLIC;
GRANT USAGE ON SCHEMA "Other" TO PUBLIC;
REVOKE EXECUTE ON FUNCTION all_books FROM PUBLIC;
COMMENT ON TABLE books IS 'for sale';
COMMENT ON COLUMN authors.name IS 'it''s full';
COMMENT ON CONSTRAINT books_pkey ON books IS 'the key';
COMMENT ON SEQUENCE tickets IS 'odd';
COMMENT ON FUNCTION twice IS 'doubles';
