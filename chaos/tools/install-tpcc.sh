#!/usr/bin/env bash
# Builds benchmarks/peers/tpcc.go with go-tpc, unless the program exists, and prints its path. Needs Go 1.27.
set -euo pipefail
version=1.0.12
chaos=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
main=$chaos/benchmarks/peers/tpcc.go
program=$(readlink -f "$chaos/.tools")/tpcc-$version-$(sha256sum "$main" | cut -c 1-8)

if [ ! -x "$program" ]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  cp "$main" .
  go mod init terminals
  go get "github.com/pingcap/go-tpc@v$version"
  go build -mod=mod -o "$program"
fi
echo "$program"
