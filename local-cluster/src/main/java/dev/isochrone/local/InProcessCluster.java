package dev.isochrone.local;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.zone.boot.ClusterMembership;
import dev.isochrone.zone.boot.NodeContext;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.config.NodeFile;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.sql.grpc.NodeSql;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs zone nodes in this JVM, with controllers or with a fixed directory. Servers can be started
 * and stopped one by one or by region. Thread-safe; {@link #close} waits for a start.
 */
public final class InProcessCluster implements AutoCloseable {
  private static final int CLUSTER_ID_BYTES = 16;
  private static final String ID_FILE = "cluster.id";
  private static final long LOOK_AGAIN_MILLIS = 10;

  /**
   * All nodes share one cache. RAM disks are allowed, because temporary directories are often in
   * memory.
   */
  private static final ZoneNodeConfig.EngineConfig ENGINE =
      new ZoneNodeConfig.EngineConfig(128L << 20, /* allowRamDisk= */ true, /* converts= */ false);

  /** Slow requests are not logged, because all nodes share the console of this process. */
  private static final ZoneNodeConfig.Observability OBSERVABILITY =
      new ZoneNodeConfig.Observability(
          Duration.ZERO,
          ZoneNodeConfig.Observability.DEFAULT.compareEvery(),
          ZoneNodeConfig.Observability.DEFAULT.process());

  private final InProcessClusterConfig config;
  private final Directory directory;
  private final Optional<InProcessControllers> controllers;
  private final Optional<LocalCertificates> certificates;
  private final NodeOverrides overrides;
  private final BiConsumer<NodeId, Throwable> onFailure;
  private final Map<NodeId, ZoneNode> running = new ConcurrentHashMap<>();
  private final Map<NodeId, Attachment.Attached> attached = new ConcurrentHashMap<>();
  private volatile Attachment attachment = node -> () -> {};
  private final Map<NodeId, ClusterMembership> memberships = new ConcurrentHashMap<>();

  private InProcessCluster(
      InProcessClusterConfig config,
      boolean hasControllers,
      NodeOverrides overrides,
      BiConsumer<NodeId, Throwable> onFailure)
      throws IOException {
    this.config = config;
    this.directory = hasControllers ? plan(config) : directory(config);
    this.controllers =
        hasControllers
            ? Optional.of(new InProcessControllers(config, directory, onFailure))
            : Optional.empty();
    this.certificates = config.tls() ? Optional.of(createCertificates()) : Optional.empty();
    this.overrides = overrides;
    this.onFailure = onFailure;
  }

  /** Directory and configuration of one node, where it differs from the others. */
  @FunctionalInterface
  public interface NodeOverrides {
    /** No differences. */
    NodeOverrides NONE = (node, directory) -> directory;

    /** Changes only the settings of nodes. */
    static NodeOverrides ofSettings(UnaryOperator<ZoneNodeConfig> change) {
      return new NodeOverrides() {
        @Override
        public Directory directory(NodeId node, Directory directory) {
          return directory;
        }

        @Override
        public ZoneNodeConfig settings(ZoneNodeConfig defaults) {
          return change.apply(defaults);
        }
      };
    }

    /** Returns the directory for this node. The node's own address in it must not change. */
    Directory directory(NodeId node, Directory directory);

    /** Returns the node's settings; by default {@code defaults}. */
    default ZoneNodeConfig settings(ZoneNodeConfig defaults) {
      return defaults;
    }

    /** Returns the node's wall clock; by default that of the cluster. */
    default PhysicalClock wallClock(NodeId node, PhysicalClock defaultClock) {
      return defaultClock;
    }

    /** Returns the link on which a node calls the controllers. */
    default ControllerLink controllers(ControllerLink defaultLink) {
      return defaultLink;
    }

    /** Returns the clock of all nodes' timeouts. */
    default Ticker ticker() {
      return Ticker.system();
    }
  }

  /** What runs beside each node, such as its HTTP port. */
  @FunctionalInterface
  public interface Attachment {
    Attached start(ZoneNode node) throws IOException;

    /** A running attachment. It is closed before its node stops. */
    @FunctionalInterface
    interface Attached {
      void close();
    }
  }

  /**
   * Starts the attachment of each running node, and of each node that starts later. Call it once.
   */
  public synchronized void attach(Attachment toEach) throws IOException {
    attachment = toEach;
    for (Map.Entry<NodeId, ZoneNode> node : running.entrySet()) {
      attached.put(node.getKey(), toEach.start(node.getValue()));
    }
  }

  /** Returns whether a cluster with a fixed directory has stored its data in this directory. */
  public static boolean isIn(Path dir) {
    return Files.exists(dir.resolve(ID_FILE));
  }

  /** Returns the directory of a cluster with this configuration. */
  public static Directory directory(InProcessClusterConfig config) throws IOException {
    return StaticDirectoryBuilder.of(config, clusterId(config.dir()));
  }

  /**
   * Starts all nodes with a fixed directory. Such a cluster stays at an old format level.
   *
   * @param onFailure called when a node's replica has stopped after an unrecoverable error; on any
   *     thread
   * @throws IOException a port is taken or the disk can't be written; all started nodes are stopped
   *     again
   */
  public static InProcessCluster startWithoutControllers(
      InProcessClusterConfig config,
      NodeOverrides overrides,
      BiConsumer<NodeId, Throwable> onFailure)
      throws IOException {
    InProcessCluster cluster =
        new InProcessCluster(config, /* hasControllers= */ false, overrides, onFailure);
    try {
      for (NodeId node : cluster.nodes()) {
        cluster.start(node);
      }
      return cluster;
    } catch (IOException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /**
   * Creates a cluster with a controller in each region, so that its directory can change. No server
   * runs before {@link #start(Collection)}, and callers create the tables.
   */
  public static InProcessCluster withControllers(
      InProcessClusterConfig config,
      NodeOverrides overrides,
      BiConsumer<NodeId, Throwable> onFailure)
      throws IOException {
    return new InProcessCluster(config, /* hasControllers= */ true, overrides, onFailure);
  }

  /**
   * Returns a placeholder directory for a cluster with controllers, which create the real one. It
   * has the addresses of the nodes; all else in it is made up.
   */
  public static Directory plan(InProcessClusterConfig config) {
    return StaticDirectoryBuilder.of(config, new ClusterId("0".repeat(32)));
  }

  /**
   * Returns the number of servers in a cluster that has a controller in each region, for {@link
   * FreePorts#baseFor}.
   */
  public static int serverCount(SortedMap<Region, List<Zone>> regions) {
    return regions.values().stream().mapToInt(zones -> zones.size() + 1).sum();
  }

  /** Returns the fixed directory; with controllers, the {@link #plan}. */
  public Directory directory() {
    return directory;
  }

  /** Returns all nodes, running or not, in ascending order. */
  public List<NodeId> nodes() {
    return directory.regions().keySet().stream()
        .flatMap(region -> nodesOf(region).stream())
        .toList();
  }

  /** Returns the address of a node for PostgreSQL's clients. */
  public Address sqlAddress(NodeId id) {
    Endpoint client = entryOf(id).client();
    return NodeFile.Sql.beside(new Address(client.host(), client.port())).listen();
  }

  /** Returns a client configuration with all nodes. */
  public ClientConfig clientConfig() {
    ClientConfig plain =
        ClientConfig.forEndpoints(
            nodes().stream().map(id -> entryOf(id).client().address()).toArray(String[]::new));
    return certificates.map(LocalCertificates::ofClient).map(plain::withTls).orElse(plain);
  }

  /** Returns the certificates; empty if the cluster does not use TLS. */
  public Optional<LocalCertificates> certificates() {
    return certificates;
  }

  /** Returns a node; empty if it is not running. */
  public Optional<ZoneNode> node(NodeId id) {
    return Optional.ofNullable(running.get(id));
  }

  /**
   * Starts the controllers and nodes of these regions. The first start must name all regions.
   *
   * @throws IOException a port is taken or the disk can't be written; the cluster must be closed
   */
  public synchronized void start(Collection<Region> regions)
      throws IOException, InterruptedException {

    inParallel(regions.stream().<Task>map(region -> () -> startController(region)).toList());
    NodeId first = InProcessControllers.controllerOf(directory.regions().firstKey());
    try {
      // The cluster is created only after all controllers have started, because a channel that
      // finds no server waits a second before it connects again.
      controllers.orElseThrow().createCluster(tlsOf(first));
    } catch (RefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
    startNodes(regions);
  }

  /** Starts a stopped region of an existing cluster, without waiting for the other regions. */
  public synchronized void restart(Region region) throws IOException, InterruptedException {
    startController(region);
    startNodes(List.of(region));
  }

  /** Starts a node that is not running, with its existing data. */
  public synchronized void start(NodeId id) throws IOException {
    if (running.containsKey(id)) {
      throw new IllegalStateException(id + " is running");
    }
    end(id, ZoneNode::close); // A start that failed leaves its membership.
    try {
      startNode(id);
    } catch (RefusedException e) {
      throw new IOException(e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while " + id + " started");
    }
  }

  private void startController(Region region) throws IOException {
    controllers.orElseThrow().start(region, tlsOf(InProcessControllers.controllerOf(region)));
  }

  private void startNodes(Collection<Region> regions) throws IOException, InterruptedException {
    inParallel(
        regions.stream()
            .flatMap(region -> nodesOf(region).stream())
            .<Task>map(id -> () -> startNode(id))
            .toList());
  }

  private void startNode(NodeId id) throws IOException, InterruptedException, RefusedException {
    Region region = regionOf(id);
    ZoneNodeConfig node =
        overrides.settings(
            ZoneNodeConfig.of(id, region, config.dir().resolve(id.name()))
                .with(draft -> {
                  draft.engine = ENGINE;
                  draft.observability = OBSERVABILITY;
                  draft.tls = tlsOf(id);
                  draft.sql = Optional.of(sqlAddress(id));
                }));
    ZoneNode.Clocks clocks =
        new ZoneNode.Clocks(overrides.wallClock(id, PhysicalClock.system()), overrides.ticker());
    Consumer<Throwable> onFault = fault -> onFailure.accept(id, fault);
    ZoneNode started =
        controllers.isEmpty()
            ? ZoneNode.start(
                node, overrides.directory(id, directory), clocks, NodeSql::new, onFault)
            : ZoneNode.start(node, join(id, node, onFault), clocks, NodeSql::new, onFault);
    running.put(id, started);
    attached.put(id, attachment.start(started));
  }

  /** Registers a node with its controller, and waits for the directory. */
  private NodeContext join(NodeId id, ZoneNodeConfig node, Consumer<Throwable> onFault)
      throws IOException, InterruptedException, RefusedException {
    Region region = regionOf(id);
    NodeEntry self = entryOf(id);
    DataDirectory data = DataDirectory.open(node.dataDir(), id, region);
    ClusterMembership membership =
        ClusterMembership.open(
            data,
            new ClusterMembership.Self(region, self, Credentials.openIfAny(node.tls())),
            controllers.orElseThrow().addresses(List.of(region)),
            Ticker.system(),
            onFault);
    memberships.put(id, membership);
    data.bind(membership.awaitDirectory().cluster().id());
    return new NodeContext(
        data, self, new NodeView(id, membership), overrides.controllers(membership.controllers()));
  }

  /** Applies the overrides once to each directory that a node receives. */
  private final class NodeView implements Supplier<Directory> {
    private record Seen(Directory received, Directory changed) {}

    private final NodeId node;
    private final ClusterMembership membership;
    private volatile @Nullable Seen seen;

    NodeView(NodeId node, ClusterMembership membership) {
      this.node = node;
      this.membership = membership;
    }

    @Override
    // Comparing the contents would cost more than it saves.
    @SuppressWarnings("ReferenceEquality")
    public Directory get() {
      Directory received = membership.directory();
      Seen last = seen;
      if (last == null || last.received() != received) {
        last = new Seen(received, overrides.directory(node, received));
        seen = last;
      }
      return last.changed();
    }
  }

  private LocalCertificates createCertificates() throws IOException {
    List<LocalCertificates.Holder> holders = new ArrayList<>();
    for (Region region : directory.regions().keySet()) {
      List<NodeId> servers = new ArrayList<>(nodesOf(region));
      if (controllers.isPresent()) {
        servers.add(InProcessControllers.controllerOf(region));
      }
      for (NodeId server : servers) {
        holders.add(
            new LocalCertificates.Holder(
                server.name(), region, List.of(StaticDirectoryBuilder.LOOPBACK)));
      }
    }
    return LocalCertificates.in(config.dir(), config.name(), holders, PhysicalClock.system());
  }

  private Optional<TlsConfig> tlsOf(NodeId server) {
    return certificates.map(files -> files.ofServer(server.name()));
  }

  /** Returns whether every partition of every region has a running leader that accepts writes. */
  public boolean hasLeaders() {
    return directory.regions().values().stream().allMatch(this::hasLeaders);
  }

  /** Waits until the cluster {@link #hasLeaders()}. */
  public void awaitLeaders(Duration timeout) throws IOException, InterruptedException {
    TimeLimit deadline = TimeLimit.in(timeout, Ticker.system());
    while (!hasLeaders()) {
      if (deadline.isExpired()) {
        throw new IOException("a partition has no leader after " + timeout.toSeconds() + " s");
      }
      var _ = new CountDownLatch(1).await(LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private boolean hasLeaders(RegionEntry region) {
    return region.layout().partitions().stream()
        .allMatch(partition ->
            region.nodes().keySet().stream()
                .flatMap(id -> node(id).stream())
                .anyMatch(node -> node.canServeWrites(partition.id())));
  }

  /** Stops a node as a crash would: it neither flushes data nor notifies others. */
  public void kill(NodeId id) {
    kill(List.of(id));
  }

  /** Stops nodes as a crash would, in parallel. */
  public synchronized void kill(Collection<NodeId> ids) {
    ids.forEach(this::requireRunning);
    endAll(ids, List.of(), ZoneNode::kill);
  }

  /** Stops the nodes of a region as a crash would, and its controller. */
  public synchronized void kill(Region region) {
    endAll(nodesOf(region), List.of(region), ZoneNode::kill);
  }

  /** Shuts a node down cleanly. */
  public synchronized void stop(NodeId id) {
    requireRunning(id);
    end(id, ZoneNode::close);
  }

  /** Stops the controller of a region. */
  public synchronized void stopController(Region region) {
    controllers.orElseThrow().stop(region);
  }

  @Override
  public synchronized void close() {
    endAll(nodes(), directory.regions().keySet(), ZoneNode::close);
  }

  private void requireRunning(NodeId id) {
    if (!running.containsKey(id)) {
      throw new IllegalStateException(id + " is not running");
    }
  }

  private void end(NodeId id, Consumer<ZoneNode> end) {
    Optional.ofNullable(attached.remove(id)).ifPresent(Attachment.Attached::close);
    Optional.ofNullable(memberships.remove(id)).ifPresent(ClusterMembership::close);
    Optional.ofNullable(running.remove(id)).ifPresent(end);
  }

  /** Stops nodes and controllers in parallel, because each takes seconds, mostly of waiting. */
  private void endAll(
      Collection<NodeId> nodes, Collection<Region> regions, Consumer<ZoneNode> end) {
    Map<NodeId, Runnable> stops = new TreeMap<>();
    nodes.forEach(id -> stops.put(id, () -> end(id, end)));
    controllers.ifPresent(all ->
        regions.forEach(region ->
            stops.put(InProcessControllers.controllerOf(region), () -> all.stop(region))));
    List<Thread> ending = new ArrayList<>();
    stops.forEach((id, stop) -> {
      Thread thread = new Thread(stop, "end-" + id);
      thread.setUncaughtExceptionHandler((ended, fault) -> onFailure.accept(id, fault));
      thread.start();
      ending.add(thread);
    });
    try {
      for (Thread thread : ending) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The servers still stop, in the background.
    }
  }

  private interface Task {
    void run() throws IOException, InterruptedException, RefusedException;
  }

  /**
   * Runs the tasks at once, and waits for all. New servers wait for each other, so the first
   * failure interrupts the other tasks.
   */
  private static void inParallel(List<Task> tasks) throws IOException, InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
    try {
      CompletionService<Task> ended = new ExecutorCompletionService<>(threads);
      for (Task task : tasks) {
        var _ =
            ended.submit(() -> {
              task.run();
              return task;
            });
      }
      for (int i = 0; i < tasks.size(); i++) {
        var _ = ended.take().get();
      }
    } catch (ExecutionException e) {
      throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    } finally {
      threads.shutdownNow();
    }
  }

  private Collection<NodeId> nodesOf(Region region) {
    return directory.region(region).orElseThrow().nodes().keySet();
  }

  private NodeEntry entryOf(NodeId id) {
    return Objects.requireNonNull(directory.region(regionOf(id)).orElseThrow().nodes().get(id));
  }

  private Region regionOf(NodeId id) {
    return directory.regions().values().stream()
        .filter(region -> region.nodes().containsKey(id))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("no node " + id))
        .region();
  }

  /**
   * Returns the cluster's id, which is generated at the first start and stored in {@code
   * cluster.id}.
   */
  private static ClusterId clusterId(Path dir) throws IOException {
    Path file = Files.createDirectories(dir).resolve(ID_FILE);
    if (!Files.exists(file)) {
      byte[] id = new byte[CLUSTER_ID_BYTES];
      new SecureRandom().nextBytes(id);
      Files.writeString(file, HexFormat.of().formatHex(id), StandardCharsets.UTF_8);
    }
    return new ClusterId(Files.readString(file, StandardCharsets.UTF_8).strip());
  }
}
