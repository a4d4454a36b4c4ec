"""The SQL port of a server, of Isochrone or of PostgreSQL."""

import re
from dataclasses import dataclass

from lab.workspace import Failure, Workspace, require


@dataclass(frozen=True)
class Database:
    work: Workspace
    address: str
    """A connection string of libpq."""

    def having(self, parameters: str) -> Database:
        """Returns the same database with other parameters of the connection, such as `user=analyst`."""
        return Database(self.work, f"{self.address} {parameters}")

    def sql(self, script: str, **variables: object) -> str:
        """Runs a script with psql, and returns the rows. The first error fails it."""
        settings = [f"--set={name}={value}" for name, value in variables.items()]
        return self.work.run("psql", "-XAtq", "--set=ON_ERROR_STOP=1", *settings, self.address, stdin=script)

    def pgbench(self, *options: object) -> float:
        """Returns the transactions a second. None of them may fail."""
        report = self.work.run("pgbench", "--no-vacuum", *options, self.address)
        require("\nnumber of failed transactions: 0 " in report, f"transactions of pgbench failed: {report}")
        if rate := re.search(r"^tps = ([\d.]+)", report, re.MULTILINE):
            return float(rate[1])
        raise Failure(f"pgbench printed no rate: {report}")
