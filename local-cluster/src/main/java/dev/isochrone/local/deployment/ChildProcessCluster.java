package dev.isochrone.local.deployment;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.InProcessClusterConfig;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.config.ClusterFile;
import dev.isochrone.server.config.EncryptionPart;
import dev.isochrone.server.config.YamlFile;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.RegionKeysFile;
import dev.isochrone.server.encryption.WrappingKeyException;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs several zone nodes as child processes that end with this process. They can be started and
 * stopped one by one or together. Each node reads from a pipe and stops when it is closed, so none
 * outlives this process.
 *
 * <p>The directory of the configuration contains {@code cluster.yaml} and for each node {@code
 * NODE/node.yaml}, {@code NODE/data} and {@code NODE/log}, to which the node appends after each
 * start. Not thread-safe; callers must serialize access.
 */
public final class ChildProcessCluster implements AutoCloseable {
  /**
   * Time for the start of a JVM on a busy machine and the replay of a log. Waiting for elections
   * has the same limit.
   */
  private static final Duration START_MAX = Duration.ofSeconds(60);

  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(2);
  private static final long LOOK_AGAIN_MILLIS = 50;

  private final Path dir;
  private final Directory directory;
  private final NodeCommandLine commandLine;

  /**
   * Concurrent, because the shutdown hook iterates over it while another thread may start a node.
   */
  private final SortedMap<NodeId, Process> running = new ConcurrentSkipListMap<>();

  private final Thread shutdownHook = new Thread(this::endAll, "end-local-processes");

  private ChildProcessCluster(InProcessClusterConfig config, NodeCommandLine commandLine)
      throws IOException {
    if (config.tls()) {
      throw new IllegalArgumentException("child processes can't use TLS");
    }
    this.dir = config.dir();
    this.directory = InProcessCluster.directory(config);
    this.commandLine = commandLine;
  }

  /**
   * Starts all nodes and waits until each serves requests.
   *
   * @throws IOException a node did not start; the message names its log. All started nodes are
   *     stopped again
   */
  public static ChildProcessCluster start(InProcessClusterConfig config, NodeCommandLine program)
      throws IOException, InterruptedException {
    ChildProcessCluster processes = new ChildProcessCluster(config, program);
    Runtime.getRuntime().addShutdownHook(processes.shutdownHook);
    try {
      YamlFile.write(config.dir().resolve("cluster.yaml"), ClusterFile.of(processes.directory));
      processes.start(processes.nodes());
      return processes;
    } catch (IOException | InterruptedException | RuntimeException e) {
      processes.close();
      throw e;
    }
  }

