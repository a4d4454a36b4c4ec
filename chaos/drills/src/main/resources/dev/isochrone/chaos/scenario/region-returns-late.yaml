drill: region-returns-late
about: >-
  A region is away until the others no longer keep the changes that it lacks. It returns while clients write, and gets copies of all rows. A leader on either side is killed at every step of the copy.
loads: [registers, inserts]
cluster: {nodes: [3, 3, 1], partitions: 2}
calibrate: 3s
faults:
  - for 200ms, slow nodes of A from nodes of B by 400ms
  - for 300ms, kill at every step of a copy
  - for 100ms, outlast A
