#!/usr/bin/env bash
# Runs servers as processes on this machine, for main.tf. The cluster's DIRECTORY contains world.yaml, which is the founding file, and
# regions/REGION/SERVER/{server.yaml,data,log,pid}. It also contains the file 'founded' while the cluster exists.
#
#   servers.sh add DIRECTORY REGION     creates the directory of a region
#   servers.sh run DIRECTORY REGION     writes the servers' files ($FILES), starts servers that don't run, and restarts those whose
#                                       settings changed; before the cluster exists, also writes the founding file ($FOUNDING).
#                                       Drains and removes nodes without a file. If $JOINED_LATER is true, adds the region to the cluster
#   servers.sh found DIRECTORY          creates the cluster, once, and waits until every server is ready
#   servers.sh end DIRECTORY            marks the cluster as removed, so that no rows move when its regions are removed
#   servers.sh remove DIRECTORY REGION  gives a region's rows to the others, if the cluster stays; stops its servers and deletes their data
#   servers.sh start_backup DIRECTORY NAME, stop_backup DIRECTORY NAME
#                                       runs a backup with the lines of $OPTIONS, and with backups/NAME/{log,pid}; stops it
set -euo pipefail

directory=$2
region=${3:-}
home=$directory/regions/$region
ready_within=90 # seconds

die() {
  printf '%s\n' "$*" >&2
  exit 1
}

# Prints the process ID of a server, if it runs. The command line is checked, because another process may have the ID by now.
pid_of() {
  local pid
  pid=$(cat "$1/pid" 2>/dev/null) && grep -qsF -e "$1/server.yaml" -e "BACKUP_HOME=$1/." "/proc/$pid"/{cmdline,environ} && echo "$pid"
}

start() {
  local command
  command=$(cat "$1/kind")
  # The directory may be in memory. The files of nodes contain this setting.
  ISOCHRONE_ENGINE_ALLOW_RAM_DISK=true setsid "$ISOCHRONE" "$command" --config "$1/server.yaml" >>"$1/log" 2>&1 </dev/null &
  echo $! >"$1/pid"
}

stop() {
  local pid
  pid=$(pid_of "$1") || return 0
  kill "$pid" 2>/dev/null || return 0
  for _ in $(seq 200); do
    kill -0 "$pid" 2>/dev/null || return 0
    sleep 0.1
  done
  kill -9 "$pid" 2>/dev/null || true
}

is_ready() {
  local at
  at=$(sed -n '/^"http":/{n;s/.*"listen": "\(.*\)"/\1/p}' "$1/server.yaml")
  (exec 3<>"/dev/tcp/${at%:*}/${at##*:}" && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && grep -q ' 200 ' <&3) 2>/dev/null
}

# A process that has just been started does not have the server's command line yet, so this looks for two seconds.
require_running() {
  for _ in $(seq 20); do
    ! pid_of "$1" >/dev/null || return 0
    sleep 0.1
  done
  die "$(basename "$1") has exited. The last lines of its log, $1/log:"$'\n'"$(tail -n 5 "$1/log")"
}

await_ready() {
  local deadline=$((SECONDS + ready_within))
  until is_ready "$1"; do
    require_running "$1"
    [ $SECONDS -lt $deadline ] || die "$(basename "$1") is not ready after $ready_within s; see its log, $1/log"
    sleep 0.2
  done
}

add() {
  [ ! -f "$directory/founded" ] || [ -d "$home" ] || [ "$JOINED_LATER" = true ] ||
    die "$region is new, and the cluster exists: set 'joined_later = true' for it."
  mkdir -p "$home"
}

# Prints the addresses for clients in these files of servers, separated by commas.
endpoints_in() {
  sed -n '/^"advertise":/{n;s/.*"client": "\(.*\)"/\1/p}' "$@" | paste -s -d ,
}

