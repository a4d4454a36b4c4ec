#!/usr/bin/env bash
# Installs SeaweedFS, an S3 store, for the tests as chaos/.tools/weed, unless one is already available. Takes conda-forge's
# build, with micromamba. Prints the path of the program. Exits with status 3 if micromamba is missing.
set -euo pipefail
version=4.18
tools=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/.tools")
program=$tools/weed

if [ "$program" -ef "$tools/weed-$version/bin/weed" ]; then
  echo "$program"
  exit
fi
if found=$(command -v weed); then
  echo "$found"
  exit
fi
command -v micromamba >/dev/null || {
  echo "install-weed.sh: micromamba is required to install SeaweedFS. Install it, or put the program weed on the PATH." >&2
  exit 3
}
mkdir -p "$tools"
rm -rf "$tools/weed-$version"
micromamba create --yes --quiet --prefix "$tools/weed-$version" --channel conda-forge "seaweedfs=$version" >&2
ln -sfn "weed-$version/bin/weed" "$program"
echo "$program"