  /**
   * Lets the nodes of a region encrypt their disks, from their next start in this directory on.
   * Does nothing if they already do.
   */
  public static void createKeys(Path dir, Region region) throws IOException {
    Path keys = Files.createDirectories(dir).resolve(keysName(region));
    if (!Files.exists(keys)) {
      WrappingKeyUri key = WrappingKeys.createFile(dir.resolve(region + ".wrapping.key"));
      try {
        RegionKeysFile.create(keys, region, key, KeyServiceConfig.DEFAULT);
      } catch (WrappingKeyException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  private static String keysName(Region region) {
    return region + ".keys";
  }

  /** Returns all nodes, running or not, in ascending order. */
  public List<NodeId> nodes() {
    return directory.regions().values().stream()
        .flatMap(region -> region.nodes().keySet().stream())
        .toList();
  }

  /** Returns a client configuration with all nodes of a region. */
  public ClientConfig clientConfig(Region region) {
    return ClientConfig.forEndpoints(
        directory.region(region).stream()
            .flatMap(entry -> entry.nodes().values().stream())
            .map(node -> node.client().address())
            .toArray(String[]::new));
  }

  /**
   * Starts nodes that are not running, with their existing data, and waits until they serve
   * requests.
   */
  public void start(Collection<NodeId> ids) throws IOException, InterruptedException {
    for (NodeId id : ids) {
      if (running.containsKey(id)) {
        throw new IllegalStateException(id + " is running");
      }
      launch(id);
    }
    TimeLimit deadline = TimeLimit.in(START_MAX, Ticker.system());
    for (NodeId id : ids) {
      awaitServing(id, deadline);
    }
  }

  /** Kills nodes (SIGKILL) in parallel and waits until they have ended. */
  public void kill(Collection<NodeId> ids) throws IOException, InterruptedException {
    end(ids, /* isClean= */ false);
  }

  /** Shuts nodes down cleanly (SIGTERM) in parallel and waits until they have ended. */
  public void stop(Collection<NodeId> ids) throws IOException, InterruptedException {
    end(ids, /* isClean= */ true);
  }

  /**
   * Waits until every partition has a leader. Returns the leaders by region and partition.
   *
   * @throws IOException there is no leader after a minute
   */
  public SortedMap<Region, SortedMap<Integer, NodeId>> awaitLeaders()
      throws IOException, InterruptedException {
    TimeLimit deadline = TimeLimit.in(START_MAX, Ticker.system());
    while (true) {
      SortedMap<Region, SortedMap<Integer, NodeId>> leaders =
          ClusterHealth.leaders(status().values(), leader -> true);
      if (leaders.values().stream().mapToLong(Map::size).sum()
          == ClusterHealth.partitions(directory)) {
        return leaders;
      }
      if (deadline.isExpired()) {
        throw new IOException("no leader within " + START_MAX.toSeconds() + " s: " + leaders);
      }
      ServerProcess.pause(LOOK_AGAIN_MILLIS);
    }
  }

  /**
   * Returns the status of every node. A node that is not running is a refusal, without waiting for
   * a timeout.
   */
  public SortedMap<NodeId, Outcome<NodeStatus>> status() throws IOException {
    Region any = directory.regions().firstKey();
    try (IsochroneClient client =
        IsochroneClient.connect(clientConfig(any).withTimeout(ATTEMPT_MAX))) {
      return client.status();
    } catch (RefusedException e) {
      throw new IOException(e.refusal().message(), e);
    }
  }

  /** Kills all running nodes. */
  @Override
  public void close() {
    endAll();
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, so the hook has run or is running.
    }
  }

  private void end(Collection<NodeId> ids, boolean isClean)
      throws IOException, InterruptedException {
    // No limit, because a node may write a recording of its JVM before it ends.
    ServerProcess.end(
        ids.stream().map(id -> running(id).toHandle()).toList(), isClean, Long.MAX_VALUE);
    running.keySet().removeAll(List.copyOf(ids));
  }

  private synchronized void endAll() {
    running.values().forEach(Process::destroyForcibly);
    running.values().forEach(process -> process.onExit().join());
    running.clear();
  }

  private void launch(NodeId id) throws IOException {
    Region region = regionOf(id).region();
    Endpoint client = clientEndpoint(id);
    NodeFile.Http http = new NodeFile.Http(new Address(client.host(), client.port() + 3));
    NodeFile.Sql sql = NodeFile.Sql.beside(new Address(client.host(), client.port()));
    NodeFile settings =
        NodeFile.fixed(id, region, "data", "../cluster.yaml", commandLine.engine(), http, sql);
    Path file = Files.createDirectories(process(id).dir()).resolve("node.yaml");
    String keys = keysName(region);
    YamlFile.write(
        file,
        Files.exists(dir.resolve(keys))
            ? settings.with(new EncryptionPart(null, null, "../" + keys, null))
            : settings);
    List<String> arguments = List.of("node", "--config", file.toString(), "--exit-on-stdin-close");
    running.put(id, process(id).launchChild(commandLine.command(id.name(), arguments)));
  }

  private void awaitServing(NodeId id, TimeLimit deadline)
      throws IOException, InterruptedException {
    Process child = running(id);
    Path log = process(id).log();
    while (!isServing(id)) {
      if (child.waitFor(LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS)) {
        throw new IOException(
            id + " ended with exit code " + child.exitValue() + "; its log is " + log);
      }
      if (deadline.isExpired()) {
        throw new IOException(id + " does not respond; its log is " + log);
      }
    }
  }

  private boolean isServing(NodeId id) {
    ClientConfig config = ClientConfig.forEndpoints(clientEndpoint(id).address());
    try (IsochroneClient client = IsochroneClient.connect(config.withTimeout(ATTEMPT_MAX))) {
      return client.directory().version() > 0;
    } catch (RefusedException e) {
      return false;
    }
  }

  private ServerProcess process(NodeId id) {
    return new ServerProcess(id.name(), dir.resolve(id.name()));
  }

  private Process running(NodeId id) {
    Process process = running.get(id);
    if (process == null) {
      throw new IllegalStateException(id + " is not running");
    }
    return process;
  }

  private Endpoint clientEndpoint(NodeId id) {
    return Objects.requireNonNull(regionOf(id).nodes().get(id)).client();
  }

  private RegionEntry regionOf(NodeId id) {
    return directory.regions().values().stream()
        .filter(region -> region.nodes().containsKey(id))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("no node " + id));
  }
}
