CREATE EXTENSION citext;
CREATE TYPE mood AS ENUM ('sad', 'so, so');
CREATE DOMAIN price AS numeric(8,2);
CREATE TYPE item AS (article text, price price, at timestamptz);
CREATE TABLE numbers (a bool, b int2, c int4, d int8, e real, f float8, g numeric, h price);
INSERT INTO numbers VALUES (true, -32768, 0, -9223372036854775808, '-0', 'NaN', 1.500, 2),
  (false, 1, 1, 1, 1e-45, 5e-324, 1e100, NULL), (NULL, 2, 2, 2, 'Infinity', 1e23, 1e-100, 0);
INSERT INTO numbers (e, f, g) SELECT exp(n / 7.0), exp(n * 1.3), 1.0 / n FROM generate_series(-499, 499, 2) n;
CREATE TABLE texts (a text, b varchar(9), c char(4), d bytea, e citext, f mood, g uuid, h json, i jsonb, j tsvector);
INSERT INTO texts VALUES (E'a\tb\n\r\\.\b\f\013\001 😀', '\N', 'é ', '\x005c', 'Zoë', 'so, so', md5('')::uuid,
  '{"b": 1,  "b": 1e2}', '{"bb": 1.50, "c": [1e30, null, "\u0001é"], "é": {"$uuid": 0.0}}', 'b:2A a:1 é');
INSERT INTO texts (a) VALUES (''), (NULL), (repeat('long', 500000));
CREATE TABLE times (a date, b time, c timestamp, d timestamptz, e interval);
INSERT INTO times VALUES ('0044-03-15 BC', '24:00', 'infinity', '1880-01-01 Europe/Paris', '-1 month 40 days -0.5 s'),
  ('-infinity', '1:2:3.000004', '12000-01-01', '0001-01-01 00:00+05', '100 hours');
CREATE TABLE others (a inet, b cidr, c macaddr, d bit(3), e varbit, f text[], g item[], h bytea[]);
INSERT INTO others VALUES ('::ffff:1.2.3.4', '10/8', '0800.2b01.0203', '101', '', '{NULL,"NULL",""," \""}',
  ARRAY[('a "b"', 1, '2020-01-01')::item, NULL, (NULL, NULL, NULL)::item], '{a}');
CREATE TABLE keys (a numeric, b float8, c char(3), d interval, PRIMARY KEY (a, b, c, d));
INSERT INTO keys VALUES (1.50, '-0', 'a', '24 hours');
CREATE TABLE "no; ""columns""" ();
INSERT INTO "no; ""columns""" DEFAULT VALUES;
