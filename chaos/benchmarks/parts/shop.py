"""The shop of an ORM beside PostgreSQL: its load, its requests, and what reports and maintenance do to them."""

import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass

from lab import shop
from lab.cluster import Cluster
from lab.postgres import Postgres
from lab.results import RUNS, Results
from lab.sql import Database
from lab.workspace import Workspace, require, timed, wait_until

SECTION = """
## An ORM's page and order

A shop has {rows:,} rows of customers, orders and lines, with foreign keys and five indexes. A page is four selects, and an order is a
transaction of four statements. Sixteen clients send the statements as text. The nodes warm up for {warm} s, and each figure takes {seconds} s.
Nobody writes during the pages.

| requests a second | Isochrone | at a follower | PostgreSQL | ratio |
|---|---|---|---|---|
| pages | {page:isochrone follower postgres isochrone/postgres} |
| orders | {order:isochrone follower postgres isochrone/postgres} |

## Work on many rows

Each run creates the shop anew, and the first run meets nodes that have just started. The report follows after the warm-up of the pages,
and has run once before. Both systems give the same answer.

| seconds | Isochrone | PostgreSQL | ratio |
|---|---|---|---|
| `COPY` of all rows into the tables with their indexes and foreign keys | {copy:isochrone postgres isochrone/postgres} |
| a report that joins the three tables | {report:isochrone postgres isochrone/postgres} |
| delete {deleted} customers, with their orders and lines | {delete:isochrone postgres isochrone/postgres} |
| 100 statements of DDL, which create 50 tables with an index each | {ddl:isochrone postgres isochrone/postgres} |

## Beside reports

The shop's sixteen clients ask for four pages for each order. Then another role runs reports without a pause on 32 connections, and no
[limit](../setup/limits.md) is set. Isochrone lets short statements go first, so its reports wait instead; their rate is not measured.

| requests a second | alone | beside the reports | share that remains |
|---|---|---|---|
| Isochrone | {mix_isochrone:alone beside beside/alone} |
| PostgreSQL | {mix_postgres:alone beside beside/alone} |

## Maintenance beside an application

One client places an order every tenth of a second, each on a new connection, while another client changes the table of the orders.

| work | Isochrone | PostgreSQL |
|---|---|---|
| `CREATE INDEX CONCURRENTLY`, in seconds | {index:isochrone postgres} |
| longest order meanwhile, in ms | {index_pause:isochrone postgres} |
| one `UPDATE` of {backfilled:,} orders, in seconds | {backfill:isochrone postgres} |
| longest order meanwhile, in ms | {backfill_pause:isochrone postgres} |
"""

REPORT = """
    SELECT c.country, extract(month FROM o.created_at AT TIME ZONE 'UTC'), sum(l.quantity * l.unit_price)
    FROM customers c JOIN orders o ON o.customer_id = c.id JOIN lines l ON l.order_id = o.id WHERE o.status = 'paid' GROUP BY 1, 2 ORDER BY 1, 2"""
MIX = "page.sql@4", "order.sql"


def measure(work: Workspace, results: Results) -> None:
    customers = results.setting("customers", 50_000, trial=500)
    results.facts["rows"] = 19 * customers
    seconds = results.setting("seconds", 6, trial=2)
    shop.write_rows(work.path, customers)
    shops = Shops(Postgres(work).primary, Cluster(work), results, customers, seconds)
    shops.measure_load()
    shops.measure_requests()
    shops.measure_report()
    shops.measure_neighbours()
    shops.measure_maintenance()
    shops.measure_deletions_and_ddl()


