#!/usr/bin/env bash
# Checks the types, the lint rules and the format of the console's scripts and styles. Exits with status 3 if it gets no npm.
#
#   console/check.sh [--write]   --write: formats the files first
set -euo pipefail
cd "$(dirname "$0")"
node=${XDG_CACHE_HOME:-$HOME/.cache}/isochrone/tools/node
PATH=$PATH:$node/bin
command -v npm >/dev/null || micromamba create --yes --quiet --prefix "$node" --channel conda-forge nodejs >&2 || {
  echo "check.sh: install Node.js 26 with npm, or micromamba." >&2
  exit 3
}
npm install --silent --ignore-scripts --no-audit --no-fund --no-package-lock
node_modules/.bin/biome check --error-on-warnings "$@"
node_modules/.bin/tsc
