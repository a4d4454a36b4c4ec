#!/usr/bin/env bash
# Measures an ORM's shop alone, and beside 32 endless reports of another role, on three nodes and on PostgreSQL with two synchronous
# standbys (docs/measurements/performance.md). It fails if the leader changes.
#
#   measure-neighbours.sh DIR [CUSTOMERS]   by default 50000, which gives 950,000 rows. DIR is as for measure-shop.sh
#
#   ISOCHRONE      the command to measure; by default that of this checkout
#   WARM_SECONDS   by default 120
set -euo pipefail
shopt -s inherit_errexit
# shellcheck disable=SC2034 # the sourced file reads dir and layout
dir=${1:?usage: measure-neighbours.sh DIR [CUSTOMERS]} layout=(--regions eu-west --zones 3 --partitions 2)
customers=${2:-50000} warm=${WARM_SECONDS:-120}
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"
# shellcheck source=/dev/null
. "${chaos:?}/benchmarks/shop.sh"

# shop SERVER SECONDS: prints the rate of pages and orders.
shop() {
  bench "$1" -n -c 16 -j 2 -f page.sql@4 -f order.sql -T "$2" | awk '/^tps/ { printf "%.0f\n", $3 }'
}

# beside_reports SERVER SECONDS: the same while the reports run.
beside_reports() {
  local reports
  # shellcheck disable=SC2154 # the sourced file sets servers
  pgbench -n -c 32 -f totals.sql -f ranking.sql -f export.sql -T 3600 "${servers[$1]} user=analyst" >>log 2>&1 &
  reports=$!
  sleep 3
  shop "$1" "$2"
  [ "$(sql "$1" -c "SELECT count(pg_terminate_backend(pid)) >= 32 FROM pg_stat_activity WHERE usename = 'analyst'")" = t ] ||
    { echo "some reports have failed; see $dir/log" >&2 && exit 1; }
  wait $reports || true
}

find_leader >leader
write_requests "$customers"
echo 'SELECT product_id, sum(quantity * unit_price) FROM lines GROUP BY 1 ORDER BY 2 DESC LIMIT 10' >totals.sql
echo 'SELECT c.email, sum(o.total) FROM orders o JOIN customers c ON c.id = o.customer_id GROUP BY 1 ORDER BY 2 DESC LIMIT 10' >ranking.sql
echo 'SELECT max(n) FROM (SELECT rank() OVER (PARTITION BY customer_id ORDER BY total) n FROM orders) r' >export.sql
for server in postgres isochrone; do
  load_shop $server "$customers"
  sql $server -c 'CREATE USER analyst IN ROLE pg_read_all_data'
done
shop isochrone $((2 * warm / 3)) >/dev/null
beside_reports isochrone $((warm / 3)) >/dev/null
for server in postgres isochrone; do
  alone=$(shop $server 10) beside=$(beside_reports $server 15)
  awk "BEGIN { printf \"$server: $alone/s alone, $beside/s beside the reports, ratio %.2f\n\", $beside / $alone }"
done
find_leader | diff leader -
