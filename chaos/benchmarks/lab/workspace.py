"""A directory in which one part or check runs its programs."""

import os
import shlex
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

BENCHMARKS = Path(__file__).resolve().parents[1]
COMMAND_SECONDS_MAX = 1800

# The caller's settings of these programs would change the measurement, or direct it to other servers.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith(("ISOCHRONE_", "PG", "_JAVA_", "JAVA_TOOL_"))}
ENVIRONMENT["PATH"] = f"{BENCHMARKS.parent}/.tools:{ENVIRONMENT['PATH']}"  # has psql, pgbench and Toxiproxy

type Variables = Mapping[str, str] | None


class Failure(Exception):
    """A step went wrong, so its part or check has no result."""


def require(condition: object, problem: str) -> None:
    if not condition:
        raise Failure(problem)


def wait_until(condition: Callable[[], object], what: str, seconds: float = 120) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        require(time.monotonic() < deadline, f"waited {seconds} s for {what}")
        time.sleep(0.02)


def timed[**P](action: Callable[P, object], *arguments: P.args, **options: P.kwargs) -> float:
    """Calls the action, and returns the seconds that it took."""
    began = time.monotonic()
    action(*arguments, **options)
    return time.monotonic() - began


def free_ports(count: int) -> list[int]:
    with ExitStack() as sockets:
        return [sockets.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


@dataclass(frozen=True)
class Workspace:
    """Runs programs in `path`, and writes each command with its output to the file `log` there."""

    path: Path
    launcher: Path
    on_exit: ExitStack

    def run(self, *command: object, env: Variables = None, stdin: str = "", user: str | None = None) -> str:
        """Returns the standard output of a command, which must succeed."""
        words = [str(word) for word in command]
        self.log(f"{time.strftime('%T')} $ {shlex.join(words)}\n")
        try:
            done = subprocess.run(
                words, cwd=self.path, env=ENVIRONMENT | dict(env or {}), input=stdin, user=user,
                capture_output=True, text=True, timeout=COMMAND_SECONDS_MAX, check=False,
            )  # fmt: skip
        except (OSError, subprocess.TimeoutExpired) as problem:
            raise Failure(problem) from problem
        self.log(done.stderr[-20_000:] + done.stdout[-20_000:])
        require(done.returncode == 0, f"{shlex.join(words)} ended with {done.returncode}: {done.stderr[-500:].strip()}")
        return done.stdout.strip()

    def succeeds(self, *command: object, env: Variables = None) -> bool:
        try:
            self.run(*command, env=env)
        except Failure:
            return False
        return True

    def start(self, output: str, *command: object, env: Variables = None, user: str | None = None) -> subprocess.Popen[bytes]:
        """Starts a program that writes to the file `output`. It ends with the workspace, even if this process is killed."""
        words = ["setpriv", "--pdeathsig", "KILL", *map(str, command)]
        with (self.path / output).open("w") as file:
            # Linux divides the processors among sessions, and each server of a local cluster has its own.
            process = subprocess.Popen(
                words, cwd=self.path, env=ENVIRONMENT | dict(env or {}), user=user, stdout=file, stderr=file, start_new_session=True
            )
        self.on_exit.callback(process.wait)
        self.on_exit.callback(process.kill)
        return process

    def await_output(self, process: subprocess.Popen[bytes], output: str, text: str) -> None:
        """Waits until a started program has printed the text."""

        def has_printed() -> bool:
            has_ended = process.poll() is not None
            printed = (self.path / output).read_text()
            require(text in printed or not has_ended, f"the program ended before it printed '{text}': {printed[-500:]}")
            return text in printed

        wait_until(has_printed, f"'{text}' in {output}", COMMAND_SECONDS_MAX)

    def install(self, tool: str) -> Path:
        """Installs a tool of chaos/tools unless it exists, and returns its program."""
        return Path(self.run(BENCHMARKS.parent / "tools" / f"install-{tool}.sh")).resolve()

    def log(self, text: str) -> None:
        with (self.path / "log").open("a") as file:
            file.write(text)


@contextmanager
def workspace(path: Path, launcher: Path) -> Iterator[Workspace]:
    """Gives an empty workspace, and stops its servers afterwards. It keeps their data and logs only if the work fails."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    if (path / "cluster").exists():  # The servers of a local cluster outlive a command that was killed.
        subprocess.run([launcher, "local", "down", "--dir", path / "cluster"], env=ENVIRONMENT, capture_output=True, check=False)
    if path.exists():
        shutil.rmtree(path)
    path.mkdir(parents=True)
    with ExitStack() as on_exit:
        yield Workspace(path, launcher, on_exit)
    for child in path.iterdir():
        if child.is_dir():
            shutil.rmtree(child)
