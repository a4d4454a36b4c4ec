# shellcheck shell=bash
# Sourced by scripts that set "dir". Starts a local region of three nodes there, and PostgreSQL with two synchronous standbys.
# The array "layout" can have other options for "local up". All stop when the script ends, as do its jobs.
# If "small_nodes" is set, the nodes keep the small heaps of a local cluster. "wal_level" sets that of PostgreSQL.
# After find_leader, "servers" has their connection strings.
chaos=$(cd "$(dirname "$0")/.." && pwd)
isochrone=${ISOCHRONE:-$chaos/../isochrone}
PATH=$(dirname "$(readlink -f "$("$chaos/tools/install-postgres.sh")")"):$PATH
mkdir -p "$(dirname "${dir:?}")"
mkdir "$dir" "$dir/postgres"
cd "$dir" || exit
dir=$PWD

owner=()
if [ "$(id -u)" = 0 ]; then # PostgreSQL refuses to run as root.
  owner=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
  chown nobody postgres
fi
stop() {
  cd "$dir" || exit
  jobs -p | xargs -r kill 2>/dev/null || true
  for data in cluster */cluster; do
    [ ! -d "$data" ] || "$isochrone" local down --dir "$data" >>log || true
  done
  for data in postgres/?; do
    "${owner[@]}" pg_ctl -D "$data" -m immediate stop >>log || true
  done
}
trap stop EXIT

"${owner[@]}" initdb -D postgres/1 -U postgres -A trust -E UTF8 --locale=C >log
printf '%s\n' "listen_addresses = '127.0.0.1'" "unix_socket_directories = ''" 'shared_buffers = 512MB' 'max_wal_size = 4GB' \
  "wal_level = ${wal_level:-replica}" "synchronous_standby_names = 'ANY 1 (walreceiver)'" >>postgres/1/postgresql.conf
for i in 1 2 3; do
  [ $i = 1 ] || "${owner[@]}" pg_basebackup -h 127.0.0.1 -p 25431 -U postgres -D postgres/$i -R -c fast
  "${owner[@]}" pg_ctl -D postgres/$i -l postgres/$i.log -o "-p 2543$i" start >>log
done

# The servers of a local cluster have small heaps and caches, and no optimizing compiler. This gives them a node's defaults.
options='-XX:TieredStopAtLevel=4 -Xmx1g -XX:-UseSerialGC -XX:+UseG1GC -Xmn32m -XX:MaxTenuringThreshold=0 -XX:MaxHeapFreeRatio=100'
options+=' -XX:MaxInlineLevel=6 -XX:FreqInlineSize=100 -XX:InlineSmallCode=700 -XX:LoopOptsCount=8 -XX:+UseTransparentHugePages'
options+=' -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:+AOTReplayTraining' # only Java 25 has it

# start_cluster OPTION...: starts one in the current directory. Later commands go to it.
start_cluster() {
  "$isochrone" local up --dir cluster --timeout 300 "$@" >>log 2>&1
  if [ -z "${small_nodes:-}" ]; then
    "$isochrone" local down --dir cluster >>log
    sed -i '/^  cache:/d; /^store:/,/^  row-cache:/d' cluster/*-[a-c]/server.yaml
    _JAVA_OPTIONS=$options "$isochrone" local up --dir cluster --timeout 300 >>log 2>&1
  fi
  # shellcheck source=/dev/null
  . cluster/env
}

[ -n "${layout:-}" ] || layout=(--regions eu-west --zones 3)
start_cluster "${layout[@]}"
declare -A servers=([postgres]="host=127.0.0.1 port=25431 user=postgres dbname=postgres")

# find_leader [REGION]: sets the servers "isochrone", which is the leader, and "follower".
find_leader() {
  local name term region=${1:-eu-west}
  read -r name term < <("$isochrone" status | awk -v region="^$region" '$1 ~ region && $4 == "leader" { print $1, $5 }')
  "$isochrone" local status --dir cluster | awk -v node="^$region-[a-c]$" '$1 ~ node { sub(/:.*/, "", $5); print $1, $4, $5 }' >nodes
  PGHOST=$(awk -v name="$name" '$1 == name { print $3 }' nodes)
  servers[isochrone]="host=$PGHOST"
  servers[follower]="host=$(awk -v name="$name" '$1 != name { print $3; exit }' nodes)"
  echo "leader: $name, in term $term"
}

# micros SERVER: the processor time so far of all three servers of its kind, with their children.
micros() {
  local pids
  pids=$(if [ "$1" = postgres ]; then head -qn 1 postgres/?/postmaster.pid; else cut -d ' ' -f 2 nodes; fi | paste -sd ,)
  { ps -o pid= --pid "$pids" --ppid "$pids" | xargs -I {} cat /proc/{}/stat 2>/dev/null || true; } |
    awk -v hertz="$(getconf CLK_TCK)" '{ ticks += $14 + $15 + $16 + $17 } END { printf "%.0f", 1e6 * ticks / hertz }'
}

# bench SERVER OPTION...
bench() {
  pgbench "${@:2}" "${servers[$1]}" 2>&1 | tee -a log
}

# sql SERVER OPTION...
sql() {
  psql -XAtq -v ON_ERROR_STOP=1 "${@:2}" "${servers[$1]}"
}
