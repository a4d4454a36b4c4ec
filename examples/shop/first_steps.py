"""Registers a customer and finds her by e-mail, as Customers.java does. Needs psycopg 3, and the variables of the cluster's env file."""

import psycopg

REGION = "eu-central"
EMAIL = "clara@example.org"

with psycopg.connect(autocommit=True) as database:
    database.execute(
        "INSERT INTO customers (region, email, name) VALUES (%s, %s, %s) ON CONFLICT (region, email) DO NOTHING",
        (REGION, EMAIL, "Clara"),
    )
    for (name,) in database.execute("SELECT name FROM customers WHERE region = %s AND email = %s", (REGION, EMAIL)):
        print(f"{EMAIL} is {name}, at home in {REGION}")
