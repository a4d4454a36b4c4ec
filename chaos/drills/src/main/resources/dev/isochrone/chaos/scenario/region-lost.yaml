drill: region-lost
about: >-
  A region loses its connection to one region, then to the other, and is destroyed. The cluster forgets it while leaders and a controller are killed. The survivors end up equal, and lack only writes that the preview named.
loads: [inserts, siblings]
faults:
  - for 9s, cut nodes of A from nodes of B
  - after 4s, for 5s, cut nodes of A from nodes of C
  - after 7s, for 8s, slow nodes of B from nodes of C by 1s
  - after 8s, for 12s, lose region A
  - after 8s, for 3s, kill leader of C
  - after 10s, for 3s, kill leader of B
  - after 12s, for 2s, kill controllers of B
