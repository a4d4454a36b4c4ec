#!/usr/bin/env bash
# Extracts libfaketime, which sets the clocks of servers in drills, from Debian's package to chaos/.tools. Prints the path of the
# library, for the variable FAKETIME_LIB. Exits with status 3 if apt is missing.
set -euo pipefail
tools=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../.tools")
library=$tools/libfaketimeMT.so.1
[ ! -f "${FAKETIME_LIB:-}" ] || library=$FAKETIME_LIB

if ! [ -f "$library" ]; then
  command -v apt-get >/dev/null || {
    echo "install-faketime.sh: apt is required. Install libfaketime, and set FAKETIME_LIB to the path of libfaketimeMT.so.1." >&2
    exit 3
  }
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  apt-get download -qq libfaketime >&2 || { apt-get update -qq && apt-get download -qq libfaketime; } >&2
  dpkg-deb -x libfaketime_*.deb .
  mkdir -p "$tools"
  mv usr/lib/*/faketime/libfaketimeMT.so.1 "$library"
fi
echo "$library"
