# shellcheck shell=bash
setup() {
  from_pip matrix-synapse==1.163.2 psycopg2-binary==2.9.13
}

scenario() {
  # Synapse's manual asks for this locale.
  need "database" sql "CREATE DATABASE ${PGDATABASE}_c ENCODING 'UTF8' LOCALE 'C' TEMPLATE template0"
  export PGDATABASE=${PGDATABASE}_c
  sed -i "s/APP_PORT/$APP_PORT/" homeserver.yaml
  need "keys" synapse_homeserver -c homeserver.yaml --generate-keys
  need "migrate" timeout 600 update_synapse_database --database-config homeserver.yaml --run-background-updates
  need "start" serve synapse_homeserver -c homeserver.yaml
  check "register, chat, search" python day.py
}
