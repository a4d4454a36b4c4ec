"""Puts beside NATS, and the pause when their leader is killed."""

import time

from lab.cluster import Cluster, figures_of
from lab.results import RUNS, Results
from lab.workspace import BENCHMARKS, Workspace, free_ports, require

SECTION = """
## Puts beside NATS

One client overwrites random rows among {rows:,}, with values of 100 bytes. The peer is a key-value bucket of NATS JetStream {nats} on
three servers, with `sync_interval: always`. The load of the rows warms the servers up. Each run starts a new client, which warms up for
{warm} s, and measures each figure for {seconds} s.

| work | Isochrone | NATS | ratio |
|---|---|---|---|
| puts a second, 256 at a time | {rate:isochrone nats isochrone/nats} |
| median time of one put at a time, in ms | {latency:isochrone nats isochrone/nats} |

## A leader is killed

The same cluster takes 100 puts a second while its leader gets `kill -9`. Each put counts from the time at which it was due. A leader whose
machine falls silent [takes longer](costs.md#pauses) to replace.

| work | Isochrone |
|---|---|
| longest put, in ms | {kill:isochrone} |
"""


def measure(work: Workspace, results: Results) -> None:
    rows = results.setting("rows", 1_000_000, trial=2_000)
    warm = results.setting("warm", 12, trial=1)
    seconds = results.setting("seconds", 6, trial=1)

    nats = start_nats(work, results)
    work.run(*nats, rows)
    cluster = Cluster(work)
    cluster.isochrone("table", "create", "bench", "--key", "id:string", "--pinned", "eu-west")
    cluster.bench("--keys", rows, "-w", 256, "--warm", f"{warm}s", "--seconds", 1)

    for _ in range(RUNS):
        rate, latency = map(float, work.run(*nats, rows, warm, seconds).split())
        results.add("rate", "nats", rate)
        results.add("latency", "nats", latency)
        many, one = cluster.bench("--keys", rows, "--no-preload", "-w", "256,1", "--warm", f"{warm}s", "--seconds", seconds)
        results.add("rate", "isochrone", many["rate"])
        results.add("latency", "isochrone", one["p50_millis"])

    for _ in range(RUNS):
        results.add("kill", "isochrone", longest_put_at_kill(cluster, rows))
        cluster.up()
        cluster.await_health()


def longest_put_at_kill(cluster: Cluster, rows: int) -> float:
    work, leader = cluster.work, cluster.leader()
    options = "--keys", rows, "--no-preload", "-w", 16, "--rate", 100, "--warm", "0s", "--seconds", 8, "--repeat", 1, "-o", "json"
    puts = work.start("kill.log", work.launcher, "bench", *options, env=cluster.variables)
    work.await_output(puts, "kill.log", "warm-up")
    time.sleep(4)  # The client begins to measure after one second.
    cluster.kill(leader)
    require(puts.wait() == 0, "the client failed; see kill.log")
    output = (work.path / "kill.log").read_text()
    return float(figures_of(output[output.index("{") :])[0]["max_millis"])


def start_nats(work: Workspace, results: Results) -> list[object]:
    """Starts three servers, and returns the command of their client, `NatsBench`."""
    server = work.install("nats")
    results.facts["nats"] = work.run(server, "--version").rpartition("v")[2]
    work.run("mvn", "-q", "-B", "-f", BENCHMARKS / "peers", "dependency:build-classpath", f"-Dmdep.outputFile={work.path}/client")
    class_path = f"classes:{(work.path / 'client').read_text()}:{work.launcher.parent}/lib/*"
    work.run("javac", "-proc:none", "-d", "classes", "-cp", class_path, BENCHMARKS / "peers/NatsBench.java")

    ports = [f"127.0.0.1:{port}" for port in free_ports(9)]
    clients, monitors, routes = ports[:3], ports[3:6], ports[6:]
    for number in range(3):
        (work.path / f"nats-{number}.conf").write_text(f"""
            server_name: n{number}
            listen: {clients[number]}
            http: {monitors[number]}
            jetstream {{ store_dir: "nats/{number}", sync_interval: always }}
            cluster {{ name: bench, listen: {routes[number]}, routes: [{", ".join(f"nats://{route}" for route in routes)}] }}
        """)
        work.start(f"nats-{number}.log", server, "-c", f"nats-{number}.conf")
    for monitor in monitors:
        work.run(
            "curl", "--silent", "--fail", "--noproxy", "*", "--retry", 60, "--retry-delay", 1, "--retry-all-errors", f"{monitor}/healthz"
        )
    return ["java", "-Xmx1g", "-cp", class_path, "dev.isochrone.cli.bench.NatsBench", ",".join(clients)]
