"""The load and the scripts of pgbench, beside PostgreSQL."""

from lab.cluster import Cluster
from lab.postgres import Postgres
from lab.results import RUNS, Results
from lab.sql import Database
from lab.workspace import Workspace, require, timed

SECTION = """
## pgbench beside PostgreSQL

pgbench has the scale {scale}, with 100,000 accounts for each, and 64 clients that send prepared statements. The nodes warm up with both scripts
for {warm} s, and each figure takes {seconds} s. Nobody writes during `select-only`.

| transactions a second | Isochrone | at a follower | PostgreSQL | ratio |
|---|---|---|---|---|
| `tpcb-like` | {tpcb-like:isochrone follower postgres isochrone/postgres} |
| `select-only` | {select-only:isochrone follower postgres isochrone/postgres} |

Before that, each run loads the tables anew. The first run meets nodes that have just started.

| seconds | Isochrone | PostgreSQL | ratio |
|---|---|---|---|
| `pgbench -i` | {load:isochrone postgres isochrone/postgres} |
| `CREATE INDEX` on the accounts | {index:isochrone postgres isochrone/postgres} |
| one `UPDATE` of 50,000 accounts | {update:isochrone postgres isochrone/postgres} |
"""


def measure(work: Workspace, results: Results) -> None:
    scale = results.setting("scale", 16, trial=1)
    warm = results.setting("warm", 120, trial=6)
    seconds = results.setting("seconds", 8, trial=1)
    postgres, cluster = Postgres(work).primary, Cluster(work)

    for _ in range(RUNS):
        for system, database in {"postgres": postgres, "isochrone": cluster.database(cluster.leader())}.items():
            database.sql("DROP TABLE IF EXISTS pgbench_accounts, pgbench_branches, pgbench_history, pgbench_tellers")
            results.add("load", system, timed(work.run, "pgbench", "-i", "-q", "-s", scale, database.address))
            results.add("index", system, timed(database.sql, "CREATE INDEX by_branch ON pgbench_accounts (bid)"))
            database.sql("DROP INDEX by_branch")
            results.add("update", system, timed(database.sql, "UPDATE pgbench_accounts SET filler = 'updated' WHERE aid <= 50000"))
    postgres.sql("VACUUM ANALYZE; CHECKPOINT")

    for script, share in ("tpcb-like", 2 / 3), ("select-only", 1 / 3):
        rate(postgres, script, seconds)
        for database in cluster.leader_and_follower().values():
            rate(database, script, round(warm * share / 2))
        for _ in range(RUNS):
            for system, database in ({"postgres": postgres} | cluster.leader_and_follower()).items():
                results.add(script, system, rate(database, script, seconds))

    sums = cluster.database(cluster.leader()).sql("""
        SELECT sum(abalance) FROM pgbench_accounts; SELECT sum(tbalance) FROM pgbench_tellers;
        SELECT sum(bbalance) FROM pgbench_branches; SELECT sum(delta) FROM pgbench_history""")
    require(len(set(sums.split())) == 1, f"the balances of accounts, tellers, branches and history differ: {sums}")


def rate(database: Database, script: str, seconds: int) -> float:
    return database.pgbench("-b", script, "-M", "prepared", "-c", 64, "-j", 2, "-T", seconds)
