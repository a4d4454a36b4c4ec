drill: empty-disk
about: >-
  Two regions lose their power. One node of each comes back without its logs while another one lacks the latest writes and the former leader is still down. A node that has forgotten its votes must not vote, or acknowledged writes are lost. With their own disks, all nodes serve again.
loads: [registers, inserts]
cluster: {nodes: [3, 3, 1], partitions: 2}
faults:
  - for 12s, unplug second follower of A and second follower of B
  - after 8s, for 27s, unplug leader of A and leader of B
  - after 8s, for 27s, empty disk of follower of A
  - after 8s, for 27s, lose logs of follower of B
  - after 8s, for 8s, kill controllers of A
