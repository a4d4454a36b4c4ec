#!/usr/bin/env bash
# Builds the command for the launcher of a checkout, quickly: Maven only collects the libraries and generates the protobuf
# classes, and one javac compiles all modules at once. `mvn verify` is the build with tests.
#
#   build.sh ROOT JAVA_HOME TARGET   replaces TARGET by a jar, lib/ and launcher.classpath, laid out like cli/target
set -euo pipefail
root=$1 java_home=$2 target=$3
log=$target.log
class_path=$target/launcher.classpath

die() {
  printf 'isochrone: %s\n' "$*" >&2
  exit 1
}

step=
trap '[ -z "$step" ] || kill "$step" 2>/dev/null' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# run NAME COMMAND...: runs one step of the build and shows its name and the time since the start.
run() {
  local name=$1 failed=
  shift
  [ -t 2 ] || printf 'Building Isochrone: %s\n' "$name" >&2
  "$@" </dev/null >>"$log" 2>&1 &
  step=$!
  while kill -0 "$step" 2>/dev/null; do
    [ ! -t 2 ] || printf '\r\033[KBuilding Isochrone (first start only): %s, %d s' "$name" "$SECONDS" >&2
    sleep 0.2
  done
  [ ! -t 2 ] || printf '\r\033[K' >&2
  wait "$step" || failed=yes
  step=
  if [ -n "$failed" ]; then
    grep -E '^\[ERROR\] *[^ ]|: error: ' "$log" | grep -vE 'Help 1|Re-run Maven|full stack trace|possible solutions|After correcting|mvn <args>' | tail -n 12 >&2 || true
    die "the build failed. Full output: $log"
  fi
}

# Maven writes the list for each module in turn, so the list of cli, the last one, remains.
collect_libraries() {
  cd "$root"
  JAVA_HOME=$java_home exec mvn -B test-compile dependency:build-classpath -pl cli -am \
    -Dmaven.main.skip -Dmaven.test.skip -Dmdep.includeScope=runtime -Dmdep.regenerateFile -Dmdep.outputFile="$target/libraries"
}

compile() {
  local classes=$target/classes
  mkdir -p "$classes" "$target/lib"
  tr : '\n' <"$target/libraries" | grep '\.jar$' | grep -vF "$root/" >"$target/jars"
  xargs -d '\n' cp -t "$target/lib" <"$target/jars"
  local modules module version
  mapfile -t modules < <(sed -n '/<\/modules>/q; s|.*<module>\(.*\)</module>.*|\1|p' "$root/pom.xml")
  for module in "${modules[@]}"; do
    [ ! -d "$root/$module/src/main/resources" ] || cp -R "$root/$module/src/main/resources/." "$classes"
    find "$root/$module"/{src/main/java,target/generated-sources/protobuf} -name '*.java' 2>/dev/null || true
  done | sed 's/.*/"&"/' >"$target/sources"
  # For such a short run, the JVM is faster with only its first compiler (C1).
  "$java_home/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC --release 25 -encoding UTF-8 -parameters -proc:none -nowarn \
    -cp "$target/lib/*" -d "$classes" "@$target/sources"
  version=$(sed -n 's|.*<version>\(.*\)</version>.*|\1|p' "$root/pom.xml" | head -n 1)
  echo "Implementation-Version: $version" >"$target/manifest"
  "$java_home/bin/jar" --create --no-compress --file "$target/isochrone-cli-$version.jar" --manifest "$target/manifest" -C "$classes" .
  sed 's|.*/|lib/|' "$target/jars" | paste -s -d : - >"$class_path"
  rm -rf "$classes"
}

[ -x "$java_home/bin/javac" ] || die "$java_home has no compiler, and Isochrone is not built yet. Install a whole JDK 25 or newer, such as Temurin, or set JAVA_HOME to one."
command -v mvn >/dev/null || die "Isochrone is not built yet, and Maven, which builds it, is not on the PATH. Install Maven 3.10 or newer, then run this again."
rm -rf "$target"
mkdir -p "$target"
started=$target/started
: >"$started"
: >"$log"
SECONDS=0
run 'collecting libraries' collect_libraries
run 'compiling' compile
# The launcher compares the sources with the age of this file. A source edited during the build must be newer.
touch -r "$started" "$class_path"
printf 'Built Isochrone in %d s.\n' "$SECONDS" >&2
