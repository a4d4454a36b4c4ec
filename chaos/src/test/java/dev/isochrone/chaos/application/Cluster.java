package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.cli.Main;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.PartitionSplit;
import dev.isochrone.wire.failover.Standbys;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.sql.grpc.NodeSql;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.awaitility.core.ConditionFactory;

/** Regions in this process, each with a controller and one node. Thread-safe. */
final class Cluster implements AutoCloseable {
  static final Region EU = new Region("eu-west");
  static final Region US = new Region("us-east");
  private static final Duration DEADLINE = Duration.ofSeconds(90);

  private final InProcessCluster servers;
  private final Overrides overrides = new Overrides();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  private static final class Overrides implements InProcessCluster.NodeOverrides {
    final AtomicLong skippedMillis = new AtomicLong();

    UnaryOperator<ZoneNodeConfig> settings = UnaryOperator.identity();
    volatile BiFunction<NodeId, Directory, Directory> view = (node, directory) -> directory;
    final CommitTrap.Registry traps = new CommitTrap.Registry();

    @Override
    public ControllerLink controllers(ControllerLink link) {
      return traps.around(link);
    }

    @Override
    public ZoneNodeConfig settings(ZoneNodeConfig node) {
      return settings.apply(node);
    }

    @Override
    public Directory directory(NodeId node, Directory directory) {
      return view.apply(node, directory);
    }

    @Override
    public PhysicalClock wallClock(NodeId node, PhysicalClock defaultClock) {
      return () -> defaultClock.millis() + skippedMillis.get();
    }

    @Override
    public Ticker ticker() {
      return () -> {
        traps.onTicker();
        return Ticker.system().nanos() + skippedMillis.get() * 1_000_000;
      };
    }
  }

  /** What a command has printed on both streams, and its exit code. */
  record Result(int exit, String output) {
    boolean isDone() {
      return exit == 0;
    }

    void requireRefused(String reason) {
      assertThat(exit)
          .as("the exit code of a command that must be refused: %s", output)
          .isEqualTo(ExitCode.INPUT.number());
      assertThat(output).contains(reason);
    }

    void requireDone() {
      assertThat(exit).as("%s", output).isZero();
    }
  }

  Cluster(Path dir, Set<Region> regions) throws IOException, InterruptedException {
    this(dir, regions, 3);
  }

  Cluster(Path dir, Set<Region> regions, int partitions) throws IOException, InterruptedException {
    this(dir, regions, partitions, UnaryOperator.identity());
  }

  Cluster(Path dir, Set<Region> regions, int partitions, UnaryOperator<ZoneNodeConfig> settings)
      throws IOException, InterruptedException {
    this(
        dir,
        new TreeMap<>(Maps.toMap(regions, any -> List.of(new Zone("a")))),
        partitions,
        settings);
  }

  /** With a node in each of these zones. Methods that name only a region use its first node. */
  Cluster(
      Path dir,
      SortedMap<Region, List<Zone>> zones,
      int partitions,
      UnaryOperator<ZoneNodeConfig> settings)
      throws IOException, InterruptedException {
    overrides.settings = settings;
    servers =
        ClusterBuilder.in(dir)
            .regions(zones)
            .partitions(partitions)
            .overrides(overrides)
            .start((id, failure) -> failures.add(failure));
  }

  static ConditionFactory patiently() {
    return await()
        .atMost(DEADLINE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .pollInSameThread()
        .dontCatchUncaughtExceptions();
  }

  /** For conditions that hold within milliseconds. */
  static ConditionFactory eagerly() {
    return patiently().pollInterval((count, last) -> Duration.ofMillis(Math.min(count, 20)));
  }

  /** A moment after all acknowledged writes, and before all later ones. */
  static HlcTimestamp now() {
    long millis = PhysicalClock.system().millis();
    patiently()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> PhysicalClock.system().millis() > millis);
    return HlcTimestamp.endOf(millis);
  }

  /** The same after a {@link #pause}. */
  HlcTimestamp present() {
    return HlcTimestamp.endOf(now().millis() + overrides.skippedMillis.get());
  }

  Sql connectSql(Region region) throws SQLException {
    Sql sql = Sql.connect(servers.sqlAddress(node(region).id()), "user=postgres");
    sql.run("SET TIME ZONE 'UTC'");
    return sql;
  }

  /** Starts statements, and returns once they wait for another session. */
  CompletableFuture<String> startBlocked(Sql sql, String statements) throws SQLException {

    String blockers =
        "SELECT unnest(pg_blocking_pids(%s))".formatted(sql.rows("SELECT pg_backend_pid()").get(0));
    CompletableFuture<String> state = sql.start(statements);
    try (Sql watcher = connectSql(EU)) {
      patiently()
          .pollInterval(Duration.ofMillis(20))
          .until(() -> state.isDone() || !watcher.rows(blockers).isEmpty());
    }
    assertThat(state).isNotDone();
    return state;
  }

