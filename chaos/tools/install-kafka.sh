#!/usr/bin/env bash
# Installs a Kafka broker for the tests, from its Maven artifacts. chaos/.tools/kafka then runs any of its classes.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
version=$(sed -n 's#.*<kafka.version>\(.*\)</kafka.version>#\1#p' "$here/../../pom.xml")
tools=$(readlink -f "$here/../.tools")
home=$tools/kafka-$version

if ! [ "$tools/kafka" -ef "$home/kafka" ]; then
  mkdir -p "$home"
  cat >"$home/pom.xml" <<EOF
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.isochrone</groupId><artifactId>broker</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>$version</version></dependency>
  </dependencies>
</project>
EOF
  mvn --quiet --file "$home/pom.xml" dependency:copy-dependencies >&2
  printf '#!/usr/bin/env bash\nexec java -Xmx512m -XX:TieredStopAtLevel=1 -cp %q "$@"\n' "$home/target/dependency/*" >"$home/kafka"
  chmod +x "$home/kafka"
  ln -sfn "kafka-$version/kafka" "$tools/kafka"
fi
echo "$tools/kafka"
