#!/usr/bin/env bash
# Measures reads in order, and the poll of a queue, on three nodes with four partitions and on PostgreSQL (docs/measurements/performance.md).
# It fails if an answer differs from PostgreSQL's.
#
#   measure-order.sh DIR [SMALL_ROWS LARGE_ROWS DELETED_JOBS]   by default 160000 1600000 1000000; each at least 1000
#
# DIR must not exist; as root, the user nobody must be able to reach it.
#
#   ISOCHRONE      the command to measure; by default that of this checkout
#   WARM_SECONDS   how long the nodes run all queries before the measurements; by default 30
#   RUNS           how often one client runs each query, of which the median counts; by default 200
set -euo pipefail
usage='usage: measure-order.sh DIR [SMALL_ROWS LARGE_ROWS DELETED_JOBS]'
dir=${1:?$usage} small=${2:-160000} large=${3:-1600000} jobs=${4:-1000000}
root=$(cd "$(dirname "$0")/../.." && pwd)
isochrone=${ISOCHRONE:-$root/isochrone}
PATH=$(dirname "$(readlink -f "$("$root/chaos/tools/install-postgres.sh")")"):$PATH
mkdir -p "$(dirname "$dir")"
mkdir "$dir" "$dir/postgres"
cd "$dir"

owner=()
if [ "$(id -u)" = 0 ]; then # PostgreSQL refuses to run as root.
  owner=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
  chown nobody postgres
fi
stop() {
  "$isochrone" local down --dir cluster >>log || true
  "${owner[@]}" pg_ctl -D postgres -m immediate stop >>log 2>&1 || true
}
trap stop EXIT

declare -A servers=([postgres]="host=127.0.0.1 port=15431 user=postgres dbname=postgres")
# run SERVER OPTION...
run() {
  psql -X -q -A -t -v ON_ERROR_STOP=1 "${@:2}" "${servers[$1]}"
}

both() {
  run postgres -c "$1"
  run isochrone -c "$1"
}

"${owner[@]}" initdb -D postgres -U postgres -A trust -E UTF8 --locale=C >log
printf '%s\n' "listen_addresses = '127.0.0.1'" "unix_socket_directories = ''" 'shared_buffers = 512MB' 'max_wal_size = 4GB' \
  >>postgres/postgresql.conf
"${owner[@]}" pg_ctl -D postgres -l postgres/log -o '-p 15431' start >>log

# The servers of a local cluster have small heaps and caches, and no optimizing compiler. This gives them a node's defaults.
options='-XX:TieredStopAtLevel=4 -Xmx1g -XX:-UseSerialGC -XX:+UseG1GC -Xmn32m -XX:MaxTenuringThreshold=0 -XX:MaxHeapFreeRatio=100'
options+=' -XX:MaxInlineLevel=6 -XX:FreqInlineSize=100 -XX:InlineSmallCode=700 -XX:LoopOptsCount=8 -XX:+UseTransparentHugePages'
options+=' -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:+AOTReplayTraining' # only Java 25 has it
"$isochrone" local up --dir cluster --timeout 300 --regions eu-west --zones 3 --partitions 4 >>log 2>&1
"$isochrone" local down --dir cluster >>log
sed -i '/^  cache:/d; /^store:/,/^  row-cache:/d' cluster/eu-west-?/server.yaml
_JAVA_OPTIONS=$options "$isochrone" local up --dir cluster --timeout 300 >>log 2>&1
# shellcheck source=/dev/null
. cluster/env
servers[isochrone]="host=$PGHOST"

# @t stands for the table, and @m for half of its rows.
queries=(
  '* FROM @t ORDER BY id LIMIT 20'
  '* FROM @t ORDER BY id DESC LIMIT 20'
  'min(id), max(id) FROM @t'
  '* FROM @t WHERE id BETWEEN @m AND @m + 99'
  '* FROM @t WHERE id < @m ORDER BY id DESC LIMIT 20'
  '* FROM @t ORDER BY rank DESC LIMIT 20'
  'min(rank), max(rank) FROM @t'
  '* FROM @t WHERE rank BETWEEN @m AND @m + 99'
  '* FROM @t WHERE (rank, id) > (@m, 0) ORDER BY rank, id LIMIT 20'
  '* FROM @t WHERE account_id = 7 ORDER BY created_at DESC LIMIT 20'
  'mail FROM @t ORDER BY mail DESC LIMIT 20'
  "* FROM @t WHERE mail LIKE 'u1000012%'"
  '* FROM @t WHERE mail IS NULL'
  "* FROM @t WHERE mail = 'u10000120@example.com' OR id = 7"
)
polls=(
  'id FROM @t WHERE state = 0 ORDER BY id LIMIT 1'
  'id FROM @t ORDER BY id LIMIT 1'
  'count(*) FROM @t'
)

