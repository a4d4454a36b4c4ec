drill: bank-failover
about: >-
  Clients move money between regions while one loses a leader, is cut off, and is failed over. Every audit finds the same total, and each transfer is whole in the rows or lost whole.
loads: [registers, bank]
cluster: {nodes: [3, 3, 1], partitions: 2}
calibrate: 5s
faults:
  - for 16s, use leases of 3s
  - after 2s, for 4s, kill leader of A
  - after 3s, for 8s, cut A from others
  - after 4s, for 7500ms, fail over A
  - after 14s, for 1s, fail back A
