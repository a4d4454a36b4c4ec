drill: replace-node
about: >-
  A node is lost with its disk, and a new node takes over its partitions. Meanwhile their leader is killed and started again. Then all nodes are restarted in turn, so that the new one must vote and serve. No acknowledged write is lost.
loads: [registers, inserts]
cluster: {nodes: [3, 1, 1], partitions: 2}
faults:
  - for 12s, replace follower of A
  - after 1s, for 4s, kill leader of A
  - after 15s, for 1s, restart nodes of A in turn
