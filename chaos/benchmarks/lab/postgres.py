"""PostgreSQL, as the peer of SQL."""

import os
import shutil
import signal
from subprocess import Popen

from lab.sql import Database
from lab.workspace import Workspace, free_ports, wait_until

SETTINGS = """
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
shared_buffers = 512MB
max_wal_size = 4GB
synchronous_standby_names = 'ANY 1 (walreceiver)'
"""


class Postgres:
    """A primary and two standbys. A commit waits for the disk of one standby, as a majority of three does."""

    def __init__(self, work: Workspace, settings: str = "") -> None:
        self._work = work
        self._programs = work.install("postgres").parent
        self._user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root.
        self._ports = free_ports(3)
        self.port = self._ports[0]
        self.primary = Database(work, f"host=127.0.0.1 port={self.port} user=postgres dbname=postgres sslmode=disable")

        home = work.path / "postgres"
        home.mkdir()
        if self._user:
            shutil.chown(home, self._user)
        self._run("initdb", "-D", home / "0", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C")
        with (home / "0" / "postgresql.conf").open("a") as file:
            file.write(SETTINGS + settings)
        self._primary_process = self._start(0)
        for standby in 1, 2:
            self._run("pg_basebackup", "-d", self.primary.address, "-D", home / str(standby), "-R", "-c", "fast")
            self._start(standby)

    def crash_and_restart(self) -> None:
        self._stop(self._primary_process)
        self._primary_process = self._start(0)

    def _run(self, program: str, *arguments: object) -> None:
        self._work.run(self._programs / program, *arguments, user=self._user)

    def _start(self, number: int) -> Popen[bytes]:
        port = self._ports[number]
        command = self._programs / "postgres", "-D", f"postgres/{number}", "-p", port
        process = self._work.start(f"postgres-{number}.log", *command, user=self._user)
        self._work.on_exit.callback(self._stop, process)
        wait_until(lambda: self._work.succeeds(self._programs / "pg_isready", "-h", "127.0.0.1", "-p", port), "PostgreSQL")
        return process

    @staticmethod
    def _stop(process: Popen[bytes]) -> None:
        process.send_signal(signal.SIGQUIT)  # An immediate shutdown: the next start recovers as after a crash.
        process.wait()
