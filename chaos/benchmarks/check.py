#!/usr/bin/env python3
"""Runs a check of correctness that needs too many rows for the tests. It publishes no figures, and fails with exit code 1."""

import argparse
import sys
from pathlib import Path

from checks import maintenance, migration
from lab import build
from lab.workspace import Failure, require, workspace

CHECKS = {
    "maintenance": maintenance.check,
    "migration": migration.check,
    "migration-crashes": migration.check_with_crashes,
    "migration-failovers": migration.check_with_failovers,
}


def main() -> None:
    epilog = "\n".join(f"{name}: {check.__doc__}" for name, check in CHECKS.items())
    parser = argparse.ArgumentParser(description=__doc__, epilog=epilog, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("dir", metavar="DIR", type=Path, help="a new directory; as root, the user nobody must be able to reach it")
    parser.add_argument("check", metavar="CHECK", choices=CHECKS, help="one of those below")
    parser.add_argument("--release", type=Path, help="the directory of an unpacked release (default: the one built in this checkout)")
    parser.add_argument("--trial", action="store_true", help="use few rows")
    arguments = parser.parse_args()
    require(not arguments.dir.exists(), f"{arguments.dir} exists; choose a new directory")
    with workspace(arguments.dir.resolve(), (arguments.release or build.find_release()).resolve() / "isochrone") as work:
        CHECKS[arguments.check](work, arguments.trial)
    print("The check passed")


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"check.py: {failure}")
