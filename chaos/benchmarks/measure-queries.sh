#!/usr/bin/env bash
# Measures queries on a local cluster (docs/measurements/performance.md). It fails if an answer differs from PostgreSQL's.
#
#   measure-queries.sh DIR times SCALE    TPC-H in one region of three nodes, beside PostgreSQL
#   measure-queries.sh DIR puts SCALE     the latency of puts there, alone and beside TPC-H
#   measure-queries.sh DIR faults SCALE   TPC-H over three regions, also during a split, a move and a kill
#   measure-queries.sh DIR wan ROWS       a sum by country over three regions that are 80 ms apart, and the bytes between them
#
# DIR must not exist; as root, the user nobody must be able to reach it.
#
#   ISOCHRONE   the command to measure; by default that of this checkout
#   ZONES       the nodes in each region; by default 3, and 1 for wan
#   PASSES      how often times runs the queries; by default 6 below scale 1, where the JVMs warm up slowly, and else 2
set -euo pipefail
usage='usage: measure-queries.sh DIR times|puts|faults|wan SIZE'
dir=${1:?$usage} mode=${2:?$usage} size=${3:?$usage}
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

# The servers of a local cluster have small heaps and no optimizing compiler. This gives them the options of the launcher.
options='-XX:TieredStopAtLevel=4 -Xmx1g -XX:-UseSerialGC -XX:+UseG1GC -Xmn32m -XX:MaxTenuringThreshold=0 -XX:MaxHeapFreeRatio=100'
options+=' -XX:MaxInlineLevel=6 -XX:FreqInlineSize=100 -XX:InlineSmallCode=700 -XX:LoopOptsCount=8 -XX:+UseTransparentHugePages'
options+=' -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:+AOTReplayTraining' # only Java 25 has it
[ "$mode" != faults ] || options=-Xmx1g # The compilers of that many servers would fill a small machine.
up() {
  _JAVA_OPTIONS=$options "$isochrone" local up --dir cluster --timeout 300 "$@" >>log 2>&1
  # shellcheck source=/dev/null
  . cluster/env
  servers[isochrone]="host=$PGHOST"
}

generate() {
  local version jar
  version=$(sed -n 's|.*<tpch.version>\(.*\)<.*|\1|p' "$root/pom.xml")
  jar=~/.m2/repository/io/trino/tpch/tpch/$version/tpch-$version.jar
  if [ ! -f "$jar" ]; then
    mvn -q -B -f "$root/pom.xml" -N dependency:copy -Dartifact="io.trino.tpch:tpch:$version" -DoutputDirectory="$PWD" >>log
    jar=tpch-$version.jar
  fi
  java -cp "$jar:$root/target/launcher/lib/*" \
    "$root/sql/pgwire/src/test/java/dev/isochrone/sql/conformance/Tpch.java" tpch "$size"
  "${owner[@]}" initdb -D postgres -U postgres -A trust -E UTF8 --locale=C >>log
  printf '%s\n' "listen_addresses = '127.0.0.1'" "unix_socket_directories = ''" 'shared_buffers = 1GB' 'work_mem = 32MB' \
    'jit = off' 'max_wal_size = 8GB' >>postgres/postgresql.conf
  "${owner[@]}" pg_ctl -D postgres -l postgres/log -o '-p 15431' start >>log
  load postgres
  run postgres -f tpch/indexes.sql -c VACUUM -c CHECKPOINT
}

load() {
  local begun=$SECONDS file
  run "$1" -f tpch/schema.sql -f tpch/views.sql
  for file in tpch/*.tbl; do
    run "$1" -c 'SET client_min_messages = warning' -c "\\copy $(basename "$file" .tbl) FROM $file (DELIMITER '|')"
  done
  echo "load, $1: $((SECONDS - begun)) s"
}

# Runs the 22 queries in one session, and writes their milliseconds to SERVER.ms.
round() {
  local number
  for number in {1..22}; do
    printf '\\o %s\n\\i %s\n' "$1.$number" "tpch/q$number.sql"
  done | run "$1" -c '\timing' -f - | awk '/^Time/ { print $2 }' >"$1.ms"
  for number in {1..22}; do
    if ! cmp -s <(sort "postgres.$number") <(sort "$1.$number"); then
      echo "query $number has another answer than PostgreSQL's" >&2
      return 1
    fi
  done
}

total() {
  awk '{ sum += $1 } END { printf "%.0f ms", sum }' "$1.ms"
}

# The nodes get the default memory of a production node. Where the rows fit, the cache holds them, as PostgreSQL's does.
load_region() {
  local cache=128MiB
  [[ $size != 0* ]] || cache=500MiB
  up --regions eu-west --zones "${ZONES:-3}" --partitions 4
  "$isochrone" local down --dir cluster >>log
  sed -i -e '/^store:/,/^  row-cache:/d' -e "s/^  cache: .*/  cache: $cache/" cluster/eu-west-?/server.yaml
  up
  load isochrone
  run isochrone -f tpch/indexes.sql
}

