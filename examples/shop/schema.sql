-- Personal data stays in the domain of its home: eu or us.
CREATE TABLE customers (
  region text,
  id     uuid DEFAULT gen_random_uuid(),
  email  text NOT NULL,
  name   text NOT NULL,
  PRIMARY KEY (region, id),
  UNIQUE (region, email)
) WITH (home_column = 'region', partition_key = 'region, id', residency = 'by-home:eu,us');

-- The orders of one customer share a partition.
CREATE TABLE orders (
  region   text,
  customer uuid,
  id       uuid DEFAULT gen_random_uuid(),
  item     text NOT NULL,
  quantity integer NOT NULL CHECK (quantity > 0),
  PRIMARY KEY (region, customer, id),
  FOREIGN KEY (region, customer) REFERENCES customers
) WITH (home_column = 'region', partition_key = 'region, customer', residency = 'by-home:eu,us');

-- An outbox with one confirmation for each order.
CREATE TABLE mails (
  region text,
  id     uuid DEFAULT gen_random_uuid(),
  text   text NOT NULL,
  PRIMARY KEY (region, id)
) WITH (home_column = 'region', partition_key = 'region, id', residency = 'by-home:eu,us');

-- The warehouse knows no person, so every region has a copy.
CREATE TABLE stock (
  item   text PRIMARY KEY,
  price  numeric(8, 2) NOT NULL,
  pieces integer NOT NULL CONSTRAINT in_stock CHECK (pieces >= 0)
) WITH (home = 'us-east');

CREATE TABLE sales (
  id    uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  item  text NOT NULL,
  total numeric(10, 2) NOT NULL
) WITH (home = 'us-east');

CREATE MATERIALIZED VIEW revenue WITH (refresh = 'continuous') AS
  SELECT item, count(*) AS orders, sum(total) AS total FROM sales GROUP BY item;

INSERT INTO stock VALUES ('tea', 4.50, 10), ('teapot', 29.00, 1);
