# shellcheck shell=bash
setup() {
  from_npm drizzle-orm@0.45.4 drizzle-kit@0.31.11 pg@8.23.1
}

migrate() {
  drizzle-kit generate && drizzle-kit migrate
}

scenario() {
  need "generate and migrate" migrate
  need "write and query" node day.js
  sed -i 's|// second version: ||; s/length: 80/length: 200/' schema.js
  need "second migration" migrate
  check "the new column" is 6 sql 'SELECT sum(stock) FROM books'
  check "push finds no difference" says 'No changes detected' drizzle-kit push --verbose
}
