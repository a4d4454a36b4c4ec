#!/usr/bin/env bash
# Runs TPC-C, as go-tpc implements it, beside PostgreSQL with two synchronous standbys (docs/measurements/performance.md). It leaves out
# the standard's keying and thinking times, so its figures are no official results. It fails if a transaction or a consistency check fails.
#
#   measure-tpcc.sh DIR local     the rate of 2 warehouses with 4 terminals each, in one region of three nodes
#   measure-tpcc.sh DIR regions   the latency in three regions 80 ms apart, each with a warehouse and its terminal.
#                                 All servers of PostgreSQL are in the first region
#
# DIR must not exist; as root, the user nobody must be able to reach it.
#
#   ISOCHRONE   the command to measure; by default that of this checkout
#   ZONES       the nodes in each of three regions; by default 1
#   ORDERS      the orders with which each district begins; by default the standard's 3000. Their lines are half of the load
#   TRIAL=1     100 orders and short times, which only show that the script works
set -euo pipefail
[[ ${2:-} =~ ^(local|regions)$ ]] || { echo 'usage: measure-tpcc.sh DIR local|regions' >&2 && exit 2; }
# shellcheck disable=SC2034 # the sourced file reads dir
dir=$1 mode=$2
regions=(eu-west eu-west) terminals=4 pause=0 warm=60 seconds=20
# shellcheck disable=SC2034,SC2054 # and layout
[ "$mode" = local ] || regions=(eu-west us-east ap-south) terminals=1 pause=100 warm=30 seconds=30 \
  layout=(--regions eu-west,us-east,ap-south --zones "${ZONES:-1}" --wan eu-west:us-east=80ms,eu-west:ap-south=80ms,us-east:ap-south=80ms)
[ -z "${TRIAL:-}" ] || export warm=8 seconds=10 ORDERS=100
warehouses=${#regions[@]}
tpcc=$("$(dirname "$0")/../tools/install-tpcc.sh")
# shellcheck source=/dev/null
. "$(dirname "$0")/beside-postgres.sh"
declare -A servers
export PGSSLMODE=${PGSSLMODE:-disable}

# The tables whose rows belong to a warehouse, and the columns that name it.
declare -A owned=([district]=d_w_id [customer]=c_w_id [history]=h_w_id [stock]=s_w_id [orders]=o_w_id [new_order]=no_w_id [order_line]=ol_w_id)

# Adds the connection strings SERVER.REGION.
connect() {
  local region
  for region in $(printf '%s\n' "${regions[@]:1}" | grep -v eu-west) eu-west; do
    find_leader "$region"
    servers[isochrone.$region]=${servers[isochrone]}
    servers[postgres.$region]="${servers[postgres]} port=25434"
  done
  servers[postgres.eu-west]=${servers[postgres]}
}

delay_postgres() {
  local stream post=(curl --silent --fail --retry 30 --retry-delay 1 --retry-connrefused --data)
  "$("${chaos:?}/tools/install-toxiproxy.sh")" -host 127.0.0.1 -port 25435 >proxy.log 2>&1 &
  "${post[@]}" '{"name": "far", "listen": "127.0.0.1:25434", "upstream": "127.0.0.1:25431"}' 127.0.0.1:25435/proxies
  for stream in upstream downstream; do
    "${post[@]}" '{"type": "latency", "stream": "'$stream'", "attributes": {"latency": 40}}' 127.0.0.1:25435/proxies/far/toxics
  done
}

prepare() {
  local file
  "$tpcc" prepare "$warehouses" "${servers[postgres]}" rows
  "$tpcc" prepare 1 "${servers[isochrone]}" unused warehouse
  for file in rows/tpcc.{orders,new_order,order_line}.0.csv; do
    awk -F , -v last="${ORDERS:-3000}" '$1 > 3000 - last' "$file" >kept
    mv kept "$file"
  done
}

# The statements of docs/developing/locality.md. PostgreSQL needs no foreign keys, and gets none.
localize() {
  local table
  echo "ALTER TABLE item SET (locality = 'global'); ALTER TABLE warehouse SET (locality = 'by-row');"
  echo "UPDATE warehouse SET sql_home = (string_to_array('${regions[*]}', ' '))[w_id];"
  for table in "${!owned[@]}"; do
    echo "ALTER TABLE $table ADD FOREIGN KEY (${owned[$table]}) REFERENCES warehouse; ALTER TABLE $table SET (home_of = '${owned[$table]}');"
  done
}

load() {
  local table begun=$SECONDS
  for table in warehouse item "${!owned[@]}"; do
    sql "$1" -c "\\echo $1 loads $table" -c '\timing' -c "\\copy $table FROM rows/tpcc.$table.0.csv (FORMAT csv, NULL 'NULL')" >>log
    [ "$1 $mode $table" != 'isochrone regions warehouse' ] || localize | sql isochrone 2>>log
  done
  echo "load, $1: $((SECONDS - begun)) s"
}

# in_all run|check SERVER ARGUMENT...: works on all warehouses at once, each from its region. The output goes to COMMAND.SERVER.WAREHOUSE.
in_all() {
  local home job running=()
  for home in $(seq "$warehouses"); do
    "$tpcc" "$1" "$warehouses" "${servers[$2.${regions[home - 1]}]}" "$home" "${@:3}" >"$1.$2.$home" &
    running+=($!)
  done
  for job in "${running[@]}"; do wait "$job"; done
}

# measure SERVER WARM_SECONDS
measure() {
  local home
  in_all run "$1" $terminals "$2" $seconds $pause
  for home in $(seq "$warehouses"); do
    sort "run.$1.$home" | awk -v title="$1 in ${regions[home - 1]}" -v seconds=$seconds \
      '{ printf "%s, %s: %.0f a minute, p50 %s ms, p95 %s ms\n", title, $1, 60 * $2 / seconds, $3, $4 }'
  done
}

[ "$mode" = local ] || delay_postgres >>log
connect
prepare >>log
load postgres
sql postgres -c 'VACUUM ANALYZE' -c CHECKPOINT
measure postgres 6
load isochrone
connect
measure isochrone $warm
begun=$SECONDS
in_all check isochrone
echo "the consistency checks passed in $((SECONDS - begun)) s"
! grep ^failed run.isochrone.*
