drill: bank
about: >-
  Clients move money between regions while leaders are killed and suspended, and a partition splits. Every audit finds the same total, and each transfer takes effect whole or not at all.
loads: [bank, lists]
cluster: {nodes: [3, 1], partitions: 1}
calibrate: 5s
commits: 1000
faults:
  - after 2s, for 8s, kill leader of A
  - after 6s, for 5s, pause leader of B
  - after 14s, for 1s, split A
  - after 20s, for 8s, kill leader of B
