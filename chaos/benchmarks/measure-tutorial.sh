#!/usr/bin/env bash
# Times the tutorial's steps for a large shop (docs/measurements/performance.md). The cluster is the tutorial's: three regions of one node, with the
# small heaps of "local up" and emulated distances.
#
#   measure-tutorial.sh DIR [CUSTOMERS]   by default 50000, which gives 950,000 rows. DIR must not exist; as root, the user nobody must
#                                         be able to reach it
#
#   ISOCHRONE   the command to measure; by default that of this checkout
#   STEPS       by default "migrate localities move erase verify"
set -euo pipefail
shopt -s inherit_errexit
# shellcheck disable=SC2034 # the sourced file reads these
dir=${1:?usage: measure-tutorial.sh DIR [CUSTOMERS]} small_nodes=yes wal_level=logical
# shellcheck disable=SC2034
layout=(--zones 1 --wan 'ap-south:eu-west=120ms,ap-south:us-east=200ms,eu-west:us-east=80ms')
declare isochrone
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"
# shellcheck source=/dev/null
. "${chaos:?}/benchmarks/shop.sh"
servers[isochrone]=$URL_AP_SOUTH

migrate() {
  "$isochrone" migrate --from postgresql://postgres@127.0.0.1:25431/postgres --cut-over
}
localities() {
  set_localities isochrone
}
move() {
  sql isochrone -c "UPDATE customers SET sql_home = 'eu-west' WHERE id % 3 = 1"
}
erase() {
  "$isochrone" erase customers 7 --yes --region eu-west
}
verify() {
  "$isochrone" verify --indexes --timeout 3600
}

load_shop postgres "${2:-50000}"
for step in ${STEPS:-migrate localities move erase verify}; do
  begun=$EPOCHREALTIME
  "$step" >>log 2>&1
  awk "BEGIN { printf \"$step: %.1f s\n\", $EPOCHREALTIME - $begun }"
done
