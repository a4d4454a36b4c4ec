# shellcheck shell=bash
setup() {
  from_maven org.hibernate.orm:hibernate-core:7.4.17.Final org.postgresql:postgresql:42.7.15
}

scenario() {
  need "compile" compile_java
  need "create the schema, write, query" jvm Day update write
  sed -i 's|// second version: ||; s/length = 80/length = 200/' Day.java
  need "compile" compile_java
  need "update the schema" jvm Day update none
  check "the new column" is 0 sql 'SELECT count(stock) FROM book'
  check "validate the schema, bulk update of a joined hierarchy" jvm Day validate bulk
}
