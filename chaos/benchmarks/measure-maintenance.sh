#!/usr/bin/env bash
# Maintains an ORM's shop in three regions, from the second one, while each region places orders (docs/performance.md). For each step
# it prints the duration, the orders meanwhile, their longest wait, and their failures. It fails if an order fails or a sum is wrong.
#
#   measure-maintenance.sh DIR [CUSTOMERS]   by default 50000, which gives 950,000 rows. DIR must not exist
#
#   ISOCHRONE   the command to measure; by default that of this checkout
#   WAN         the round trips, as for "local up --wan"; by default none
set -euo pipefail
dir=${1:?usage: measure-maintenance.sh DIR [CUSTOMERS]} customers=${2:-50000} regions=(ap-south eu-west us-east)
chaos=$(cd "$(dirname "$0")/.." && pwd)
isochrone=${ISOCHRONE:-$chaos/../isochrone}
PATH=$(dirname "$(readlink -f "$("$chaos/tools/install-postgres.sh")")"):$PATH
# shellcheck source=/dev/null
. "$chaos/benchmarks/shop.sh"
mkdir "$dir"
cd "$dir"
trap 'rm -f ordering; "$isochrone" local down --dir cluster >>log' EXIT

# up REGIONS OPTION...
up() {
  _JAVA_OPTIONS='-Xmx1g -XX:TieredStopAtLevel=4' "$isochrone" local up --dir cluster --timeout 900 --regions "$@" >>log 2>&1
}

# sql REGION OPTION...
sql() {
  PGOPTIONS='-c client_min_messages=warning' psql -XAtq -v ON_ERROR_STOP=1 -h "${hosts[$1]}" "${@:2}"
}

# order REGION: about two orders a second, for the customers that no step changes. Notes when each began and ended.
order() {
  local id began outcome
  while [ -e ordering ]; do
    id=$((customers + 1 + RANDOM % 100)) began=$EPOCHREALTIME outcome=placed
    sql "$1" >/dev/null 2>>errors <<SQL || outcome=failed
BEGIN;
INSERT INTO orders (customer_id, status, total) VALUES ($id, 'new', 0) RETURNING id AS o \\gset
INSERT INTO lines (order_id, product_id, quantity, unit_price) VALUES (:o, $((1 + RANDOM % 1000)), 1, 9.99);
UPDATE orders SET total = 9.99, status = 'placed' WHERE id = :o;
COMMIT;
SQL
    echo "$began $EPOCHREALTIME $outcome" >>orders
    sleep 0.5
  done
}

# step TITLE COMMAND...
step() {
  local began=$EPOCHREALTIME
  "${@:2}" >>log
  echo "$began $EPOCHREALTIME $1" | tee -a steps | awk '{ title = $0; sub(/^[^ ]* [^ ]* /, "", title); printf "%s: %.0f s\n", title, $2 - $1 }' >&2
}

# run STATEMENT: as a transaction of its own.
run() {
  step "$1" sql eu-west -c "$1"
}

report() {
  awk 'FILENAME == "orders" { began[NR] = $1; ended[NR] = $2; failed[NR] = $3 == "failed"; count = NR; next }
    FNR == 1 { print "seconds  orders  longest  failed  step" }
    {
      orders = longest = failures = 0
      for (i = 1; i <= count; i++) {
        if (ended[i] > $1 && began[i] < $2) {
          orders++; failures += failed[i]
          if (ended[i] - began[i] > longest) longest = ended[i] - began[i]
        }
      }
      title = $0; sub(/^[^ ]* [^ ]* /, "", title)
      printf "%7.0f %7d %8.1f %7d  %s\n", $2 - $1, orders, longest, failures, title
    }' orders steps
}

up ap-south,eu-west,us-east --zones 1 --partitions 2 ${WAN:+--wan "$WAN"}
# shellcheck source=/dev/null
. cluster/env
declare -A hosts
for region in "${regions[@]}"; do
  hosts[$region]=$("$isochrone" local status --dir cluster | awk -v name="$region-a" '$1 == name { sub(/:.*/, "", $5); print $5 }')
done

# Customer 1 becomes a tenant with two rows for each customer of the shop.
load_shop ap-south "$customers"
sql ap-south <<SQL
UPDATE orders SET customer_id = 1 WHERE id <= 2 * $customers / 3;
INSERT INTO customers SELECT g, 'user' || g || '@example.org', 'Customer', 'DE' FROM generate_series($customers + 1, $customers + 100) g;
ALTER TABLE orders ADD channel text;
CREATE DATABASE other;
SQL

touch ordering
for region in "${regions[@]}"; do
  order "$region" &
done
step 'nothing' sleep 30
run "ALTER TABLE products SET (locality = 'global')"
run "ALTER TABLE customers SET (locality = 'by-row')"
run "ALTER TABLE orders SET (home_of = 'customer_id')"
run "ALTER TABLE lines SET (home_of = 'order_id')"
run "UPDATE orders SET channel = 'web' WHERE id <= $((6 * customers))"
run 'CREATE INDEX CONCURRENTLY ON orders (channel)'
run "UPDATE customers SET sql_home = 'us-east' WHERE id = 1"
step 'a split' "$isochrone" partition split ap-south 0 --timeout 900
step 'a migration in another database' sql eu-west -d other -c "$(seq -f 'CREATE TABLE t%g (id bigserial PRIMARY KEY, name text UNIQUE);' 30)"
step 'a new region' up ap-south,eu-west,us-east,sa-east
step 'extending the tables to it' "$isochrone" locality extend --region eu-west
rm ordering
wait
report

placed=$(grep -c placed orders)
expected="$((6 * customers + placed))|$((6 * customers))|$((12 * customers + placed))|$placed|0"
found=$(sql us-east -c "SELECT count(*), count(channel), (SELECT count(*) FROM lines), count(*) FILTER (WHERE status = 'placed'),
  count(*) FILTER (WHERE customer_id = 1 AND sql_home <> 'us-east') FROM orders")
[ "$found" = "$expected" ] || { echo "the counts are $found instead of $expected" >&2 && exit 1; }
"$isochrone" verify --indexes --foreign-keys >>log
! grep -q failed orders
