#!/usr/bin/env bash
# Runs `isochrone bench --history` with a backup of its cluster beside it. It is a variant for compare-options.sh:
#
#   compare-options.sh 60 30 --history chaos/benchmarks/bench-with-backup.sh
set -euo pipefail
isochrone=${ISOCHRONE:-$(cd "$(dirname "$0")/../.." && pwd)/isochrone}
dir=$(mktemp -d)
head -c 32 /dev/urandom | base64 >"$dir/key"

"$isochrone" "$@" --history --dir "$dir/cluster" &
bench=$!
until endpoint=$(grep -rhaos -m 1 --include='*log' 'serves clients at [0-9.:]*' "$dir/cluster"); do
  kill -0 "$bench"
  sleep 1
done
"$isochrone" backup run --to "$dir/backup" --key "file:$dir/key" --timeout 60 --endpoints "${endpoint##* }" >&2 &
trap 'kill $!; wait; rm -r "$dir"' EXIT
wait "$bench"
