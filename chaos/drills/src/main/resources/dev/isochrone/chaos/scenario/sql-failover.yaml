drill: sql-failover
about: >-
  Clients of JDBC write while the region with their indexes and sequence loses a leader, is cut off, and is failed over. A row is lost only together with its index entries, constraints hold, and no serial is repeated.
loads: [registers, sql-bank, sql-items]
cluster: {nodes: [3, 3, 1], partitions: 2}
calibrate: 5s
faults:
  - for 16s, use leases of 3s
  - after 2s, for 4s, kill leader of A
  - after 3s, for 8s, cut A from others
  - after 4s, for 7500ms, fail over A
  - after 14s, for 1s, fail back A
