#!/usr/bin/env bash
# Measures an ORM's page of four selects, its order, and small DDL, on three nodes and on PostgreSQL with two synchronous standbys
# (docs/measurements/performance.md). Statements are sent as text. Each rate is the median of three turns, with 16 clients.
#
#   measure-shop.sh DIR [CUSTOMERS]   by default 50000, which gives 950,000 rows. DIR must not exist; as root, the user nobody must
#                                     be able to reach it
#
#   ISOCHRONE      the command to measure; by default that of this checkout
#   WARM_SECONDS   by default 300, which three JVMs need to compile on two cores
set -euo pipefail
shopt -s inherit_errexit
# shellcheck disable=SC2034 # the sourced file reads dir and layout
dir=${1:?usage: measure-shop.sh DIR [CUSTOMERS]} layout=(--regions eu-west --zones 3 --partitions 1)
customers=${2:-50000}
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"
# shellcheck source=/dev/null
. "${chaos:?}/benchmarks/shop.sh"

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
load_shop postgres "$customers"
load_shop isochrone "$customers"
write_requests "$customers"
warm_up
find_leader
compare page /s
compare order /s
for round in 1 2 3 4; do ddl isochrone "warm$round" >/dev/null; done
compare ddl ms
