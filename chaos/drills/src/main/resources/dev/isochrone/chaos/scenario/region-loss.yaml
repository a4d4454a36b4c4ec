drill: region-loss
about: >-
  All servers of one region are killed at once. The others continue; the lost region recovers from its disks and catches up.
loads: [registers, documents, inserts]
cluster: {nodes: [3, 1, 1], partitions: 2}
faults:
  - for 15s, kill A
