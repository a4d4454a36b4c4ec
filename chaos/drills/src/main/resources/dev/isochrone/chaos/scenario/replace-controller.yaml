drill: replace-controller
about: >-
  The only controller of a region loses its disk. It restores the region's directory from the nodes, while clients write and a leader is killed. Then a node is replaced, which needs that directory.
loads: [registers, inserts]
cluster: {nodes: [3, 1, 1], partitions: 2}
faults:
  - for 5s, lose disk of controllers of A
  - after 1s, for 3s, kill leader of A
  - after 8s, for 12s, replace follower of A
