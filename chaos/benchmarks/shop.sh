# shellcheck shell=bash
# Sourced after beside-postgres.sh.

# create_shop SERVER: makes the tables of a shop as an ORM would, and its products. If LOCALITIES is set, the tables get localities.
create_shop() {
  sql "$1" <<SQL
CREATE TABLE products (id bigserial PRIMARY KEY, name text NOT NULL, price numeric(10, 2) NOT NULL);
CREATE TABLE customers (id bigserial PRIMARY KEY, email varchar(254) NOT NULL UNIQUE, name text NOT NULL, country char(2) NOT NULL,
  joined_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE orders (id bigserial PRIMARY KEY, customer_id bigint NOT NULL REFERENCES customers ON DELETE CASCADE,
  status varchar(20) NOT NULL, total numeric(12, 2) NOT NULL, details jsonb, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE lines (id bigserial PRIMARY KEY, order_id bigint NOT NULL REFERENCES orders ON DELETE CASCADE,
  product_id bigint NOT NULL REFERENCES products, quantity int NOT NULL, unit_price numeric(10, 2) NOT NULL);
CREATE INDEX ON orders (customer_id); CREATE INDEX ON orders (created_at);
CREATE INDEX ON lines (order_id); CREATE INDEX ON lines (product_id);
SQL
  [ "$1" = postgres ] || [ -z "${LOCALITIES:-}" ] || set_localities "$1"
  sql "$1" <<SQL
INSERT INTO products (name, price) SELECT 'product ' || g, g % 90 + 0.99 FROM generate_series(1, 1000) g;
SQL
}

# set_localities SERVER
set_localities() {
  sql "$1" <<SQL
ALTER TABLE products SET (locality = 'global'); ALTER TABLE customers SET (locality = 'by-row');
ALTER TABLE orders SET (home_of = 'customer_id'); ALTER TABLE lines SET (home_of = 'order_id');
SQL
}

# load_shop SERVER CUSTOMERS
load_shop() {
  local customers=$2 orders=$((6 * $2))
  create_shop "$1"
  sql "$1" <<SQL
INSERT INTO customers SELECT g, 'user' || g || '@example.org', 'Customer ' || g, 'DE' FROM generate_series(1, $customers) g;
INSERT INTO orders SELECT g, g * 7 % $customers + 1, 'paid', g % 200 + 0.5, '{"channel": "web"}',
  timestamptz '2026-01-01' + g % 420 * interval '20 hours' FROM generate_series(1, $orders) g;
INSERT INTO lines SELECT g, (g + 1) / 2, g * 13 % 1000 + 1, g % 4 + 1, 9.99 FROM generate_series(1, 2 * $orders) g;
SELECT setval('orders_id_seq', $orders), setval('lines_id_seq', 2 * $orders) \\g /dev/null
ANALYZE;
SQL
}

# write_requests CUSTOMERS: writes page.sql and order.sql for pgbench.
write_requests() {
  local customers=$1 orders=$((6 * $1))
  cat >page.sql <<SQL
\\set c random(1, $customers)
\\set o random(1, $orders)
SELECT * FROM customers WHERE email = 'user' || :c || '@example.org' LIMIT 21;
SELECT count(*) FROM orders WHERE customer_id = :c;
SELECT * FROM orders WHERE customer_id = :c ORDER BY created_at DESC LIMIT 10;
SELECT l.*, p.name FROM lines l JOIN products p ON p.id = l.product_id WHERE l.order_id = :o;
SQL
  cat >order.sql <<SQL
\\set c random(1, $customers)
\\set p random(1, 999)
BEGIN;
SELECT id, price FROM products WHERE id IN (:p, :p + 1);
INSERT INTO orders (customer_id, status, total) VALUES (:c, 'new', 0) RETURNING id AS o \\gset
INSERT INTO lines (order_id, product_id, quantity, unit_price) VALUES (:o, :p, 1, 9.99), (:o, :p + 1, 2, 9.99);
UPDATE orders SET total = 29.97, status = 'placed' WHERE id = :o;
COMMIT;
SQL
}

# rate SERVER SCRIPT SECONDS
rate() {
  bench "$1" -n -c 16 -j 2 -f "$2.sql" -T "$3" | awk '/^tps/ { printf "%.0f\n", $3 }'
}
