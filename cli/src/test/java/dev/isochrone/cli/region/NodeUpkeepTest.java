package dev.isochrone.cli.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import dev.isochrone.cli.Command;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes give up data that they no longer need, under hard conditions. */
@Tag("full")
class NodeUpkeepTest {
  private static final Region EU = new Region("eu-west");
  private static final NodeId A = new NodeId("eu-west-a");
  private static final NodeId B = new NodeId("eu-west-b");
  private static final NodeId C = new NodeId("eu-west-c");
  private static final NodeId D = new NodeId("eu-west-d");
  private static final List<NodeId> FIRST = List.of(A, B, C);
  private static final List<NodeId> LATER = List.of(A, B, D);
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int ROWS = 16;

  @TempDir private Path dir;

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private volatile UnaryOperator<RegionEntry> plan = UnaryOperator.identity();
  private volatile DiskWatermarks disk = DiskWatermarks.DEFAULT;
  private @Nullable InProcessCluster started;
  private String endpoint = "";

  @AfterEach
  void stop() {
    cluster().close();
    assertThat(failures).isEmpty();
  }

  @Test
  void tableDrop_diskFull_removesTheRows() throws Exception {
    start(/* partitions= */ 1, "a");
    disk = new DiskWatermarks(1e-12, 2e-12, 1e-12, Optional.empty());
    restart(A);
    await()
        .atMost(PATIENCE)
        .until(() ->
            Command.at(endpoint, "put", "rows", "0", "{}", "--timeout", "2")
                .err()
                .contains("DISK_FULL"));
    assertThat(replica(A, 0).metadata().parts().rowCounts()).isNotEmpty();

    run("table drop rows --yes --purge");

    await().atMost(PATIENCE).until(() -> replica(A, 0).metadata().parts().rowCounts().isEmpty());
  }

