#!/usr/bin/env bash
# Measures work on many rows, on three nodes and on PostgreSQL with two synchronous standbys (docs/measurements/performance.md).
#
#   measure-blocks.sh DIR [CUSTOMERS]   by default 50000, which gives 950,000 rows. DIR must not exist; as root, the user nobody must
#                                       be able to reach it
#
#   ISOCHRONE    the command to measure; by default that of this checkout
#   PARTITIONS   by default 1
#   SCALE        of pgbench; by default 16, which gives 1.6 million accounts
set -euo pipefail
shopt -s inherit_errexit
# shellcheck disable=SC2034 # the sourced file reads dir and layout
dir=${1:?usage: measure-blocks.sh DIR [CUSTOMERS]} layout=(--regions eu-west --zones 3 --partitions "${PARTITIONS:-1}")
customers=${2:-50000}
orders=$((6 * customers))
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"
# shellcheck source=/dev/null
. "${chaos:?}/benchmarks/shop.sh"

seq "$customers" | awk '{ printf "%d\tuser%d@example.org\tCustomer %d\t%s\t2026-01-01 10:00:00+00\n",
  $1, $1, $1, substr("DEUSIN", $1 % 3 * 2 + 1, 2) }' >customers
seq $orders | awk -v n="$customers" '{ printf "%d\t%d\tpaid\t%d.50\t{\"channel\": \"web\"}\t2026-%02d-%02d 10:%02d:00+00\n",
  $1, $1 * 7 % n + 1, $1 % 200, $1 % 12 + 1, $1 % 28 + 1, $1 % 60 }' >orders
seq $((2 * orders)) | awk '{ printf "%d\t%d\t%d\t%d\t9.99\n", $1, ($1 + 1) / 2, $1 * 13 % 1000 + 1, $1 % 4 + 1 }' >lines

# Each work takes a server, and the number of its turn.
copy() {
  sql "$1" -c '\copy customers from customers' -c '\copy orders from orders' -c '\copy lines from lines'
}
report() {
  sql "$1" -c "SELECT c.country, date_trunc('month', o.created_at), sum(l.quantity * l.unit_price)
    FROM customers c JOIN orders o ON o.customer_id = c.id JOIN lines l ON l.order_id = o.id GROUP BY 1, 2"
}
cascade() {
  sql "$1" -c "DELETE FROM customers WHERE id BETWEEN $2 * 1000 + 1 AND $2 * 1000 + 500"
}
load() {
  bench "$1" -i -q -s "${SCALE:-16}"
}
index() {
  sql "$1" -c 'CREATE INDEX ON pgbench_accounts (bid)'
}
update() {
  sql "$1" -c "UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid BETWEEN $2 * 100000 + 1 AND $2 * 100000 + 50000"
}

# compare WORK TURNS: prints the first turn and the median. The servers take turns.
compare() {
  local turn server begun
  rm -f turns.*
  for turn in $(seq "$2"); do
    for server in postgres isochrone; do
      begun=$EPOCHREALTIME
      "$1" $server "$turn" >>log 2>&1
      awk "BEGIN { print $EPOCHREALTIME - $begun }" >>turns.$server
    done
  done
  show "$1" "$(head -n 1 turns.isochrone)" "$(head -n 1 turns.postgres)"
  [ "$2" = 1 ] || show "$1, median of $2" "$(median turns.isochrone)" "$(median turns.postgres)"
}
median() {
  sort -g "$1" | awk '{ all[NR] = $1 } END { print all[(NR + 1) / 2] }'
}
show() {
  awk "BEGIN { printf \"$1: %.2f s, postgres: %.2f s, ratio %.1f\n\", $2, $3, $2 / $3 }"
}

find_leader
create_shop postgres
create_shop isochrone
compare copy 1
sql postgres -c ANALYZE
compare report 5
compare cascade 5
compare load 1
compare index 1
compare update 5