# Both have the same indexes. PostgreSQL has 1 GB of buffers, and parallel workers.
# It runs before the nodes start, because their compilers and merges would take its processors.
measure_times() {
  local pass passes=2 number
  [[ $size != 0* ]] || passes=6
  generate
  round postgres
  round postgres
  load_region
  for pass in $(seq "${PASSES:-$passes}"); do
    round isochrone
    echo "pass $pass: postgres $(total postgres), isochrone $(total isochrone)"
  done
  paste postgres.ms isochrone.ms | nl
  for number in {1..22}; do
    run isochrone -c "EXPLAIN $(cat "tpch/q$number.sql")" >"plan.$number"
  done
}

measure_puts() {
  generate
  round postgres
  load_region
  round isochrone
  "$isochrone" table create bench --key id:string --pinned eu-west >>log
  local bench=("$isochrone" bench --workload put --keys 10000 --rate 1000 -w 64 --seconds 20 --repeat 1)
  "${bench[@]}" --warm 45s
  touch running
  while [ -e running ]; do round isochrone; done &
  "${bench[@]}" --warm 2s --no-preload
  rm running
  wait $!
}

# during NAME COMMAND...: runs rounds of queries from before a command until after it.
during() {
  local rounds=0
  (sleep 2 && "${@:2}" >>log 2>&1) &
  while kill -0 $! 2>/dev/null; do
    round isochrone
    rounds=$((rounds + 1))
  done
  wait $!
  echo "$1: $rounds rounds with equal answers, the last in $(total isochrone)"
}

move_and_kill() {
  local name
  "$isochrone" home move lineitem ap-south --to us-east --wait 600
  name=$("$isochrone" status | awk '$4 == "leader" && $1 ~ /^us-east/ { print $1; exit }')
  kill -9 "$("$isochrone" local status --dir cluster | awk -v name="$name" '$1 == name { print $4 }')"
}

# Orders and their items are at home in all regions, by a further column. The other tables are in one region each.
measure_faults() {
  generate
  local by_home="home text, PRIMARY KEY (home, \1\2)) WITH (home_column = home, partition_key = 'home, \1');"
  sed -E -i -e "/TABLE (orders|lineitem) /s/PRIMARY KEY \((\w*)(.*)\)\);/$by_home/" \
    -e "/TABLE (customer|nation) /s/;/ WITH (home = 'us-east');/" -e "/TABLE part(supp)? /s/;/ WITH (home = 'ap-south');/" tpch/schema.sql
  for table in orders lineitem; do
    awk -F '|' 'BEGIN { split("eu-west us-east ap-south", homes, " ") } { print $0 "|" homes[$1 % 3 + 1] }' "tpch/$table.tbl" >rows
    mv rows "tpch/$table.tbl"
  done
  up --regions eu-west,us-east,ap-south --zones "${ZONES:-3}" --partitions 2
  load isochrone
  round postgres
  during split "$isochrone" partition split us-east 0 --timeout 600
  during "move and kill" move_and_kill
}

measure_wan() {
  up --regions eu-west,us-east,ap-south --zones "${ZONES:-1}" --wan eu-west:us-east=80ms,eu-west:ap-south=80ms,us-east:ap-south=80ms
  run isochrone -c "CREATE TABLE sales (home text, id int, country text, total int, PRIMARY KEY (home, id))
                    WITH (home_column = home, partition_key = 'home, id')" \
    -c "INSERT INTO sales SELECT (ARRAY['eu-west', 'us-east', 'ap-south'])[g % 3 + 1], g, 'c' || g % 200, g % 1000
        FROM generate_series(1, $size) g"
  for pass in {1..5}; do
    for rows in "sales WHERE home = current_region()" sales; do
      analyze "SELECT country, sum(total) FROM $rows GROUP BY country" | grep -E '^(Ran|Between|Proxies)' | paste -s
    done
  done

  # The planted value has 640 kB that no compression brings below 300 kB.
  "$isochrone" residency create own --regions "$(run isochrone -c 'SELECT current_region()')" >>log
  run isochrone -c "CREATE TABLE planted WITH (residency = 'own') AS SELECT string_agg(md5(g::text), '') AS secret FROM generate_series(1, 20000) g" \
    -c "CREATE TABLE abroad (name text PRIMARY KEY) WITH (home = 'us-east')" -c "INSERT INTO abroad VALUES ('a')"
  for query in "planted JOIN abroad ON name = secret" "abroad WHERE name < (SELECT max(secret) FROM planted)" \
    "abroad WHERE name IN (TABLE planted)"; do
    echo "$query: $(analyze "SELECT count(*) FROM $query" | grep ^Proxies)"
  done
}

# Prints the plan of a query, and all bytes that the proxies of this cluster have carried meanwhile.
analyze() {
  local before
  before=$(proxied_bytes)
  run isochrone -c "EXPLAIN ANALYZE $1"
  echo "Proxies: $(($(proxied_bytes) - before)) B"
}

proxied_bytes() {
  ss -HOtinp | grep "pid=$(cut -d " " -f 1 cluster/toxiproxy/pid)," | grep -o 'bytes_received:[0-9]*' | awk -F : '{ sum += $2 } END { printf "%.0f", sum }'
}

"measure_$mode"
