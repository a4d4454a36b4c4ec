"""Uses psycopg 3, and prints what it gets."""

import datetime
import decimal
import uuid

import psycopg
from psycopg.types import TypeInfo
from psycopg.types.enum import EnumInfo
from psycopg.types.json import Jsonb

VALUES = [
    True, 7, 70_000, 2**40, 10**30, 1.5, decimal.Decimal("-12.340"), "Grüße", b"\x00\xff", None,
    uuid.UUID(int=5), datetime.date(2024, 2, 29), datetime.time(1, 2, 3, 4),
    datetime.datetime(1999, 1, 2, 3, 4, 5, 6), datetime.timedelta(days=-1, seconds=5),
    datetime.datetime(2024, 1, 2, tzinfo=datetime.timezone.utc), [1, None, 3], ["a b", 'c"'],
    Jsonb({"b": [1, None], "a": "x"}),
]

with psycopg.connect() as connection:
    print(TypeInfo.fetch(connection, "numeric"), TypeInfo.fetch(connection, "hstore"))
    print(EnumInfo.fetch(connection, "mood").labels)
    for value in VALUES:
        print(connection.execute("SELECT %t", [value]).fetchone(),
              connection.execute("SELECT %b", [value], binary=True).fetchone())

    upsert = """INSERT INTO customers (email, extra) VALUES (%s, %s)
                ON CONFLICT (email) DO UPDATE SET extra = excluded.extra RETURNING email, extra"""
    for i in range(8):  # The driver prepares a statement after five runs.
        print(connection.execute(upsert, [f"{i % 3}@example.com", Jsonb(i)]).fetchone())
    cursor = connection.execute("SELECT * FROM orders WHERE customer = ANY(%s)", [[1, 2]])
    print([tuple(column) for column in cursor.description])

    try:
        with connection.transaction():
            connection.execute("DELETE FROM customers")
            connection.execute("INSERT INTO orders (customer) VALUES (%s)", [1])
    except psycopg.errors.ForeignKeyViolation as error:
        print(error.diag.table_name, error.diag.constraint_name, error.diag.message_primary)

    cursor.executemany("INSERT INTO orders (customer, total) VALUES (%s, %s)", [(1, 2), (2, 3.5)])
    print(cursor.rowcount)
    with cursor.copy("COPY orders (customer, total, code) FROM STDIN") as copy:
        copy.write_row((3, decimal.Decimal("4.125"), "USD"))
    query = "SELECT customer, total, code FROM orders ORDER BY number"
    with cursor.copy(f"COPY ({query}) TO STDOUT (FORMAT BINARY)") as copy:
        copy.set_types(["int4", "numeric", "bpchar"])
        print(list(copy.rows()))
    with connection.cursor("named") as named:
        named.execute(query)
        print(named.fetchmany(2), named.fetchall())
    connection.commit()

    connection.isolation_level = psycopg.IsolationLevel.SERIALIZABLE
    with connection.pipeline():
        connection.execute("UPDATE orders SET total = total * %s", [2])
        totals = connection.execute("SELECT * FROM totals ORDER BY 1")
    print(totals.fetchall())
    connection.rollback()
