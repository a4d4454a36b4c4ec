#!/usr/bin/env python3
"""Measures all published figures on a release build, and writes docs/measurements/performance.md.

Each finished part leaves its results in DIR/PART.json. The same command continues with the parts that have none,
and writes the page once all have them. To repeat a part, delete its file.
"""

import argparse
import fcntl
import json
import sys
import time
from pathlib import Path

from lab import build, steal
from lab.results import Results
from lab.workspace import BENCHMARKS, Failure, require, workspace
from parts import INTRODUCTION, PARTS

PAGE = BENCHMARKS.parents[1] / "docs/measurements/performance.md"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("dir", metavar="DIR", type=Path, help="on the disk to measure; as root, the user nobody must be able to reach it")
    parser.add_argument("parts", metavar="PART", nargs="*", choices=PARTS, help=f"{', '.join(PARTS)} (default: all)")
    parser.add_argument("--release", type=Path, help="the directory of an unpacked release (default: the one built in this checkout)")
    parser.add_argument("--commit", help="the commit of the release (default: that of the checkout that contains it)")
    parser.add_argument("--page", type=Path, help="where to write the page (default: into the manual; with --trial, into DIR)")
    parser.add_argument("--trial", action="store_true", help="use tiny sizes and times, which only show that the command works")
    return parser.parse_args()


def claim(directory: Path, launcher: Path, commit: str | None, is_trial: bool) -> dict[str, str]:
    """Binds the directory to one build and machine, so that results of others never mix in. Returns their description."""
    file = directory / "build.json"
    with workspace(directory / "work/build", launcher) as work:
        present = build.describe(work) | {"sizes": "trial" if is_trial else "full"}
        if not file.exists():
            file.write_text(json.dumps(present | {"commit": commit or build.find_commit(work), "date": time.strftime("%F")}, indent=2))
    saved: dict[str, str] = json.loads(file.read_text())
    for name, value in (present | {"commit": commit or saved["commit"]}).items():
        require(saved[name] == value, f"{directory} has results with {name} '{saved[name]}', not '{value}'; choose another directory")
    return saved


def measure(name: str, directory: Path, launcher: Path, is_trial: bool) -> bool:
    """Measures a part unless it has results, and returns whether it has them afterwards."""
    file = directory / f"{name}.json"
    if file.exists():
        print(f"{name}: already measured")
        return True
    print(f"{name}: measuring since {time.strftime('%T')}", flush=True)
    results = Results(is_trial)
    try:
        with workspace(directory / "work" / name, launcher) as work, steal.undisturbed():
            PARTS[name].measure(work, results)
        results.save(file)
    except Failure as failure:
        print(f"{name}: failed: {failure}\n  Its logs and data are in {directory / 'work' / name}", file=sys.stderr)
    return file.exists()


def main() -> None:
    arguments = parse_arguments()
    directory = arguments.dir.resolve()
    release = (arguments.release or build.find_release()).resolve()
    require((release / "server.aot").exists(), f"{release} is no release, or its build has not finished")
    is_ours = not directory.exists() or (directory / "measure.lock").exists() or not any(directory.iterdir())
    require(is_ours, f"{directory} has other files; choose a new directory")
    directory.mkdir(parents=True, exist_ok=True)
    with (directory / "measure.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Failure(f"another measurement runs in {directory}") from None
        description = claim(directory, release / "isochrone", arguments.commit, arguments.trial)
        print(f"Measuring {description['version']} of commit {description['commit']}. Ahead-of-time caches: {description['aot']}")
        failed = [name for name in arguments.parts or PARTS if not measure(name, directory, release / "isochrone", arguments.trial)]
    require(not failed, f"these parts failed: {', '.join(failed)}. The same command repeats them")

    if missing := [name for name in PARTS if not (directory / f"{name}.json").exists()]:
        print(f"The page still needs: {', '.join(missing)}")
        return
    sections = [Results.load(directory / f"{name}.json").fill(part.SECTION) for name, part in PARTS.items()]
    page = arguments.page or (directory / PAGE.name if arguments.trial else PAGE)
    page.write_text(INTRODUCTION.format_map(description) + "".join(sections))
    print(f"Wrote {page}")


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"measure.py: {failure}")
    except KeyboardInterrupt:
        sys.exit("measure.py: interrupted. The same command continues with the unfinished parts")
