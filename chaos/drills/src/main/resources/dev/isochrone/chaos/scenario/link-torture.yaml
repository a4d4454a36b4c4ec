drill: link-torture
about: >-
  The two ends of a replication link are killed in turn while its connections are reset. No change is lost between the regions, and none is applied twice.
loads: [inserts, documents]
cluster: {nodes: [3, 3], partitions: 2}
rounds: 3
faults:
  - for 14s, reset A from B after 700ms
  - after 2s, for 4s, kill leader of A
  - after 8s, for 4s, kill leader of B
