"""The start of `isochrone dev`."""

import re
import signal
import time

from lab.results import RUNS, Results
from lab.sql import Database
from lab.workspace import Workspace, require

SECTION = """
## Starting a database for development

Each run starts `isochrone dev` in a new directory, and then twice more. An earlier start has read the files of the release.
These times depend most on the release's ahead-of-time caches, whose state is at the top of this page.

| seconds until | it prints its URL | psql has created, written and read a table |
|---|---|---|
| first start | {first:url table} |
| after a stop | {after_stop:url table} |
| after `kill -9` | {after_kill:url table} |
"""


def measure(work: Workspace, results: Results) -> None:
    work.await_output(earlier := work.start("dev.log", work.launcher, "dev", "--dir", "earlier", "--port", 0), "dev.log", "postgresql://")
    earlier.terminate()
    earlier.wait()
    for run in range(RUNS):
        for start, ending in ("first", signal.SIGTERM), ("after_stop", signal.SIGKILL), ("after_kill", signal.SIGTERM):
            began = time.monotonic()
            server = work.start("dev.log", work.launcher, "dev", "--dir", f"database-{run}", "--port", 0)
            work.await_output(server, "dev.log", "postgresql://")
            results.add(start, "url", time.monotonic() - began)
            database = Database(work, re.findall(r"postgresql://\S+", (work.path / "dev.log").read_text())[0])
            found = database.sql(f"""
                CREATE TABLE {start} (id serial PRIMARY KEY, body text); INSERT INTO {start} (body) VALUES ('a'); SELECT body FROM {start}""")
            require(found == "a", f"the table has '{found}' instead of its row")
            results.add(start, "table", time.monotonic() - began)
            server.send_signal(ending)
            server.wait()
