#!/usr/bin/env bash
# Measures scans from memory and from the store, and an import beside the rate of puts (docs/measurements/performance.md).
#
#   measure-bulk.sh DIR NODES   DIR must not exist; NODES is 1 or 3
#
#   ISOCHRONE   the command to measure; by default that of this checkout
set -euo pipefail
usage='usage: measure-bulk.sh DIR NODES, where NODES is 1 or 3'
dir=${1:?$usage}
case ${2:-} in
  1) zones=(a) ;;
  3) zones=(a b c) ;;
  *) echo "$usage" >&2 && exit 2 ;;
esac
root=$(cd "$(dirname "$0")/../.." && pwd)
isochrone=${ISOCHRONE:-$root/isochrone}
export ISOCHRONE_ENDPOINTS=127.0.0.1:7400

if (: </dev/tcp/127.0.0.1/7400) 2>/dev/null; then
  echo "measure-bulk.sh: port 7400 is in use; stop that server first" >&2 && exit 1
fi
mkdir "$dir"
cp "$root/docs/examples/cluster.yaml" "$dir"
[ "$2" = 3 ] || grep -v 'eu-west-[bc]:' "$root/docs/examples/cluster.yaml" >"$dir/cluster.yaml"

nodes=()
stop() {
  [ ${#nodes[@]} = 0 ] || kill "${nodes[@]}" 2>/dev/null || true
  wait
  nodes=()
}
trap stop EXIT

require_nodes() {
  for node in "${nodes[@]}"; do
    kill -0 "$node" 2>/dev/null || { echo "measure-bulk.sh: a node ended; see $dir/log" >&2 && exit 1; }
  done
}

# start FLUSH_INTERVAL: starts the nodes and waits for a strong get, which ends with 1 if the row does not exist.
start() {
  for zone in "${zones[@]}"; do
    printf '%s\n' "node: eu-west-$zone" 'region: eu-west' "data-dir: $zone" 'cluster: cluster.yaml' \
      "store: {flush-interval: $1}" >"$dir/$zone.yaml"
    "$isochrone" node --config "$dir/$zone.yaml" >>"$dir/log" 2>&1 &
    nodes+=($!)
  done
  until "$isochrone" get bench key-000000000000 >/dev/null 2>&1 || [ $? = 1 ]; do
    require_nodes
    sleep 0.5
  done
}

bench() {
  "$isochrone" bench "$@" 2>>"$dir/bench.log" || { echo "measure-bulk.sh: bench failed; see $dir/bench.log" >&2 && exit 1; }
  require_nodes
}

scans() {
  echo "== scans of 100,000 rows in $1"
  bench --workload scan --scan-rows 10000 -w 2 --warm 25s --seconds 4 "${@:2}"
}

start 60m
scans 'the memtable'
stop # This flushes them.
start 30s
scans 'the store' --no-preload

echo '== puts, and an import of 1,000,000 new rows'
awk 'BEGIN { print "id,value"; for (i = 0; i < 1000000; i++) printf "row-%012d,%0100d\n", i, i }' >"$dir/rows.csv"
bench --workload put -w 256 --no-preload --warm 45s --seconds 6
"$isochrone" import bench "$dir/rows.csv"
