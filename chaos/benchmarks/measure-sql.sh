#!/usr/bin/env bash
# Runs pgbench against a local region of three nodes, and against PostgreSQL with two synchronous standbys (docs/measurements/performance.md).
# In both, a commit waits until two of three servers have synced it. Each line has a rate, and the processor time that all
# three servers take for a transaction. "isochrone" is a connection to the leader, "follower" one to another node.
#
#   measure-sql.sh DIR SCALE WARM_SECONDS SECONDS   DIR must not exist; as root, the user nobody must be able to reach it
#
#   ISOCHRONE     the command to measure; by default that of this checkout
#   CLIENTS       by default 64
#   LOOKUP_ROWS   sizes of a table in which to measure lookups by an index, such as "100000 1000000"
set -euo pipefail
shopt -s inherit_errexit
usage='usage: measure-sql.sh DIR SCALE WARM_SECONDS SECONDS'
# shellcheck disable=SC2034 # the sourced file reads dir
dir=${1:?$usage} scale=${2:?$usage} warm=${3:?$usage} seconds=${4:?$usage}
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"

# rate SERVER OPTION...
rate() {
  local before result
  before=$(micros "$1")
  result=$(bench "$@" -n -M prepared -j 2)
  sleep 0.3 # The processes of PostgreSQL's connections must not end while they are counted.
  awk -v micros=$(($(micros "$1") - before)) '/^tps/ { tps = $3 } /actually processed/ { count = $6 } /^number of failed/ { failed = $5 }
    END { printf "%.0f/s, %.0f µs, %s failed", tps, micros / count, failed }' <<<"$result"
}

# measure TITLE SCRIPT SERVER...
measure() {
  local server result
  for server in "${@:3}"; do
    result=$(rate "$server" -b "$2" -c "${CLIENTS:-64}" -T "$seconds")
    echo "$1, $server: $result"
  done
}

leased() {
  PGOPTIONS='-c isochrone.consistency=leased' "$@"
}

# The JVMs compile on a small table, so that the first reads of the large one show only what its load has left behind.
warm_up() {
  local server job running=() options=(-n -M prepared -T "$warm")
  bench isochrone -i -q -s 1
  for server in isochrone follower; do
    bench $server "${options[@]}" -c 4 -b select-only@2 -b simple-update@2 -b tpcb-like &
    running+=($!)
    leased bench $server "${options[@]}" -b select-only -R 500 &
    running+=($!)
  done
  for job in "${running[@]}"; do wait "$job"; done
}

find_leader
warm_up >/dev/null
for server in postgres isochrone; do
  echo "load of scale $scale, $server: $(bench $server -i -q -s "$scale" | awk '/^done in/ { print $3 }') s"
  measure 'select-only after the load' select-only $server
done
leased measure 'leased select-only after the load' select-only isochrone
find_leader
for script in simple-update tpcb-like select-only; do
  for server in isochrone follower postgres; do
    bench $server -n -M prepared -b $script -c 16 -T $((1 + seconds / 4)) >/dev/null
    measure $script $script $server
  done
done
leased measure 'leased select-only' select-only isochrone follower

run() {
  psql -X -q -v ON_ERROR_STOP=1 -c "$1" >>log 2>&1
}
echo 'SELECT id FROM lookups WHERE value = (SELECT (random() * 99999)::int + 1)' >lookup.sql
for rows in ${LOOKUP_ROWS:-}; do
  run 'DROP TABLE IF EXISTS lookups; CREATE TABLE lookups (id int PRIMARY KEY, value int); CREATE INDEX ON lookups (value)'
  run "INSERT INTO lookups SELECT g, g FROM generate_series(1, $rows) g"
  rate isochrone -f lookup.sql -c 16 -T "$warm" >/dev/null
  echo "lookups by index in $rows rows, 16 clients: $(rate isochrone -f lookup.sql -c 16 -T "$seconds")"
done
