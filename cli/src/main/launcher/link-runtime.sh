#!/usr/bin/env bash
# Links the Java runtime of a release.
#
#   link-runtime.sh JAVA_HOME [OUTPUT]   without OUTPUT, it only tests whether this JDK can link the runtime
set -euo pipefail
java_home=$1 output=${2:-}

if [ ! -x "$java_home/bin/jlink" ]; then
  echo "There is no $java_home/bin/jlink" >&2
  exit 1
fi
if [ -z "$output" ]; then
  trial=$(mktemp -d)
  trap 'rm -rf "$trial"' EXIT
  output=$trial/runtime
fi

# The first line has the modules that jdeps reports, except java.desktop, which is optional for the libraries that refer to it.
# Kafka loads SASL only by name. jcmd and the flight recorder are for operators.
modules=java.base,java.logging,java.management,java.naming,java.net.http,java.sql,java.xml,jdk.management,jdk.unsupported
modules+=,java.security.sasl,jdk.jcmd,jdk.jfr,jdk.net

"$java_home/bin/jlink" --output "$output" --add-modules "$modules" --strip-debug --no-header-files --no-man-pages
