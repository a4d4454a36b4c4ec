#!/usr/bin/env bash
# Measures what more partitions, tables and nodes cost, and writes the result to DIR/figures.tsv for measure-peers.sh.
# Each part takes up to 4 minutes on 2 cores.
#
#   measure-growth.sh DIR idle     processor time of an idle node in two regions: 128 partitions and 1,000 tables, against one of each
#   measure-growth.sh DIR splits   puts on three nodes: after seven splits, against before
#   measure-growth.sh DIR nodes    processor time of the busiest node at a fixed rate of puts: after growing to nine nodes, against three
#
# DIR must not exist. The servers have their default settings, and listen on 127.33.0.0/16.
#
#   ISOCHRONE   the command to measure; by default that of this checkout
#   TRIAL=1     small sizes and short times, which only show that the script works
set -euo pipefail
shopt -s inherit_errexit
usage='usage: measure-growth.sh DIR idle|splits|nodes'
dir=${1:?$usage} part=${2:?$usage}
[[ $part =~ ^(idle|splits|nodes)$ ]] || { echo "$usage" >&2 && exit 2; }
chaos=$(cd "$(dirname "$0")/.." && pwd)
isochrone=${ISOCHRONE:-$chaos/../isochrone}
partitions=128 tables=1000 rows=100000 rate=2000 warm=60 seconds=15
[ -z "${TRIAL:-}" ] || partitions=4 tables=10 rows=1000 rate=100 warm=2 seconds=3
mkdir -p "$(dirname "$dir")"
mkdir "$dir"
cd "$dir"
export ISOCHRONE_ENDPOINTS=127.33.1.1:7400

stop() {
  # shellcheck disable=SC2046
  kill -9 $(jobs -p) 2>/dev/null || true
  wait 2>/dev/null
}
trap stop EXIT

figure() {
  (IFS=$'\t' && echo "$*") | tee -a figures.tsv
}

# await COMMAND...
await() {
  local deadline=$((SECONDS + 600))
  until "$@" >>log 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "'$*' still fails; see the logs in $PWD" >&2 && return 1; }
    sleep 2
  done
}

# start node|controller NAME: reads the other settings from standard input.
start() {
  { printf '%s\n' "$1: $2" "data-dir: $2" && cat; } >"$2.yaml"
  "$isochrone" "$1" --config "$2.yaml" >"$2.log" 2>&1 &
  echo $! >"$2.pid"
}

# start_nodes REGION FIRST LAST: node N of region R is node-R-N, and has the address 127.33.R.N.
start_nodes() {
  local node at
  for node in $(seq "$2" "$3"); do
    at=127.33.$1.$node
    start node "node-$1-$node" <<END
region: region-$1
join: {controllers: ['127.33.$1.99:7401'], zone: zone-$((node % 3))}
listen: {client: '$at:7400', internal: '$at:7401', raft: '$at:7402'}
http: {listen: '$at:7403'}
sql: {listen: '$at:7404'}
END
  done
}

