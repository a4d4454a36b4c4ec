#!/usr/bin/env bash
# Runs seeds of the simulator of whole clusters (chaos/README.md).
#
#   simulate.sh SEEDS [--log] [--trace] [--playing=SHOP] [--until-failure]   SEEDS such as 17, or 1-200,350
#
# The exit code is 3 if a seed fails.
set -euo pipefail
seeds=${1:?usage: simulate.sh SEEDS [OPTION...]}
cd "$(dirname "$0")/.."
mvn --batch-mode --quiet test-compile dependency:build-classpath -pl chaos -am -Dmdep.outputFile=target/test.classpath >&2
dir=$(mktemp -d)
trap 'rm -r "$dir"' EXIT
java -cp "chaos/target/test-classes:$(cat chaos/target/test.classpath)" dev.isochrone.chaos.world.SeedsRun "$dir" "$seeds" "${@:2}"
