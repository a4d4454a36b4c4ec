#!/usr/bin/env bash
# Measures the time and the peak memory of an import, a backup and a restore of the same rows, in a local region of one node
# (docs/measurements/performance.md). Backup and restore get a heap of 256 MiB. Needs GNU time.
#
#   measure-backup.sh DIR ROWS   DIR must not exist
#
#   ISOCHRONE   the command to measure; by default that of this checkout
set -euo pipefail
usage='usage: measure-backup.sh DIR ROWS'
dir=${1:?$usage} rows=${2:?$usage}
isochrone=${ISOCHRONE:-$(cd "$(dirname "$0")/../.." && pwd)/isochrone}

mkdir "$dir"
head -c 32 /dev/urandom | base64 >"$dir/key"
awk -v rows="$rows" 'BEGIN { print "id,value"; for (i = 0; i < rows; i++) printf "row-%012d,%0100d\n", i, i }' >"$dir/rows.csv"
"$isochrone" local up --dir "$dir/cluster" --regions eu-west --zones 1 >/dev/null
trap '"$isochrone" local down --dir "$dir/cluster" >/dev/null' EXIT
# shellcheck source=/dev/null
. "$dir/cluster/env"

measure() {
  /usr/bin/time -f "$1: %e s, peak memory %M KiB" "$isochrone" "$@" >>"$dir/log"
}

{
  "$isochrone" table create warm --key id --pinned eu-west
  head -n 100001 "$dir/rows.csv" | "$isochrone" import warm - --format csv
  "$isochrone" table drop warm --yes --purge
  "$isochrone" table create first --key id --pinned eu-west
} >"$dir/log"

measure import first "$dir/rows.csv"
export ISOCHRONE_JAVA_OPTS="${ISOCHRONE_JAVA_OPTS:-} -Xmx256m"
measure backup run --to "$dir/backup" --key "file:$dir/key" --once
"$isochrone" table drop first --yes --purge >>"$dir/log"
measure restore --from "$dir/backup" --key "file:$dir/key"