  /** The nodes see planned directories, so that the test decides when each step happens. */
  @Test
  void start_missedADivisionWhoseLogHasMovedAway_keepsOnlyItsPartitions() throws Exception {
    plan = region -> withUpperHalf(region, 0, FIRST);
    start(/* partitions= */ 4, "a", "b", "c", "d");
    cluster().kill(C);
    plan = region -> withUpperHalf(region, 2, FIRST);
    restart(A, B);
    await().atMost(PATIENCE).until(() -> hasOwnLog(A) && hasOwnLog(B));
    plan =
        region ->
            withUpperHalf(region, 2, FIRST)
                .moving(new TreeMap<>(Map.of(2, new Move(1, LATER, List.of(A, B, C, D)))));
    restart(A, B, D);
    await().atMost(PATIENCE).until(() -> hasMembers(replica(A, 2), LATER));
    plan = region -> withUpperHalf(region, 2, LATER);
    await().atMost(PATIENCE).until(this::isMissedPartPurged);

    Path moved = dir.resolve(C.name()).resolve("partition-2");
    assertThat(moved).exists();

    cluster().start(C);

    await().atMost(PATIENCE).until(() -> !Files.exists(moved));
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> replica(C, 1).metadata().digest().equals(replica(A, 1).metadata().digest()));
  }

  @Test
  void history_afterAnInstallASplitAndAMerge_isCompleteOnEveryNode() throws Exception {
    start(/* partitions= */ 1, "a", "b", "c");
    cluster().kill(C);
    writeRows();
    restart(A, B); // Ends their log segments, so that these can be purged.
    await().atMost(PATIENCE).until(this::isMissedPartPurged);
    cluster().start(C);
    // Until the install, C has the first versions in its old state.
    await().atMost(PATIENCE).ignoreExceptions().until(() -> hasFetchedAState(C));
    awaitSameRows(C, 0);
    awaitWholeHistory(0);

    run("partition split eu-west 0");
    awaitWholeHistory(0, 1);
    writeRows();
    run("partition merge eu-west 1");
    awaitWholeHistory(0);
  }

  @Test
  void split_oneNodeIsAwayAndAnotherLosesAChild_allGetTheRows() throws Exception {
    start(/* partitions= */ 1, "a", "b", "c");
    cluster().kill(C);
    run("partition split eu-west 0");
    run("partition split eu-west 1");
    assertThat(hasOwnLog(A)).isFalse();
    run("partition merge eu-west 1"); // So C can't repeat the second split.
    cluster().start(C);
    awaitSameRows(C, 0, 2);

    cluster().kill(B);
    MoreFiles.deleteRecursively(dir.resolve(B.name()).resolve("partition-2"));
    writeRows();
    cluster().start(B);
    awaitSameRows(B, 0, 2);
  }

  private boolean hasFetchedAState(NodeId node) {
    return cluster().node(node).orElseThrow().status().replicas().stream()
        .anyMatch(replica -> replica.storage().content().receivedBytes() > 0);
  }

  private void awaitSameRows(NodeId node, int... partitions) {
    for (int id : partitions) {
      assertThat(replica(A, id).metadata().parts().rowCounts()).isNotEmpty();
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() ->
              replica(node, id).metadata().digest().equals(replica(A, id).metadata().digest()));
    }
  }

  /** Waits until these partitions have the first version of all rows on each node. */
  private void awaitWholeHistory(int... partitions) {
    for (NodeId node : FIRST) {
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(
              () -> IntStream.of(partitions).map(id -> rowsFromTheStart(replica(node, id))).sum(),
              rows -> rows == ROWS);
    }
  }

  private static int rowsFromTheStart(PartitionReplica replica) {
    PartitionStore store = replica.store();
    RowHistory history = store.history();
    int table = 1; // The cluster's first one.
    Outcome<Optional<StoredRow>> absent = Outcome.done(Optional.empty());
    return (int)
        history
            .keysChangedAfter(table, HlcTimestamp.MIN, Optional.empty(), ROWS)
            .toOptional()
            .stream()
            .flatMap(List::stream)
            .filter(key -> history.asOf(key, store.newest(key), HlcTimestamp.MIN).equals(absent))
            .count();
  }

  /** Partitions 2 and 3 have this log on these nodes; the others have log 0 on the first nodes. */
  private static RegionEntry withUpperHalf(RegionEntry region, int log, List<NodeId> nodes) {
    List<PartitionEntry> partitions =
        region.layout().partitions().stream()
            .map(each ->
                each.id() < 2
                    ? new PartitionEntry(each.id(), each.slots(), FIRST, 0)
                    : new PartitionEntry(each.id(), each.slots(), nodes, log))
            .toList();
    return new RegionEntry(
        EU, region.origin(), new Layout(region.layout().version(), partitions), region.nodes());
  }

  private boolean hasOwnLog(NodeId node) {
    return !replica(node, 2).groupId().equals(replica(node, 0).groupId());
  }

  private static boolean hasMembers(PartitionReplica replica, List<NodeId> nodes) {
    return replica
        .group()
        .settledMembers()
        .equals(
            Optional.of(nodes.stream().map(PartitionReplica::member).collect(Collectors.toSet())));
  }

  /** Writes, and returns whether no running node has the first entries of log 0 any more. */
  private boolean isMissedPartPurged() throws IOException {
    writeRows();
    for (NodeId node : List.of(A, B)) {
      Path log = dir.resolve(node + "/raft/groups/" + replica(node, 0).groupId() + "/current");
      try (Stream<Path> files = Files.list(log)) {
        if (files.anyMatch(file -> file.getFileName().toString().matches("log_[0-9]+-.*"))) {
          return false;
        }
      }
    }
    return true;
  }

  private void start(int partitions, String... zones) throws Exception {
    started =
        ClusterBuilder.in(dir)
            .regions(Map.of(EU, Stream.of(zones).map(Zone::new).toList()))
            .partitions(partitions)
            .overrides(new Overrides())
            .start((node, cause) -> failures.add(cause));
    var nodes = started.directory().region(EU).orElseThrow().nodes();
    endpoint = Objects.requireNonNull(nodes.get(A)).client().address();
    run("table create rows --key id:int64 --pinned eu-west");
    writeRows();
  }

  private void writeRows() {
    for (int row = 0; row < ROWS; row++) {
      run("put rows " + row + " {}");
    }
  }

  private void restart(NodeId... nodes) throws Exception {
    Stream.of(nodes).forEach(cluster()::kill);
    for (NodeId node : nodes) {
      cluster().start(node);
    }
  }

  private InProcessCluster cluster() {
    return Objects.requireNonNull(started);
  }

  private PartitionReplica replica(NodeId node, int partition) {
    return cluster().node(node).flatMap(running -> running.replica(partition)).orElseThrow();
  }

  private void run(String line) {
    Command result = Command.at(endpoint, (line + " --timeout 60").split(" ", -1));
    assertThat(result.code()).as(result.err()).isZero();
  }

  /** Keeps logs as short as possible. */
  private final class Overrides implements InProcessCluster.NodeOverrides {
    @Override
    public Directory directory(NodeId node, Directory directory) {
      SortedMap<Region, RegionEntry> regions = new TreeMap<>(directory.regions());
      regions.replaceAll((name, region) -> plan.apply(region));
      return new Directory(
          directory.version(),
          directory.cluster(),
          regions,
          directory.tables(),
          directory.domains(),
          directory.overrides(),
          directory.lastTableId(),
          directory.departures(),
          directory.joinedLater(),
          directory.copyPlan());
    }

    @Override
    public ZoneNodeConfig settings(ZoneNodeConfig config) {
      GroupConfig group = config.group();
      return config.with(draft -> {
        draft.group =
            new GroupConfig(
                group.electionTimeoutMin(),
                group.electionTimeoutMax(),
                group.confirmTimeout(),
                group.entryBytesMax(),
                /* keptEntriesMax= */ 1);
        draft.store = new StoreConfig(32L << 20, 96L << 20, Duration.ofSeconds(1), 1L << 20, 1);
        draft.disk = disk;
      });
    }
  }
}
