# shellcheck shell=bash
# Only Prisma's client. Its native schema engine is in no registry, and the one in WebAssembly fails on PostgreSQL, too.
# Naming engine files keeps Prisma from downloading any.
setup() {
  from_npm {prisma,@prisma/client,@prisma/adapter-pg}@6.19.0
}

scenario() {
  export CHECKPOINT_DISABLE=1 PRISMA_HIDE_UPDATE_MESSAGE=1 PRISMA_SCHEMA_ENGINE_BINARY=/bin/false PRISMA_QUERY_ENGINE_LIBRARY=/bin/false
  need "generate" prisma generate --no-hints
  need "create the tables" psql -Xq -v ON_ERROR_STOP=1 -f shop.sql
  check "write and query" node day.js
}
