# shellcheck shell=bash
setup() {
  from_npm knex@3.3.0 pg@8.23.1
}

migrate() {
  knex "migrate:$1" --migrations-directory migrations --client pg --connection "$DATABASE_URL"
}

scenario() {
  need "migrate" migrate up
  need "write" node day.js
  need "second migration" migrate latest
  check "the changed column" is 16.00 sql 'SELECT sum(cost) FROM books'
  for number in 2 1; do need "roll back $number" migrate down; done
}
