#!/usr/bin/env bash
# Builds the NATS server for chaos/benchmarks, unless the program exists, and prints its path. Needs Go 1.27.
set -euo pipefail
version=2.15.2
bin=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../.tools")/nats-$version

[ -x "$bin/nats-server" ] || GOBIN=$bin go install "github.com/nats-io/nats-server/v2@v$version"
echo "$bin/nats-server"
