drill: region-add
about: >-
  A region joins the cluster while clients write, and gets copies of all rows. A leader is killed at every step of the copy. No acknowledged write is lost, and the new region ends up with the same rows.
loads: [registers, documents, inserts]
cluster: {nodes: [3, 1, 1], partitions: 2}
calibrate: 5s
faults:
  - for 200ms, kill at every step of a copy
  - for 100ms, join region like A
