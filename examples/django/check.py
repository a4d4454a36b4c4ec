"""Checks that a database has each order of orders.jsonl, with its customer and exactly its lines."""

import argparse
import json
import sys

import psycopg

ORDERS = """
    SELECT o.id, c.email, jsonb_object_agg(p.name, l.quantity)
    FROM shop_order o
    JOIN shop_customer c ON c.id = o.customer_id
    JOIN shop_line l ON l.order_id = o.id
    JOIN shop_product p ON p.id = l.product_id
    GROUP BY o.id, c.email
"""

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("url", metavar="DATABASE_URL")
with psycopg.connect(parser.parse_args().url, autocommit=True) as database, open("orders.jsonl") as file:
    acknowledged = [json.loads(line) for line in file]
    stored = {number: (email, lines) for number, email, lines in database.execute(ORDERS)}
missing = [order for order in acknowledged if stored.get(order["id"]) != (order["email"], order["lines"])]
print(f"{len(acknowledged)} orders acknowledged, {len(missing)} missing")
if missing:
    print("customers:", *sorted({order["email"] for order in missing}))
    sys.exit(1)
