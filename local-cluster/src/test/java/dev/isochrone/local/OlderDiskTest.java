package dev.isochrone.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.RegionController;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.grpc.ClusterInitializer;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.region.load.ScaleConfig;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.boot.ClusterMembership;
import dev.isochrone.zone.boot.NodeContext;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.boot.grpc.NodeRegistrar;
import dev.isochrone.zone.config.NodeFile;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.sql.grpc.NodeSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes and a controller. One node gets an older copy of its disk. */
@Tag("full")
class OlderDiskTest {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final Region EU = new Region("eu-west");
  private static final List<String> ZONES = List.of("a", "b", "c");

  @TempDir private Path dir;
  private final Channels channels =
      Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty());
  private final Map<String, RunningNode> running = new ConcurrentHashMap<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private int basePort;
  private RegionController controller;

  private record RunningNode(ZoneNode node, NodeContext context, ClusterMembership membership) {
    void close() {
      node.close();
      membership.close();
    }

    LogPosition lastApplied() {
      return node.replica(0).orElseThrow().metadata().applied();
    }
  }

  @BeforeEach
  void startController() throws Exception {
    basePort = FreePorts.baseFor(ZONES.size() + 1);
    Path file = dir.resolve("world.yaml");
    Files.writeString(
        file,
        """
        cluster: test
        regions:
          eu-west:
            partitions: 1
            replicas: 3
            nodes: 3
            coordinates: {latitude: 53.35, longitude: -6.26}
            controllers:
              ctl: {internal: 127.0.0.1:%s, raft: 127.0.0.1:%s}
        """
            .formatted(port(3, 0), port(3, 1)));
    FoundingFile founding = FoundingFile.read(file);
    controller =
        RegionController.start(
            new RegionControllerConfig(
                new NodeId("ctl"),
                dir.resolve("ctl"),
                founding.cluster(),
                founding.controllerEntries(),
                new GroupConfig(
                    Duration.ofMillis(400),
                    Duration.ofMillis(800),
                    Duration.ofSeconds(2),
                    1 << 20,
                    /* keptEntriesMax= */ Long.MAX_VALUE),
                Duration.ofMillis(50),
                RegionControllerConfig.REPLACE_AFTER,
                BalanceConfig.DEFAULT,
                ScaleConfig.DEFAULT,
                RegionControllerConfig.ListenAddresses.of(
                    new NodeId("ctl"), founding.controllerEntries()),
                Optional.empty()),
            Ticker.system(),
            failures::add);
    await()
        .atMost(DEADLINE)
        .until(() ->
            new ClusterInitializer(controllers())
                    .createCluster(founding.cluster(), founding.specs())
                    .get()
                instanceof Outcome.Done<?>);
  }

  @AfterEach
  void close() {
    running.values().forEach(RunningNode::close);
    controller.close();
    channels.close();
  }

  @Test
  void start_olderCopyOfDisk_isRefusedAndNoWriteIsLost() throws Exception {
    List<CompletableFuture<Void>> started = ZONES.stream().map(zone -> start(zone, zone)).toList();
    for (CompletableFuture<Void> node : started) {
      node.get();
    }
    try (IsochroneClient client = connect()) {
      client.schema().createTable(table());
      assertThat(
              client
                  .schema()
                  .awaitPropagation(known -> known.table(TableName.parse("t")).isPresent()))
          .as("nodes without the table")
          .isEmpty();
      client.table("t").put("k", document("old"));
      stop("c");
      copy(dir.resolve("c"), dir.resolve("c-copy"));
      start("c", "c").get();
      stop("b");
      client.table("t").put("k", document("acknowledged"));
    }
    awaitRecorded("a", "c");
    stop("a");
    stop("c");

    // Without the refusal, b and c would now elect a leader that lacks the acknowledged write.
    start("b", "b").get();
    for (int start = 0; start < 2; start++) {
      assertThatThrownBy(() -> start("c", "c-copy").get())
          .cause()
          .isInstanceOfSatisfying(
              RefusedException.class,
              refused ->
                  assertThat(refused.refusal().message())
                      .contains("eu-west-c is an older copy", "start it with the old one"));
    }

    start("c", "c").get();
    try (IsochroneClient client = connect()) {
      assertThat(client.table("t").get("k").documents()).containsExactly(document("acknowledged"));
    }
    assertThat(failures).isEmpty();
  }

  /** Waits until c has the last entry of a, and the controller knows that. */
  private void awaitRecorded(String a, String c) {
    RunningNode node = Objects.requireNonNull(running.get(c));
    LogPosition last = Objects.requireNonNull(running.get(a)).lastApplied();
    SortedMap<Integer, LogPosition> lacking =
        new TreeMap<>(Map.of(0, new LogPosition(last.term(), last.index() - 1)));
    NodeRegistrar.Report older =
        new NodeRegistrar.Report(
                EU,
                node.context().self(),
                node.context().data().instanceId(),
                node.context().data().cluster())
            .with(Optional.of(lacking));
    await()
        .atMost(DEADLINE)
        .until(() -> {
          node.context()
              .controllers()
              .report(
                  new ControllerLink.Report(
                      new TreeMap<>(Map.of(0, node.lastApplied())), Set.of(), /* logsMax= */ 0));
          return new NodeRegistrar(controllers()).register(older).get()
                  instanceof Outcome.Refused<?> refused
              && refused.refusal().code() == RefusalCode.WRONG_CLUSTER;
        });
  }

  /** Starts a node as {@code isochrone node} does. */
  private CompletableFuture<Void> start(String zone, String disk) {
    CompletableFuture<Void> started = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> {
          try {
            running.put(zone, open(zone, disk));
            started.complete(null);
          } catch (IOException | InterruptedException | RefusedException e) {
            started.completeExceptionally(e);
          }
        });
    thread.setDaemon(true);
    thread.start();
    return started;
  }

  private RunningNode open(String zone, String disk)
      throws IOException, InterruptedException, RefusedException {
    NodeFile.Settings settings = settings(zone, disk);
    NodeFile.DirectoryMode.FromControllers mode =
        (NodeFile.DirectoryMode.FromControllers) settings.directoryMode();
    DataDirectory data =
        DataDirectory.open(settings.config().dataDir(), settings.config().node(), EU);
    ClusterMembership membership =
        ClusterMembership.open(
            data,
            new ClusterMembership.Self(EU, mode.self(), Optional.empty()),
            mode.controllers(),
            Ticker.system(),
            failures::add);
    try {
      data.bind(membership.awaitDirectory().cluster().id());
    } catch (RefusedException e) {
      membership.close();
      throw e;
    }
    NodeContext context =
        new NodeContext(data, mode.self(), membership::directory, membership.controllers());
    ZoneNode node =
        ZoneNode.start(
            settings.config(),
            context,
            new ZoneNode.Clocks(PhysicalClock.system(), Ticker.system()),
            NodeSql::new,
            failures::add);
    return new RunningNode(node, context, membership);
  }

  private NodeFile.Settings settings(String zone, String disk) throws IOException {
    Path file = dir.resolve(zone + ".yaml");
    int server = ZONES.indexOf(zone);
    Files.writeString(
        file,
        """
        node: eu-west-%s
        region: eu-west
        data-dir: %s
        engine: {allow-ram-disk: true}
        join:
          controllers: [127.0.0.1:%s]
          zone: %s
        listen: {client: 127.0.0.1:%s, internal: 127.0.0.1:%s, raft: 127.0.0.1:%s}
        """
            .formatted(
                zone, disk, port(3, 0), zone, port(server, 0), port(server, 1), port(server, 2)));
    return NodeFile.read(file, EnvironmentOverrides.NONE);
  }

  private void stop(String zone) {
    Optional.ofNullable(running.remove(zone)).orElseThrow().close();
  }

  private int port(int server, int offset) {
    return basePort + InProcessClusterConfig.PORT_STRIDE * server + offset;
  }

  private ControllerClient controllers() {
    return new ControllerClient(channels, List.of(new Address("127.0.0.1", port(3, 0))));
  }

  private IsochroneClient connect() throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(
                ZONES.stream()
                    .map(zone -> "127.0.0.1:" + port(ZONES.indexOf(zone), 0))
                    .toArray(String[]::new))
            .withTimeout(DEADLINE));
  }

  private static Document document(String text) {
    return Document.of(Map.of("v", new Value.Text(text)));
  }

  private static TableSpec table() {
    return new TableSpec(
        1,
        TableName.parse("t"),
        List.of(new KeyColumn("id", KeyType.STRING)),
        1,
        List.of(),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(EU), Partitioning.HASH),
        TableSpec.Versions.FIRST);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
