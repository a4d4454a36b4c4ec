"""A store that is more than ten times as large as its node's memory."""

import os
import re
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

from lab.cluster import Cluster
from lab.results import RUNS, Results
from lab.workspace import Workspace, require, timed

SECTION = """
## A store larger than memory

One node has a heap of {heap} MiB, and `engine.cache` of {cache} MiB. All its caches are inside that heap. It stores {rows:,} rows with
values of {value_bytes:,} random bytes, and their history. The sizes are from single readings.

| size | MiB |
|---|---|
| keys and values | {payload:,.0f} |
| the store's files after the load, which are **{multiple:.1f} times the heap and `engine.cache` together** | {store:,.0f} |
| the whole data directory after the load, with history, log and checkpoints | {loaded:,.0f} |
| the same after all runs | {finally:,.0f} |
| the most memory that the node's process held | {resident:,.0f} |

Requests choose their rows uniformly, either among all rows or among {few:,} rows that fit into the cache. Each run starts a new client
for each figure, which warms up for {warm} s and measures for {seconds} s.

| requests a second | all rows | few rows | ratio |
|---|---|---|---|
| gets, 64 at a time | {get:all few all/few} |
| puts, 256 at a time | {put:all few all/few} |

**The machine has more memory than these files take**, so the system's page cache can answer reads that miss the node's caches. To show its effect,
further runs evict the node's files from the page cache ten times a second. The host of a virtual disk may still cache them.

| gets among all rows | Isochrone |
|---|---|
| MiB a second that the node reads from the disk, in the runs above | {disk:all} |
| MiB a second that it reads while the files are evicted | {disk:evicted} |
| gets a second while the files are evicted | {get:evicted} |

| restart | Isochrone |
|---|---|
| seconds from `kill -9` just after puts, until `isochrone local up` has restarted the node and `isochrone get` has its answer | {restart:isochrone} |
"""

NODE = "eu-west-a"
KEY_BYTES = 16
MIB = 2**20


def measure(work: Workspace, results: Results) -> None:
    heap, cache, value_bytes, few = 256, 32, 1000, 10_000
    rows = results.setting("rows", 3_200_000, trial=100_000)
    warm = results.setting("warm", 5, trial=1)
    seconds = results.setting("seconds", 8, trial=1)
    cluster = Cluster(work, "eu-west", "--zones", 1, heap_mib=heap, cache_mib=cache)
    data = cluster.path / NODE / "data"

    def rate(workload: str, keys: int, *options: object) -> float:
        sizes = "--keys", keys, "--value-bytes", value_bytes, "-w", 64 if workload == "get" else 256
        return float(cluster.bench("--workload", workload, *sizes, "--warm", f"{warm}s", "--seconds", seconds, *options)[0]["rate"])

    cluster.isochrone("table", "create", "bench", "--key", "id:string", "--pinned", "eu-west")
    rate("get", rows)  # Loads the rows.
    store = mebibytes(*data.glob("*/store"))
    require(results.is_trial or store >= 10 * (heap + cache), f"the store has only {store:.0f} MiB")
    results.facts |= {
        "heap": heap,
        "cache": cache,
        "value_bytes": value_bytes,
        "few": few,
        "payload": rows * (KEY_BYTES + value_bytes) / MIB,
    }
    results.facts |= {"store": store, "multiple": store / (heap + cache), "loaded": mebibytes(data)}

    def measure_gets_among_all(condition: str) -> None:
        began, before = time.monotonic(), of_process(cluster, "io", "read_bytes")
        results.add("get", condition, rate("get", rows, "--no-preload"))
        results.add("disk", condition, (of_process(cluster, "io", "read_bytes") - before) / MIB / (time.monotonic() - began))

    for _ in range(RUNS):
        results.add("get", "few", rate("get", few, "--no-preload"))
        measure_gets_among_all("all")
    for _ in range(RUNS):
        results.add("put", "few", rate("put", few, "--no-preload"))
        results.add("put", "all", rate("put", rows, "--no-preload"))
    for _ in range(RUNS):
        with ThreadPoolExecutor() as background:
            gets = background.submit(measure_gets_among_all, "evicted")
            while not gets.done():
                evict(data)
                time.sleep(0.1)
        gets.result()
    results.facts |= {"finally": mebibytes(data), "resident": of_process(cluster, "status", "VmHWM") / 1024}

    for _ in range(RUNS):
        cluster.bench("--keys", rows, "--value-bytes", value_bytes, "--no-preload", "-w", 256, "--warm", "0s", "--seconds", 2)
        results.add("restart", "isochrone", timed(restart, cluster, f"key-{rows - 1:012}"))


def restart(cluster: Cluster, key: str) -> None:
    cluster.kill(NODE)
    cluster.up()
    cluster.isochrone("get", "bench", key)


def of_process(cluster: Cluster, file: str, counter: str) -> int:
    return int(re.findall(rf"{counter}:\s*(\d+)", Path(f"/proc/{cluster.pid(NODE)}/{file}").read_text())[0])


def files(*directories: Path) -> list[Path]:
    return [parent / name for directory in directories for parent, _, names in directory.walk() for name in names]


def mebibytes(*directories: Path) -> float:
    """Returns the space on the disk. A file with several links, such as one that a checkpoint shares, counts once."""
    blocks = {}
    for file in files(*directories):
        with suppress(FileNotFoundError):  # The node deletes files meanwhile.
            status = file.stat()
            blocks[status.st_ino] = status.st_blocks
    return sum(blocks.values()) * 512 / MIB


def evict(directory: Path) -> None:
    for file in files(directory):
        with suppress(FileNotFoundError), file.open("rb") as opened:
            os.posix_fadvise(opened.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
