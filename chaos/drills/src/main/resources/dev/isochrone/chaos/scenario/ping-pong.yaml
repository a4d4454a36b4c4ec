drill: ping-pong
about: >-
  Rows move back and forth while clients write: first over a quick link, then faster than a slow link carries their last writes, and then while a leader or a controller is killed at every step. They have one home at a time, stay linearizable, and no acknowledged write is lost.
loads: [registers, inserts]
cluster: {nodes: [3, 3, 1], partitions: 2}
calibrate: 5s
faults:
  - for 10s, move rows of A to B, flapping 500ms
  - after 10s, for 8s, slow nodes of A from nodes of B by 400ms
  - after 10s, for 2s, move rows of A to B without waiting, flapping 200ms
  - after 13s, for 5s, kill at every step of a move
  - after 13s, for 4s, move rows of A to B, flapping 500ms
