drill: bank-clocks
about: >-
  Clients run transactions over regions while the clocks of leaders are wrong, by seconds and by an hour. Transactions stay serializable, every audit finds the same total, and none is left in doubt.
loads: [bank, lists]
cluster: {nodes: [3, 1], partitions: 1}
calibrate: 5s
commits: 1000
faults:
  - for 8s, move clock of nodes of A 1s ahead
  - after 4s, for 10s, move clock of nodes of B 2s behind
  - after 16s, for 10s, move clock of leader of A 1h ahead
  - after 22s, for 10s, move clock of leader of B 1h behind
