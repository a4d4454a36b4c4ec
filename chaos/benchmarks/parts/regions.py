"""TPC-C over three distant regions, beside a PostgreSQL primary in one of them."""

import json
from concurrent.futures import ThreadPoolExecutor
from itertools import combinations
from pathlib import Path

from lab.cluster import Cluster
from lab.postgres import Postgres
from lab.results import RUNS, Results
from lab.sql import Database
from lab.workspace import Workspace, free_ports, require

SECTION = """
## Transactions over three regions

Three regions are {round_trip} ms of round trip apart. Each has one warehouse of TPC-C, and one terminal that pauses for 100 ms between
transactions. Isochrone has **one node in each region**, and a warehouse's rows have their [home](../developing/locality.md) in its region. So
a commit waits for one disk there, and only the transactions that touch another warehouse wait for another region. PostgreSQL's primary and both
standbys are in `eu-west`, so the other regions pay a round trip for each statement.

| time of a transaction, in ms | Isochrone | PostgreSQL | ratio |
|---|---|---|---|
| median of new orders in `eu-west` | {p50_eu-west:isochrone postgres isochrone/postgres} |
| median of new orders in `us-east` | {p50_us-east:isochrone postgres isochrone/postgres} |
| median of new orders in `ap-south` | {p50_ap-south:isochrone postgres isochrone/postgres} |
| 95th percentile of all kinds in `eu-west` | {p95_eu-west:isochrone postgres isochrone/postgres} |
| 95th percentile of all kinds in `us-east` | {p95_us-east:isochrone postgres isochrone/postgres} |
| 95th percentile of all kinds in `ap-south` | {p95_ap-south:isochrone postgres isochrone/postgres} |

The transactions and the final checks of consistency are those of go-tpc. These are no official results of TPC-C: each district begins with
{orders} orders instead of 3,000, so most order-status transactions find no order, and don't count. The nodes warm up for {warm} s. Each run takes
{seconds} s, in which a distant terminal of PostgreSQL completes so few transactions that its 95th percentile is about its longest.
"""

REGIONS = "eu-west", "us-east", "ap-south"
ROUND_TRIP_MILLIS = 80
ORDERS = 100

# The tables whose rows belong to a warehouse, and the columns that name it.
OWNED = {
    "district": "d_w_id", "customer": "c_w_id", "history": "h_w_id", "stock": "s_w_id",
    "orders": "o_w_id", "new_order": "no_w_id", "order_line": "ol_w_id",
}  # fmt: skip


def measure(work: Workspace, results: Results) -> None:
    warm = results.setting("warm", 45, trial=1)
    seconds = results.setting("seconds", 20, trial=15)
    results.facts |= {"round_trip": ROUND_TRIP_MILLIS, "orders": ORDERS}
    tpcc = work.install("tpcc")

    postgres = Postgres(work)
    distant = postgres.primary.having(f"port={start_delay(work, postgres.port)}")
    wan = ",".join(f"{a}:{b}={ROUND_TRIP_MILLIS}ms" for a, b in combinations(REGIONS, 2))
    cluster = Cluster(work, ",".join(REGIONS), "--zones", 1, "--wan", wan)
    nodes = [cluster.database(f"{region}-a") for region in REGIONS]
    load(work, tpcc, postgres.primary, nodes[0])

    in_all_regions(tpcc, nodes, "run", 1, 0, warm, 0)
    for _ in range(RUNS):
        for system, databases in {"postgres": [postgres.primary, distant, distant], "isochrone": nodes}.items():
            # A terminal prepares its statements in the first seconds, which don't count.
            for region, report in zip(REGIONS, in_all_regions(tpcc, databases, "run", 1, 5, seconds, 100), strict=True):
                kinds = {kind: figures for kind, *figures in map(str.split, report.splitlines())}
                require("new-order" in kinds, f"no new order of {system} in {region} ended")
                results.add(f"p50_{region}", system, float(kinds["new-order"][1]))
                results.add(f"p95_{region}", system, float(kinds["all"][2]))
    in_all_regions(tpcc, nodes, "check")


def in_all_regions(tpcc: Path, databases: list[Database], command: str, *arguments: object) -> list[str]:
    """Runs a command of peers/tpcc.go for all warehouses at once, each from its region."""

    def run(warehouse: int, database: Database) -> str:
        report = database.work.run(tpcc, command, len(REGIONS), database.address, warehouse, *arguments, env={"ORDERS": str(ORDERS)})
        require("failed" not in report, f"transactions of warehouse {warehouse} failed: {report}")
        return report

    with ThreadPoolExecutor() as terminals:
        return list(terminals.map(run, (1, 2, 3), databases))


def load(work: Workspace, tpcc: Path, postgres: Database, isochrone: Database) -> None:
    work.run(tpcc, "prepare", len(REGIONS), postgres.address, "rows")
    work.run(tpcc, "prepare", 1, isochrone.address, "unused", "warehouse")  # Creates the tables.
    for table in "orders", "new_order", "order_line":
        file = work.path / f"rows/tpcc.{table}.0.csv"
        file.write_text("".join(row for row in file.read_text().splitlines(keepends=True) if int(row.partition(",")[0]) > 3000 - ORDERS))

    def copy(*tables: str) -> str:
        return "".join(f"\\copy {table} FROM rows/tpcc.{table}.0.csv (FORMAT csv, NULL 'NULL')\n" for table in tables)

    postgres.sql(copy("warehouse", "item", *OWNED) + "VACUUM ANALYZE; CHECKPOINT")
    isochrone.sql(f"""{copy("warehouse")}
        ALTER TABLE item SET (locality = 'global');
        ALTER TABLE warehouse SET (locality = 'by-row');
        UPDATE warehouse SET sql_home = (ARRAY{list(REGIONS)})[w_id]""")
    for table, column in OWNED.items():
        isochrone.sql(
            f"ALTER TABLE {table} ADD FOREIGN KEY ({column}) REFERENCES warehouse; ALTER TABLE {table} SET (home_of = '{column}')"
        )
    isochrone.sql(copy("item", *OWNED))


def start_delay(work: Workspace, target: int) -> int:
    """Returns the port of a proxy that reaches the target as if from another region."""
    control, port = free_ports(2)
    work.start("toxiproxy.log", work.install("toxiproxy"), "-host", "127.0.0.1", "-port", control)

    def post(path: str, **body: object) -> None:
        retries = "--retry", 30, "--retry-delay", 1, "--retry-connrefused"
        work.run("curl", "--silent", "--fail", "--noproxy", "*", *retries, "--data", json.dumps(body), f"127.0.0.1:{control}/{path}")

    post("proxies", name="far", listen=f"127.0.0.1:{port}", upstream=f"127.0.0.1:{target}")
    for stream in "upstream", "downstream":
        post("proxies/far/toxics", type="latency", stream=stream, attributes={"latency": ROUND_TRIP_MILLIS // 2})
    return port
