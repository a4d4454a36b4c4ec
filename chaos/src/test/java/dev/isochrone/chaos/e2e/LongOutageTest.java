package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.local.InProcessCluster.NodeOverrides;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.partition.replica.RecordReader;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.transfer.FetchedStates;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes that are down for a long time or permanently: how they catch up, and how clients find the
 * others.
 */
@Tag("full")
class LongOutageTest {
  private static final Document BOSTON = Document.of(Map.of("name", new Value.Text("Boston")));

  private static final int LOG_ENTRIES_KEPT = 1_024;

  /** Some rows of this size fill a log segment; the log is only purged in whole segments. */
  private static final int LARGE_ROW_BYTES = 800_000;

  @TempDir Path dir;
  private @Nullable RunningCluster started;
  private int expectedErrors;

  @AfterEach
  void stop() {
    if (started != null) {
      assertThat(started.errors()).hasSize(expectedErrors);
      started.close();
    }
  }

  /** Starts one region of three nodes that keep few log entries. */
  private RunningCluster startWithShortLog(int partitions) throws Exception {
    RunningCluster cluster =
        RunningCluster.start(
            ClusterBuilder.in(dir)
                .region(EU_WEST, 3)
                .partitions(partitions)
                .tables(StrictTables.letters())
                .overrides(NodeOverrides.ofSettings(LongOutageTest::withShortLog)));
    started = cluster;
    return cluster;
  }

  /** Creates checkpoints often and keeps few log entries. */
  private static ZoneNodeConfig withShortLog(ZoneNodeConfig config) {
    GroupConfig group = config.group();
    return config.with(draft -> {
      draft.group =
          new GroupConfig(
              group.electionTimeoutMin(),
              group.electionTimeoutMax(),
              group.confirmTimeout(),
              group.entryBytesMax(),
              LOG_ENTRIES_KEPT);
      draft.store =
          new StoreConfig(32L << 20, 96L << 20, Duration.ofMillis(200), 1L << 20, 1L << 20);
    });
  }

