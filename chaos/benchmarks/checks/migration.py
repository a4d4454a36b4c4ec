"""`isochrone migrate` moves a PostgreSQL while pgbench writes to it, although the command has a small heap and is killed twice."""

import hashlib
import re
import time
from subprocess import Popen

from lab.cluster import Cluster
from lab.postgres import Postgres
from lab.sql import Database
from lab.workspace import Workspace, require

PAUSE_SECONDS_MAX = 10
COPYING = "copying: public.pgbench_accounts"


def check(work: Workspace, is_trial: bool) -> None:
    """Moves pgbench from PostgreSQL under load, and kills the command twice. All rows must be equal, after a short pause."""
    move = Migration(Cluster(work), is_trial)
    move.follow()
    move.start("--cut-over")
    move.finish()


def check_with_crashes(work: Workspace, is_trial: bool) -> None:
    """The same, but a node is killed during the copy, and PostgreSQL crashes before the cut-over."""
    move = Migration(Cluster(work), is_trial)
    move.cluster.kill("eu-west-a")
    move.cluster.up()
    move.await_line("copied:")
    move.postgres.crash_and_restart()
    move.start_writer()
    move.follow()
    move.start("--cut-over")
    move.finish()


def check_with_failovers(work: Workspace, is_trial: bool) -> None:
    """The same in three regions. A partition splits, the home fails over twice, and the cut-over waits for its return."""
    cluster = Cluster(work, "eu-west,us-east,ap-south", "--zones", 1, "--proxies")
    move = Migration(cluster, is_trial)

    def lose_home() -> None:
        # The command goes on writing to the region that is cut off, so the failover can take commits back.
        cluster.local("cut", "eu-west")
        heirs = cluster.isochrone("region", "failover", "eu-west", "--isolated", "--region", "us-east", "--timeout", 60)
        require(re.search(r"^pgbench_accounts +(ap-south|us-east)", heirs, re.MULTILINE), f"the accounts have no heir: {heirs}")
        cluster.local("crash", "eu-west")

    def restore_home() -> None:
        cluster.up()
        cluster.isochrone("region", "failback", "eu-west", "--timeout", 120)

    cluster.isochrone("partition", "split", "eu-west", 0)
    lose_home()
    move.await_line("copied:")
    restore_home()
    time.sleep(10)
    lose_home()
    move.follow()
    move.start("--cut-over")
    move.await_line("retrying: a region lacks")
    restore_home()
    move.finish()


class Migration:
    """Begins a migration, kills the command during its copy, and returns while the next command copies."""

    def __init__(self, cluster: Cluster, is_trial: bool) -> None:
        self.cluster, self.work = cluster, cluster.work
        self.postgres = Postgres(self.work, "wal_level = logical")
        self.source, self.target = self.postgres.primary, cluster.database("eu-west-a")
        self.work.run("pgbench", "-i", "-q", "-s", 1 if is_trial else 16, self.source.address)
        self.source.sql("CREATE TABLE first_write (id serial PRIMARY KEY); INSERT INTO first_write DEFAULT VALUES")
        self.starts = 0
        self.start_writer()
        self.start()
        self.await_line(COPYING)
        self.kill()
        self.start()
        self.await_line(COPYING)

    def start_writer(self) -> None:
        self.writer = self.work.start("pgbench.log", "pgbench", "-n", "-c", 4, "-R", 100, "-T", 7200, self.source.address)

    def start(self, *options: str) -> None:
        self.starts += 1
        endpoints = f"{self.cluster.host('eu-west-a')}:7400,{self.cluster.variables['ISOCHRONE_ENDPOINTS']}"  # The first is the home.
        command = self.work.launcher, "migrate", "--from", f"postgresql://postgres@127.0.0.1:{self.postgres.port}/postgres", *options
        env = self.cluster.variables | {"ISOCHRONE_JAVA_OPTS": "-Xmx64m", "ISOCHRONE_ENDPOINTS": endpoints}
        self.command: Popen[bytes] = self.work.start(f"migrate-{self.starts}.log", *command, env=env)

    def await_line(self, text: str) -> None:
        self.work.await_output(self.command, f"migrate-{self.starts}.log", text)
        print(text, flush=True)

    def kill(self) -> None:
        self.command.kill()
        self.command.wait()

    def follow(self) -> None:
        """Lets the command follow the changes for a while after its copy, and kills it."""
        self.await_line("copied:")
        time.sleep(10)
        self.kill()

    def finish(self) -> None:
        self.await_line("compared:")
        require(self.writer.poll() is None, "pgbench ended before the cut-over")
        self.await_line("switch:")
        require(self.command.wait() == 0, "the cut-over failed")
        self.target.sql("INSERT INTO first_write DEFAULT VALUES")
        pause = float(self.source.sql("SELECT extract(epoch FROM localtimestamp - max(mtime)) FROM pgbench_history"))
        require(pause < PAUSE_SECONDS_MAX, f"writes paused for {pause} s")
        require("is moving to Isochrone" in (self.work.path / "pgbench.log").read_text(), "PostgreSQL did not refuse further writes")
        for table in "pgbench_accounts", "pgbench_branches", "pgbench_tellers", "pgbench_history":
            require(digest(self.source, table) == digest(self.target, table), f"{table} differs")
        require(self.source.sql("SELECT count(*) FROM pg_replication_slots") == "0", "the replication slot remains")
        self.target.pgbench("-t", 10)


def digest(database: Database, table: str) -> bytes:
    return hashlib.sha256("\n".join(sorted(database.sql(f"COPY {table} TO STDOUT").splitlines())).encode()).digest()
