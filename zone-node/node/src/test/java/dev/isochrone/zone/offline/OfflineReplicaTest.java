package dev.isochrone.zone.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.ratis.ConnectionGate;
import dev.isochrone.consensus.ratis.RatisConfig;
import dev.isochrone.consensus.ratis.RatisNode;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.checkpoint.BootId;
import dev.isochrone.zone.store.checkpoint.CheckpointManager;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.checkpoint.ReplicaFiles;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.runs.TestEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes to a replica, stops or kills it, and reads its files. */
class OfflineReplicaTest {
  private static final GroupId GROUP = new GroupId(new UUID(1, 2));
  private static final OriginPartition SELF = new OriginPartition(new Origin(3), 4);
  private static final int ROWS = 40;

  private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(1);

  @TempDir private Path dir;
  @TempDir private Path scratch;

  @AfterEach
  void stop() {
    scheduler.shutdownNow();
  }

  @Tag("ci")
  @Test
  void state_afterKillOrClose_hasAllWrites() throws Exception {
    runReplica(PartitionReplica::kill, /* from= */ 0);
    LogPosition killed = readOffline(/* rows= */ ROWS, /* isWhole= */ false);

    runReplica(PartitionReplica::close, /* from= */ ROWS);
    assertThat(readOffline(/* rows= */ 2 * ROWS, /* isWhole= */ true)).isGreaterThan(killed);

    DataDirectory data = DataDirectory.openOffline(dir);
    Path moved = Files.move(data.partition(SELF.partition()), dir.resolve("moved"));
    assertThat(OfflineReplica.of(data)).as("it has left this node").isEmpty();
    Files.move(moved, data.partition(SELF.partition()));

    data.bind(new ClusterId("0123456789abcdef0123456789abcdef"));
    data.logNotes().follow(List.of(SELF.partition()), /* log= */ 2);
    assertThat(OfflineReplica.of(data)).as("it follows another log").isEmpty();
  }

  @Test
  void openOffline_notADataDirectory_isRefused() {
    assertThatThrownBy(() -> DataDirectory.openOffline(scratch))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("not a node's data directory");
    assertThat(scratch).isEmptyDirectory();
  }

  /**
   * Reads the stopped replica and checks its rows, of which every third was deleted.
   *
   * @param isWhole whether the recovered state already includes the whole log
   */
  private LogPosition readOffline(int rows, boolean isWhole) throws IOException {
    Map<Path, Integer> before = contents();
    List<OfflineReplica> replicas = OfflineReplica.of(DataDirectory.openOffline(dir));
    assertThat(replicas).extracting(OfflineReplica::self).containsExactly(SELF);
    OfflineReplica replica = replicas.get(0);
    List<LoggedEntry> log = replica.log(0).toList();
    LogPosition last = log.get(log.size() - 1).position();
    assertThat(replica.end()).isGreaterThanOrEqualTo(last);

    Map<StoredKey, Boolean> deleted = new TreeMap<>();
    try (OfflineState state = replica.state(scratch)) {
      assertThat(state.position().equals(last)).isEqualTo(isWhole);
      log.forEach(state::apply);
      assertThat(state.position()).isEqualTo(last);
      state.rows(row -> deleted.put(row.key(), RecordCodec.isTombstone(row.row().record())));
    }
    assertThat(deleted).hasSize(rows);
    assertThat(deleted.values()).filteredOn(isDeleted -> isDeleted).hasSize((rows + 2) / 3);
    assertThat(scratch).isEmptyDirectory();
    assertThat(contents()).isEqualTo(before);
    return last;
  }

  private Map<Path, Integer> contents() throws IOException {
    Map<Path, Integer> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return contents;
  }

  private interface End {
    void stop(PartitionReplica replica);
  }

  private void runReplica(End end, int from) throws IOException {
    DataDirectory data = DataDirectory.open(dir, new NodeId("n"), new Region("eu-west"));
    Member self =
        new Member(PartitionReplica.member(new NodeId("n")), "127.0.0.1", TestPorts.free());
    try (RatisNode server =
        RatisNode.start(
            RatisConfig.of(self, data.raft(), GroupConfig.DEFAULT),
            scheduler,
            ConnectionGate.OPEN)) {
      PartitionReplica replica = open(server, self, data.partition(SELF.partition()));
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> {
            replica.tick();
            return replica.isReadyForWrites();
          });
      for (int i = from; i < from + ROWS; i++) {
        write(replica, i, Optional.of(Bytes.wrap(new byte[] {1, 0})));
        if (i % 3 == 0) {
          write(replica, i, Optional.empty());
        }
      }
      end.stop(replica);
    }
  }

  private static PartitionReplica open(RatisNode server, Member self, Path directory)
      throws IOException {
    CheckpointManager checkpoints =
        CheckpointManager.open(
            new ReplicaFiles(
                directory,
                FileOperations.ofThisMachine(),
                TestEngines.on(FileOperations.ofThisMachine())),
            new CheckpointManager.Config(1L << 30, BootId.ofThisMachine()),
            OfflineReplicaTest::fail);
    PartitionStore store =
        PartitionStore.open(
            checkpoints.engine(),
            StoreConfig.DEFAULT,
            Ticker.system(),
            checkpoints,
            "n",
            OfflineReplicaTest::fail);
    ActiveRule rule =
        new ActiveRule(
            1, 1, 1, TableLocality.REGIONAL_BY_ROW, Partitioning.HASH, 1, Optional.empty());
    return PartitionReplica.open(
        store,
        new PartitionReplica.Context(
            HybridClock.unbounded(PhysicalClock.system(), HybridClock.OFFSET_MAX),
            Ticker.system(),
            new ResponseBatch(),
            Keyring.of(),
            TimeGaps.now(HybridClock.unbounded(PhysicalClock.system(), HybridClock.OFFSET_MAX))),
        new LogPreamble(
            new PartitionIdentity(SELF, 1, List.of(SlotRange.ALL)),
            List.of(),
            List.of(rule),
            0,
            List.of(),
            HomeVersions.NONE,
            0,
            SplitPlan.NONE,
            List.of(),
            /* checksStart= */ false),
        groupFactory(server, self),
        () -> false,
        opened -> new IgnoringListener());
  }

  private static PartitionReplica.GroupFactory groupFactory(RatisNode server, Member self) {
    return new PartitionReplica.GroupFactory() {
      @Override
      public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state)
          throws IOException {
        GroupContext context =
            new GroupContext(
                (member, answer) -> {},
                member -> {
                  throw new IOException("no state available");
                },
                (group, failure) -> fail(failure));
        return server.join(GROUP, List.of(self), state, context);
      }
    };
  }

  private static void write(PartitionReplica replica, int row, Optional<Bytes> document) {
    StoredKey key = StoredKey.row(1, new Slot(3), KeyTuple.encode(Key.of(new KeyPart.Int64(row))));
    Mutation mutation =
        new Mutation(
            key,
            document,
            Condition.None.NONE,
            new Mutation.RoutedBy(1, 1, 0),
            new RowVersion.WrittenBy(1, 1),
            Optional.empty());
    assertThat(
            replica
                .write(
                    new RowCommand.Write(Optional.empty(), List.of(mutation)),
                    new TimeLimit(() -> 0, 1))
                .join())
        .isInstanceOf(Outcome.Done.class);
  }

  private static void fail(Throwable failure) {
    throw new AssertionError(failure);
  }

  private static final class IgnoringListener implements PartitionReplica.Listener {
    @Override
    public void onAnnounced() {
      // Not needed here.
    }

    @Override
    public void onLeadershipChange(boolean isLeader) {
      // Not needed here.
    }
  }
}
