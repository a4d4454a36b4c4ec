"""Plays the shop's customers, and appends each acknowledged order to orders.jsonl.

Each country gets a process with its own copy of the shop, and sends it requests without a web server.
"""

import argparse
import json
import logging
import multiprocessing
import os
import random
import signal
import statistics
import sys
import time

import django
from django.db import DatabaseError, close_old_connections
from django.test import Client

CUSTOMERS = 10  # in each country
PAUSE_SECONDS = 0.1

processes = multiprocessing.get_context("fork")
stopping = processes.RawValue("b", False)  # has no lock, so a signal handler can set it


def visit(browser, email, country):
    """Signs in, looks at earlier orders and at the products, and orders two of them."""
    browser.post("/customers", {"email": email, "country": country}).json()
    browser.get(f"/customers/{email}/orders").json()
    products = list(browser.get("/products").json())
    lines = {name: random.randint(1, 5) for name in random.sample(products, 2)}
    order = browser.post(f"/customers/{email}/orders", lines).json()
    return {"id": order["id"], "email": email, "lines": lines}


def play(country, url, orders):
    """Runs the visits of one country. A failed visit is counted, and not repeated."""
    os.environ.update(DATABASE_URL=url, DJANGO_SETTINGS_MODULE="shop.settings")
    django.setup()
    logging.disable()
    browser = Client(SERVER_NAME="localhost")
    millis, errors = [], []
    with open("orders.jsonl", "a") as acknowledged:
        for number in range(orders):
            began = time.monotonic()
            try:
                order = visit(browser, f"{country.lower()}{number % CUSTOMERS}@example.org", country)
                millis.append(1000 * (time.monotonic() - began))
                acknowledged.write(json.dumps(order) + "\n")
                acknowledged.flush()
            except DatabaseError as error:
                errors.append(str(error))
                close_old_connections()
            if stopping.value:
                break
            time.sleep(PAUSE_SECONDS)
    return country, millis, errors


def stop(*_):
    """Lets the running visits end, so that no acknowledged order stays unrecorded."""
    stopping.value = True


def target(text):
    country, url = text.split("=", 1)
    return country, url


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("targets", nargs="+", type=target, metavar="COUNTRY=DATABASE_URL")
    parser.add_argument("--orders", type=int, default=10, help="for each country (default: 10)")
    arguments = parser.parse_args()
    for each in signal.SIGINT, signal.SIGTERM:
        signal.signal(each, stop)
    pool = processes.Pool(len(arguments.targets), maxtasksperchild=1)
    try:
        results = pool.starmap(play, [(country, url, arguments.orders) for country, url in arguments.targets])
    finally:
        pool.close()
        pool.join()
    for country, millis, errors in results:
        speed = f", {statistics.median(millis):.0f} ms for a visit" if millis else ""
        print(f"{country}: {len(millis)} ordered, {len(errors)} failed{speed}")
        if errors:
            print(f"  {errors[0]}")
    return any(errors for _, _, errors in results)


if __name__ == "__main__":
    sys.exit(main())