# write_queries TABLE ROWS QUERY...: writes the files TABLE.NUMBER.sql.
write_queries() {
  local number=0 query
  for query in "${@:3}"; do
    query=${query//@t/$1}
    echo "SELECT ${query//@m/$(($2 / 2))}" >"$1.$((number++)).sql"
  done
}

# create_events TABLE ROWS. The foreign key comes last, because only a table without one takes so many rows in one statement.
create_events() {
  local begun=$SECONDS
  both "CREATE TABLE $1 (id bigserial PRIMARY KEY, account_id bigint NOT NULL, created_at timestamp NOT NULL, rank int NOT NULL, mail text);
        CREATE INDEX ON $1 (account_id, created_at DESC); CREATE INDEX ON $1 (rank, id); CREATE INDEX ON $1 (mail)"
  both "INSERT INTO $1 SELECT g, g % 100, timestamp '2026-01-01' + g * interval '1 second', $2 - g,
          CASE WHEN g > 10 THEN 'u' || g + 10000000 || '@example.com' END FROM generate_series(1, $2) g"
  both "ALTER TABLE $1 ADD FOREIGN KEY (account_id) REFERENCES accounts"
  both "ANALYZE $1"
  write_queries "$1" "$2" "${queries[@]}"
  echo "load of $2 rows into both: $((SECONDS - begun)) s"
}

# create_queue TABLE DELETED_JOBS: ten jobs remain. The others are deleted by key, so that no scan passes them before the first poll.
create_queue() {
  local begun=$SECONDS first
  both "CREATE TABLE $1 (id bigserial PRIMARY KEY, state int NOT NULL); CREATE INDEX ON $1 (state, id)"
  both "INSERT INTO $1 SELECT generate_series(1, $2 + 10), 0"
  both "ANALYZE $1"
  for ((first = 1; first <= $2; first += 5000)); do
    echo "DELETE FROM $1 WHERE id BETWEEN $first AND $((first + 4999 < $2 ? first + 4999 : $2));"
  done >deletes
  run postgres -f deletes
  run isochrone -f deletes
  write_queries "$1" 0 "${polls[@]}"
  echo "queue with $2 deleted jobs in both: $((SECONDS - begun)) s"
}

# median SERVER FILE RUNS: prints milliseconds.
median() {
  rm -f latencies.*
  pgbench -n -M prepared -t "$3" -f "$2" -l --log-prefix latencies "${servers[$1]}" >>log 2>&1 || return
  sort -n -k 3 latencies.* | awk '{ micros[NR] = $3 } END { printf "%.2f", micros[int((NR + 1) / 2)] / 1000 }'
}

rows_read() {
  run isochrone -c "EXPLAIN ANALYZE $(cat "$1")" | tee "$1.plan" | grep -o 'read [0-9]* row' | awk '{ sum += $2 } END { print sum }'
}

# compare TABLE OTHER_TABLE QUERY...
compare() {
  local number=0 query file rows ours theirs format='%8s %8s  %8s %8s %6s  %8s %8s  %s\n'
  printf '\n%17s  %24s  %17s\n' 'rows read' 'isochrone, ms' 'postgres, ms'
  # shellcheck disable=SC2059
  printf "$format" "$1" "$2" "$1" "$2" ratio "$1" "$2" SELECT
  for query in "${@:3}"; do
    rows=() ours=() theirs=()
    for file in "$1.$number.sql" "$2.$number.sql"; do
      if ! cmp -s <(run postgres -f "$file" | sort) <(run isochrone -f "$file" | sort); then
        echo "$(cat "$file") has another answer than PostgreSQL's" >&2
        return 1
      fi
      rows+=("$(rows_read "$file")")
      # A query that reads its whole table would take minutes.
      ours+=("$(median isochrone "$file" $((rows[-1] > 10000 ? 1 : ${RUNS:-200})))")
      theirs+=("$(median postgres "$file" "${RUNS:-200}")")
    done
    # shellcheck disable=SC2059
    printf "$format" "${rows[@]}" "${ours[@]}" "$(awk "BEGIN { printf \"%.2f\", ${ours[1]} / ${ours[0]} }")" "${theirs[@]}" "$query"
    number=$((number + 1))
  done
}

# warm FILE...
warm() {
  pgbench -n -M prepared -c 2 -T "${WARM_SECONDS:-30}" "${@/#/--file=}" "${servers[isochrone]}" >>log 2>&1
}

both 'CREATE TABLE accounts (id bigserial PRIMARY KEY)'
both 'INSERT INTO accounts SELECT generate_series(0, 99)'
create_events small "$small"
create_events large "$large"
create_queue fresh 0
create_queue used "$jobs"
for file in used.*.sql; do
  echo "very first $(cat "$file"): isochrone $(median isochrone "$file" 1) ms, postgres $(median postgres "$file" 1) ms"
done
run postgres -c 'VACUUM ANALYZE' # as autovacuum would within a minute
warm ./*.sql
compare small large "${queries[@]}"
compare fresh used "${polls[@]}"
