drill: split
about: >-
  Seven partitions of a region split, one after the other, while clients write, and a node is killed at every step. No acknowledged write is lost, reads stay linearizable, and every lost conflict has its record.
loads: [registers, inserts, documents]
cluster: {nodes: [3, 1, 1], partitions: 2}
calibrate: 5s
faults:
  - for 7s, kill at every step of a split
  - for 6500ms, split A, flapping 500ms
# The last killed node opens eleven partitions, whose logs and links keep a small machine busy.
within:
  healed: 2m
