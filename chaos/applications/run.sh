#!/usr/bin/env bash
# Runs the scenario of a program against the empty database that PGHOST, PGPORT, PGUSER and PGDATABASE name.
#
#   run.sh NAME   exits with status 1 if a step fails, and with 3 if the program is not installed
#
# The function `scenario` of NAME/scenario.sh runs in a copy of its folder, and uses the functions below.
set -uo pipefail
name=${1:?Usage: run.sh NAME}
chaos=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/..")
APP=$(readlink -f "$chaos/.tools")/applications/$name
PATH=$APP/env/bin:$APP/node_modules/.bin:$PATH:$(dirname "$(readlink -f "$chaos/.tools/postgres")")
export DATABASE_URL=postgresql://$PGUSER@$PGHOST:$PGPORT/$PGDATABASE JDBC_URL=jdbc:postgresql://$PGHOST:$PGPORT/$PGDATABASE
export LC_ALL=C.UTF-8 DO_NOT_TRACK=1
failures=0

# check TITLE COMMAND...: a step. The scenario continues if it fails.
check() {
  local began=$SECONDS
  if "${@:2}" >step.log 2>&1 </dev/null; then
    echo "ok    $name: $1 ($((SECONDS - began)) s)"
  else
    echo "FAIL  $name: $1"
    grep -hsvE '^\s+(at|from) ' server.log step.log | tail -n 40 | cut -c 1-400
    failures=$((failures + 1))
    return 1
  fi
}

# need TITLE COMMAND...: a step on which the rest depends.
need() {
  check "$@" || exit 1
}

# is TEXT COMMAND...: the command prints exactly the text.
is() {
  "${@:2}" | diff <(echo "$1") -
}

# says PATTERN COMMAND...: the command succeeds, and prints a match.
says() {
  "${@:2}" 2>&1 | tee output.log && grep -q -- "$1" output.log
}

# fails_with PATTERN COMMAND...: the command fails, and prints a match.
fails_with() {
  ! "${@:2}" 2>&1 | tee output.log && grep -q -- "$1" output.log
}

sql() {
  psql -XAtq -v ON_ERROR_STOP=1 -c "$1"
}

compile_java() {
  javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$APP/lib/*" ./*.java
}

jvm() {
  java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$APP/lib/*:." "$@"
}

# serve COMMAND...: starts a server, and waits until it listens on $APP_PORT. It ends with the scenario.
serve() {
  "$@" >server.log 2>&1 &
  until (: <>"/dev/tcp/127.0.0.1/$APP_PORT") 2>/dev/null; do
    kill -0 $! || return
    sleep 0.2
  done
}

# A prefix for programs that refuse to run as root.
unprivileged=()
[ "$(id -u)" != 0 ] || unprivileged+=(unshare --user env USER=nobody)

# shellcheck source=/dev/null
. "$chaos/applications/$name/scenario.sh" || exit
if [ "$(cat "$APP/installed" 2>/dev/null)" != "$(declare -f setup)" ]; then
  echo "$name is not installed: run chaos/tools/install-applications.sh $name"
  exit 3
fi
work=$(mktemp -d) || exit
trap 'jobs -pr | xargs -r kill; wait; rm -rf "$work"' EXIT
cp -r "$chaos/applications/$name/." "$work" && cd "$work" || exit
[ ! -d "$APP/node_modules" ] || ln -s "$APP/node_modules" .
scenario
[ $failures = 0 ]
