# shellcheck shell=bash
setup() {
  from_npm graphile-worker@0.16.6
}

scenario() {
  need "migrate" graphile-worker --schema-only
  need "work" timeout 120 node day.js
  check "only the failed job is left" is 'fail|1|on purpose' sql 'SELECT task_identifier, attempts, last_error FROM graphile_worker.jobs'
}
