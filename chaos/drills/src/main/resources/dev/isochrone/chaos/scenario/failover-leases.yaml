drill: failover-leases
about: >-
  Regions have leases. One is cut off and failed over, although clients still reach it. It takes no write and serves no strong read after its heir has begun. What it wrote until its lease ended is in the conflict log.
loads: [registers, inserts]
cluster: {nodes: [3, 3, 1], partitions: 2}
calibrate: 5s
faults:
  - for 13s, use leases of 3s
  - after 2s, for 6s, cut A from others
  - after 3s, for 5500ms, fail over A to B
  - after 11s, for 1s, fail back A
