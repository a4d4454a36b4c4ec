#!/usr/bin/env bash
# Installs OpenSSL 3 for the tests as chaos/.tools/openssl, unless one is already available. Takes conda-forge's build, with
# micromamba. Prints the path of the program. Exits with status 3 if micromamba is missing.
set -euo pipefail
version=3
tools=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/.tools")
program=$tools/openssl

if [ "$program" -ef "$tools/openssl-$version/bin/openssl" ]; then
  echo "$program"
  exit
fi
# OpenSSL 1.1 and LibreSSL lack options that the tests use.
if found=$(command -v openssl) && [[ $("$found" version) == "OpenSSL $version."* ]]; then
  echo "$found"
  exit
fi
command -v micromamba >/dev/null || {
  echo "install-openssl.sh: micromamba is required to install OpenSSL. Install it, or put the program openssl of version $version on the PATH." >&2
  exit 3
}
mkdir -p "$tools"
rm -rf "$tools/openssl-$version"
micromamba create --yes --quiet --prefix "$tools/openssl-$version" --channel conda-forge "openssl=$version" >&2
ln -sfn "openssl-$version/bin/openssl" "$program"
echo "$program"
