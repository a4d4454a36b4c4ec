"""Notices when the host of a virtual machine gives its processors to others. Linux counts that time as stolen."""

import os
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from lab.workspace import require

PERIOD_SECONDS = 20
SHARE_MAX = 0.2


@contextmanager
def undisturbed() -> Iterator[None]:
    """Fails work during which too much was stolen. Each period counts by itself, because a short theft can spoil a whole run."""
    stop = threading.Event()
    with ThreadPoolExecutor() as background:
        worst = background.submit(watch, stop)
        try:
            yield
        finally:
            stop.set()
    require(worst.result() <= SHARE_MAX, f"this machine's host withheld {worst.result():.0%} of its processors for {PERIOD_SECONDS} s")


def watch(stop: threading.Event) -> float:
    """Returns the largest share that was stolen in one period. The last, shorter period counts as if it went on undisturbed."""
    worst, before, has_ended = 0.0, stolen_seconds(), False
    while not has_ended:
        has_ended = stop.wait(PERIOD_SECONDS)
        now = stolen_seconds()
        worst, before = max(worst, (now - before) / PERIOD_SECONDS), now
    return worst


def stolen_seconds() -> float:
    """Returns the time that the average processor has lost since the machine's start."""
    lines = Path("/proc/stat").read_text().splitlines()
    ticks = [int(line.split()[8]) for line in lines[1:] if line.startswith("cpu")]
    return sum(ticks) / len(ticks) / os.sysconf("SC_CLK_TCK")
