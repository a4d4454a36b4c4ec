#!/usr/bin/env bash
# Measures one node with many rows: puts, gets, scans, its size on disk, and its start after kill -9 (docs/measurements/performance.md).
#
#   measure-store.sh DIR ROWS VALUE_BYTES   DIR must not exist; it keeps the node's data and log
#
#   ISOCHRONE   the command to measure; by default that of this checkout
set -euo pipefail
dir=${1:?usage: measure-store.sh DIR ROWS VALUE_BYTES} rows=${2:?ROWS} value_bytes=${3:?VALUE_BYTES}
isochrone=${ISOCHRONE:-$(cd "$(dirname "$0")/../.." && pwd)/isochrone}
export ISOCHRONE_ENDPOINTS=127.0.0.1:7400

if (: </dev/tcp/127.0.0.1/7400) 2>/dev/null; then
  echo "measure-store.sh: port 7400 is in use; stop that server first" >&2 && exit 1
fi
mkdir "$dir"
cat >"$dir/cluster.yaml" <<'END'
cluster: {id: 00112233445566778899aabbccddeeff, name: store}
regions:
  eu-west:
    origin: 1
    nodes:
      eu-west-a: {zone: a, client: 127.0.0.1:7400, internal: 127.0.0.1:7401, raft: 127.0.0.1:7402}
tables:
  bench: {id: 1, key: [{name: id, type: string}], locality: regional-by-table, home: {pinned: eu-west}, partitioning: hash}
END
cat >"$dir/node.yaml" <<'END'
node: eu-west-a
region: eu-west
data-dir: data
cluster: cluster.yaml
END

node=
trap '[ -z "$node" ] || kill "$node" 2>/dev/null || true; wait' EXIT

# Starts the node and waits until it answers a strong get, which ends with 1 if the row does not exist.
start() {
  "$isochrone" node --config "$dir/node.yaml" >>"$dir/log" 2>&1 &
  node=$!
  until "$isochrone" get bench key-000000000000 >/dev/null 2>&1 || [ $? = 1 ]; do
    kill -0 "$node" 2>/dev/null || { echo "measure-store.sh: the node ended; see $dir/log" >&2 && exit 1; }
    sleep 0.5
  done
}

bench() {
  "$isochrone" bench --keys "$rows" --value-bytes "$value_bytes" --timeout 60s --repeat 1 "$@" 2>>"$dir/bench.log"
}

# Files that a checkpoint shares with the store count once, for the store.
sizes() {
  echo "== MB on disk $1; keys and values have $((rows * (16 + value_bytes) / 1000000)) MB"
  (cd "$dir/data" && find . -type d \( -name store -o -name checkpoints -o -name raft \) | sort -r | xargs du -s --block-size=1MB)
}

start
SECONDS=0
bench --workload get -w 1 --warm 0s --seconds 1 >/dev/null
echo "== loaded in $SECONDS s"
sizes "after the load"
bench --no-preload --workload get -w 64 --warm 6s --seconds 5
bench --no-preload --workload scan --scan-rows "$((1000000 / value_bytes))" -w 2 --warm 5s --seconds 5
bench --no-preload --workload put -w 256 --warm 10s --seconds 30
echo "== 500 gets/s beside 2,000 puts/s, whose rows are flushed"
bench --no-preload --workload put -w 256 --rate 2000 --warm 0s --seconds 50 >/dev/null &
bench --no-preload --workload get -w 64 --rate 500 --warm 8s --seconds 40
wait $!
sizes "after the overwrites"
kill -9 "$node"
wait "$node" 2>/dev/null || true
SECONDS=0
start
echo "== answers $SECONDS s after kill -9"
