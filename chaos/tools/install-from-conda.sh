#!/usr/bin/env bash
# Installs a program for the tests as chaos/.tools/NAME, unless one is already available. Takes conda-forge's build, with
# micromamba. Prints the path of the program. Exits with status 3 if micromamba is missing.
#
#   install-from-conda.sh NAME PACKAGE VERSION [PREFIX]   a program on the PATH counts only if 'NAME version' begins with PREFIX
set -euo pipefail
name=$1 package=$2 version=$3 prefix=${4:-}
tools=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../.tools")
program=$tools/$name

if [ "$program" -ef "$tools/$name-$version/bin/$name" ]; then
  echo "$program"
  exit
fi
if found=$(command -v "$name") && [[ -z $prefix || $("$found" version) == "$prefix"* ]]; then
  echo "$found"
  exit
fi
command -v micromamba >/dev/null || {
  echo "micromamba is required to install $package $version. Install it, or put the program $name of that version on the PATH." >&2
  exit 3
}
mkdir -p "$tools"
rm -rf "${tools:?}/$name-$version"
micromamba create --yes --quiet --prefix "$tools/$name-$version" --channel conda-forge "$package=$version" >&2
ln -sfn "$name-$version/bin/$name" "$program"
echo "$program"
