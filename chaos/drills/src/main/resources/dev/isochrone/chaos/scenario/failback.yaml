drill: failback
about: >-
  A region is cut off and failed over, although clients still reach it. What it writes too late is in the conflict log. Then its rows return, and a leader or a controller is killed at every step.
loads: [registers, inserts]
cluster: {nodes: [3, 3, 1], partitions: 2}
calibrate: 5s
faults:
  - for 10s, cut A from others
  - after 3s, for 7500ms, fail over A to B
  - after 13s, for 4s, slow nodes of A from nodes of B by 300ms
  - after 14s, for 2s, kill at every step of a failback
  - after 14s, for 1s, fail back A
