drill: region-remove
about: >-
  A distant region leaves the cluster while clients write, and leaders and a controller are killed. Its rows get a new home. No acknowledged write is lost, and reads stay linearizable.
loads: [registers, documents, inserts]
faults:
  - for 12s, slow nodes of A from nodes of B by 400ms
  - after 2s, for 14s, remove region A
  - after 3s, for 3s, kill leader of A
  - after 5s, for 3s, kill leader of B
  - after 8s, for 2s, kill controllers of C
