-- The tables of a shop, as an ORM would make them, and its products.
CREATE TABLE products (id bigserial PRIMARY KEY, name text NOT NULL, price numeric(10, 2) NOT NULL);
CREATE TABLE customers (id bigserial PRIMARY KEY, email varchar(254) NOT NULL UNIQUE, name text NOT NULL, country char(2) NOT NULL,
  joined_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE orders (id bigserial PRIMARY KEY, customer_id bigint NOT NULL REFERENCES customers ON DELETE CASCADE,
  status varchar(20) NOT NULL, total numeric(12, 2) NOT NULL, details jsonb, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE lines (id bigserial PRIMARY KEY, order_id bigint NOT NULL REFERENCES orders ON DELETE CASCADE,
  product_id bigint NOT NULL REFERENCES products, quantity int NOT NULL, unit_price numeric(10, 2) NOT NULL);
CREATE INDEX ON orders (customer_id);
CREATE INDEX ON orders (created_at);
CREATE INDEX ON lines (order_id);
CREATE INDEX ON lines (product_id);
INSERT INTO products (name, price) SELECT 'product ' || g, g % 90 + 0.99 FROM generate_series(1, 1000) g;
