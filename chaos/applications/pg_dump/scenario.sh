# shellcheck shell=bash
# Both directions need a real PostgreSQL 15 as well. APPS_POSTGRES names it; the scenario makes two databases there, and drops them.
setup() {
  "$SOURCE/../../tools/install-postgres.sh"
}

summary() {
  psql -XAt -d "$1" -c "SELECT count(*), sum(price), max(facts->>'pages'), (SELECT count(*) FROM sales) FROM books"
}

scenario() {
  local other=$APPS_POSTGRES from=dump_from_$$ to=dump_to_$$ want='200|20100.00|99|2'
  need "create databases in PostgreSQL" psql -Xq -v ON_ERROR_STOP=1 -d "$other dbname=postgres" -c "CREATE DATABASE $from" -c "CREATE DATABASE $to"
  psql -Xq -d "$other dbname=$from" -f shop.sql && pg_dump -Fc -d "$other dbname=$from" -f in.dump
  check "in: pg_restore" pg_restore --no-owner -d "$PGDATABASE" in.dump
  check "in: the rows" is "$want" summary "$PGDATABASE"
  check "in: the sequence" is t sql "INSERT INTO authors (name) VALUES ('Cy') RETURNING id > 2"
  check "in: the foreign key" fails_with 'foreign key' sql 'DELETE FROM authors'
  check "out: pg_dump" pg_dump -Fc -f out.dump &&
    check "out: pg_restore" pg_restore --no-owner -d "$other dbname=$to" out.dump &&
    check "out: the rows" is "$want" summary "$other dbname=$to"
  psql -Xq -d "$other dbname=postgres" -c "DROP DATABASE $from" -c "DROP DATABASE $to"
}