# found PARTITIONS ZONES REGION...
found() {
  local region
  printf '%s\n' "cluster: growth-$3" regions: >"world-$3.yaml"
  for region in "${@:3}"; do
    cat >>"world-$3.yaml" <<END
  region-$region:
    partitions: $1
    replicas: $2
    controllers: {controller-$region: {internal: '127.33.$region.99:7401', raft: '127.33.$region.99:7402'}}
END
  done
  if [ $# = 4 ]; then # Two regions need a third vote.
    echo "  witness: {witness: true, controllers: {witness-$3: {internal: '127.33.$3.98:7401', raft: '127.33.$3.98:7402'}}}" >>"world-$3.yaml"
    start controller "witness-$3" <<<"cluster: world-$3.yaml"
  fi
  for region in "${@:3}"; do
    start controller "controller-$region" <<<"cluster: world-$3.yaml"
    start_nodes "$region" 1 "$2"
  done
  "$isochrone" init -f "world-$3.yaml" --timeout 120 >>log
  for region in "${@:3}"; do
    await curl -fsS --noproxy '*' "http://127.33.$region.1:7403/readyz"
  done
}

# Prints each server's processor time so far, in ticks: that of the whole process, and that of its compilers.
ticks() {
  local file
  for file in *.pid; do
    awk -v name="${file%.pid}" '{ printf "%s %s ", name, $14 + $15 }' "/proc/$(<"$file")/stat"
    { grep -hs 'CompilerThre' "/proc/$(<"$file")"/task/*/stat || true; } | awk '{ sum += $15 + $16 } END { print sum + 0 }'
  done
}

# sample SECONDS: prints milliseconds per second for each server, without its compilers and of them. A young JVM compiles for minutes.
sample() {
  ticks >ticks
  sleep "$1"
  ticks | paste ticks - | awk -v all=$(($1 * $(getconf CLK_TCK))) \
    '{ printf "%s %.1f %.1f\n", $1, 1000 * ($5 - $2 - ($6 - $3)) / all, 1000 * ($6 - $3) / all }' | tee -a results
}

# busiest PATTERN FILE
busiest() {
  grep "^$1" "$2" | sort -g -k 2 | awk 'END { print $2 }'
}

# create_tables REGION COUNT
create_tables() {
  local table
  {
    for table in $(seq "$2"); do
      echo "CREATE TABLE t$table (id bigint PRIMARY KEY, name text NOT NULL);"
      ((table % 50 && table < $2)) || echo 'COMMIT;'
    done
    for table in $(seq "$2"); do
      echo "INSERT INTO t$table SELECT id, 'row ' || id FROM generate_series(3 * $table, 3 * $table + 2) id;"
      ((table % 50 && table < $2)) || echo 'COMMIT;'
    done
  } | psql -X -q -v ON_ERROR_STOP=1 -v AUTOCOMMIT=off -h "127.33.$1.1" -p 7404 -d isochrone >>log
}

# puts OPTION...: prints the rate.
puts() {
  "$isochrone" bench -w 256 --keys $rows --timeout 60s "$@" 2>>log | tee -a results |
    awk 'NR > 1 { print $3 } NR > 1 && $12 != "-" { print "requests were refused: " $0 >"/dev/stderr"; exit 1 }'
}

# found_for_puts PARTITIONS
found_for_puts() {
  found "$1" 3 1
  "$isochrone" table create bench --key id:string --pinned region-1 >>log 2>&1
}

# Both clusters run at the same time, so they meet the same machine.
measure_idle() {
  PATH=$(dirname "$(readlink -f "$("$chaos/tools/install-postgres.sh")")"):$PATH
  found 1 1 1 2
  create_tables 1 1
  found $partitions 1 3 4
  create_tables 3 $tables
  sleep $warm
  sample $((4 * seconds)) >idle
  figure "idle node, $partitions partitions and $tables tables" "$(busiest 'node-[34]' idle)" ' ms/s' \
    'one of each' "$(busiest 'node-[12]' idle)" '<=' 2
}

measure_splits() {
  local before after partition began skipped slice=$((seconds / 3))
  found_for_puts 1
  # One client sends throughout, so that both figures are of a warm JVM. It prints a rate for each slice of time.
  puts --warm 0s --seconds 1 --repeat 1 >>log
  puts --no-preload --warm ${warm}s --seconds $slice --repeat 20 --each >rates &
  began=$((SECONDS + warm + 2))
  sleep $((warm + 4 * slice))
  for partition in 0 0 1 0 1 2 3; do
    "$isochrone" partition split region-1 $partition --timeout 60 >>log 2>&1
  done
  skipped=$(((SECONDS - began + warm / 2) / slice))
  wait $!
  before=$(head -3 rates | sort -n | sed -n 2p)
  after=$(tail -n +$((skipped + 1)) rates | head -3 | sort -n | sed -n 2p)
  figure 'puts after seven splits' "$after" /s 'one partition' "$before" '>=' 0.8
}

# sample_under_puts WARM_SECONDS
sample_under_puts() {
  puts --no-preload --warm "$1s" --seconds 1 --repeat 1 >>log
  puts --no-preload --warm 0s --rate $rate --seconds $((seconds + 6)) --repeat 1 >reached &
  sleep 6
  sample $seconds
  wait $!
  [ -n "${TRIAL:-}" ] || [ "$(<reached)" -ge $((rate * 95 / 100)) ] || { echo "the nodes did not reach $rate puts a second" >&2 && return 1; }
}

# Whether each of nine nodes has two partitions.
is_spread() {
  "$isochrone" partition list region-1 | grep -o 'node-1-[1-9]' | sort | uniq -c | awk '$1 == 2 { even++ } END { exit even != 9 }'
}

measure_nodes() {
  found_for_puts 6 # two for each node of a zone, as docs/setup/sizing.md advises
  sample_under_puts $((warm / 2)) >three
  start_nodes 1 4 9
  await is_spread
  "$isochrone" partition list region-1 >>results
  sample_under_puts $warm >nine
  figure "busiest of nine nodes at $rate puts/s" "$(busiest node nine)" ' ms/s' 'of three' "$(busiest node three)" '<=' 0.5
}

# A compiler thread that ends would take its time out of the list of threads.
export ISOCHRONE_JAVA_OPTS="-XX:-UseDynamicNumberOfCompilerThreads ${ISOCHRONE_JAVA_OPTS:-}"
"$isochrone" --version >log # Builds the checkout if necessary, before several servers start at once.
"measure_$part"
