#!/usr/bin/env bash
# Measures Isochrone beside etcd, NATS and PostgreSQL, and writes DIR/goals.md and DIR/goals.svg. docs/measurements/performance.md has one run.
#
#   measure-peers.sh DIR [PART...]
#
# The default parts are: puts splits nodes idle pgbench tpch tpch1 tpcc regions. Each runs alone, too, and most take about
# five minutes on 2 cores. Further parts: latency start partitions kill longest large.
#
# DIR must not exist; as root, the user nobody must be able to reach it.
#
#   ISOCHRONE   the command to measure; by default that of this checkout
#   TRIAL=1     small sizes and short times, which only show that the script works
set -euo pipefail
dir=${1:?usage: measure-peers.sh DIR [PART...]}
parts=("${@:2}")
[ $# -gt 1 ] || parts=(puts splits nodes idle pgbench tpch tpch1 tpcc regions)
chaos=$(cd "$(dirname "$0")/.." && pwd)
isochrone=${ISOCHRONE:-$chaos/../isochrone}
export ISOCHRONE=$isochrone
warm=60 seconds=6 long=600 rows=1000000 scale=16 tpch_scales=(0.1 1)
[ -z "${TRIAL:-}" ] || warm=3 seconds=1 long=5 rows=5000 scale=1 tpch_scales=(0.01 0.02)
mkdir -p "$(dirname "$dir")"
mkdir "$dir"
cd "$dir"

started=()
stop() {
  [ ${#started[@]} = 0 ] || kill "${started[@]}" 2>/dev/null || true
  started=()
  wait
}
trap stop EXIT

# figure WORK OURS UNIT OTHER_NAME OTHER ['>='|'<=' GOAL]: the goal is for OURS divided by OTHER.
figure() {
  (IFS=$'\t' && echo "$*") | tee -a figures.tsv
}

# bench OPTION...: prints operation, requests in flight, rate, p50 and the longest request of each result.
bench() {
  "$isochrone" bench --local-processes --history "$@" 2>>log | tee -a results |
    awk 'NR > 1 { print $1, $2, $3, $7, $10 } NR > 1 && $12 != "-" { print "requests were refused: " $0 >"/dev/stderr"; exit 1 }'
}

# pick FILE OPERATION W rate|p50
pick() {
  awk -v row="$2 $3" -v column="$4" '$1 " " $2 == row { print column == "rate" ? $3 : $4 }' "$1"
}

start_etcd() {
  local members=e1=http://127.0.0.1:12380,e2=http://127.0.0.1:22380,e3=http://127.0.0.1:32380
  "$2/etcd" --name "e$1" --data-dir "data/e$1" --initial-cluster $members \
    --listen-client-urls "http://127.0.0.1:${1}2379" --advertise-client-urls "http://127.0.0.1:${1}2379" \
    --listen-peer-urls "http://127.0.0.1:${1}2380" --initial-advertise-peer-urls "http://127.0.0.1:${1}2380" >"etcd$1.log" 2>&1 &
}

start_nats() {
  cat >"n$1.conf" <<END
server_name: n$1
listen: 127.0.0.1:${1}4222
http: 127.0.0.1:${1}8222
jetstream { store_dir: "data/n$1", sync_interval: always }
cluster { name: bench, listen: 127.0.0.1:${1}6222, routes: [ nats://127.0.0.1:16222, nats://127.0.0.1:26222, nats://127.0.0.1:36222 ] }
END
  "$2/nats-server" -c "n$1.conf" >"nats$1.log" 2>&1 &
}

# peer etcd|nats SERVERS HEALTH_URL W: writes the results to the file PEER.W, unless an earlier part has.
peer() {
  [ ! -e "$1.$4" ] || return 0
  local bin class_path i
  bin=$("$chaos/tools/install-peers.sh" "$1" 2>>log)
  mvn -q -B -f "$chaos/benchmarks/peers/pom.xml" dependency:build-classpath -Dmdep.outputFile="$PWD/clients" >>log
  "$chaos/../isochrone" --version >>log # Builds this checkout, which has the loop.
  class_path=classes:$(cat clients)$(printf ':%s' "$chaos"/../target/launcher/{isochrone-,lib/isochrone-,lib/HdrHistogram-}*.jar)
  javac -proc:none -d classes -cp "$class_path" "$chaos/benchmarks/peers/PeerBench.java" 2>>log
  for i in 1 2 3; do
    "start_$1" $i "$bin"
    started+=($!)
  done
  curl --silent --fail --retry 60 --retry-delay 1 --retry-all-errors "$3" >>log
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx1g -cp "$class_path" dev.isochrone.cli.bench.PeerBench "$1" "$2" $rows "$4" $((warm / 4)) $seconds 2>>log |
    tee "$1.$4" >>results
  stop
  rm -r data
}

nats() {
  peer nats nats://127.0.0.1:14222,nats://127.0.0.1:24222,nats://127.0.0.1:34222 http://127.0.0.1:18222/healthz "$@"
}

ours() {
  [ -e ours ] || bench --keys $rows -w 256 --warm $((warm / 2))s --seconds $seconds --timeout 60s >ours # The load warms up, too.
}

measure_puts() {
  nats 256
  ours
  figure "puts in $rows rows, w=256" "$(pick ours put 256 rate)" /s NATS "$(pick nats.256 put 256 rate)" '>=' 2
}

measure_latency() {
  peer etcd http://127.0.0.1:12379,http://127.0.0.1:22379,http://127.0.0.1:32379 http://127.0.0.1:12379/health 1
  nats 1
  bench --keys $rows --workload put,get -w 256,1 --warm ${warm}s --seconds $seconds --timeout 60s >latency
  local operation name p50
  for operation in put get; do
    read -r p50 name < <(printf '%s\n' "$(pick etcd.1 $operation 1 p50) etcd" "$(pick nats.1 $operation 1 p50) NATS" | sort -n)
    figure "p50 of one $operation at a time" "$(pick latency $operation 1 p50)" " ms" "$name" "$p50" '<=' 1
  done
}

measure_start() {
  nats 256
  bench --keys $rows --no-preload -w 256 --warm 8s --seconds 5 --repeat 1 >start # A further second lets the queues settle.
  figure "puts from the 10th second" "$(pick start put 256 rate)" /s NATS "$(pick nats.256 put 256 rate)" '>=' 1
}

measure_partitions() {
  ours
  bench --keys $rows --partitions 32 -w 256 --warm ${warm}s --seconds $seconds >partitions
  figure "puts with 32 partitions" "$(pick partitions put 256 rate)" /s "one partition" "$(pick ours put 256 rate)" '>=' 0.9
}

# The worst of five clusters. A put is due every 10 ms, and counts from then.
measure_kill() {
  local round endpoint leader
  for round in {1..5}; do
    bench --dir "$PWD/kill$round" --no-preload --keys 1000 -w 16 --rate 100 --warm 5s --seconds 10 --repeat 1 >>pauses &
    until grep -qs . "kill$round"/*/log && [ "$(grep -c '^warm-up 5 s' log)" = "$round" ]; do
      kill -0 $!
      sleep 0.2
    done
    sleep 7
    endpoint=$(sed -n 's/.* serves clients at \([^,]*\),.*/\1/p' "kill$round/eu-west-a/log")
    leader=$("$isochrone" status --endpoints "$endpoint" | awk '$4 == "leader" { print $1 }')
    kill -9 "$(cut -d ' ' -f 1 "kill$round/$leader/pid")"
    wait $!
    rm -r "kill$round"
  done
  figure "longest put when the leader is killed" "$(cut -d ' ' -f 5 pauses | sort -n | tail -n 1)" " ms" goal 1500 '<=' 1
}

measure_longest() {
  ours
  bench --keys $rows -w 256 --warm ${warm}s --rate $(($(pick ours put 256 rate) / 2)) --seconds $long --repeat 1 >longest
  figure "longest put at half the rate" "$(cut -d ' ' -f 5 longest)" " ms" goal 100 '<=' 1
}

# puts_in ROWS: prints the rate of overwrites. Notes in disk.ROWS what one node's store and checkpoints take, from the end of the load.
puts_in() {
  local data=$PWD/rows$1 loads
  loads=$(grep -c 'preload 100%' log || true)
  bench --dir "$data" --keys "$1" -w 256 --warm $((warm / 2))s --seconds $((5 * seconds / 2)) --timeout 60s >"puts.$1" &
  while kill -0 $! 2>/dev/null; do
    [ "$(grep -c 'preload 100%' log)" = "$loads" ] ||
      du -scm "$data"/eu-west-a/data/partition-0/{store,checkpoints} 2>/dev/null | awk 'END { print $1 }' >>"disk.$1" || true
    sleep 0.5
  done
  wait $! && rm -r "$data" && pick "puts.$1" put 256 rate
}

measure_large() {
  local small medium large
  medium=$(puts_in $rows)
  figure "peak size under overwrites" "$(sort -n disk.$rows | tail -n 1)" " MiB" "its least" "$(sort -n disk.$rows | sed -n 1p)" '<=' 2
  small=$(puts_in $((rows / 10)))
  figure "puts in $rows rows" "$medium" /s "$((rows / 10)) rows" "$small" '>=' 0.8
  large=$(puts_in $((10 * rows)))
  figure "puts in $((10 * rows)) rows" "$large" /s "$((rows / 10)) rows" "$small" '>=' 0.65
}

growth() {
  "$chaos/benchmarks/measure-growth.sh" "$PWD/growth-$1" "$1" >>results 2>>log
  tee -a figures.tsv <"growth-$1/figures.tsv"
}

measure_splits() { growth splits; }
measure_nodes() { growth nodes; }
measure_idle() { growth idle; }

measure_pgbench() {
  "$chaos/benchmarks/measure-sql.sh" "$PWD/sql" $scale $((3 * warm / 2)) $((3 * seconds / 2)) | tee pgbench >&2
  local work server rate micros their_rate their_micros goal
  while IFS=, read -r work server rate micros; do
    read -r their_rate their_micros < <(sed -n "s|^${work#leased }, postgres: \([0-9]*\)/s, \([0-9]*\) .*|\1 \2|p" pgbench)
    case $server/$work in
      follower/*) goal=() work+=' at a follower' ;;
      */leased*) goal=('>=' 0.85) ;;
      */select*) goal=('>=' 0.6) ;;
      *) goal=('>=' 1.2) ;;
    esac
    figure "$work" "$rate" /s PostgreSQL "$their_rate" "${goal[@]}"
    figure "$work: processor time" "$micros" " µs" PostgreSQL "$their_micros"
  done < <(sed -En 's#, (isochrone|follower): ([0-9]*)/s, ([0-9]*) .*#,\1,\2,\3#p' pgbench)
  figure "pgbench -i" "$(awk '/^load.*isochrone/ { print $6 }' pgbench)" " s" PostgreSQL "$(awk '/^load.*postgres/ { print $6 }' pgbench)" '<=' 3
}

tpch() {
  local theirs millis
  "$chaos/../isochrone" --version >>log # Builds this checkout, whose libraries generate the rows.
  "$chaos/benchmarks/measure-queries.sh" "$PWD/queries-$1" times "$1" >"tpch-$1" 2>>log
  read -r theirs millis < <(awk '/^pass / { last = $4 " " $7 } END { print last }' "tpch-$1")
  figure "TPC-H at scale $1" "$millis" " ms" PostgreSQL "$theirs" '<=' 3
}

measure_tpch() { tpch "${tpch_scales[0]}"; }
measure_tpch1() { tpch "${tpch_scales[1]}"; }

# tpcc_sum FILE PATTERN COLUMN
tpcc_sum() {
  awk -v pattern="^$2:" -v column="$3" '$0 ~ pattern { sum += $column } END { print sum }' "$1"
}

measure_tpcc() {
  "$chaos/benchmarks/measure-tpcc.sh" "$PWD/tpcc-local" local | tee tpcc >&2
  figure "TPC-C in one region: new orders" "$(tpcc_sum tpcc 'isochrone.*new-order' 5)" /min PostgreSQL "$(tpcc_sum tpcc 'postgres.*new-order' 5)"
}

measure_regions() {
  local region goal=()
  "$chaos/benchmarks/measure-tpcc.sh" "$PWD/tpcc-regions" regions | tee regions >&2
  for region in eu-west us-east ap-south; do
    figure "TPC-C over regions: p50 in $region" "$(tpcc_sum regions "isochrone in $region, all" 9)" " ms" \
      PostgreSQL "$(tpcc_sum regions "postgres in $region, all" 9)" "${goal[@]}"
    goal=('<=' 0.1) # PostgreSQL is in the first region.
  done
}

for part in "${parts[@]}"; do
  [ "$(type -t "measure_$part")" = function ] || { echo "measure-peers.sh: there is no part $part; its first lines name the parts" >&2 && exit 2; }
done
for part in "${parts[@]}"; do
  echo "== $part; progress is in $PWD/log" >&2
  "measure_$part"
  awk -f "$chaos/benchmarks/peers/goals.awk" figures.tsv
done
cat goals.md
