drill: outage
about: >-
  A shop runs in three regions that are 80 ms apart. Each region in turn is killed, frozen and cut off, and no operator helps. No acknowledged commit is lost, and each kind of request works again within 30 s, also for the customers of the lost region.
loads: [sql-shop, backup]
cluster: {nodes: [1, 1, 1], partitions: 2}
calibrate: 5s
faults:
  - for 545s, use automatic failover
  - for 545s, slow A from others by 40ms
  - for 545s, slow B from C by 40ms
  - after 15s, for 32s, kill A
  - after 48s, for 1s, fail back A
  - after 60s, for 32s, kill B
  - after 93s, for 1s, fail back B
  - after 105s, for 32s, kill C
  - after 138s, for 1s, fail back C
  - after 150s, for 32s, pause A
  - after 183s, for 1s, fail back A
  - after 195s, for 32s, pause B
  - after 228s, for 1s, fail back B
  - after 240s, for 32s, pause C
  - after 273s, for 1s, fail back C
  - after 285s, for 32s, cut A from others
  - after 318s, for 1s, fail back A
  - after 330s, for 32s, cut B from others
  - after 363s, for 1s, fail back B
  - after 375s, for 32s, cut C from others
  - after 408s, for 1s, fail back C
  - after 420s, for 32s, cut A from others one way
  - after 453s, for 1s, fail back A
  - after 465s, for 32s, cut others from B one way
  - after 498s, for 1s, fail back B
  - after 510s, for 32s, cut C from others one way
  - after 543s, for 1s, fail back C
within:
  answered: {sql-shop: 30s, backup: 30s}
