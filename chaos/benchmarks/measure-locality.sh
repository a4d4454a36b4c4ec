#!/usr/bin/env bash
# Measures a schema as an ORM makes it, before and after its conversion (docs/developing/tenants.md).
#
#   measure-locality.sh DIR rate   local transactions on both forms in turn, at a follower in a region of three nodes
#   measure-locality.sh DIR size   converts ORDERS=1000000 rows, and moves tenants, from the second of two regions
#   measure-locality.sh DIR operations     verifies, erases, expires, relocates and confines that many rows, from there
#   measure-locality.sh DIR multi-master   fills, indexes and updates a merging table of that many rows
#   measure-locality.sh DIR objects        triggers, search, row security and a dump on that many rows, from the second region
#
# DIR must not exist. ISOCHRONE is the command to measure; by default that of this checkout.
set -euo pipefail
[[ ${2:-} =~ ^(rate|size|operations|multi-master|objects)$ ]] || { echo 'usage: measure-locality.sh DIR rate|size|operations|multi-master|objects' >&2 && exit 2; }
chaos=$(cd "$(dirname "$0")/.." && pwd)
isochrone=${ISOCHRONE:-$chaos/../isochrone}
PATH=$(dirname "$(readlink -f "$("$chaos/tools/install-postgres.sh")")"):$PATH
mkdir "$1"
cd "$1"
trap '"$isochrone" local down --dir cluster >>log' EXIT

up() {
  _JAVA_OPTIONS=-Xmx1g "$isochrone" local up --dir cluster --timeout 300 "$@" >log 2>&1
  # shellcheck source=/dev/null
  . cluster/env
}

# connect NODE
connect() {
  PGHOST=$("$isochrone" local status --dir cluster | awk -v name="$1" '$1 == name { sub(/:.*/, "", $5); print $5 }')
}

# timed TITLE STATEMENTS
timed() {
  TIMEFORMAT="$1: %1R s"
  time psql -XAtq -c 'SET client_min_messages = warning' -c "$2"
}

# create SCHEMA ORDERS: tenant 1 has a tenth of the orders.
create() {
  export PGOPTIONS="-c search_path=$1"
  timed "creating $1" "CREATE SCHEMA $1;
    CREATE TABLE products (id bigserial PRIMARY KEY, price int);
    CREATE TABLE tenants (id bigserial PRIMARY KEY, balance int);
    CREATE TABLE orders (id bigserial PRIMARY KEY, tenant_id bigint NOT NULL REFERENCES tenants, note text);
    CREATE TABLE lines (id bigserial PRIMARY KEY, order_id bigint NOT NULL REFERENCES orders, product_id bigint REFERENCES products);
    CREATE INDEX ON orders (tenant_id);
    CREATE INDEX ON lines (order_id);
    INSERT INTO products (price) SELECT generate_series(1, 100);
    INSERT INTO tenants (balance) SELECT 0 FROM generate_series(1, 1000);
    INSERT INTO orders (tenant_id, note) SELECT CASE WHEN g % 10 = 0 THEN 1 ELSE 1 + g % 1000 END, g FROM generate_series(1, $2) g"
}

convert() {
  timed conversion "ALTER TABLE products SET (locality = 'global'); ALTER TABLE tenants SET (locality = 'by-row');
    ALTER TABLE orders SET (home_of = 'tenant_id'); ALTER TABLE lines SET (home_of = 'order_id')"
}

cat >order.sql <<'SQL'
\set tenant random(1, :tenants)
\set product random(1, 99)
BEGIN;
SELECT price FROM products WHERE id = :product;
INSERT INTO orders (tenant_id) VALUES (:tenant) RETURNING id \gset
INSERT INTO lines (order_id, product_id) VALUES (:id, :product), (:id, :product + 1);
UPDATE tenants SET balance = balance + 1 WHERE id = :tenant;
COMMIT;
SQL

rate() {
  up --regions eu-west --zones 3
  connect "$("$isochrone" status | awk '$4 == "follower" { name = $1 } END { print name }')"
  create plain 1000
  create converted 1000
  convert
  # Short turns even out the noise of a shared machine. The first ones warm up.
  for round in $(seq -4 15); do
    for schema in plain converted; do
      PGOPTIONS="-c search_path=$schema" pgbench -n -M prepared -c 8 -T 4 -D tenants=1000 -f order.sql |
        sed -n "s/^tps = /$round $schema /p"
    done
  done | tee -a log | awk '$1 > 0 { rate[$2] += $3 / 15 }
    END { printf "transactions a second: %.0f plain, %.0f converted: %.0f %%\n", rate["plain"], rate["converted"], 100 * rate["converted"] / rate["plain"] }'
}

