drill: add-zone
about: >-
  A second node starts in each zone of a region. They get half of the partitions while clients write and a leader is killed. Then all nodes are restarted in turn. No acknowledged write is lost.
loads: [registers, inserts]
cluster: {nodes: [3, 1, 1], partitions: 4}
faults:
  - for 12s, double nodes of A
  - after 1s, for 4s, kill leader of A
  - after 15s, for 1s, restart nodes of A in turn
