node: eu-west-a
region: eu-west
data-dir: data/eu-west-a # relative to this file's directory
cluster: cluster.yaml

# All following settings are optional. These are the defaults, except that http is off if it is omitted.
offset-max: 500ms
engine:
  cache: 128MiB
  allow-ram-disk: false
store:
  memtable: 40MiB
  memory: 192MiB
  flush-interval: 30s
  row-cache: 1GiB
  checkpoint-every: 256MiB
group:
  election-timeout-min: 500ms
  election-timeout-max: 1s
  confirm-timeout: 2s
  entry-max: 2MiB
  kept-entries: 262144 # log entries kept for a node that is down; a node that lacks more fetches the complete state
  close-interval: 600ms # how often a leader without writes closes a timestamp in its log
  idle-notice-interval: 100ms # how often it tells all nodes that nothing new was written
disk: # usage limits of the data directory's disk
  warn: 85% # logs a warning from here on
  refuse: 92% # refuses writes with DISK_FULL from here on; the rest of the disk is for writes that were already accepted
  resume: 90% # accepts writes again below this
# tls: # without TLS, all ports must be on the loopback interface; see docs/setup/tls.md
#   ca: ca.crt
#   cert: eu-west-a.crt
#   key: eu-west-a.key
#   client-ca: client-ca.crt
http:
  listen: 127.0.0.1:7403
sql: # for psql and PostgreSQL's drivers
  listen: 127.0.0.1:7404
log:
  format: text # or json: one object per line
  level: warn # error, warn, info, debug, trace; `isochrone log level` changes it while the node runs
slow-request: 500ms # logs requests that take at least this long; 0s: none
