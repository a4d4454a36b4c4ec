#!/usr/bin/env bash
# Installs the Toxiproxy server for the drills as chaos/.tools/toxiproxy-server, unless one is already available. The launcher
# and the tests look for it there. Needs Go 1.27 or newer and takes about 30 seconds. Prints the path of the server. Exits with
# status 3 if Go is missing.
set -euo pipefail
version=2.12.0
tools=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../.tools")
program=$tools/toxiproxy-server

if [ -n "${TOXIPROXY_SERVER:-}" ] && [ -x "$TOXIPROXY_SERVER" ]; then
  echo "$TOXIPROXY_SERVER"
  exit
fi
if found=$(command -v toxiproxy-server); then
  echo "$found"
  exit
fi
if [ -x "$program" ] && "$program" -version | grep -q "version $version"; then
  echo "$program"
  exit
fi
command -v go >/dev/null || {
  echo "install-toxiproxy.sh: Go is required to build Toxiproxy. Install Go 1.27 or newer, or set TOXIPROXY_SERVER to the path of a server." >&2
  exit 3
}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
GOBIN=$work go install -ldflags "-X github.com/Shopify/toxiproxy/v2.Version=$version" \
  "github.com/Shopify/toxiproxy/v2/cmd/server@v$version"
mkdir -p "$tools"
mv "$work/server" "$program" # Go names the program after its package
echo "$program"
