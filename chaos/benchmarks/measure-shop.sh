#!/usr/bin/env bash
# Measures an ORM's page of four selects, its order, and small DDL, on three nodes and on PostgreSQL with two synchronous standbys
# (docs/performance.md). Statements are sent as text. Each rate is the median of three turns, with 16 clients.
#
#   measure-shop.sh DIR [CUSTOMERS]   by default 50000, which gives 950,000 rows. DIR must not exist; as root, the user nobody must
#                                     be able to reach it
#
#   ISOCHRONE      the command to measure; by default that of this checkout
#   PARTITIONS     by default 1
#   LOCALITIES     if set, a customer's rows have the customer's home, and products are global
#   WARM_SECONDS   by default 300, which three JVMs need to compile on two cores
set -euo pipefail
shopt -s inherit_errexit
# shellcheck disable=SC2034 # the sourced file reads dir and layout
dir=${1:?usage: measure-shop.sh DIR [CUSTOMERS]} layout=(--regions eu-west --zones 3 --partitions "${PARTITIONS:-1}")
customers=${2:-50000}
orders=$((6 * customers))
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"

# load SERVER
load() {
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
  [ "$1" = postgres ] || [ -z "${LOCALITIES:-}" ] || sql "$1" <<SQL
ALTER TABLE products SET (locality = 'global'); ALTER TABLE customers SET (locality = 'by-row');
ALTER TABLE orders SET (home_of = 'customer_id'); ALTER TABLE lines SET (home_of = 'order_id');
SQL
  sql "$1" <<SQL
INSERT INTO products (name, price) SELECT 'product ' || g, g % 90 + 0.99 FROM generate_series(1, 1000) g;
INSERT INTO customers SELECT g, 'user' || g || '@example.org', 'Customer ' || g, 'DE' FROM generate_series(1, $customers) g;
INSERT INTO orders SELECT g, g * 7 % $customers + 1, 'paid', g % 200 + 0.5, '{"channel": "web"}',
  timestamptz '2026-01-01' + g % 420 * interval '20 hours' FROM generate_series(1, $orders) g;
INSERT INTO lines SELECT g, (g + 1) / 2, g * 13 % 1000 + 1, g % 4 + 1, 9.99 FROM generate_series(1, 2 * $orders) g;
SELECT setval('orders_id_seq', $orders), setval('lines_id_seq', 2 * $orders) \\g /dev/null
ANALYZE;
SQL
}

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

# rate SERVER SCRIPT SECONDS
rate() {
  bench "$1" -n -c 16 -j 2 -f "$2.sql" -T "$3" | awk '/^tps/ { printf "%.0f\n", $3 }'
}

# ddl SERVER NUMBER: prints the milliseconds of 100 statements, which make 50 tables with an index each.
ddl() {
  local begun=${EPOCHREALTIME/./}
  seq -f "t$2_%g" 50 | sed 's/.*/CREATE TABLE & (id bigserial PRIMARY KEY, name text); CREATE INDEX ON & (name);/' | sql "$1"
  echo $(((${EPOCHREALTIME/./} - begun) / 1000))
}

# compare WORK UNIT: the servers take turns.
compare() {
  local turn server ours theirs
  rm -f turns.*
  for turn in 1 2 3; do
    for server in postgres isochrone follower; do
      if [ "$1" = ddl ]; then ddl $server $server$turn; else rate $server "$1" 4; fi >>turns.$server
    done
  done
  theirs=$(sort -n turns.postgres | sed -n 2p)
  for server in isochrone follower; do
    ours=$(sort -n turns.$server | sed -n 2p)
    awk "BEGIN { printf \"$1, $server: $ours $2, postgres: $theirs $2, ratio %.2f\n\", $ours / $theirs }"
  done
}

# A follower reads pages in another way when nobody writes, so these get time of their own.
warm_up() {
  local server seconds=$((${WARM_SECONDS:-300} / 5))
  for server in isochrone follower; do
    bench $server -n -c 8 -f page.sql -f order.sql -T $seconds >/dev/null
    bench $server -n -c 8 -f page.sql -T $seconds >/dev/null
  done
  bench isochrone -n -c 8 -f page.sql -f order.sql -T $seconds >/dev/null
}

find_leader
load postgres
load isochrone
warm_up
find_leader
compare page /s
compare order /s
for round in 1 2 3 4; do ddl isochrone "warm$round" >/dev/null; done
compare ddl ms
