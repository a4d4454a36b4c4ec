#!/usr/bin/env bash
# install-peers.sh etcd|nats: builds that server for measure-peers.sh, unless it exists, and prints its directory. Needs Go 1.27, and
# takes some minutes.
set -euo pipefail
etcd=3.7.3 nats=2.15.2
bin=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../.tools")/etcd-$etcd-nats-$nats

if [ "${1:?usage: install-peers.sh etcd|nats}" = etcd ] && [ ! -x "$bin/etcd" ]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  go mod init peers # 'go install' refuses etcd, whose module replaces others.
  go get "go.etcd.io/etcd/server/v3@v$etcd"
  go build -o "$bin/etcd" go.etcd.io/etcd/server/v3
elif [ "$1" = nats ] && [ ! -x "$bin/nats-server" ]; then
  GOBIN=$bin go install "github.com/nats-io/nats-server/v2@v$nats"
fi
echo "$bin"
