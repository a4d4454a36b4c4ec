drill: old-disk
about: >-
  A node comes back with an older copy of its disk while another one lacks the latest writes and the leader is down. The old disk must not vote, or acknowledged writes are lost. With their own disks, all nodes serve again.
loads: [registers, inserts]
cluster: {nodes: [3, 1, 1], partitions: 2}
faults:
  - after 3s, for 25s, kill second follower of A
  - after 26s, for 16s, kill leader of A
  - after 26s, for 16s, revert disk of follower of A