  private static NodeId follower(RunningCluster cluster) {
    NodeId leader = cluster.leader(EU_WEST);
    return cluster.nodes(EU_WEST).stream()
        .map(NodeEntry::id)
        .filter(node -> !node.equals(leader))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void node_downForLong_fetchesStateIncludingDeletions() throws Exception {
    assertFetchesState(/* partitions= */ 3);
  }

  @Test
  void node_downForLongWithOnePartition_fetchesStateIncludingDeletions() throws Exception {
    assertFetchesState(/* partitions= */ 1);
  }

  private void assertFetchesState(int partitions) throws Exception {
    RunningCluster cluster = startWithShortLog(partitions);
    NodeId follower = follower(cluster);
    Table table = cluster.client(EU_WEST).table("letters");
    for (int id = 0; id < 50; id++) {
      table.put("FR/" + id, text("old"));
    }
    cluster.awaitConverged(EU_WEST);
    cluster.servers.kill(follower);
    table.delete("FR/7");
    writeUntilPurged(cluster, table);

    cluster.servers.start(follower);

    awaitEqualReplicas(cluster, partitions);
    assertThat(table.get("FR/7", Consistency.STRONG).document()).isEmpty();
    table.put("FR/8", text("new"));
    awaitEqualReplicas(cluster, partitions);

    cluster.servers.kill(follower);
    cluster.servers.start(follower); // Starts from the installed state.
    awaitEqualReplicas(cluster, partitions);
  }

  /** Store and checkpoint share the damaged files, and the log that made them is purged. */
  @Test
  void read_storeAndCheckpointDamaged_isRefusedAndTheNextStartFetchesTheState() throws Exception {
    RunningCluster cluster = startWithShortLog(3);
    NodeId follower = follower(cluster);
    Path data = dir.resolve(follower.name());
    Table table = cluster.client(EU_WEST).table("letters");
    for (int large = 0; large < 14; large++) {
      put(cluster, table, "FR/" + (100 + large), text("x".repeat(LARGE_ROW_BYTES)));
    }
    awaitEqualReplicas(cluster, 3);
    IntFunction<PartitionStore> stores =
        id -> cluster.servers.node(follower).orElseThrow().replica(id).orElseThrow().store();
    int partition =
        RunningCluster.await()
            .until(
                () -> {
                  put(cluster, table, "FR/100", text("x".repeat(LARGE_ROW_BYTES)));
                  return IntStream.range(0, 3)
                      .filter(id -> hasLinkedRuns(stores.apply(id)))
                      .findFirst();
                },
                OptionalInt::isPresent)
            .orElseThrow();
    StoredKey first;
    try (KvSnapshot stored = stores.apply(partition).flushed()) {
      first = RowKey.rowOf(stored.from(ColumnFamily.ROWS, Bytes.EMPTY).next().key());
    }
    cluster.servers.stop(follower);
    Files.delete(files(data, "log_0-.*").get(0)); // as a purge does
    for (Path file : files(data.resolve("partition-" + partition), ".*[.]run")) {
      byte[] content = Files.readAllBytes(file);
      content[0] |= 4; // Also if a link leads here twice.
      Files.write(file, content);
    }
    cluster.servers.start(follower);

    assertThat(new RecordReader(stores.apply(partition)).row(first)).asString().contains("CORRUPT");
    RunningCluster.await().until(() -> cluster.errors().toString().contains("DAMAGED"));
    cluster.servers.kill(follower); // as the process ends, and its supervisor starts it again
    expectedErrors = cluster.errors().size();
    cluster.servers.start(follower);

    awaitEqualReplicas(cluster, 3);
    assertThat(new RecordReader(stores.apply(partition)).row(first).orThrow()).isPresent();
    assertThat(table.get("FR/100", Consistency.STRONG).document())
        .contains(text("x".repeat(LARGE_ROW_BYTES)));
    assertThat(data.resolve("identity.properties"))
        .content()
        .contains("format.level=" + FormatLevel.NEWEST);
    cluster.servers.kill(follower);
    cluster.servers.start(follower);
    awaitEqualReplicas(cluster, 3);
  }

  private static boolean hasLinkedRuns(PartitionStore store) {
    return store.recoveryPoints().checkpointed().index() > 0
        && store.runStatus().mergeBytesMax() > 0;
  }

  private static List<Path> files(Path tree, String pattern) throws IOException {
    try (Stream<Path> all = Files.walk(tree)) {
      return all.filter(file -> file.getFileName().toString().matches(pattern)).toList();
    }
  }

  /** A fetched state remains on disk until its installation has completed. */
  @Test
  void start_afterInterruptedInstall_installsAgain() throws Exception {
    RunningCluster cluster = startWithShortLog(1);
    NodeId follower = follower(cluster);
    Table table = cluster.client(EU_WEST).table("letters");
    cluster.servers.kill(follower);
    for (int id = 0; id < 20; id++) {
      table.put("FR/" + id, text("new"));
    }
    RunningCluster.await()
        .until(() -> {
          table.put(
              "FR/1",
              text("newer")); // The store only checks its flush interval when entries arrive.
          return cluster.replica(cluster.leader(EU_WEST)).durable().index() > 20;
        });
    Path replica = dir.resolve(follower.name()).resolve("partition-0");
    try (StateSource state = cluster.replica(cluster.leader(EU_WEST)).store().exports().open();
        InputStream content = state.open();
        StateSource saved =
            new FetchedStates(replica, Keyring.of()).save(state.position(), content)) {
      assertThat(saved.position()).isEqualTo(state.position());
    }

    cluster.servers.start(follower);

    awaitEqualReplicas(cluster, 1);
    assertThat(replica).isDirectoryNotContaining("glob:**/state*");
  }

  @Test
  void connect_endpointsDown_usesSavedDirectory(@TempDir Path dir) throws Exception {

    try (RunningCluster cluster =
        RunningCluster.start(
            ClusterBuilder.in(dir.resolve("nodes"))
                .region(EU_WEST, 1)
                .region(US_EAST, 1)
                .tables(StrictTables.cities()))) {
      NodeEntry bootstrap = cluster.nodes(EU_WEST).get(0);
      ClientConfig plain =
          ClientConfig.forEndpoints(bootstrap.client().address())
              .withRegion(US_EAST)
              .withTimeout(Duration.ofSeconds(10));
      ClientConfig withDirectoryCache = plain.withDirectoryCache(dir.resolve("client/directory"));
      try (IsochroneClient first = IsochroneClient.connect(withDirectoryCache)) {
        first.table("cities").put("US/1", BOSTON);
      }

      cluster.servers.stop(bootstrap.id());

      try (IsochroneClient second = IsochroneClient.connect(withDirectoryCache)) {
        Table cities = second.table("cities");
        cities.put("US/2", BOSTON);
        assertThat(cities.get("US/1").document()).contains(BOSTON);
        assertThat(catchThrowableOfType(RefusedException.class, () -> second.table("towns")))
            .extracting(e -> e.refusal().code())
            .isEqualTo(RefusalCode.NO_SUCH_TABLE); // Answered by a running node.
      }
      assertThat(
              catchThrowableOfType(
                  RefusedException.class, () -> IsochroneClient.connect(plain).close()))
          .extracting(e -> e.refusal().code())
          .isEqualTo(RefusalCode.HOME_UNREACHABLE);
      assertThat(cluster.errors()).isEmpty();
    }
  }

  private static void writeUntilPurged(RunningCluster cluster, Table table) {
    for (int large = 0; large < 48; large++) {
      put(cluster, table, "FR/" + (100 + large), text("x".repeat(LARGE_ROW_BYTES)));
    }
    long bytes = cluster.replica(cluster.leader(EU_WEST)).group().logBytes();
    for (int round = 0;
        cluster.replica(cluster.leader(EU_WEST)).group().logBytes() >= bytes;
        round++) {
      assertThat(round).as("the log was not purged").isLessThan(20);
      for (int small = 0; small < LOG_ENTRIES_KEPT; small++) {
        put(cluster, table, "FR/" + (10 + small % 40), text("round " + round));
      }
    }
  }

  /** Two of three nodes must take every write, so a refusal fails with the state of the cluster. */
  private static void put(RunningCluster cluster, Table table, String key, Document document) {
    try {
      table.put(key, document);
    } catch (RefusedException e) {
      throw new AssertionError("the put of " + key + " failed; " + cluster.describe(EU_WEST), e);
    }
  }

  private static void awaitEqualReplicas(RunningCluster cluster, int partitions) {
    for (int partition = 0; partition < partitions; partition++) {
      List<PartitionMetadata> metadata = cluster.awaitConverged(EU_WEST, partition);
      assertThat(metadata).hasSize(3);
      assertThat(metadata.stream().map(PartitionMetadata::digest).distinct()).hasSize(1);
    }
  }

  private static Document text(String text) {
    return Document.of(Map.of("text", new Value.Text(text)));
  }
}
