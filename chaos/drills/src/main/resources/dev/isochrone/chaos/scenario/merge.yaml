drill: merge
about: >-
  Five times, a partition splits and merges again while clients write, and a leader is killed at every step of the merge. No acknowledged write is lost, reads stay linearizable, and every lost conflict has its record.
loads: [registers, inserts, documents]
cluster: {nodes: [3, 1, 1], partitions: 2}
calibrate: 5s
faults:
  - for 5s, kill at every step of a merge
  - for 4500ms, merge A, flapping 500ms
