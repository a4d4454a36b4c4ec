drill: outage
about: >-
  A shop runs in three regions that are 80 ms apart. Each region in turn is killed, frozen and cut off, and no operator helps. No acknowledged commit is lost, and each kind of request works again within 30 s, also for the customers of the lost region.
loads: [sql-shop, backup]
cluster: {nodes: [1, 1, 1], partitions: 2}
calibrate: 5s
faults:
  - for 461s, use automatic failover
  - for 461s, slow A from others by 40ms
  - for 461s, slow B from C by 40ms
  - after 4s, for 1s, wait for answers
  - after 5s, for 32s, kill A
  - after 38s, for 1s, fail back A
  - after 42s, for 1s, wait for answers
  - after 43s, for 32s, kill B
  - after 76s, for 1s, fail back B
  - after 80s, for 1s, wait for answers
  - after 81s, for 32s, kill C
  - after 114s, for 1s, fail back C
  - after 118s, for 1s, wait for answers
  - after 119s, for 32s, pause A
  - after 152s, for 1s, fail back A
  - after 156s, for 1s, wait for answers
  - after 157s, for 32s, pause B
  - after 190s, for 1s, fail back B
  - after 194s, for 1s, wait for answers
  - after 195s, for 32s, pause C
  - after 228s, for 1s, fail back C
  - after 232s, for 1s, wait for answers
  - after 233s, for 32s, cut A from others
  - after 266s, for 1s, fail back A
  - after 270s, for 1s, wait for answers
  - after 271s, for 32s, cut B from others
  - after 304s, for 1s, fail back B
  - after 308s, for 1s, wait for answers
  - after 309s, for 32s, cut C from others
  - after 342s, for 1s, fail back C
  - after 346s, for 1s, wait for answers
  - after 347s, for 32s, cut A from others one way
  - after 380s, for 1s, fail back A
  - after 384s, for 1s, wait for answers
  - after 385s, for 32s, cut others from B one way
  - after 418s, for 1s, fail back B
  - after 422s, for 1s, wait for answers
  - after 423s, for 32s, cut C from others one way
  - after 456s, for 1s, fail back C
within:
  answered: {sql-shop: 30s, backup: 30s}
