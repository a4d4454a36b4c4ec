drill: drain
about: >-
  A node is taken away: another one takes over its partitions while clients write and their leader is killed. Then the node is removed. No acknowledged write is lost.
loads: [registers, inserts]
cluster: {nodes: [3, 1, 1], partitions: 2}
faults:
  - for 12s, drain follower of A
  - after 500ms, for 4s, kill leader of A
