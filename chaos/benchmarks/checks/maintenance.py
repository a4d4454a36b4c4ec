"""Maintenance of a shop in three regions neither fails an order nor spoils a backup."""

import base64
import random
import shutil
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial

from lab import shop
from lab.cluster import Cluster
from lab.sql import Database
from lab.workspace import Workspace, require

REGIONS = "ap-south,eu-west,us-east"
BACKUP_KEY = "--key", "file:key"

PLACE_ORDER = r"""
    BEGIN;
    INSERT INTO orders (customer_id, status, total) VALUES (:customer, 'new', 0) RETURNING id AS o \gset
    INSERT INTO lines (order_id, product_id, quantity, unit_price) VALUES (:o, :product, 1, 9.99);
    UPDATE orders SET total = 9.99, status = 'placed' WHERE id = :o;
    COMMIT;
    \echo :o"""

# What no step changes in the rows that were loaded.
SUMS = """
    SELECT count(*), sum(id * price) FROM products;
    SELECT count(*), sum(id * length(email)) FROM customers;
    SELECT count(*), sum(id * total), sum(id * customer_id) FROM orders WHERE status = 'paid';
    SELECT count(*), sum(id * quantity), sum(order_id * product_id) FROM lines WHERE id <= 12 * :customers"""

BROKEN_ORDERS = """
    SELECT count(*) FROM (SELECT * FROM orders WHERE status <> 'paid') o
    FULL JOIN (SELECT * FROM lines WHERE id > 12 * :customers) l ON l.order_id = o.id WHERE l.id IS NULL OR o.status IS DISTINCT FROM 'placed'"""


@dataclass(frozen=True)
class Order:
    id: str
    began: float
    ended: float


def check(work: Workspace, is_trial: bool) -> None:
    """Maintains a shop in three regions while each places orders. Then it restores a moment of each step, which must be exact."""
    customers = 300 if is_trial else 50_000
    cluster = Cluster(work, REGIONS, "--zones", 1, "--partitions", 2)
    nodes = [cluster.database(f"{region}-a") for region in REGIONS.split(",")]
    load(nodes[0], customers)
    sums = nodes[0].sql(SUMS, customers=customers)
    orders: list[Order] = []

    def check_shop(database: Database, at: float) -> None:
        """The shop has all orders that had ended at that time, none that began later, and no part of a transaction."""
        require(database.sql(SUMS, customers=customers) == sums, "the loaded rows have changed")
        require(database.sql(BROKEN_ORDERS, customers=customers) == "0", "some orders are not whole")
        require(int(database.sql("SELECT count(channel) FROM orders")) in (0, 6 * customers), "the backfill is not whole")
        found = set(database.sql("SELECT id FROM orders WHERE status = 'placed'").split())
        wrong = [order for order in orders if (order.began > at if order.id in found else order.ended < at)]
        require(not wrong, f"these orders are missing, or there too early: {wrong}")

    stop = threading.Event()
    with ThreadPoolExecutor() as background:
        clients = [background.submit(place_orders, node, customers, orders, stop) for node in nodes]
        try:
            moments = maintain(cluster, nodes[1], customers)
        finally:
            stop.set()
    check_shop(nodes[2], time.time())
    done = nodes[2].sql("SELECT count(channel), count(*) FILTER (WHERE customer_id = 1 AND sql_home <> 'us-east') FROM orders")
    require(done == f"{6 * customers}|0", f"backfilled and unmoved orders: {done}")
    cluster.isochrone("verify", "--indexes", "--foreign-keys")

    for step, at in moments.items():
        cluster.local("down")
        shutil.rmtree(cluster.path)
        cluster.up("--regions", "ap-south", "--zones", 1, "--partitions", 2)
        homes = [f"--map={region}=ap-south" for region in ("eu-west", "us-east", "sa-east")]
        moment = datetime.fromtimestamp(at, UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
        cluster.isochrone("restore", "--from", "backup", *BACKUP_KEY, "--at", moment, *homes)
        check_shop(cluster.database("ap-south-a"), at)
        print(f"restored exactly: {step}", flush=True)
    for client in clients:
        client.result()  # Raises the failure of an order.


def load(database: Database, customers: int) -> None:
    """Customer 1 becomes a large tenant. No step changes the 100 further customers, who place the orders."""
    shop.write_rows(database.work.path, customers)
    shop.create(database)
    shop.copy(database, customers)
    database.sql(f"""
        UPDATE orders SET customer_id = 1 WHERE id <= {2 * customers // 3};
        INSERT INTO customers SELECT g, 'user' || g || '@example.org', 'Customer', 'DE' FROM generate_series({customers + 1}, {customers + 100}) g;
        ALTER TABLE orders ADD channel text;
        CREATE DATABASE other""")


def place_orders(database: Database, customers: int, orders: list[Order], stop: threading.Event) -> None:
    while not stop.wait(0.5):
        began = time.time()
        order = database.sql(PLACE_ORDER, customer=customers + random.randint(1, 100), product=random.randint(1, 1000))
        orders.append(Order(order, began, time.time()))


def maintain(cluster: Cluster, database: Database, customers: int) -> dict[str, float]:
    """Takes the steps, with a backup after each. Returns a moment shortly before each step's end, when its commit is under way."""
    statements = (
        "ALTER TABLE products SET (locality = 'global')",
        "ALTER TABLE customers SET (locality = 'by-row')",
        "ALTER TABLE orders SET (home_of = 'customer_id')",
        "ALTER TABLE lines SET (home_of = 'order_id')",
        f"UPDATE orders SET channel = 'web' WHERE id <= {6 * customers}",
        "CREATE INDEX CONCURRENTLY ON orders (channel)",
        "UPDATE customers SET sql_home = 'us-east' WHERE id = 1",
    )
    tables = "".join(f"CREATE TABLE t{number} (id bigserial PRIMARY KEY, name text UNIQUE);" for number in range(30))
    steps: dict[str, Callable[[], object]] = {
        "nothing": partial(time.sleep, 10),
        **{statement: partial(database.sql, statement) for statement in statements},
        "a split": partial(cluster.isochrone, "partition", "split", "ap-south", 0, "--timeout", 900),
        "a migration in another database": partial(database.having("dbname=other").sql, f"BEGIN; {tables} COMMIT"),
        "a new region": partial(cluster.up, "--regions", f"{REGIONS},sa-east"),
        "extending the tables to it": partial(cluster.isochrone, "locality", "extend", "--region", "eu-west"),
    }
    (cluster.work.path / "key").write_bytes(base64.b64encode(random.SystemRandom().randbytes(32)))
    back_up = partial(cluster.isochrone, "backup", "run", "--to", "backup", *BACKUP_KEY, "--once")
    back_up()
    moments = {}
    for title, step in steps.items():
        began = time.time()
        step()
        seconds = time.time() - began
        moments[title] = round(began + 0.9 * seconds, 3)
        print(f"{seconds:4.0f} s  {title}", flush=True)
        back_up()
    return moments
