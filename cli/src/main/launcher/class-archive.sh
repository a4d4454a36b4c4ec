#!/bin/sh
# Creates a class data archive for the command and its servers, which saves a third of the CPU time of a start. The JVM uses the
# archive only with exactly this class path and these jars, and ignores it otherwise.
#
#   class-archive.sh BUILD   a directory that install.sh has filled, or a link to it
set -eu
target=$(readlink -f "$1")
archive=$target/isochrone.jsa
[ ! -f "$archive" ] || exit 0

# Must be identical to the launcher's class path.
jars=:$(cat "$target/launcher.classpath")
class_path=$(echo "$target"/isochrone-cli-*.jar)$(echo "$jars" | sed "s|:lib/|:$target/lib/|g")

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
# Runs the demo with few rows, because it loads the same classes as a server. The object headers must be those of the launcher.
"$java" -XX:+UseCompactObjectHeaders --add-opens=java.base/sun.nio.ch=ALL-UNNAMED --enable-native-access=ALL-UNNAMED \
  -Djava.util.concurrent.ForkJoinPool.common.parallelism=2 -Djava.io.tmpdir="$work" \
  -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ArchiveClassesAtExit="$archive.$$" -Xlog:cds=off -Xlog:cds+dynamic=off \
  -cp "$class_path" dev.isochrone.cli.Main demo --exit --short --population 400000 --port 0 >"$work/out" 2>&1 &&
  mv "$archive.$$" "$archive" || {
  rm -f "$archive.$$"
  echo "No class archive this time; starts take longer without it. $(tail -n 1 "$work/out")"
}
