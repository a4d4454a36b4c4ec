"""Registers a customer and finds her by e-mail, as Customers.java does. Needs psycopg 3, and the variables of the cluster's env file."""

import psycopg

EMAIL = "clara@example.org"

with psycopg.connect(autocommit=True) as database:
    database.execute("INSERT INTO customers (email, name) VALUES (%s, %s) ON CONFLICT (email) DO NOTHING", (EMAIL, "Clara"))
    for name, home in database.execute("SELECT name, sql_home FROM customers WHERE email = %s", (EMAIL,)):
        print(f"{EMAIL} is {name}, at home in {home}")
