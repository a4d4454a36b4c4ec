package dev.isochrone.zone.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.audit.AuditConfig;
import dev.isochrone.server.encryption.EncryptionConfig;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.RegionKeysFile;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.zone.config.SecurityConfig;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.partition.TwoRegions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes without controllers. */
@Tag("ci")
class FirstStartTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final NodeId A = new NodeId("eu-west-a");
  private static final NodeId B = new NodeId("eu-west-b");
  private static final NodeId C = new NodeId("eu-west-c");

  @TempDir private Path dir;
  private Directory directory;
  private final Map<NodeId, ZoneNode> running = new ConcurrentHashMap<>();
  private final List<FirstStart> checks = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  @BeforeEach
  void createDirectory() throws IOException {
    directory = directory(TestPorts.free(9));
  }

  @AfterEach
  void close() {
    checks.forEach(FirstStart::close);
    running.values().forEach(ZoneNode::close);
  }

  @Test
  void emptyDisk_joinsOnlyAtFirstStart() throws Exception {
    WrappingKeyUri wrapping = WrappingKeys.createFile(dir.resolve("wrapping"));
    RegionKeysFile.create(keysFile(A), TwoRegions.EU, wrapping, KeyServiceConfig.DEFAULT);
    Files.copy(keysFile(A), keysFile(B));
    Files.copy(keysFile(A), keysFile(C));
    CompletableFuture<NodeId> a = start(A, "a");
    CompletableFuture<NodeId> b = start(B, "b");
    await()
        .atMost(DEADLINE)
        .until(() -> noted("a").contains(B.name()) && noted("b").contains(A.name()));
    assertThat(a).isNotDone();
    assertThat(b).isNotDone();

    start(C, "c").get();
    a.get();
    b.get();
    await()
        .atMost(DEADLINE)
        .until(() -> running.values().stream().anyMatch(node -> node.canServeWrites(0)));

    stop(C);
    for (int start = 0; start < 2; start++) {
      assertThatThrownBy(() -> start(C, "c-empty").get())
          .cause()
          .isInstanceOfSatisfying(
              RefusedException.class,
              refused ->
                  assertThat(refused.refusal().message())
                      .contains("node eu-west-c joins no partition", "start it with the old one"));
      assertThat(dir.resolve("c-empty/raft")).doesNotExist();
    }

    stop(A);
    stop(B);
    start(C, "c").get(); // With its own disk it starts alone.
    assertThat(failures).isEmpty();
  }

  /** The released version noted neither its acceptance nor the disks of the others. */
  @Test
  void diskOfOlderRelease_starts_andAcceptsNoEmptyDisk() throws Exception {
    ZoneNodeConfig config = config(A, "a");
    running.put(
        A, ZoneNode.start(config, directory, clocks(), parts -> new NoSql(), failures::add));
    stop(A);
    Path identity = dir.resolve("a/identity.properties");
    Files.write(
        identity,
        Files.readAllLines(identity).stream()
            .filter(line -> !line.startsWith("accepted") && !line.startsWith("has.logs"))
            .toList());

    start(A, "a").get();

    assertThatThrownBy(() -> start(C, "c").get()).hasCauseInstanceOf(RefusedException.class);
    assertThat(dir.resolve("c/raft")).doesNotExist();
  }

  @Test
  void firstStartWithKeys_nodesHaveDifferentOnes_isRefused() throws Exception {
    WrappingKeyUri wrapping = WrappingKeys.createFile(dir.resolve("wrapping"));
    for (NodeId id : List.of(A, B)) {
      RegionKeysFile.create(keysFile(id), TwoRegions.EU, wrapping, KeyServiceConfig.DEFAULT);
      NodeContext.fixed(config(id, id.name()), directory).data().accept(TwoRegions.CLUSTER);
    }

    assertThatThrownBy(() ->
            CompletableFuture.anyOf(start(A, A.name()), start(B, B.name()))
                .get(1, TimeUnit.MINUTES))
        .cause()
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.refusal().message()).contains("don't have the same key"));
    assertThat(dir.resolve(A.name()).resolve("keys-in-use")).doesNotExist();
    assertThat(dir.resolve(B.name()).resolve("keys-in-use")).doesNotExist();
  }

  @Test
  void start_unacceptedDisk_isRejected() throws IOException {
    ZoneNodeConfig config = config(A, "a");
    NodeContext context = NodeContext.fixed(config, directory);

    assertThatThrownBy(
            () -> ZoneNode.start(config, context, clocks(), parts -> new NoSql(), failures::add))
        .isInstanceOf(IllegalStateException.class);
    assertThat(dir.resolve("a/raft")).doesNotExist();
  }

  /** A directory can be older than the node's acceptance. */
  @Test
  void start_nodeThatDirectoryDoesNotList_works() throws IOException {
    ZoneNodeConfig config = config(A, "a");
    NodeContext listed = NodeContext.fixed(config, directory);
    listed.data().accept(TwoRegions.CLUSTER);
    NodeId laterDisk = new NodeId("eu-west-a-disk2");
    NodeContext context =
        new NodeContext(
            listed.data(), listed.self().named(laterDisk), () -> directory, ControllerLink.NONE);

    running.put(
        laterDisk, ZoneNode.start(config, context, clocks(), parts -> new NoSql(), failures::add));

    assertThat(failures).isEmpty();
  }

  private String noted(String disk) throws IOException {
    Path file = dir.resolve(disk).resolve("members.properties");
    return Files.exists(file) ? Files.readString(file) : "";
  }

  /** Starts a node as {@code isochrone node} does. */
  private CompletableFuture<NodeId> start(NodeId id, String disk) {
    CompletableFuture<NodeId> started = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> {
          try {
            ZoneNodeConfig config = config(id, disk);
            NodeContext context = NodeContext.fixed(config, directory);
            FirstStart.await(config, context, Ticker.system(), checks::add);
            running.put(
                id, ZoneNode.start(config, context, clocks(), parts -> new NoSql(), failures::add));
            started.complete(id);
          } catch (IOException | InterruptedException | RefusedException e) {
            started.completeExceptionally(e);
          }
        });
    thread.setDaemon(true);
    thread.start();
    return started;
  }

  private void stop(NodeId id) {
    Optional.ofNullable(running.remove(id)).orElseThrow().close();
  }

  private ZoneNodeConfig config(NodeId id, String disk) {
    ZoneNodeConfig config =
        ZoneNodeConfig.of(id, TwoRegions.EU, dir.resolve(disk))
            .with(draft ->
                draft.engine =
                    new ZoneNodeConfig.EngineConfig(
                        16L << 20, /* allowRamDisk= */ true, /* converts= */ false));
    Optional<Path> keys = Optional.of(keysFile(id)).filter(Files::exists);
    return config.with(draft ->
        draft.security =
            new SecurityConfig(
                Optional.empty(),
                AuditConfig.DEFAULT,
                new EncryptionConfig(KeyServiceConfig.DEFAULT, keys, false)));
  }

  private Path keysFile(NodeId id) {
    return dir.resolve(id + ".keys");
  }

  private static ZoneNode.Clocks clocks() {
    return new ZoneNode.Clocks(PhysicalClock.system(), Ticker.system());
  }

  private static Directory directory(List<Integer> ports) {
    Map<NodeId, NodeEntry> nodes = new TreeMap<>();
    for (NodeId id : List.of(A, B, C)) {
      int first = 3 * nodes.size();
      nodes.put(
          id,
          new NodeEntry(
              id,
              new Zone(id.name().substring(id.name().length() - 1)),
              new Endpoint(id, "127.0.0.1", ports.get(first)),
              new Endpoint(id, "127.0.0.1", ports.get(first + 1)),
              Optional.of(new Endpoint(id, "127.0.0.1", ports.get(first + 2))),
              1));
    }
    PartitionEntry partition =
        new PartitionEntry(0, List.of(SlotRange.ALL), List.copyOf(nodes.keySet()));
    Layout layout = new Layout(1, List.of(partition));
    return new Directory(
        1,
        new Directory.Cluster(TwoRegions.CLUSTER, "test"),
        new TreeMap<>(
            Map.of(
                TwoRegions.EU,
                new RegionEntry(TwoRegions.EU, new Origin(1), layout, new TreeMap<>(nodes)))),
        new TreeMap<>());
  }
}
