#!/usr/bin/env bash
# Moves a PostgreSQL to three nodes while pgbench writes to it (docs/developing/from-postgresql.md). "isochrone migrate" has a small heap, and is
# killed during the copy and while it follows. Fails unless psql finds all rows equal, and writes pause for less than 10 s.
#
#   move-pgbench.sh DIR   DIR must not exist; as root, the user nobody must be able to reach it
#
#   SCALE=16     100,000 accounts each
#   RATE=100     transactions of pgbench in a second
#   HEAP=64m     the heap of the tool
#   FAULTS=yes   also kills a node during the second copy, and PostgreSQL before the cut-over
#   REGIONS=yes  three regions of one node. During the second copy, a partition splits and the home fails over; later the rows move back,
#                the home fails over again, and the cut-over waits for its return
#   LAYOUT       other options for "local up"; the first region is eu-west
set -euo pipefail
shopt -s inherit_errexit
# shellcheck disable=SC2034 # the sourced file reads dir
dir=${1:?usage: move-pgbench.sh DIR}
: "${SCALE:=16}" "${RATE:=100}" "${HEAP:=64m}"
[ -z "${REGIONS:-}" ] || : "${LAYOUT:=--regions eu-west,us-east,ap-south --zones 1 --proxies}"
# shellcheck disable=SC2034 # the sourced file reads layout
read -ra layout <<<"${LAYOUT:-}"
declare isochrone owner
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"
from=postgresql://postgres@127.0.0.1:25431/postgres

crash_postgres() {
  "${owner[@]}" pg_ctl -D postgres/1 -l postgres/1.log -m immediate restart >>log
}

start_writer() {
  pgbench -n -c 4 -R "$RATE" -T 7200 "$from" >>pgbench.log 2>&1 &
  writer=$!
}

# start_tool LOG OPTION...
start_tool() {
  output=$1
  ISOCHRONE_JAVA_OPTS=-Xmx$HEAP "$isochrone" migrate --from "$from" "${@:2}" >"$output" 2>&1 &
  tool=$!
}

await_line() {
  until grep -sqE "$1" "$output"; do
    kill -0 $tool || grep -qE "$1" "$output" || { cat "$output" >&2 && exit 1; }
    sleep 0.1
  done
  echo "$SECONDS s: $(grep -m 1 -E "$1" "$output")"
}

kill_tool() {
  echo "killing the tool; $(grep VmHWM /proc/$tool/status)"
  kill -9 $tool
  wait $tool 2>/dev/null || true
}

# The tool goes on writing to the region that is cut off, so the failover can take commits back.
lose_home() {
  "$isochrone" local cut eu-west --dir cluster
  "$isochrone" region failover eu-west --isolated --region us-east --timeout 60 | tee failover
  grep -qE '^pgbench_accounts +(ap-south|us-east)' failover
  "$isochrone" local crash eu-west --dir cluster
}

restore_home() {
  "$isochrone" local up --dir cluster --timeout 300 >>log 2>&1
  "$isochrone" region failback eu-west --timeout 120
}

digest() {
  sql "$1" -c "COPY $2 TO STDOUT" | LC_ALL=C sort | sha256sum
}

sql postgres -c 'ALTER SYSTEM SET wal_level = logical'
crash_postgres
bench postgres -i -q -s "$SCALE" >/dev/null
sql postgres -c 'CREATE TABLE first_write (id serial PRIMARY KEY); INSERT INTO first_write DEFAULT VALUES'
find_leader >>log
ISOCHRONE_ENDPOINTS=$PGHOST:7400,$ISOCHRONE_ENDPOINTS # The first node's region becomes the home.
start_writer
SECONDS=0

start_tool 1.log
await_line '^copying: public.pgbench_accounts'
kill_tool

start_tool 2.log
if [ -n "${FAULTS:-}" ]; then
  await_line '^copying: public.pgbench_accounts'
  kill -9 "$(awk 'NR == 1 { print $2 }' nodes)"
  "$isochrone" local up --dir cluster --timeout 300 >>log 2>&1
fi
if [ -n "${REGIONS:-}" ]; then
  await_line '^copying: public.pgbench_accounts'
  "$isochrone" partition split eu-west 0
  lose_home
fi
await_line '^copied:'
if [ -n "${REGIONS:-}" ]; then
  restore_home
  sleep 10
  lose_home
fi
if [ -n "${FAULTS:-}" ]; then
  crash_postgres
  start_writer
fi
sleep 10
tail -n 1 2.log
kill_tool

start_tool 3.log --cut-over
if [ -n "${REGIONS:-}" ]; then
  await_line '^retrying: a region lacks'
  restore_home
fi
await_line '^comparing:'
await_line '^compared:'
kill -0 $writer
await_line '^switch:'
wait $tool
sql isochrone -c 'INSERT INTO first_write DEFAULT VALUES'
pause=$(sql postgres -c 'SELECT (1000 * extract(epoch FROM localtimestamp - max(mtime)))::int FROM pgbench_history')
echo "pause, from the last write in PostgreSQL to the first in Isochrone: $pause ms"
grep -q 'is moving to Isochrone' pgbench.log

for table in pgbench_{accounts,branches,tellers,history}; do
  theirs=$(digest postgres "$table")
  [ "$theirs" = "$(digest isochrone "$table")" ] || { echo "$table differs" >&2 && exit 1; }
  echo "$table: $(sql postgres -c "SELECT count(*) FROM $table") equal rows"
done
[ "$(sql postgres -c 'SELECT count(*) FROM pg_replication_slots')" = 0 ]
bench isochrone -n -t 10 | grep processed
[ "$pause" -lt 10000 ]
