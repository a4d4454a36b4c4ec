package dev.isochrone.cli.region;

import dev.isochrone.cli.Command;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.FreePorts;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.RegionController;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.region.load.ScaleConfig;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.zone.boot.ClusterMembership;
import dev.isochrone.zone.boot.NodeContext;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.config.NodeFile;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.sql.grpc.NodeSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** A cluster in this process whose regions have one controller and one node with two partitions. */
final class SmallRegions implements AutoCloseable {
  /** A region of this name only votes. */
  static final String WITNESS = "witness";

  private static final int SECOND_NODE_PORTS = 5;
  private static final int TAP_PORT = 3;
  private static final GroupConfig QUICK =
      new GroupConfig(
          Duration.ofMillis(400),
          Duration.ofMillis(800),
          Duration.ofSeconds(2),
          RegionControllerConfig.GROUP.entryBytesMax(),
          /* keptEntriesMax= */ Long.MAX_VALUE);

  final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  /** For the controllers that start from now on. */
  BalanceConfig balance = BalanceConfig.DEFAULT;

  /** The regions whose nodes are reached through a tap. */
  private final Set<String> tapped = new HashSet<>();

  private final Path dir;
  private final List<String> names;
  private final int base;
  private final Map<String, RegionController> controllers = new ConcurrentHashMap<>();
  private final Map<String, ClusterMembership> memberships = new ConcurrentHashMap<>();
  private final Map<String, ZoneNode> nodes = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final AtomicLong skippedMillis = new AtomicLong();
  private final AtomicLong skippedControllerNanos = new AtomicLong();
  private final Ticker ticker = () -> Ticker.system().nanos() + skippedMillis.get() * 1_000_000;

  /** Reserves ports for these regions, and starts nothing. */
  SmallRegions(Path dir, String... names) throws IOException {
    this.dir = dir;
    this.names = List.of(names);
    this.base = FreePorts.baseFor(2 * names.length);
  }

  /** Creates a cluster of these regions, and starts all its servers. */
  void startAll(String... regions) throws IOException {
    String file = describe(List.of(regions), List.of());
    startControllers(regions);
    Outcomes.done(Command.run("init", "-f", file));
    startNodes(Stream.of(regions).filter(region -> !region.equals(WITNESS)).toArray(String[]::new));
  }

  /** Writes the cluster's file, and returns its path. */
  String describe(List<String> first, List<String> later) throws IOException {
    StringBuilder text = new StringBuilder("cluster: test\nregions:\n");
    for (String region : names) {
      if (region.equals(WITNESS)) {
        text.append(
            "  %s: {witness: true, controllers: {%s-ctl: {internal: %s, raft: %s}}}\n"
                .formatted(region, region, address(region, 10), address(region, 11)));
      } else if (first.contains(region) || later.contains(region)) {
        text.append(
            """
              %s:
                partitions: 2
                replicas: 1
                joined-later: %s
                controllers:
                  %s-ctl: {internal: %s, raft: %s}
            """
                .formatted(
                    region,
                    later.contains(region),
                    region,
                    address(region, 10),
                    address(region, 11)));
      }
    }
    return Files.writeString(dir.resolve("world.yaml"), text).toString();
  }

  void startControllers(String... regions) {
    inParallel(
        regions,
        region -> {
          FoundingFile file = FoundingFile.read(dir.resolve("world.yaml"));
          controllers.put(
              region,
              RegionController.start(
                  new RegionControllerConfig(
                      new NodeId(region + "-ctl"),
                      dir.resolve(region + "-ctl"),
                      file.cluster(),
                      file.controllerEntries(),
                      QUICK,
                      Duration.ofMillis(100),
                      RegionControllerConfig.REPLACE_AFTER,
                      balance,
                      ScaleConfig.DEFAULT,
                      RegionControllerConfig.ListenAddresses.of(
                          new NodeId(region + "-ctl"), file.controllerEntries()),
                      Optional.empty()),
                  () -> Ticker.system().nanos() + skippedControllerNanos.get(),
                  failures::add));
        });
  }

  void startNodes(String... regions) {
    inParallel(regions, this::startNode);
  }

  /**
   * Lets other servers reach the region's node through a tap, which the caller closes. Call it
   * before the node starts.
   */
  Tap tap(String region) throws IOException {
    tapped.add(region);
    int ports = base + 20 * names.indexOf(region);
    return new Tap(ports + TAP_PORT, ports + 1);
  }

  /** Adds the node {@code REGION-b} to the zone of the first one, and returns its endpoint. */
  String startSecondNode(String region) throws Exception {
    startNode(region + "-b", region + "-b", region, SECOND_NODE_PORTS);
    return address(region, SECOND_NODE_PORTS);
  }

  private void startNode(String region) throws Exception {
    startNode(region, region + "-a", region, 0);
  }

