drill: rehome
about: >-
  Rows move to a distant region and back while clients write. Then they move again, and a leader or a controller is killed at every step. They have one home at a time, stay linearizable, and no acknowledged write is lost.
loads: [registers, inserts]
cluster: {nodes: [3, 3, 1], partitions: 2}
calibrate: 5s
faults:
  - for 9s, slow nodes of A from nodes of B by 300ms
  - after 1s, for 2s, move rows of A to B
  - after 5s, for 1s, kill at every step of a move
  - after 5s, for 3s, move rows of A to B
