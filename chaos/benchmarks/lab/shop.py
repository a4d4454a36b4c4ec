"""The shop of an ORM. Each customer has six orders, and each order two lines."""

from pathlib import Path

from lab.sql import Database
from lab.workspace import BENCHMARKS

SCRIPTS = BENCHMARKS / "shop"


def write_rows(directory: Path, customers: int) -> None:
    """Writes the files that `copy` reads."""
    tables = {
        "customers": (f"{n},user{n}@example.org,Customer {n},{('DE', 'US', 'IN')[n % 3]},2026-01-01" for n in range(1, customers + 1)),
        "orders": (
            f'{n},{n * 7 % customers + 1},paid,{n % 200}.50,"{{""channel"": ""web""}}",2026-{n % 12 + 1}-{n % 28 + 1} 10:{n % 60:02}+00'
            for n in range(1, 6 * customers + 1)
        ),
        "lines": (f"{n},{(n + 1) // 2},{n * 13 % 1000 + 1},{n % 4 + 1},9.99" for n in range(1, 12 * customers + 1)),
    }
    (directory / "rows").mkdir()
    for table, rows in tables.items():
        (directory / "rows" / table).write_text("\n".join(rows) + "\n")


def create(database: Database) -> None:
    database.sql("DROP TABLE IF EXISTS lines, orders, customers, products;\n" + (SCRIPTS / "schema.sql").read_text())


def copy(database: Database, customers: int) -> None:
    database.sql(f"""
        \\copy customers FROM rows/customers (FORMAT csv)
        \\copy orders FROM rows/orders (FORMAT csv)
        \\copy lines FROM rows/lines (FORMAT csv)
        SELECT setval('orders_id_seq', {6 * customers}), setval('lines_id_seq', {12 * customers})""")
