#!/usr/bin/env bash
# Replaces the results at the end of docs/measurements/drills.md by those of recorded runs.
#
#   update-results.sh DIR   the --out directory of 'isochrone chaos run'
set -euo pipefail
root=$(dirname "${BASH_SOURCE[0]}")/..
results=$("${ISOCHRONE:-$root/isochrone}" chaos results "${1:?usage: update-results.sh DIR}")
manual=$(sed '/^<!-- The rest of this page is generated/q' "$root/docs/measurements/drills.md")
printf '%s\n\n%s\n' "$manual" "$results" >"$root/docs/measurements/drills.md"