# Drains a node, and only then stops it and deletes its data.
retire() {
  [ "$(cat "$home/$1/kind")" = node ] || die "$1 is a controller, which can't be removed: restore the controllers of its region."
  local endpoints
  endpoints=$(endpoints_in "$home"/new/*)
  env -u ISOCHRONE_REGION "$ISOCHRONE" node drain "$1" --endpoints "$endpoints" ||
    die "$1 keeps running. Correct the cause above and apply again, or restore the zones and nodes of its region."
  stop "$home/$1"
  env -u ISOCHRONE_REGION "$ISOCHRONE" node remove "$1" --endpoints "$endpoints"
  rm -rf "${home:?}/$1"
}

run() {
  "$ISOCHRONE" --version >/dev/null # Builds the checkout if necessary, before several servers start at once.
  if [ -f "$directory/founded" ] && [ -f "$home/shape" ] && [ "$SHAPE" != "$(cat "$home/shape")" ]; then
    die "$region was created with $(cat "$home/shape"), which can't be changed yet: restore these values, or remove the cluster with terraform destroy and create a new one."
  fi
  printf '%s' "$SHAPE" >"$home/shape"
  printf '%s' "$ISOCHRONE" >"$home/program" # Terraform passes no variables to a region that it destroys.
  local joins=
  [ ! -f "$directory/founded" ] || [ "$JOINED_LATER" != true ] || joins=yes
  [ -f "$directory/founded" ] && [ -z "$joins" ] || printf '%s' "$FOUNDING" >"$directory/world.yaml"
  rm -rf "$home/new"
  mkdir "$home/new"
  awk -v to="$home/new/" '/^--- /{file = to $3; print $2 > (to $3 ".kind"); next} {print > file}' <<<"$FILES"
  local server name
  for server in "$home"/*/server.yaml; do
    name=$(basename "$(dirname "$server")")
    [ ! -f "$server" ] || [ -f "$home/new/$name" ] || [ ! -f "$directory/founded" ] || retire "$name"
  done
  for new in "$home"/new/*.kind; do
    name=$(basename "$new" .kind)
    server=$home/$name
    mkdir -p "$server"
    if pid_of "$server" >/dev/null && cmp -s "$home/new/$name" "$server/server.yaml" && [ "$ISOCHRONE_JAVA_OPTS" = "$(cat "$server/options")" ]; then
      continue
    fi
    stop "$server"
    mv "$home/new/$name" "$server/server.yaml"
    mv "$new" "$server/kind"
    echo "$ISOCHRONE_JAVA_OPTS" >"$server/options"
    start "$server"
    # Restarts one server at a time, so that the others keep answering.
    [ ! -f "$directory/founded" ] || [ -n "$joins" ] || await_ready "$server"
  done
  rm -rf "$home/new"
  if [ -n "$joins" ]; then
    "$ISOCHRONE" region add "$directory/world.yaml"
    for server in "$home"/*/; do
      await_ready "${server%/}"
    done
  fi
}

found() {
  local servers=("$directory"/regions/*/*/) server made=yes
  "$ISOCHRONE" init -f "$directory/world.yaml" || made=
  for server in "${servers[@]}"; do
    require_running "${server%/}"
  done
  [ -n "$made" ] || exit 1
  for server in "${servers[@]}"; do
    await_ready "${server%/}"
  done
  touch "$directory/founded"
}

end() {
  rm -f "$directory/founded"
}

# Removes the region from the running cluster, by way of the other regions' nodes.
leave() {
  local program endpoints
  program=$(cat "$home/program" 2>/dev/null || echo "$(dirname "$0")/../../isochrone")
  endpoints=$(
    for file in "$directory"/regions/*/*/server.yaml; do
      [[ $file = "$home"/* ]] || cat "$file"
    done | endpoints_in -
  )
  env -u ISOCHRONE_REGION "$program" region remove "$region" --yes --endpoints "$endpoints" ||
    die "$region keeps its servers and data. Correct the cause above and apply again, or add it to 'regions' again."
}

remove() {
  [ -d "$home" ] || return 0 # It was refused, and never joined.
  [ ! -f "$directory/founded" ] || leave
  local server
  for server in "$home"/*/; do
    stop "${server%/}" &
  done
  wait
  rm -rf "$home"
  if rmdir "$directory/regions" 2>/dev/null; then # this was the last region
    rm -f "$directory/world.yaml"
    rmdir "$directory" 2>/dev/null || true # the directory may contain other files
  fi
}

start_backup() {
  local backup=$directory/backups/$region options
  mapfile -t options <<<"${OPTIONS?}"
  mkdir -p "$backup"
  stop "$backup"
  BACKUP_HOME=$backup/. setsid "$ISOCHRONE" backup run --name "$region" "${options[@]}" >"$backup/log" 2>&1 </dev/null &
  echo $! >"$backup/pid"
  until grep -qs '^saved ' "$backup/log"; do
    require_running "$backup"
    [ $SECONDS -lt $ready_within ] || die "the backup $region has saved nothing after $ready_within s; see its log, $backup/log"
    sleep 0.2
  done
}

stop_backup() {
  stop "$directory/backups/$region"
  rm -rf "$directory/backups/$region"
  rmdir "$directory/backups" 2>/dev/null || true
}

"$1"
