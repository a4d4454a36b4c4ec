drill: outage-zones
about: >-
  Like outage, but both possible standbys of the killed region have three zones, and lose one of them at the same moment.
loads: [sql-shop, backup]
cluster: {nodes: [1, 3, 3], partitions: 2}
calibrate: 5s
faults:
  - for 50s, use automatic failover
  - for 50s, slow A from others by 40ms
  - for 50s, slow B from C by 40ms
  - after 15s, for 32s, kill A and leader of B and leader of C
  - after 48s, for 1s, fail back A
within:
  answered: {sql-shop: 30s, backup: 30s}
