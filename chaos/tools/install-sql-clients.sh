#!/usr/bin/env bash
# Installs the PostgreSQL drivers of Python, Node.js and Go that the tests of sql/pgwire run, into chaos/.tools/sql-clients and Go's
# caches. Prints that directory. Exits with status 3 if Python 3, npm or Go is missing.
set -euo pipefail
python_packages=("psycopg[binary]==3.3.11" "SQLAlchemy==2.1.10")
node_package=pg@8.23.1
here=$(dirname "${BASH_SOURCE[0]}")
clients=$(readlink -f "$here/../.tools")/sql-clients

for program in python3 npm go; do
  command -v "$program" >/dev/null || {
    echo "install-sql-clients.sh: $program is required. On Debian: apt-get install python3-venv npm golang" >&2
    exit 3
  }
done
versions="${python_packages[*]} $node_package"
if [ "$(cat "$clients/versions" 2>/dev/null)" != "$versions" ]; then
  rm -rf "$clients"
  python3 -m venv "$clients"
  "$clients/bin/pip" install --quiet --disable-pip-version-check "${python_packages[@]}" >&2
  npm install --prefix "$clients" --silent --ignore-scripts --no-audit --no-fund "$node_package" >&2
  echo "$versions" >"$clients/versions"
fi
# go.mod pins pgx. After this build, the test compiles only its own program.
go build -C "$here/../../sql/pgwire/src/test/resources/clients/pgx" -o /dev/null .
echo "$clients"
