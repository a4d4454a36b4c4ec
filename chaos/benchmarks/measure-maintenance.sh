#!/usr/bin/env bash
# Maintains an ORM's shop in three regions, from the second one, while each region places orders (docs/measurements/performance.md). For each step
# it prints the duration, the orders meanwhile, their longest wait, and their failures. Then it restores a moment of each step
# into a new cluster. It fails if an order fails, a sum is wrong, or a restore is not exact.
#
#   measure-maintenance.sh DIR [CUSTOMERS]   by default 50000, which gives 950,000 rows. DIR must not exist
#
#   ISOCHRONE   the command to measure; by default that of this checkout
#   WAN         the round trips, as for "local up --wan"; by default none
#   RESTORES    the numbers of the steps to restore, such as '5 6'; by default all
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

declare -A hosts

# up REGIONS OPTION...
up() {
  _JAVA_OPTIONS='-Xmx1g -XX:TieredStopAtLevel=4' "$isochrone" local up --dir cluster --timeout 900 --regions "$@" >>log 2>&1
  # shellcheck source=/dev/null
  . cluster/env
  for region in "${regions[@]}"; do
    hosts[$region]=$("$isochrone" local status --dir cluster | awk -v name="$region-a" '$1 == name { sub(/:.*/, "", $5); print $5 }')
  done
}

# sql REGION OPTION...
sql() {
  PGOPTIONS='-c client_min_messages=warning' psql -XAtq -v ON_ERROR_STOP=1 -h "${hosts[$1]}" "${@:2}"
}

# order REGION: about two orders a second, for the customers that no step changes. Notes when each began and ended, and its id.
order() {
  local customer began id
  while [ -e ordering ]; do
    customer=$((customers + 1 + RANDOM % 100)) began=$EPOCHREALTIME
    id=$(sql "$1" 2>>errors <<SQL
BEGIN;
INSERT INTO orders (customer_id, status, total) VALUES ($customer, 'new', 0) RETURNING id AS o \\gset
INSERT INTO lines (order_id, product_id, quantity, unit_price) VALUES (:o, $((1 + RANDOM % 1000)), 1, 9.99);
UPDATE orders SET total = 9.99, status = 'placed' WHERE id = :o;
COMMIT;
\\echo :o
SQL
    ) || id=failed
    echo "$began $EPOCHREALTIME $id" >>orders
    sleep 0.5
  done
}

back_up() {
  "$isochrone" backup run --to backup --key file:key --once >>log 2>&1
}

# step TITLE COMMAND...
step() {
  local began=$EPOCHREALTIME
  "${@:2}" >>log
  echo "$began $EPOCHREALTIME $1" | tee -a steps | awk '{ title = $0; sub(/^[^ ]* [^ ]* /, "", title); printf "%s: %.0f s\n", title, $2 - $1 }' >&2
  back_up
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

# sums REGION: prints what no step changes in the rows that were loaded.
sums() {
  sql "$1" -c 'SELECT count(*), sum(id * price) FROM products' -c 'SELECT count(*), sum(id * length(email)) FROM customers' \
    -c "SELECT count(*), sum(id * total), sum(id * customer_id) FROM orders WHERE status = 'paid'" \
    -c "SELECT count(*), sum(id * quantity), sum(order_id * product_id) FROM lines WHERE id <= 12 * $customers"
}

# expect WHAT FOUND EXPECTED
expect() {
  [ "$2" = "$3" ] || { echo "$1: found '$2' instead of '$3'" >&2 && exit 1; }
}

# check REGION TIME: the shop has all orders that had ended at that time, none that began later, and no part of a transaction.
check() {
  expect 'the sums' "$(sums "$1")" "$(<sums)"
  expect 'orders that are not whole' "$(sql "$1" -c "SELECT count(*) FROM (SELECT * FROM orders WHERE status <> 'paid') o
    FULL JOIN (SELECT * FROM lines WHERE id > 12 * $customers) l ON l.order_id = o.id WHERE l.id IS NULL OR o.status IS DISTINCT FROM 'placed'")" 0
  expect 'a whole backfill, or none' "$(sql "$1" -c "SELECT count(channel) IN (0, 6 * $customers) FROM orders")" t
  sql "$1" -c "SELECT 'found', id FROM orders WHERE status = 'placed'" -F ' ' >found
  expect 'missing and early orders' "$(awk -v at="$2" '$1 == "found" { found[$2] = 1; next }
    ($3 in found) ? $1 > at : $2 < at { print $3 }' found orders)" ''
}

# restore STEP: checks a moment shortly before the step's end, when its commit is under way.
restore() {
  local at
  at=$(awk -v step="$1" 'NR == step { printf "%.3f", $2 - ($2 - $1) / 10 }' steps)
  "$isochrone" local down --dir cluster >>log
  rm -r cluster
  up ap-south --zones 1 --partitions 2
  "$isochrone" restore --from backup --key file:key --at "$(date -u -d "@$at" +%FT%T.%3NZ)" --map={eu-west,us-east,sa-east}=ap-south >>log 2>&1
  check ap-south "$at"
  echo "the restore of step $1 is exact"
}

up ap-south,eu-west,us-east --zones 1 --partitions 2 ${WAN:+--wan "$WAN"}

# Customer 1 becomes a tenant with two rows for each customer of the shop.
load_shop ap-south "$customers"
sql ap-south <<SQL
UPDATE orders SET customer_id = 1 WHERE id <= 2 * $customers / 3;
INSERT INTO customers SELECT g, 'user' || g || '@example.org', 'Customer', 'DE' FROM generate_series($customers + 1, $customers + 100) g;
ALTER TABLE orders ADD channel text;
CREATE DATABASE other;
SQL
sums ap-south >sums
head -c 32 /dev/urandom | base64 >key
back_up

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

expect 'failed orders' "$(grep -c failed orders)" 0
check us-east "$EPOCHREALTIME"
expect 'backfilled and unmoved orders' "$(sql us-east -c "SELECT count(channel),
  count(*) FILTER (WHERE customer_id = 1 AND sql_home <> 'us-east') FROM orders")" "$((6 * customers))|0"
"$isochrone" verify --indexes --foreign-keys >>log
for number in ${RESTORES-$(seq "$(wc -l <steps)")}; do
  restore "$number"
done
