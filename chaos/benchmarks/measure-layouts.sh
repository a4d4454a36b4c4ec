#!/usr/bin/env bash
# Compares the rates of measure-shop.sh in one partition with those in four partitions, and with localities (docs/measurements/performance.md).
# The three shops take turns. Each ratio is the median of seven rounds.
#
#   measure-layouts.sh DIR [CUSTOMERS]   see measure-shop.sh, also for ISOCHRONE
#
#   WARM_SECONDS   for each of the two clusters; by default 240
set -euo pipefail
shopt -s inherit_errexit
# shellcheck disable=SC2034 # the sourced file reads dir and layout
dir=${1:?usage: measure-layouts.sh DIR [CUSTOMERS]} layout=(--regions eu-west --zones 3 --partitions 1)
customers=${2:-50000}
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"
# shellcheck source=/dev/null
. "${chaos:?}/benchmarks/shop.sh"

# warm_up SERVER...: the shops of one cluster take turns, so that its compiler sees them all.
warm_up() {
  local shop end=$((SECONDS + ${WARM_SECONDS:-240}))
  while [ $SECONDS -lt $end ]; do
    for shop; do bench "$shop" -n -c 4 -f page.sql -f order.sql -T 10 >/dev/null; done
  done
}

# compare WORK
compare() {
  local shop
  for _ in 1 2 3 4 5 6 7; do
    for shop in plain localities partitions; do rate $shop "$1" 3; done | paste -s
  done | tee -a log >rounds
  awk '{ print $2 / $1 }' rounds | summarize "$1, localities"
  awk '{ print $3 / $1 }' rounds | summarize "$1, four partitions"
}

summarize() {
  sort -g | awk -v work="$1" '{ ratio[NR] = $1 } END { printf "%s: ratio %.2f, from %.2f to %.2f\n", work, ratio[4], ratio[1], ratio[7] }'
}

find_leader
sql isochrone -c 'CREATE DATABASE homes'
servers[plain]=${servers[isochrone]}
servers[localities]="${servers[isochrone]} dbname=homes"
mkdir four
cd four
start_cluster --regions eu-west --zones 3 --partitions 4
find_leader
cd ..
servers[partitions]=${servers[isochrone]}

load_shop plain "$customers"
LOCALITIES=1 load_shop localities "$customers"
load_shop partitions "$customers"
write_requests "$customers"
warm_up partitions
warm_up localities plain
compare page
compare order
