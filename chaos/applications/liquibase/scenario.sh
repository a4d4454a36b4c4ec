# shellcheck shell=bash
setup() {
  from_maven org.liquibase:liquibase-core:4.33.0 info.picocli:picocli:4.7.7 org.postgresql:postgresql:42.7.15
}

liquibase() {
  jvm liquibase.integration.commandline.LiquibaseCommandLine --analytics-enabled=false "$@" --url "$JDBC_URL" --username "$PGUSER"
}

scenario() {
  need "update" liquibase update --changelog-file shop.yaml
  check "the view" is 3 sql 'SELECT stock FROM shelf'
  check "generate a changelog" says 'books_author' liquibase generate-changelog
  check "roll back" liquibase rollback-count 1 --changelog-file shop.yaml
  check "drop all" liquibase drop-all
  check "no table is left" is 0 sql "SELECT count(*) FROM pg_tables WHERE tablename IN ('books', 'authors')"
}
