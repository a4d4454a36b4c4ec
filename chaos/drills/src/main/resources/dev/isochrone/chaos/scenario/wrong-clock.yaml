drill: wrong-clock
about: >-
  The clocks of two leading nodes are set to a wrong time, one of them twice. Other nodes take over, and no write is refused for long, neither then nor after the clocks are right again.
loads: [registers, inserts]
cluster: {nodes: [3, 3], partitions: 2}
faults:
  - for 12s, move clock of leader of A 1h ahead
  - after 12s, for 12s, move clock of leader of A 1h behind
  - for 24s, move clock of leader of B 1h behind
within:
  answered: {registers: 10s}