size() {
  up --regions eu-west,us-east --zones 1
  create shop "${ORDERS:=1000000}"
  connect us-east-a
  convert
  for tenant in 2 1; do
    timed "moving tenant $tenant" "UPDATE tenants SET sql_home = 'us-east' WHERE id = $tenant" &
    while kill -0 $! 2>/dev/null; do
      pgbench -n -t 1 -D tenants=3 -f order.sql >>log
      ORDERS=$((ORDERS + 1))
      sleep 1
    done
    wait $!
    timed 'counting its orders locally' "SET isochrone.regions = 'local'; SELECT count(*) FROM orders WHERE tenant_id = $tenant"
  done
  [ "$(timed 'counting all orders' 'SELECT count(*) FROM orders')" = "$ORDERS" ]
}

# waited TITLE QUERY ANSWER
waited() {
  TIMEFORMAT="$1: %1R s"
  time until [ "$(psql -XAtc "$2")" = "$3" ]; do sleep 2; done
}

# commanded ARGUMENT...
commanded() {
  TIMEFORMAT="$*: %1R s"
  time "$isochrone" "$@" >>log 2>&1
}

operations() {
  up --regions eu-west,us-east --zones 1
  create shop "${ORDERS:=1000000}"
  connect us-east-a
  timed 'erasing a tenant' "SELECT * FROM erase('tenants', 2)"
  commanded verify --table shop.orders --indexes --foreign-keys
  psql -Xq -c 'ALTER TABLE orders ADD until timestamptz' -c 'UPDATE orders SET until = now() WHERE tenant_id BETWEEN 3 AND 10'
  psql -Xqc "ALTER TABLE orders SET (ttl = 'until')"
  waited 'expiring the orders of 8 tenants' 'SELECT EXISTS (SELECT FROM orders WHERE tenant_id = 10)' f
  psql -Xqc "ALTER TABLE orders SET (ttl = 'none')"
  commanded table relocate shop.orders --copies none
  "$isochrone" residency create eu --regions eu-west >>log
  connect eu-west-a
  timed 'adding a residency' "ALTER TABLE tenants SET (residency = 'eu')"
  timed 'counting all orders' 'SELECT count(*) FROM orders'
}

multi-master() {
  up --regions eu-west,us-east --zones 1
  psql -Xqc "CREATE TABLE pages (id bigserial PRIMARY KEY, title text NOT NULL, views bigint) WITH (policy = 'merge', counters = 'views')"
  connect us-east-a
  timed filling "INSERT INTO pages (title) SELECT g FROM generate_series(1, ${ORDERS:=1000000}) g"
  timed indexing 'CREATE INDEX ON pages (title)'
  connect eu-west-a
  waited 'counting the other copy' 'SELECT count(*) FROM pages' "$ORDERS"
  printf '%s\n' "\\set n random(1, $ORDERS)" 'UPDATE pages SET views = views + 1 WHERE title = :n' >view.sql
  pgbench -n -M prepared -c 8 -t 1000 -f view.sql | grep ^tps
  connect us-east-a
  waited 'summing the other copy' 'SELECT sum(views) FROM pages' 8000
}

objects() {
  up --regions eu-west,us-east --zones 1
  psql -Xq -v ON_ERROR_STOP=1 <<'SQL'
CREATE TABLE authors (id serial PRIMARY KEY);
INSERT INTO authors SELECT generate_series(0, 999);
CREATE TABLE posts (id bigserial PRIMARY KEY, author int NOT NULL REFERENCES authors, title text, words tsvector);
CREATE INDEX ON posts (author);
CREATE TABLE changes (id bigserial PRIMARY KEY, post bigint);
CREATE FUNCTION find_words() RETURNS trigger LANGUAGE plpgsql
  AS $$BEGIN NEW.words := to_tsvector('english', NEW.title); RETURN NEW; END$$;
CREATE FUNCTION note_change() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN INSERT INTO changes (post) VALUES (NEW.id); RETURN NULL; END$$;
CREATE TRIGGER words BEFORE INSERT OR UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION find_words();
CREATE TRIGGER note AFTER UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION note_change();
CREATE ROLE reader;
GRANT SELECT ON posts TO reader;
ALTER TABLE posts ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON posts USING (author = current_setting('app.author')::int);
SQL
  connect us-east-a
  timed 'filling through a trigger' "INSERT INTO posts (author, title) SELECT g % 1000, 'apples no' || g FROM generate_series(1, ${ORDERS:=1000000}) g"
  timed 'building the inverted index' 'CREATE INDEX ON posts USING gin (words)'
  for _ in 1 2; do
    timed 'searching for a common and a rare word' "SELECT title FROM posts WHERE words @@ plainto_tsquery('english', 'apple no777')"
    timed "counting one author's rows by a policy" 'SET ROLE reader; SET app.author = 7; SELECT count(*) FROM posts'
  done
  timed "updating ten authors' rows through both triggers" "UPDATE posts SET title = 'pears' WHERE author < 10"
  TIMEFORMAT='pg_dump: %1R s'
  time pg_dump -Fc -f dump
  createdb restored
  TIMEFORMAT='pg_restore: %1R s'
  time pg_restore -d restored dump
  [ "$(PGDATABASE=restored timed 'searching the restored table' "SELECT count(*) FROM posts WHERE words @@ 'pear'")" = $((ORDERS / 100)) ]
}

"$2"
