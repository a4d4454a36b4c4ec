#!/usr/bin/env bash
# Builds the servers of etcd and NATS for measure-peers.sh, unless they exist, and prints their directory. Needs Go 1.26, and takes
# some minutes.
set -euo pipefail
etcd=3.7.3 nats=2.15.2
bin=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../.tools")/etcd-$etcd-nats-$nats

if [ ! -x "$bin/nats-server" ]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  go mod init peers # 'go install' refuses etcd, whose module replaces others.
  go get "go.etcd.io/etcd/server/v3@v$etcd"
  go build -o "$bin/etcd" go.etcd.io/etcd/server/v3
  GOBIN=$bin go install "github.com/nats-io/nats-server/v2@v$nats"
fi
echo "$bin"
