#!/usr/bin/env bash
# Extracts HAProxy and nginx from Debian's packages to chaos/.tools, without starting their services. Exits with status 3 if apt is
# missing.
set -euo pipefail
tools=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../.tools")
[ ! -x "$tools/haproxy" ] || exit 0
command -v apt-get >/dev/null || {
  echo "install-balancers.sh: apt is required. Put haproxy, nginx and ngx_stream_module.so into $tools." >&2
  exit 3
}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
packages=(haproxy liblua5.3-0 libopentracing-c-wrapper0 libopentracing1 nginx libnginx-mod-stream)
apt-get download -qq "${packages[@]}" >&2 || { apt-get update -qq && apt-get download -qq "${packages[@]}"; } >&2
for package in *.deb; do
  dpkg-deb -x "$package" "$tools/balancers"
done
ln -sf "$tools"/balancers/usr/{sbin/nginx,lib/nginx/modules/ngx_stream_module.so} "$tools"
libraries=$(dirname "$tools"/balancers/usr/lib/*/liblua5.3.so.0)
printf '#!/bin/sh\nLD_LIBRARY_PATH="%s" exec "%s" "$@"\n' "$libraries" "$tools/balancers/usr/sbin/haproxy" >"$tools/haproxy"
chmod +x "$tools/haproxy"
