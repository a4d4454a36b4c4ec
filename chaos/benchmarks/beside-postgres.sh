# shellcheck shell=bash
# Sourced by scripts that set "dir". Starts a local region of three nodes there, and PostgreSQL with two synchronous standbys.
# Both stop when the script ends. After find_leader, "servers" has their connection strings.
chaos=$(cd "$(dirname "$0")/.." && pwd)
isochrone=${ISOCHRONE:-$chaos/../isochrone}
PATH=$(dirname "$(readlink -f "$("$chaos/tools/install-postgres.sh")")"):$PATH
mkdir -p "$(dirname "${dir:?}")"
mkdir "$dir" "$dir/postgres"
cd "$dir"

owner=()
if [ "$(id -u)" = 0 ]; then # PostgreSQL refuses to run as root.
  owner=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
  chown nobody postgres
fi
stop() {
  "$isochrone" local down --dir cluster >>log || true
  for data in postgres/?; do
    "${owner[@]}" pg_ctl -D "$data" -m immediate stop >>log || true
  done
}
trap stop EXIT

"${owner[@]}" initdb -D postgres/1 -U postgres -A trust -E UTF8 --locale=C >log
printf '%s\n' "listen_addresses = '127.0.0.1'" "unix_socket_directories = ''" 'shared_buffers = 512MB' 'max_wal_size = 4GB' \
  "synchronous_standby_names = 'ANY 1 (*)'" >>postgres/1/postgresql.conf
for i in 1 2 3; do
  [ $i = 1 ] || "${owner[@]}" pg_basebackup -h 127.0.0.1 -p 15431 -U postgres -D postgres/$i -R -c fast
  "${owner[@]}" pg_ctl -D postgres/$i -l postgres/$i.log -o "-p 1543$i" start >>log
done

# The servers of a local cluster have small heaps and caches, and no optimizing compiler. This gives them a node's defaults.
options='-XX:TieredStopAtLevel=4 -Xmx1g -XX:-UseSerialGC -XX:+UseG1GC -Xmn32m -XX:MaxTenuringThreshold=0 -XX:MaxHeapFreeRatio=100'
options+=' -XX:MaxInlineLevel=6 -XX:FreqInlineSize=100 -XX:InlineSmallCode=700 -XX:LoopOptsCount=8 -XX:+UseTransparentHugePages'
options+=' -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:+AOTReplayTraining' # only Java 25 has it
"$isochrone" local up --dir cluster --regions eu-west --zones 3 >>log 2>&1
"$isochrone" local down --dir cluster >>log
sed -i '/^  cache:/d; /^store:/,/^  row-cache:/d' cluster/eu-west-?/server.yaml
_JAVA_OPTIONS=$options "$isochrone" local up --dir cluster >>log 2>&1
# shellcheck source=/dev/null
. cluster/env
declare -A servers=([postgres]="host=127.0.0.1 port=15431 user=postgres dbname=postgres")

find_leader() {
  local name term
  read -r name term < <("$isochrone" status | awk '$4 == "leader" { print $1, $5 }')
  PGHOST=$("$isochrone" local status --dir cluster | awk -v name="$name" '$1 == name { sub(/:.*/, "", $5); print $5 }')
  servers[isochrone]="host=$PGHOST"
  echo "leader: $name, in term $term"
}

# bench SERVER OPTION...
bench() {
  pgbench "${@:2}" "${servers[$1]}" 2>&1 | tee -a log
}

# sql SERVER OPTION...
sql() {
  psql -XAtq -v ON_ERROR_STOP=1 "${@:2}" "${servers[$1]}"
}
