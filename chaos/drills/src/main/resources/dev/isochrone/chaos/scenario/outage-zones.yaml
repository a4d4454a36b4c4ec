drill: outage-zones
about: >-
  Like outage, but both possible standbys of the killed region have three zones, and lose one of them at the same moment.
loads: [sql-shop, backup]
# One partition, and zones that return after the failback, leave two cores room for ten servers.
cluster: {nodes: [1, 3, 3], partitions: 1}
# At so few requests, the JVMs need minutes to compile their code. Until then a request takes seconds.
calibrate: 240s
faults:
  # Turning it off stops advisory locks for 12 s, which must not add to the cost of the zones' return.
  - for 110s, use automatic failover
  - for 70s, slow A from others by 40ms
  - for 70s, slow B from C by 40ms
  - after 14s, for 1s, wait for answers
  - after 15s, for 32s, kill A
  - after 15s, for 55s, kill leader of B and leader of C
  - after 48s, for 1s, fail back A
within:
  answered: {sql-shop: 30s, backup: 30s}