  /** The key of a region's first node is the region's name. */
  private void startNode(String key, String name, String region, int ports) throws Exception {
    String text =
        """
        node: %s
        region: %s
        data-dir: data-%s
        engine: {allow-ram-disk: true}
        join: {controllers: [%s], zone: a}
        listen: {client: %s, internal: %s, raft: %s}
        sql: {listen: %s}
        """
            .formatted(
                name,
                region,
                key,
                address(region, 10),
                address(region, ports),
                address(region, ports + 1),
                address(region, ports + 2),
                address(region, ports + NodeFile.Sql.PORT_OFFSET));
    text +=
        tapped.contains(key) ? "advertise: {internal: " + address(region, TAP_PORT) + "}\n" : "";
    NodeFile.Settings settings =
        NodeFile.read(
            Files.writeString(dir.resolve(key + ".yaml"), text), EnvironmentOverrides.NONE);
    ZoneNodeConfig config = settings.config();
    var join = (NodeFile.DirectoryMode.FromControllers) settings.directoryMode();
    DataDirectory data = DataDirectory.open(config.dataDir(), config.node(), config.region());
    ClusterMembership membership =
        ClusterMembership.open(
            data,
            new ClusterMembership.Self(config.region(), join.self(), Optional.empty()),
            join.controllers(),
            Ticker.system(),
            failures::add);
    memberships.put(key, membership);
    data.bind(membership.awaitDirectory().cluster().id());
    nodes.put(
        key,
        ZoneNode.start(
            config,
            new NodeContext(
                data,
                join.self(),
                settings.listenAt(),
                membership::directory,
                membership.controllers()),
            new ZoneNode.Clocks(
                () -> PhysicalClock.system().millis() + skippedMillis.get(), ticker),
            NodeSql::new,
            failures::add));
  }

  void stopNode(String region) {
    Optional.ofNullable(nodes.remove(region)).ifPresent(ZoneNode::kill);
    Optional.ofNullable(memberships.remove(region)).ifPresent(ClusterMembership::close);
  }

  /** Shuts nodes down cleanly. */
  void closeNodes(String... regions) {
    inParallel(
        regions, region -> Optional.ofNullable(nodes.remove(region)).ifPresent(ZoneNode::close));
  }

  void stopController(String region) {
    Optional.ofNullable(controllers.remove(region)).ifPresent(RegionController::close);
  }

  void stop(String... regions) {
    inParallel(
        regions,
        region -> {
          stopNode(region);
          stopController(region);
        });
  }

  /** The contents of all files in the directory of a server. */
  List<byte[]> files(String server) throws IOException {
    List<byte[]> contents = new ArrayList<>();
    try (Stream<Path> files = Files.walk(dir.resolve(server))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try {
          contents.add(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
          // The server has just replaced it.
        }
      }
    }
    return contents;
  }

  Path partitionFiles(String region, int partition) {
    return dir.resolve("data-" + region).resolve("partition-" + partition);
  }

  ZoneNode node(String region) {
    return Objects.requireNonNull(nodes.get(region));
  }

  RegionController controller(String region) {
    return Objects.requireNonNull(controllers.get(region));
  }

  /** The directory of the region's node. */
  Directory directory(String region) {
    return Objects.requireNonNull(memberships.get(region)).directory();
  }

  /** The format level that the region's node has learned from its controllers. */
  int formatLevel(String region) {
    return Objects.requireNonNull(memberships.get(region)).controllers().formatLevel();
  }

  /** Moves the timers of the controllers. */
  void skipAtControllers(Duration time) {
    skippedControllerNanos.addAndGet(time.toNanos());
  }

  /** Moves the clocks of the nodes. */
  void skipAtNodes(Duration time) {
    skippedMillis.addAndGet(time.toMillis());
  }

  /** Connects to the first of these regions that serves. */
  Connection connectSql(String... regions) throws SQLException {
    List<String> hosts =
        Stream.of(regions).map(region -> address(region, NodeFile.Sql.PORT_OFFSET)).toList();
    return DriverManager.getConnection(
        "jdbc:postgresql://" + String.join(",", hosts) + "/isochrone?user=test");
  }

  String endpoint(String region) {
    return address(region, 0);
  }

  private String address(String region, int offset) {
    return "127.0.0.1:" + (base + 20 * names.indexOf(region) + offset);
  }

  private interface Step {
    void run(String region) throws Exception;
  }

  /** New servers wait for each other. */
  private void inParallel(String[] regions, Step step) {
    CompletableFuture.allOf(
            Stream.of(regions)
                .map(region ->
                    CompletableFuture.runAsync(
                        () -> {
                          try {
                            step.run(region);
                          } catch (Exception e) {
                            throw new CompletionException(e);
                          }
                        },
                        threads))
                .toArray(CompletableFuture[]::new))
        .orTimeout(2, TimeUnit.MINUTES)
        .join();
  }

  @Override
  public void close() {
    stop(names.toArray(String[]::new));
    List.copyOf(nodes.keySet()).forEach(this::stopNode);
    threads.shutdownNow();
  }
}
