# shellcheck shell=bash disable=SC2154 # run.sh sets $unprivileged
setup() {
  from_debian pgbouncer libevent-2.1-7 libc-ares2
}

scenario() {
  local target="host=$PGHOST port=$PGPORT dbname=$PGDATABASE user=$PGUSER"
  cat > pool.ini <<INI
[databases]
by_session = $target pool_mode=session pool_size=1
by_transaction = $target pool_mode=transaction pool_size=3
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = $APP_PORT
unix_socket_dir =
auth_type = any
INI
  need "start" serve "${unprivileged[@]}" env LD_LIBRARY_PATH="$(echo "$APP"/root/usr/lib/*-linux-gnu)" "$APP/root/usr/sbin/pgbouncer" pool.ini
  PGHOST=127.0.0.1 PGPORT=$APP_PORT PGDATABASE=by_session
  need "create" sql 'CREATE TABLE counters (id int PRIMARY KEY, n int); INSERT INTO counters VALUES (1, 0), (2, 0)'
  check "a session leaves state" sql "PREPARE p AS SELECT 1; SET statement_timeout = '77s'"
  check "the next one finds none" is 0 sql 'PREPARE p AS SELECT 1; SHOW statement_timeout'
  PGDATABASE=by_transaction
  check "a client's time zone follows it" is Asia/Tokyo env PGTZ=Asia/Tokyo psql -XAtc 'SHOW timezone'
  printf '%s\n' '\set id random(1, 2)' 'BEGIN;' 'UPDATE counters SET n = n + 1 WHERE id = :id;' 'COMMIT;' > add.sql
  check "ten clients share three connections" pgbench -n -M extended -c 10 -t 20 -f add.sql
  check "no update is lost" is 200 sql 'SELECT sum(n) FROM counters'
}
