#!/usr/bin/env bash
# Builds a released version from this repository's history, for tests of upgrades, and prints its directory, which contains the
# launcher `isochrone`. The build stays in the user's cache directory, for all clones. The file `releases` lists the versions.
#
#   build-released.sh VERSION
#   JAVA_HOME   the JDK to use (25 or newer); by default the one on the PATH
#
# Exits with status 3 if the version is not built yet, and this clone does not contain its commit.
set -euo pipefail
root=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
commit=$(awk -v version="${1:-}" '$1 == version {print $2}' "$root/chaos/releases")
[ -n "$commit" ] || {
  echo "Name one of these versions: $(cut -d ' ' -f 1 "$root/chaos/releases" | paste -s -d ' ')" >&2
  exit 2
}
cache=${XDG_CACHE_HOME:-$HOME/.cache}/isochrone/releases
release=$cache/$commit
mkdir -p "$cache"
exec 9>"$release.lock"
flock 9

if ! [ -x "$release/isochrone" ]; then
  git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null || {
    echo "The released commit $commit is not in this clone. If the clone is shallow, run: git fetch --unshallow" >&2
    exit 3
  }
  export JAVA_HOME=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v javac)")")")}
  sources=$release/sources
  rm -rf "$release"
  mkdir -p "$sources"
  git -C "$root" archive "$commit" | tar -x -C "$sources"
  "$root/cli/src/main/launcher/build.sh" "$sources" "$JAVA_HOME" "$release/cli/target"
  "$sources/cli/src/main/launcher/class-archive.sh" "$release/cli/target" >&2
  mkdir "$release/target"
  ln -s ../cli/target "$release/target/launcher" # where launchers look from 0.2.0 on
  mv "$sources/isochrone" "$release" # last, because it marks the build as complete
  rm -rf "$sources"
fi
echo "$release"
