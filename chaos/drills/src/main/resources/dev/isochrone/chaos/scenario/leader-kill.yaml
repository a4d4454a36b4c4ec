drill: leader-kill
about: >-
  The node that leads a partition is killed three times. Another node takes over within seconds, and no acknowledged write is lost.
loads: [registers, inserts]
cluster: {nodes: [3, 1, 1], partitions: 2}
rounds: 3
faults:
  - after 8s, for 8s, kill leader of A
within:
  answered: {registers: 5s}
