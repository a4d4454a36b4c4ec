# shellcheck shell=bash
setup() {
  from_maven org.flywaydb:flyway-{core,database-postgresql}:11.14.1 org.postgresql:postgresql:42.7.15
}

scenario() {
  export REDGATE_DISABLE_TELEMETRY=true
  need "compile" compile_java
  need "migrate" jvm Day 1
  need "second migration" jvm Day 2
  check "the new column" is 6 sql 'SELECT sum(stock) FROM books'
  check "a migration with a typo fails" fails_with 'bokos' jvm Day 3
  sed -i s/bokos/books/ sql/V3*
  check "the corrected migration runs" jvm Day 3
  check "clean" jvm Day clean
}
