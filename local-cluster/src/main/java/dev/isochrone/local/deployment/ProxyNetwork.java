package dev.isochrone.local.deployment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.proxy.Direction;
import dev.isochrone.local.proxy.Toxic;
import dev.isochrone.local.proxy.Toxiproxy;
import dev.isochrone.local.proxy.ToxiproxyProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Controls the proxies of a local deployment. They run in one Toxiproxy process that, like the
 * servers, keeps running when this process ends. They emulate the round-trip times of the cluster's
 * file and inject the network faults of drills. Thread-safe.
 *
 * <p>A fault lasts until the returned handle is closed. If a process ends without closing its
 * handles, {@link #start} removes the faults.
 */
public final class ProxyNetwork {
  private static final String TOXIPROXY = "toxiproxy";
  private static final int PORT = 8474;
  private static final Duration START_MAX = Duration.ofSeconds(10);
  private static final long LOOK_AGAIN_MILLIS = 20;
  private static final long END_MILLIS = 5_000;
  private static final int CALLS_AT_ONCE = 8;

  private final ServerProcess process;
  private final String host;
  private final Toxiproxy toxiproxy;
  private final int network;
  private volatile Servers servers;

  /** By proxied connection (called a line here), the number of faults that reject it. */
  @GuardedBy("this") private final Map<String, Integer> blockCounts = new HashMap<>();

  @GuardedBy("this") private long faultCount;

  ProxyNetwork(LocalDeploymentFile file, int network, Path dir) {
    this.network = network;
    this.servers = new Servers(file, ProxyPlan.of(file, network));
    this.process = new ServerProcess(TOXIPROXY, dir.resolve(TOXIPROXY));
    this.host = "127." + network + ".0.1";
    this.toxiproxy = Toxiproxy.at(host, PORT);
  }

  /** The servers and the proxies between them. */
  private record Servers(LocalDeploymentFile file, ProxyPlan plan) {}

  /**
   * Messages from one server to another, no matter which of them opened the connection.
   *
   * @param from the sender
   */
  public record Traffic(String from, String to) {
    /** Returns the traffic from these servers to their peers, and back unless it is one way. */
    public static List<Traffic> between(
        Collection<String> servers, Collection<String> peers, boolean oneWay) {
      List<Traffic> traffic = new ArrayList<>();
      for (String server : servers) {
        for (String peer : peers) {
          traffic.add(new Traffic(server, peer));
          if (!oneWay) {
            traffic.add(new Traffic(peer, server));
          }
        }
      }
      return traffic;
    }
  }

  /** A network fault, which lasts until it is closed. */
  public interface InjectedFault extends AutoCloseable {
    /** Removes the fault; a second call has no effect. */
    @Override
    void close() throws IOException;
  }

  /** Returns the plan of the proxies. */
  public ProxyPlan plan() {
    return servers.plan();
  }

  /** Creates the proxies of servers that have joined. All others keep theirs, and their faults. */
  void extend(LocalDeploymentFile file) throws IOException {
    ProxyPlan before = plan();
    servers = new Servers(file, ProxyPlan.of(file, network));
    if (process.running().isPresent()) {
      List<ProxyPlan.ProxiedConnection> added =
          plan().connections().values().stream()
              .filter(line -> !before.connections().containsKey(line.name()))
              .toList();
      create(added);
      addRoundTripTimes(added);
    }
  }

  /**
   * Starts the Toxiproxy process if necessary, creates missing proxies, and removes all faults
   * except the emulated round-trip times.
   *
   * @throws IOException Toxiproxy is not installed, with instructions, or does not respond
   */
  public void start() throws IOException, InterruptedException {
    launch();
    Set<String> existing = awaitAnswer();
    try {
      toxiproxy.reset();
    } catch (IOException e) {
      // Toxiproxy 2.12.0 may crash when it removes faults; a new process has none.
      if (process.running().isPresent()) {
        throw e;
      }
      launch();
      existing = awaitAnswer();
    }
    synchronized (this) {
      blockCounts.clear();
    }
    Set<String> present = existing;
    Collection<ProxyPlan.ProxiedConnection> lines = plan().connections().values();
    create(lines.stream().filter(line -> !present.contains(line.name())).toList());
    addRoundTripTimes(lines);
  }

  private void create(Collection<ProxyPlan.ProxiedConnection> lines) throws IOException {
    for (ProxyPlan.ProxiedConnection line : lines) {
      toxiproxy.create(line.name(), line.listen().toString(), line.upstream().toString());
    }
  }

  private void launch() throws IOException {
    if (process.running().isEmpty()) {
      ToxiproxyProgram program =
          ToxiproxyProgram.find(System.getenv())
              .orElseThrow(() ->
                  new IOException(
                      "this cluster has proxies between its servers, but Toxiproxy is not installed: "
                          + ToxiproxyProgram.HOW_TO_GET_IT));
      Files.createDirectories(process.dir());
      process.launch(program.command(host, PORT), Map.of());
    }
  }

  private Set<String> awaitAnswer() throws IOException, InterruptedException {
    TimeLimit deadline = TimeLimit.in(START_MAX, Ticker.system());
    while (true) {
      try {
        return toxiproxy.proxies();
      } catch (IOException e) {
        if (deadline.isExpired() || process.running().isEmpty()) {
          throw new IOException("Toxiproxy does not respond; its log is " + process.log(), e);
        }
        ServerProcess.pause(LOOK_AGAIN_MILLIS);
      }
    }
  }

  private void addRoundTripTimes(Collection<ProxyPlan.ProxiedConnection> lines) throws IOException {
    for (ProxyPlan.ProxiedConnection line : lines) {
      LocalDeploymentFile.Distance distance = servers.file().distance(line.from(), line.to());
      if (!distance.roundTrip().isZero()) {
        // Half of it in each direction, so that a fault in one direction does not change the other.
        Toxic half =
            new Toxic.Latency(
                distance.roundTrip().toMillis() / 2, distance.jitter().toMillis() / 2);
        toxiproxy.add(line.name(), "distance-there", Direction.REQUESTS, half);
        toxiproxy.add(line.name(), "distance-back", Direction.ANSWERS, half);
      }
    }
  }

  /** Applies a fault to the given messages until the returned handle is closed. */
  public InjectedFault addFault(Collection<Traffic> traffic, Toxic toxic) throws IOException {
    String name;
    synchronized (this) {
      name = "fault-" + ++faultCount;
    }
    List<Call> additions = new ArrayList<>();
    List<Call> removals = new ArrayList<>();
    for (Traffic direction : traffic) {
      for (ProxyPlan.ProxiedConnection line : plan().between(direction.from(), direction.to())) {
        String there = name + "-there";
        additions.add(() -> toxiproxy.add(line.name(), there, Direction.REQUESTS, toxic));
        removals.add(() -> toxiproxy.remove(line.name(), there));
      }
      for (ProxyPlan.ProxiedConnection line : plan().between(direction.to(), direction.from())) {
        String back = name + "-back";
        additions.add(() -> toxiproxy.add(line.name(), back, Direction.ANSWERS, toxic));
        removals.add(() -> toxiproxy.remove(line.name(), back));
      }
    }
    return inject(() -> callAll(additions), () -> callAll(removals));
  }

  /**
   * Closes the connections that the first server of each pair opened to the second, and rejects new
   * ones until the returned handle is closed.
   */
  public InjectedFault rejectConnections(Collection<Traffic> connections) throws IOException {
    List<String> lines =
        connections.stream()
            .flatMap(direction -> plan().between(direction.from(), direction.to()).stream())
            .map(ProxyPlan.ProxiedConnection::name)
            .toList();
    return inject(() -> changeBlockCounts(lines, 1), () -> changeBlockCounts(lines, -1));
  }

  /**
   * Counts the faults that block a connection: it is accepted again when the last one is removed.
   */
  private synchronized void changeBlockCounts(List<String> lines, int change) throws IOException {
    List<Call> calls = new ArrayList<>();
    for (String line : lines) {
      int before = blockCounts.getOrDefault(line, 0);
      blockCounts.put(line, Math.max(0, before + change));
      if (before == 0 && change > 0) {
        calls.add(() -> toxiproxy.disable(line));
      } else if (before == 1 && change < 0) {
        calls.add(() -> toxiproxy.enable(line));
      }
    }
    callAll(calls);
  }

  private static InjectedFault inject(Call injection, Call removal) throws IOException {
    AtomicBoolean isRemoved = new AtomicBoolean();
    InjectedFault fault =
        () -> {
          if (isRemoved.compareAndSet(false, true)) {
            removal.run();
          }
        };
    try {
      injection.run();
      return fault;
    } catch (IOException e) {
      try {
        fault.close();
      } catch (IOException duringRemoval) {
        e.addSuppressed(duringRemoval);
      }
      throw e;
    }
  }

  private interface Call {
    void run() throws IOException;
  }

  /**
   * Calls Toxiproxy several times at once, because a cut between regions changes over a hundred
   * proxies and should be sudden. If one call fails, the others still run.
   */
  private static void callAll(List<Call> calls) throws IOException {
    ExecutorService threads = Executors.newFixedThreadPool(CALLS_AT_ONCE);
    IOException failure = null;
    try {
      for (Future<?> call : threads.invokeAll(calls.stream().map(ProxyNetwork::task).toList())) {
        try {
          var _ = call.get();
        } catch (ExecutionException e) {
          IOException cause = e.getCause() instanceof IOException io ? io : new IOException(e);
          if (failure == null) {
            failure = cause;
          } else {
            failure.addSuppressed(cause);
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while calling Toxiproxy", e);
    } finally {
      threads.shutdown();
    }
    if (failure != null) {
      throw failure;
    }
  }

  private static Callable<Object> task(Call call) {
    return () -> {
      call.run();
      return call;
    };
  }

  /** Ends the Toxiproxy process. */
  void end() throws IOException, InterruptedException {
    ServerProcess.end(process.running().stream().toList(), /* isClean= */ true, END_MILLIS);
  }
}