@dataclass(frozen=True)
class Shops:
    """The same shop in both systems."""

    postgres: Database
    cluster: Cluster
    results: Results
    customers: int
    seconds: int

    def both(self) -> dict[str, Database]:
        return {"postgres": self.postgres, "isochrone": self.cluster.database(self.cluster.leader())}

    def turns(self) -> Iterator[tuple[int, str, Database]]:
        """Gives each system its turn in each run."""
        return ((run, system, database) for run in range(RUNS) for system, database in self.both().items())

    def rate(self, database: Database, seconds: int, *scripts: str) -> float:
        files = [f"--file={shop.SCRIPTS / script}" for script in scripts]
        return database.pgbench(*files, f"--define=customers={self.customers}", "-c", 16, "-j", 2, "-T", seconds)

    def measure_load(self) -> None:
        for _, system, database in self.turns():
            shop.create(database)
            self.results.add("copy", system, timed(shop.copy, database, self.customers))
        for database in self.both().values():
            database.sql("ANALYZE; CREATE USER analyst IN ROLE pg_read_all_data")
        self.postgres.sql("VACUUM; CHECKPOINT")

    def measure_requests(self) -> None:
        # A follower reads in another way while nobody writes, so each kind of request warms up by itself, at both nodes.
        warm = self.results.setting("warm", 160, trial=4)
        for request in "page", "order":
            self.rate(self.postgres, self.seconds, f"{request}.sql")
            for database in self.cluster.leader_and_follower().values():
                self.rate(database, warm // 4, f"{request}.sql")
            for _ in range(RUNS):
                for system, database in ({"postgres": self.postgres} | self.cluster.leader_and_follower()).items():
                    self.results.add(request, system, self.rate(database, self.seconds, f"{request}.sql"))

    def measure_report(self) -> None:
        require(len({database.sql(REPORT) for database in self.both().values()}) == 1, "the report differs from PostgreSQL's")
        for _, system, database in self.turns():
            self.results.add("report", system, timed(database.sql, REPORT))

    def measure_neighbours(self) -> None:
        leader = self.cluster.leader()
        with endless_reports(self.cluster.database(leader)):
            self.rate(self.cluster.database(leader), 2 * self.seconds, *MIX)
        for _, system, database in self.turns():
            self.results.add(f"mix_{system}", "alone", self.rate(database, self.seconds, *MIX))
            with endless_reports(database):  # Connecting takes longer here, and pgbench counts it towards its duration.
                self.results.add(f"mix_{system}", "beside", self.rate(database, self.seconds + 4, *MIX))
        require(self.cluster.leader() == leader, "the leader changed beside the reports")

    def measure_maintenance(self) -> None:
        rows = self.results.facts["backfilled"] = 2 * self.customers
        for run, system, database in self.turns():
            self.maintain("index", system, database, "CREATE INDEX CONCURRENTLY by_total ON orders (total)")
            database.sql("DROP INDEX by_total")
            self.maintain("backfill", system, database, f"UPDATE orders SET details = '{run}' WHERE id <= {rows}")

    def maintain(self, figure: str, system: str, database: Database, statement: str) -> None:
        order = f"--file={shop.SCRIPTS / 'order.sql'}", f"--define=customers={self.customers}", "-t", 1
        with ThreadPoolExecutor() as background:
            maintenance = background.submit(timed, database.sql, statement)
            waits = [timed(database.pgbench, *order)]
            while not maintenance.done():
                time.sleep(0.1)
                waits.append(timed(database.pgbench, *order))
        self.results.add(figure, system, maintenance.result())
        self.results.add(f"{figure}_pause", system, 1000 * max(waits))

    def measure_deletions_and_ddl(self) -> None:
        count = self.results.facts["deleted"] = self.customers // 100
        for run, system, database in self.turns():
            delete = f"DELETE FROM customers WHERE id BETWEEN {run * count + 1} AND {(run + 1) * count}"
            self.results.add("delete", system, timed(database.sql, delete))
            tables = (f"t{run}_{number}" for number in range(50))
            ddl = "".join(
                f"CREATE TABLE {table} (id bigserial PRIMARY KEY, name text); CREATE INDEX ON {table} (name);" for table in tables
            )
            self.results.add("ddl", system, timed(database.sql, ddl))


@contextmanager
def endless_reports(database: Database) -> Iterator[None]:
    """Runs reports on 32 connections meanwhile. A failed report would close its connection."""

    def count(what: str = "*") -> int:
        return int(database.sql(f"SELECT count({what}) FROM pg_stat_activity WHERE usename = 'analyst'"))

    files = [f"--file={file}" for file in sorted(shop.SCRIPTS.glob("report-*.sql"))]
    reports = database.work.start("reports.log", "pgbench", "-n", "-c", 32, "-T", 3600, *files, database.having("user=analyst").address)
    wait_until(lambda: count() >= 32, "the connections of the reports")
    time.sleep(2)
    yield
    require(count() >= 32 and "error" not in (database.work.path / "reports.log").read_text(), "reports have failed; see reports.log")
    reports.kill()
    wait_until(lambda: count("pg_terminate_backend(pid)") == 0, "the end of the reports")
