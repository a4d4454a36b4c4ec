drill: region-remove
about: >-
  A distant region leaves the cluster while clients write, and a leader or a controller is killed at every step. Its rows get a new home. No acknowledged write is lost, and reads stay linearizable.
loads: [registers, documents, inserts]
cluster: {nodes: [3, 3, 1], partitions: 2}
calibrate: 3s
faults:
  - for 2200ms, slow nodes of A from nodes of B by 400ms
  - after 2s, for 300ms, kill at every step of a removal
  - after 2s, for 100ms, remove region A
