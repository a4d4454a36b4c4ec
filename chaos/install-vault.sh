#!/usr/bin/env bash
# Installs Vault for the tests as chaos/.tools/vault, unless one is already available. Takes conda-forge's build, with
# micromamba. Prints the path of the program. Exits with status 3 if micromamba is missing.
set -euo pipefail
version=2.0.1
tools=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/.tools")
program=$tools/vault

if [ "$program" -ef "$tools/vault-$version/bin/vault" ]; then
  echo "$program"
  exit
fi
if found=$(command -v vault); then
  echo "$found"
  exit
fi
command -v micromamba >/dev/null || {
  echo "install-vault.sh: micromamba is required to install Vault. Install it, or put the program vault on the PATH." >&2
  exit 3
}
mkdir -p "$tools"
rm -rf "$tools/vault-$version"
micromamba create --yes --quiet --prefix "$tools/vault-$version" --channel conda-forge "vault=$version" >&2
ln -sfn "vault-$version/bin/vault" "$program"
echo "$program"
