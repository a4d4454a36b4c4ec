# shellcheck shell=bash
setup() {
  GOBIN=$APP/env/bin go install miniflux.app/v2@v2.3.5
}

scenario() {
  export DATABASE_URL="$DATABASE_URL?sslmode=disable" LISTEN_ADDR=127.0.0.1:$APP_PORT CREATE_ADMIN=1 ADMIN_USERNAME=ann ADMIN_PASSWORD=first-day
  export FETCHER_ALLOW_PRIVATE_NETWORKS=1  # the one feed is served by day.py on loopback
  need "migrate" miniflux.app -migrate
  need "start" serve miniflux.app
  check "subscribe, read, search" python3 day.py
}
