#!/usr/bin/env bash
# Measures an import beside COPY on a local cluster of three nodes (docs/developing/import-export.md).
# Each fills its own table, which has one row, a serial id, two indexes and a foreign key.
#
#   measure-import.sh DIR [ROWS]   DIR must not exist; by default 100000 rows
set -euo pipefail
dir=${1:?usage: measure-import.sh DIR [ROWS]} rows=${2:-100000}
isochrone=$(cd "$(dirname "$0")/../.." && pwd)/isochrone
mkdir "$dir"
cd "$dir"

trap '"$isochrone" local down --dir cluster >>log' EXIT
"$isochrone" local up --dir cluster --regions eu-west >log
# shellcheck source=/dev/null
. cluster/env
"$isochrone" sql 'CREATE TABLE teams (id serial PRIMARY KEY); INSERT INTO teams SELECT generate_series(1, 1000)' >>log
seq "$rows" | awk 'BEGIN { print "id,team,email" } { print $1 "," $1 % 1000 + 1 ",user" $1 "@example.org" }' >rows.csv

# measure TABLE ARGUMENT...
measure() {
  "$isochrone" sql "CREATE TABLE $1 (id serial PRIMARY KEY, team int REFERENCES teams, email text UNIQUE)" \
    "CREATE INDEX ON $1 (team)" "INSERT INTO $1 VALUES (0, 1, '')" >>log
  TIMEFORMAT="$1: %1R s"
  time "$isochrone" "${@:2}" <rows.csv >>log
  "$isochrone" sql "SELECT count(*) FROM $1"
}

measure copied sql 'COPY copied FROM STDIN CSV HEADER'
measure imported import imported rows.csv
