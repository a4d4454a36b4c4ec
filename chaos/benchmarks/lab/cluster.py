"""A cluster of Isochrone on this machine."""

import json
import os
import re
import signal
from typing import Any

from lab.sql import Database
from lab.workspace import Workspace, require, wait_until

# `local up` gives its servers little memory and another collector. These are what the launcher and the configuration give a real node.
JVM_OPTIONS = (
    "-XX:TieredStopAtLevel=4 -XX:-UseSerialGC -XX:+UseG1GC -Xmn32m -XX:MaxTenuringThreshold=0 -XX:MaxHeapFreeRatio=100"
    " -XX:MaxInlineLevel=6 -XX:FreqInlineSize=100 -XX:InlineSmallCode=700 -XX:LoopOptsCount=8 -XX:+UseTransparentHugePages"
    " -XX:+UnlockDiagnosticVMOptions -XX:+AOTReplayTraining"
)
STORE_DEFAULTS = {"ISOCHRONE_STORE_MEMTABLE": "40MiB", "ISOCHRONE_STORE_MEMORY": "192MiB", "ISOCHRONE_STORE_ROW_CACHE": "1GiB"}


class Cluster:
    """The servers of `isochrone local up`, with the settings of real nodes. They stop with the workspace."""

    def __init__(self, work: Workspace, regions: str = "eu-west", *options: object, heap_mib: int = 1024, cache_mib: int = 128) -> None:
        self.work = work
        self.path = work.path / "cluster"
        self._settings = STORE_DEFAULTS | {"_JAVA_OPTIONS": f"{JVM_OPTIONS} -Xmx{heap_mib}m", "ISOCHRONE_ENGINE_CACHE": f"{cache_mib}MiB"}
        work.on_exit.callback(work.succeeds, work.launcher, "local", "down", "--dir", self.path)
        self.up("--regions", regions, *options)

    def up(self, *options: object) -> None:
        """Starts the servers that are down, and waits until they answer."""
        self.work.run(self.work.launcher, "local", "up", "--dir", self.path, "--timeout", 900, *options, env=self._settings)
        self.variables = dict(re.findall(r"^export (\w+)='?([^'\n]*)", (self.path / "env").read_text(), re.MULTILINE))
        rows = [line.split() for line in self.local("status").splitlines()]
        self._nodes = {row[0]: (int(row[3]), row[4].split(":")[0]) for row in rows if row and re.search(r"-[a-c]$", row[0])}

    def local(self, *arguments: object) -> str:
        return self.work.run(self.work.launcher, "local", *arguments, "--dir", self.path)

    def isochrone(self, *arguments: object) -> str:
        return self.work.run(self.work.launcher, *arguments, env=self.variables)

    def bench(self, *options: object) -> list[dict[str, Any]]:
        return figures_of(self.isochrone("bench", "--repeat", 1, "--timeout", "60s", "-o", "json", *options))

    def await_health(self) -> None:
        """Waits until `status` finds no problem, such as a restarted node that is still behind its leader."""
        wait_until(lambda: self.work.succeeds(self.work.launcher, "status", env=self.variables), "a healthy cluster", 300)

    def leader(self) -> str:
        """Returns the node that leads all partitions of a cluster of one region."""
        leaders = {row[0] for line in self.isochrone("status").splitlines() if (row := line.split())[3:4] == ["leader"]}
        leaders &= self._nodes.keys()
        require(len(leaders) == 1, f"expected one leader, but found {leaders}")
        return leaders.pop()

    def leader_and_follower(self) -> dict[str, Database]:
        leader = self.leader()
        return {"isochrone": self.database(leader), "follower": self.database(min(self._nodes.keys() - {leader}))}

    def host(self, node: str) -> str:
        return self._nodes[node][1]

    def pid(self, node: str) -> int:
        return self._nodes[node][0]

    def database(self, node: str) -> Database:
        port, user = self.variables["PGPORT"], self.variables["PGUSER"]
        return Database(self.work, f"host={self.host(node)} port={port} user={user} dbname=isochrone sslmode=disable")

    def kill(self, node: str) -> None:
        os.kill(self.pid(node), signal.SIGKILL)


def figures_of(report: str) -> list[dict[str, Any]]:
    """Returns the figures in the JSON of `isochrone bench`, for each workload and concurrency. No request may be refused."""
    figures: list[dict[str, Any]] = json.loads(report)["figures"]
    require(not any(each["refused"] for each in figures), f"requests were refused: {figures}")
    require(all(each["rate"] > 0 for each in figures), f"no request was answered: {figures}")
    return figures
