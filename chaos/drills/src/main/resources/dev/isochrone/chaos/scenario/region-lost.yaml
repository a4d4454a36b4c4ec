drill: region-lost
about: >-
  A region loses its connection to one region, then to the other, and is destroyed. The cluster forgets it, and a leader or a controller is killed at every step. The survivors end up equal, and lack only writes that the preview named.
loads: [inserts, siblings]
cluster: {nodes: [1, 3, 3], partitions: 2}
faults:
  - for 12100ms, cut nodes of A from nodes of B
  - after 9s, for 3100ms, cut nodes of A from nodes of C
  - after 11s, for 1300ms, slow nodes of B from nodes of C by 400ms
  - after 12s, for 400ms, kill at every step of a loss
  - after 12s, for 200ms, lose region A
