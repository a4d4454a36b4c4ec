-- A customer lives in the region where she registers, and her data stays in its domain: eu or us.
CREATE TABLE customers (
  id    bigserial PRIMARY KEY,
  email text NOT NULL UNIQUE,
  name  text NOT NULL
) WITH (locality = 'by-row', residency = 'by-home:eu,us');

CREATE TABLE orders (
  id       bigserial PRIMARY KEY,
  customer bigint NOT NULL REFERENCES customers,
  item     text NOT NULL,
  quantity integer NOT NULL CHECK (quantity > 0)
) WITH (home_of = 'customer');

CREATE INDEX ON orders (customer);

-- An outbox with one confirmation for each order.
CREATE TABLE mails (
  id   bigint PRIMARY KEY REFERENCES orders,
  text text NOT NULL
) WITH (home_of = 'id');

-- The other tables name no person, so every region has a copy.
CREATE TABLE stock (
  item   text PRIMARY KEY,
  price  numeric(8, 2) NOT NULL,
  pieces integer NOT NULL CONSTRAINT in_stock CHECK (pieces >= 0)
) WITH (home = 'us-east');

CREATE TABLE sales (
  id    bigserial PRIMARY KEY,
  item  text NOT NULL,
  total numeric(10, 2) NOT NULL
) WITH (home = 'us-east');

CREATE MATERIALIZED VIEW revenue WITH (refresh = 'continuous') AS
  SELECT item, count(*) AS orders, sum(total) AS total FROM sales GROUP BY item;

INSERT INTO stock VALUES ('tea', 4.50, 10), ('teapot', 29.00, 1);
