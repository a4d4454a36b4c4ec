drill: failover
about: >-
  A region loses its connection to its heir, then to the third region, and dies. It is failed over and returns, and a leader or a controller is killed at every step. The preview named every lost write, and exactly these are in the conflict log.
loads: [registers, inserts]
cluster: {nodes: [3, 3, 1], partitions: 2}
calibrate: 5s
faults:
  - for 3100ms, cut nodes of A from nodes of B
  - after 2s, for 1100ms, cut nodes of A from nodes of C
  - after 3s, for 7s, kill A
  - after 4s, for 7s, kill at every step of a failover
  - after 4s, for 6500ms, fail over A to B
  - after 14s, for 1s, fail back A
