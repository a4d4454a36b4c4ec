drill: locality
about: >-
  A schema of an ORM is created in one region, converted by ALTER statements, and used in a second one. Its local requests take no round trip and never fail, while each other region is down, while their own is cut off, and during a failover and failback.
loads: [sql-orders]
cluster: {nodes: [1, 1, 1], partitions: 1}
calibrate: 2s
faults:
  - for 20s, cut B from others
  - after 25s, for 20s, kill C
  - after 60s, for 35s, kill A
  - after 80s, for 16s, fail over A to C
  - after 100s, for 10s, fail back A
