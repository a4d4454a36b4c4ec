#!/usr/bin/env bash
# Links PostgreSQL 15, the oracle of the SQL tests, as chaos/.tools/postgres, with its clients. Takes Debian's build if that is
# installed, else conda-forge's, with micromamba. Prints the path of the server. Exits with status 3 if micromamba is missing.
set -euo pipefail
version=15
tools=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../.tools")
mkdir -p "$tools"

programs=/usr/lib/postgresql/$version/bin
[ -x "$programs/postgres" ] || programs=$tools/postgresql-$version/bin
if ! [ -x "$programs/postgres" ]; then
  command -v micromamba >/dev/null || {
    echo "install-postgres.sh: micromamba is required to install PostgreSQL. Install it, or Debian's package postgresql-$version." >&2
    exit 3
  }
  rm -rf "$tools/postgresql-$version"
  micromamba create --yes --quiet --prefix "$tools/postgresql-$version" --channel conda-forge "postgresql=$version" >&2
fi
ln -sf "$programs"/{postgres,psql,pgbench,pg_dump} "$tools"
echo "$tools/postgres"
