#!/usr/bin/env bash
# Measures the start of `isochrone dev`: the time until it prints its URL, and until psql has created a table, written a row and read it.
# It starts a new database, then again after a stop, and at once after kill -9. It repeats that with TLS and a password, as in the image.
#
#   measure-dev.sh ISOCHRONE DIR   the launcher of a release, and a new directory on the disk to measure
set -euo pipefail
isochrone=$1 dir=$2
export ISOCHRONE_PASSWORD=$RANDOM-$RANDOM-$RANDOM-measured
server=
trap '[ -z "$server" ] || kill "$server"' EXIT
mkdir "$dir"
mkfifo "$dir/output"

# measure DATABASE NAME SIGNAL: one start, which the signal ends.
measure() {
  local began url printed answered cpu
  began=$(date +%s%3N)
  "$isochrone" dev --dir "$dir/$1" --port 0 >"$dir/output" &
  server=$!
  exec 3<"$dir/output"
  read -r url _ <&3
  printed=$(date +%s%3N)
  [[ $url = postgresql://* ]]
  PGPASSWORD=$ISOCHRONE_PASSWORD psql "$url" -Xq -v ON_ERROR_STOP=1 -o /dev/null -c "CREATE TABLE $2 (id serial PRIMARY KEY, body text)" \
    -c "INSERT INTO $2 (body) VALUES ('a')" -c "SELECT count(*) FROM $2"
  answered=$(date +%s%3N)
  cpu=$(awk -v hertz="$(getconf CLK_TCK)" '{ print int(($14 + $15) * 1000 / hertz) }' "/proc/$server/stat")
  printf '%-5s %-11s URL %5d ms   SQL %5d ms   processor %5d ms\n' "$1" "$2" $((printed - began)) $((answered - began)) "$cpu"
  kill "-$3" "$server"
  wait "$server" 2>/dev/null || true
  exec 3<&- # discards the rest of the output
  server=
}

mkdir -p "$dir/tls/tls" # turns TLS on, although the database listens on loopback
touch "$dir/tls/dev.lock"
for database in plain tls; do
  measure $database first_start TERM
  measure $database after_stop KILL
  measure $database after_kill TERM
done
