"""The parts of the measurement, in the order of the page.

A part has a function `measure(work, results)`, and the `SECTION` of the page that its results fill.
"""

from parts import dev, large, pgbench, puts, regions, shop

PARTS = {"puts": puts, "pgbench": pgbench, "shop": shop, "regions": regions, "large": large, "dev": dev}

INTRODUCTION = """\
<!-- Written by chaos/benchmarks/measure.py. Change the text in chaos/benchmarks/parts, not here. -->

# Performance

One command measured all figures of this page, on one release build. [Costs](costs.md) explains what is slow and why, and how to measure
your own machines.

| measured | with |
|---|---|
| build | {version} of commit `{commit}`, on its own Java {java} |
| ahead-of-time caches of the JVM | {aot} |
| machine | {machine}; {system} |
| date | {date} |
| command | `chaos/benchmarks/measure.py DIR` |

## Method

- **Each figure is the median of three runs, with their range in parentheses.** A ratio divides Isochrone's figure by its peer's within
  each run, so the median ratio can differ from the ratio of the medians. The systems take turns, and the waiting system keeps running.
- **The three runs of a section share their servers, their rows and the warm-up**, unless the section says otherwise. So the range shows
  the noise within some minutes. Another start or another machine can differ by more.
- **All servers and clients share the machine's cores and its disk.** So a rate mostly shows how much processor time a request costs. It
  does not show what separate machines reach.
- Isochrone has one region of three nodes and a controller, unless the section says otherwise. Each node has the default heap of 1 GiB and
  the default caches. Tables keep history, every write is synced on a majority, and TLS is off.
- PostgreSQL {postgres} has a primary with 512 MB of shared buffers, and two standbys. A commit waits until one standby has synced it.
- SQL clients connect to the node that leads the partitions. In the columns "at a follower" they connect to another node.
- A failed or refused request fails its section, so that no figure hides errors.
"""
