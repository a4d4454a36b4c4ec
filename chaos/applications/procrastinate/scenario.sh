# shellcheck shell=bash
setup() {
  from_pip procrastinate==3.10.0 'psycopg[binary]==3.3.11'
}

scenario() {
  export PROCRASTINATE_APP=day.app PYTHONPATH=.
  need "schema" procrastinate schema --apply
  need "defer" python -c 'import day; day.defer()'
  need "work" procrastinate worker --one-shot --concurrency 4
  need "work on what locks have held back" procrastinate worker --one-shot
  check "the jobs" is $'succeeded|21|21\nfailed|1|2' sql 'SELECT status, count(*), sum(attempts) FROM procrastinate_jobs GROUP BY 1 ORDER BY 1'
  check "the events of triggers" is 23 sql "SELECT count(*) FROM procrastinate_events WHERE type = 'started'"
  check "statistics" says 'succeeded: 21' procrastinate shell list_queues
}
