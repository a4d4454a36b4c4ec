# shellcheck shell=bash disable=SC2154 # run.sh sets $unprivileged
setup() {
  from_conda gitea=1.25.5
}

api() {
  curl -sS --fail-with-body -u ann:first-day-1 -H 'Content-Type: application/json' "http://127.0.0.1:$APP_PORT/api/v1/$1" "${@:2}"
}

many_issues() {
  local pids=() pid bad=0
  for n in 1 2 3 4 5 6 7 8; do api repos/ann/tea/issues -d "{\"title\": \"Cup $n\"}" -o "issue$n.json" & pids+=($!); done
  for pid in "${pids[@]}"; do wait "$pid" || bad=1; done
  return $bad
}

configure() {
  cat > app.ini <<INI
[database]
DB_TYPE = postgres
HOST = $PGHOST:$PGPORT
NAME = $PGDATABASE
USER = $PGUSER
DB_RETRIES = 1
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = $APP_PORT
DISABLE_SSH = true
OFFLINE_MODE = true
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
INI
}

first_start() {
  gitea=("${unprivileged[@]}" env HOME="$PWD" gitea -w "$PWD" -c "$PWD/app.ini")
  configure
  need "migrate" "${gitea[@]}" migrate
  need "create a user" "${gitea[@]}" admin user create --admin --username ann --password first-day-1 --email ann@example.org
  need "start" serve "${gitea[@]}" web
  need "create a repository" api user/repos -d '{"name": "tea", "description": "Äpfel and tea", "auto_init": true}'
}

scenario() {
  first_start
  check "eight issues at once" many_issues
  check "their numbers" is '8|8' sql 'SELECT count(*), max("index") FROM issue'
  use_repository
}

use_repository() {
  check "comment" api repos/ann/tea/issues/1/comments -d '{"body": "Brewed"}'
  check "close" api repos/ann/tea/issues/1 -X PATCH -d '{"state": "closed"}'
  check "list" says '"comments":1' api 'repos/ann/tea/issues?state=closed'
  check "search for Äpfel" says ann/tea api 'repos/search?includeDesc=true&q=%C3%84pfel'
  check "delete the repository" api repos/ann/tea -X DELETE
}
