"""What the results belong to: a release build, and a machine."""

import hashlib
import os
import platform
import re
from pathlib import Path

from lab.workspace import BENCHMARKS, Workspace, require

PRODUCT = ":(top,glob)**/src/main/**"
EMPTY_CACHE = "**empty for servers in this build**, so the servers start and warm up more slowly than those of a complete release"


def find_release() -> Path:
    """Returns the release that was built in this checkout."""
    found = list(BENCHMARKS.parents[1].glob("cli/target/release/isochrone-*/"))
    require(len(found) == 1, "this checkout has no release; build one with 'mvn package -Pdist -DskipTests', or give --release")
    return found[0]


def find_commit(work: Workspace) -> str:
    """Returns the commit of the checkout that contains the release, unless its sources differ from those of the release."""
    git = "git", "-C", work.launcher.parent
    require(work.succeeds(*git, "rev-parse"), "the release is outside a checkout; name its commit with --commit")
    require(
        not work.run(*git, "status", "--porcelain", PRODUCT), "the release's checkout has uncommitted sources; commit them, and build again"
    )
    top = Path(work.run(*git, "rev-parse", "--show-toplevel"))
    changed = max((top / file).stat().st_mtime for file in work.run("git", "-C", top, "ls-files", PRODUCT).splitlines())
    require(changed < work.launcher.stat().st_mtime, "the release is older than the sources of its checkout; build it again")
    return work.run(*git, "rev-parse", "--short=10", "HEAD")


def describe(work: Workspace) -> dict[str, str]:
    """Returns all that must be equal for two parts to stand on one page."""
    release = work.launcher.parent
    digest = hashlib.sha256()
    for file in sorted([work.launcher, *release.glob("lib/*.jar"), *release.glob("*.aot")]):
        digest.update(file.read_bytes())
    processor = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    memory_gib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    return {
        "version": work.run(work.launcher, "--version").splitlines()[0],
        "digest": digest.hexdigest()[:12],
        "java": work.run(release / "runtime/bin/java", "--version").split()[1],
        "aot": "complete" if (release / "server.aot").stat().st_size else EMPTY_CACHE,
        "postgres": work.run(work.install("postgres"), "--version").split()[2],
        "machine": f"{os.process_cpu_count()} cores of {processor[1] if processor else platform.machine()}, {memory_gib:.0f} GiB of memory",
        "system": f"Linux {'.'.join(platform.release().split('.')[:2])}, {work.run('findmnt', '-no', 'FSTYPE', '-T', '.').split()[-1]}",
    }
