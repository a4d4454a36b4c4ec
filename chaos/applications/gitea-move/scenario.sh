# shellcheck shell=bash disable=SC2154 # first_start sets $gitea
# Gitea begins on the PostgreSQL of APPS_POSTGRES, and writes while `isochrone migrate` moves its database.
# shellcheck source=/dev/null
. "$(dirname "${BASH_SOURCE[0]}")/../gitea/scenario.sh"

setup() {
  "$SOURCE/../../tools/install-postgres.sh"
  ln -s "$("$SOURCE/../../tools/install-applications.sh" gitea)/env" env
}

postgres() {
  psql -XAtq -v ON_ERROR_STOP=1 -d "$APPS_POSTGRES dbname=postgres" -c "$1"
}

# Opens issues, and records those that Gitea acknowledges.
write_issues() {
  local n=0
  until [ -e stop ]; do
    n=$((n + 1))
    if api repos/ann/tea/issues -d "{\"title\": \"Pot $n\"}" >/dev/null 2>&1; then
      echo "Pot $n" >>acknowledged
    fi
    sleep 0.5
  done
}

# kill_at PATTERN: migrates until a line of the progress matches.
kill_at() {
  : >migrate.log
  "${migrate[@]}" >migrate.log 2>&1 &
  until grep -q "$1" migrate.log || ! kill -0 $!; do sleep 0.1; done
  cat migrate.log
  kill -KILL $!
}

has_acknowledged_issues() {
  sql 'SELECT name FROM issue' >moved && [ -s acknowledged ] && ! grep -vxFf moved acknowledged
}

scenario() {
  local from=gitea_$$ host port user server writer migrate
  read -r host port user < <(postgres '\echo :HOST :PORT :USER')
  migrate=(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx128m -cp "$APPS_CLASSPATH" dev.isochrone.cli.Main migrate
    --from "postgresql://$user@$host:$port/$from" --endpoints "$PGHOST:$PGPORT" --port "$PGPORT" --database "$PGDATABASE")
  need "create a database in PostgreSQL" postgres "CREATE DATABASE $from TEMPLATE template0 LOCALE 'C.UTF-8'"
  PGHOST=$host PGPORT=$port PGUSER=$user PGDATABASE=$from first_start
  server=$!
  write_issues &
  writer=$!

  check "kill the tool while it copies" kill_at '^copying' &&
    check "kill the tool while it follows" kill_at '^following: [1-9]' &&
    check "cut over" says 'rows are equal' "${migrate[@]}" --cut-over &&
    grep 'rows are equal\|Writes stopped' output.log &&
    check "the slot is gone" is 0 postgres "SELECT count(*) FROM pg_replication_slots WHERE database = '$from'"
  touch stop
  wait "$writer"
  kill "$server"
  wait "$server"
  check "drop the source" postgres "DROP DATABASE $from WITH (FORCE)"

  need "all $(wc -l <acknowledged) acknowledged issues are there" has_acknowledged_issues
  configure
  need "start on Isochrone" serve "${gitea[@]}" web
  check "eight issues at once" many_issues
  check "their numbers" is t sql 'SELECT count(*) = max("index") FROM issue'
  use_repository
}