  IsochroneClient connect(Region region) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(node(region).client().address()).withTimeout(DEADLINE));
  }

  /** Names the nodes of all regions. */
  ClientConfig clientConfig() {
    return ClientConfig.forEndpoints(
        servers.directory().regions().keySet().stream()
            .map(region -> node(region).client().address())
            .toArray(String[]::new));
  }

  /** The present and next standbys, as the region's node knows them. */
  List<Region> standbysOf(Region region) throws RefusedException {
    try (IsochroneClient client = connect(region)) {
      return new Standbys(client.directory()).of(region).stream().map(RegionEntry::region).toList();
    }
  }

  /** Splits a partition, which gives the region a further log. */
  void split(Region region) throws RefusedException {
    try (IsochroneClient client = connect(region)) {
      // The controller may not have a connection to a node that has just started.
      PartitionSplit split =
          patiently()
              .ignoreExceptionsMatching(e ->
                  e instanceof RefusedException refused
                      && refused.refusal().code() == RefusalCode.NOT_READY)
              .until(() -> client.partitions().split(region, 1), any -> true);
      patiently().until(() -> client.partitions().hasEnded(region, split));
    }
  }

  /** Runs a command of {@code isochrone}, and repeats it while it is refused for now. */
  Result run(Region region, String command, Consumer<Result> onAttempt) {
    String[] words = (command + " --endpoints " + node(region).client().address()).split(" ", -1);
    return patiently()
        .alias(command)
        .until(
            () -> {
              StringWriter output = new StringWriter();
              PrintWriter writer = new PrintWriter(output, /* autoFlush= */ true);
              Result result = new Result(Main.run(writer, writer, words), output.toString());
              onAttempt.accept(result);
              return result;
            },
            result -> result.exit() != ExitCode.LATER.number());
  }

  /**
   * Stops a region's node as a crash would. Its controller goes on, so the directory keeps its
   * majority.
   */
  void kill(Region region) {
    servers.kill(node(region).id());
  }

  /** Moves the clocks of all nodes, as if they had paused. */
  void pause(Duration time) {
    overrides.skippedMillis.addAndGet(time.toMillis());
  }

  /** Sets a trap for the next staged commit of a connection. */
  CommitTrap trap(Sql sql, CommitTrap.Point point) throws SQLException {
    return new CommitTrap(overrides.traps, sql, point);
  }

  /** Changes the directories that a region's node receives from now on. */
  void distort(Region region, UnaryOperator<Directory> change) {
    NodeId id = node(region).id();
    overrides.view = (node, directory) -> node.equals(id) ? change.apply(directory) : directory;
  }

  void stop(Region region) {
    servers.stop(node(region).id());
  }

  void restart(Region region) throws IOException {
    servers.start(node(region).id());
    patiently().until(servers::hasLeaders);
  }

  /** Restarts a region that has failed over, and returns its rows to it. */
  void failBack(Region region, Region heir) throws IOException, RefusedException {
    restart(region);
    failBackRunning(region, heir);
  }

  /** The same for a region that runs again already. */
  void failBackRunning(Region region, Region heir) throws RefusedException {
    try (IsochroneClient client = connect(heir)) {
      patiently()
          .until(() -> client.refreshDirectory().overrides().versions().failovers().isEmpty());
    }
    run(heir, "region failback " + region, any -> {}).requireDone();
  }

  /** How many tombstones the readers of a region could not skip. */
  long tombstonesRead(Region region) {
    ZoneNode node = servers.node(node(region).id()).orElseThrow();
    return node.status().replicas().stream()
        .flatMap(replica -> node.replica(replica.partition()).stream())
        .mapToLong(replica -> replica.store().deadRanges().tombstonesRead())
        .sum();
  }

  void beforeControllers(Consumer<Object> onRequest) {
    overrides.traps.beforeRequest = onRequest;
  }

  /** A counter or gauge of the metrics, over all running nodes. */
  long sum(String meter) {
    return servers().nodes().stream()
        .flatMap(id -> servers().node(id).stream())
        .map(node -> node.metrics().registry())
        .mapToLong(
            meters -> (long) meters.get(meter).meter().measure().iterator().next().getValue())
        .sum();
  }

  InProcessCluster servers() {
    return servers;
  }

  /** Waits until a region's replicas have filled the indexes of their multi-master tables. */
  void awaitIndexes(Region region) {
    ZoneNode node = servers.node(node(region).id()).orElseThrow();
    eagerly().until(() -> NodeSql.of(node.frontEnd()).unfilledIndexes() == 0);
  }

  NodeEntry node(Region region) {
    return servers.directory().region(region).orElseThrow().nodes().values().iterator().next();
  }

  @Override
  public void close() {
    List<Throwable> whileServing = List.copyOf(failures);
    servers.close();
    assertThat(whileServing).isEmpty();
  }
}
