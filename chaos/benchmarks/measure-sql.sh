#!/usr/bin/env bash
# Runs pgbench against a local region of three nodes, and against PostgreSQL with two synchronous standbys (docs/performance.md).
# In both, a commit waits until two of three servers have synced it.
#
#   measure-sql.sh DIR SCALE WARM_SECONDS SECONDS   DIR must not exist; as root, the user nobody must be able to reach it
#
#   ISOCHRONE     the command to measure; by default that of this checkout
#   LOOKUP_ROWS   sizes of a table in which to measure lookups by an index, such as "100000 1000000"
set -euo pipefail
usage='usage: measure-sql.sh DIR SCALE WARM_SECONDS SECONDS'
# shellcheck disable=SC2034 # the sourced file reads dir
dir=${1:?$usage} scale=${2:?$usage} warm=${3:?$usage} seconds=${4:?$usage}
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"

rate() {
  bench "$@" -n -M prepared -j 2 | awk '/^tps/ { tps = $3 } /^number of failed/ { failed = $5 } END { printf "%.0f/s, %s failed", tps, failed }'
}

find_leader
for server in postgres isochrone; do
  echo "load of scale $scale, $server: $(bench $server -i -q -s "$scale" | awk '/^done in/ { print $3 }') s"
done
find_leader
for script in select-only simple-update tpcb-like; do
  rate postgres -b $script -c 16 -T 3 >/dev/null
  rate isochrone -b $script -c 16 -T "$warm" >/dev/null
  for clients in 16 64; do
    echo "$script, $clients clients: postgres $(rate postgres -b $script -c $clients -T "$seconds");" \
      "isochrone $(rate isochrone -b $script -c $clients -T "$seconds")"
  done
done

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
