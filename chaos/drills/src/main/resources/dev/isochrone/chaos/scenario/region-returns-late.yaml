drill: region-returns-late
about: >-
  A region is away until the others no longer keep the changes that it lacks. It returns while clients write, and gets copies of all rows. Leaders on both sides are killed while it copies.
loads: [registers, inserts]
faults:
  - for 6s, slow nodes of A from nodes of B by 1s
  - for 8s, outlast A
  - for 3s, kill leader of B
  - after 3s, for 3s, kill leader of A
