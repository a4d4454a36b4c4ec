#!/usr/bin/env bash
# Makes a finished build the one that the launcher runs. A JVM reads its jars as long as it runs, so each build is copied to a
# directory of its own whose jars never change, .builds/CHECKSUM. The link target/launcher names the newest one.
#
#   install.sh JAR   the jar of cli, with lib/ and launcher.classpath beside it
set -euo pipefail
root=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/../../../.." && pwd)
jar=$(basename "$1")
builds=$root/.builds
link=$root/target/launcher
cd "$(dirname "$1")"

# Servers name their build on the command line. A program that was started through the link has its jars open.
is_in_use() {
  grep -qsF -f - /proc/[0-9]*/cmdline <<<"$1/" ||
    [ -n "$(find /proc/[0-9]*/fd -lname "*/.builds/${1##*/}/*" -print -quit 2>/dev/null)" ]
}

mkdir -p "$builds" "$root/target"
exec 8>"$builds/.lock"
flock 8

IFS=: read -r -a libraries <<<"$(<launcher.classpath)"
build=$builds/$(md5sum "$jar" "${libraries[@]}" | md5sum | cut -c 1-16)
if ! [ -d "$build" ]; then
  rm -rf "$builds/new"
  mkdir "$builds/new"
  cp --parents -t "$builds/new" "$jar" "${libraries[@]}" launcher.classpath
  mv "$builds/new" "$build"
fi
touch -r launcher.classpath "$build/launcher.classpath" # The launcher compares the sources with this time.

previous=$(readlink -f "$link")
[ -L "$link" ] || [ ! -e "$link" ] || mv "$link" "$(mktemp -u "$builds/XXXXXXXX")" # the build of 0.2.0's launcher
ln -sfn "../.builds/${build##*/}" "$link.new"
mv -T "$link.new" "$link"

# The previous build stays, because a launcher may have read the link just before it changed.
for old in "$builds"/*; do
  [ "$old" = "$build" ] || [ "$old" = "$previous" ] || is_in_use "$old" || rm -rf "$old"
done
