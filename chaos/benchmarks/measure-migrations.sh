#!/usr/bin/env bash
# Measures loads, migrations and large transactions on three nodes with heaps of 1 GB, beside PostgreSQL with two synchronous standbys
# (docs/measurements/performance.md).
#
#   measure-migrations.sh DIR [PART...]   DIR must not exist; as root, the user nobody must be able to reach it
#
#   part           measures                                             size
#   load           pgbench -i                                           SCALE=16
#   index          CREATE INDEX on its accounts
#   update         one UPDATE of some accounts                          UPDATE_ROWS=200000
#   ddl            small DDL statements, each a transaction             STATEMENTS=100
#   five-million   one UPDATE, while a client writes to another table   LARGE_ROWS=5000000
#   many-tables    the same DDL among many tables                       TABLES=5000
#
# By default all parts run. ISOCHRONE is the command to measure; by default that of this checkout.
set -euo pipefail
shopt -s inherit_errexit
# shellcheck disable=SC2034 # the sourced file reads dir
dir=${1:?usage: measure-migrations.sh DIR [PART...]}
shift
all=(load index update ddl five-million many-tables)
[ $# -gt 0 ] || set -- "${all[@]}"
for part; do
  [[ " ${all[*]} " == *" $part "* ]] || { echo "measure-migrations.sh: the parts are: ${all[*]}" >&2 && exit 2; }
done
: "${SCALE:=16}" "${UPDATE_ROWS:=200000}" "${STATEMENTS:=100}" "${LARGE_ROWS:=5000000}" "${TABLES:=5000}"
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"

millis() {
  local start
  start=$(date +%s%3N)
  "$@" >>log 2>&1 || { tail -n 5 log >&2 && exit 1; }
  echo $(($(date +%s%3N) - start))
}

# compare TITLE bench|sql OPTION...
compare() {
  local theirs ours
  theirs=$(millis "$2" postgres "${@:3}")
  ours=$(millis "$2" isochrone "${@:3}")
  echo "$1: postgres $theirs ms; isochrone $ours ms; $((ours / theirs)).$((10 * ours / theirs % 10)) times"
}

part_load() {
  compare "load of scale $SCALE" bench -i -q -s "$SCALE"
  loaded=yes
}

part_index() {
  [ -n "${loaded:-}" ] || part_load
  compare "index on $((SCALE * 100000)) rows" sql -c 'CREATE INDEX by_branch ON pgbench_accounts (bid)'
  compare 'dropping it' sql -c 'DROP INDEX by_branch'
}

part_update() {
  [ -n "${loaded:-}" ] || part_load
  compare "update of $UPDATE_ROWS rows" sql -c "UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid <= $UPDATE_ROWS"
}

part_ddl() {
  for i in $(seq $((STATEMENTS / 4))); do
    echo "CREATE TABLE d$i (id int PRIMARY KEY, a int); ALTER TABLE d$i ADD b text; CREATE INDEX ON d$i (a); DROP TABLE d$i;"
  done >ddl.sql
  compare "$STATEMENTS DDL statements" sql -f ddl.sql
  compare 'the same again' sql -f ddl.sql
}

part_many_tables() {
  seq "$TABLES" | awk 'BEGIN { print "BEGIN;" } { print "CREATE TABLE m" $1 " (id int PRIMARY KEY, a int);" }
    NR % 100 == 0 { print "COMMIT; BEGIN;" } END { print "COMMIT;" }' >tables.sql
  compare "creating $TABLES tables, 100 in each transaction" sql -f tables.sql
  part_ddl
}

part_five_million() {
  local update updated
  compare "insert of $LARGE_ROWS rows" sql -c 'CREATE TABLE large (id bigserial PRIMARY KEY, n int, note text); CREATE TABLE other (n int)' \
    -c "INSERT INTO large (n, note) SELECT 0, md5(g::text) FROM generate_series(1, $LARGE_ROWS) g"
  compare "update of $LARGE_ROWS rows" sql -c 'UPDATE large SET n = n + 1' &
  update=$!
  while kill -0 $update 2>/dev/null; do
    millis sql isochrone -c 'INSERT INTO other VALUES (1)'
    sleep 0.5
  done | sort -n | awk '{ ms[NR] = $1 }
    END { print NR " inserts beside it, each with a new connection: median " ms[int((NR + 1) / 2)] " ms, longest " ms[NR] " ms" }'
  wait $update
  updated=$(sql isochrone -c 'SELECT count(*) FROM large WHERE n = 1')
  echo "updated rows: $updated"
  [ "$updated" = "$LARGE_ROWS" ]
}

for part; do
  find_leader >>log
  "part_${part//-/_}"
done
