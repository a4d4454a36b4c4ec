package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.partition.retention.PartitionProgress;
import dev.isochrone.zone.partition.retention.PartitionSweeper;
import dev.isochrone.zone.partition.retention.RetentionConfig;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.ActiveRules;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionSweeperTest {
  private static final int LWW = 11;
  private static final int VECTOR = 12;
  private static final Origin PEER = Entries.REMOTE;
  private static final TimeLimit NO_DEADLINE = new TimeLimit(() -> 0, 1);
  private static final RetentionConfig CONFIG =
      new RetentionConfig(Duration.ofHours(1), Duration.ofHours(3));
  private static final long HOUR_MILLIS = 3_600_000;
  private static final List<ActiveRule> RULES =
      List.of(
          Entries.RULE.rule(),
          Samples.multiMaster(LWW, 1, 1, ConflictPolicy.LWW),
          Samples.multiMaster(VECTOR, 1, 1, ConflictPolicy.VECTOR));

  private final MemoryEngine disk = new MemoryEngine();
  private long wallMillis = 1_000 * HOUR_MILLIS;
  private PartitionReplica replica;
  private final LongAdder removed = new LongAdder();
  private PartitionSweeper sweeper;
  private int slices; // Each reads the clock once.
  private int formatLevel = FormatFeature.RETENTION.level();
  private HlcTimestamp peerComplete = HlcTimestamp.MIN;

  @BeforeEach
  void open() throws IOException {
    HybridClock clock = HybridClock.unbounded(() -> wallMillis, HybridClock.OFFSET_MAX);
    PartitionStore store =
        PartitionStore.open(
            disk,
            new StoreConfig(1L << 20, 2L << 20, Duration.ofSeconds(5), 64L << 20, 256L << 20),
            () -> 0,
            RecoveryPoints.NONE,
            "sweeper-test",
            failure -> {
              throw new AssertionError(failure);
            });
    replica =
        PartitionReplica.open(
            store,
            new PartitionReplica.Context(
                clock, () -> 0, new ResponseBatch(), Keyring.of(), TimeGaps.now(clock)),
            new LogPreamble(
                Entries.IDENTITY,
                List.of(PEER),
                RULES,
                0,
                List.of(),
                HomeVersions.NONE,
                0,
                SplitPlan.NONE,
                List.of(),
                /* checksStart= */ false),
            new PartitionReplica.GroupFactory() {
              @Override
              public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state) {
                return new SingleMemberGroup<>(
                    state, new MemberId("a"), new SingleMemberGroup.Settings());
              }
            },
            () -> false,
            _ ->
                new PartitionReplica.Listener() {
                  @Override
                  public void onAnnounced() {}

                  @Override
                  public void onLeadershipChange(boolean isLeader) {}
                });
    replica.tick();
    sweeper =
        new PartitionSweeper(
            replica,
            () -> formatLevel,
            CONFIG,
            () -> {
              slices++;
              return HlcTimestamp.of(wallMillis, 0);
            },
            () -> wallMillis * 1_000_000,
            partition ->
                CompletableFuture.completedFuture(
                    Optional.of(
                        List.of(
                            new PartitionProgress(
                                new OriginPartition(PEER, 0),
                                Set.of(PEER, Entries.LOCAL),
                                peerComplete,
                                0,
                                0,
                                0)))),
            removed);
  }

  @AfterEach
  void close() {
    replica.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void step_tableWasDropped_itsRowsAndConflictsLeaveTheDisk(int level) {
    formatLevel = level;
    for (int id = 0; id < 600; id++) {
      write(Entries.put(id, id));
    }
    write(Entries.delete(3));
    write(blindPut(1));
    write(blindPut(2));
    assertThat(replica.store().conflicts().list(LWW, Optional.empty(), 9)).hasSize(1);
    replica.store().flush().join();

    drop();
    sweep();
    replica.store().flush().join();
    sweep();

    assertThat(storedKeys(ColumnFamily.ROWS)).isZero();
    assertThat(storedKeys(ColumnFamily.CONFLICTS)).isZero();
    assertThat(replica.metadata().parts().rowCounts()).isEmpty();
    assertThat(removed.sum()).isEqualTo(600 + 1 + 1); // Rows of both tables, and a conflict.
  }

  @Test
  void step_largeTableAmongManySmallOnes_clearsAllWithTwoEntries() {
    formatLevel = FormatFeature.CLEARED_TABLES.level();
    for (int id = 0; id < 50; id++) {
      write(Entries.putBytes(id, 400 << 10));
      replica.store().flush().join();
    }
    drop();
    for (int table = 100; table < 400; table++) {
      ActiveRule rule = Samples.multiMaster(table, 1, 1, ConflictPolicy.LWW);
      replica.propose(new PreambleCommand.Rule(rule)).join();
      write(blind(Entries.key(table, 1), Optional.of(Entries.document(1))));
      replica.propose(new PreambleCommand.Rule(rule.dropped())).join();
    }
    long index = replica.metadata().applied().index();

    sweeper.step();
    replica.store().flush().join();
    sweeper.step();
    assertThat(replica.metadata().isCleared(Entries.TABLE)).as("a step is bounded").isFalse();
    sweeper.step();

    assertThat(storedKeys(ColumnFamily.ROWS)).isZero();
    wallMillis += HOUR_MILLIS;
    sweep();
    assertThat(replica.metadata().applied().index()).isEqualTo(index + 2);
  }

  @Test
  void step_neighbouringTablesAreCleared_keepsOneRuleThatStandsForEach() {
    formatLevel = FormatFeature.CLEARED_TABLES.level();
    for (List<Integer> tables : List.of(List.of(100, 102, 103, 105), List.of(101))) {
      for (int table : tables) {
        ActiveRule rule = Samples.multiMaster(table, 1, 1, ConflictPolicy.LWW);
        replica.propose(new PreambleCommand.Rule(rule)).join();
        write(blind(Entries.key(table, 1), Optional.of(Entries.document(1))));
        replica.propose(new PreambleCommand.Rule(rule.dropped())).join();
      }
      wallMillis += HOUR_MILLIS;
      sweep();
      replica.store().flush().join();
      sweep();
      assertThat(storedKeys(ColumnFamily.ROWS)).isZero();
    }
    // A leader with an old directory must not bring a table back.
    replica
        .propose(new PreambleCommand.Rule(Samples.multiMaster(101, 1, 1, ConflictPolicy.LWW)))
        .join();

    var rules = replica.metadata().parts().rules().tailMap(99);
    assertThat(rules).containsOnlyKeys(103, 105);
    assertThat(ActiveRules.reattach(rules)).containsOnlyKeys(100, 101, 102, 103, 105);
    assertThat(
            IntStream.range(99, 107)
                .filter(table -> DroppedTable.check(replica.metadata(), table).isPresent()))
        .containsExactly(100, 101, 102, 103, 105);
  }

  @Test
  void step_lateChangesAtEachStage_keepTheDigestRight() {
    formatLevel = FormatFeature.CLEARED_TABLES.level();
    drop();
    for (int sequence = 1; sequence <= 3; sequence++) {
      replica.store().flush().join();
      receive(
          Entries.change(sequence, 5, Entries.version(++wallMillis, PEER), sequence),
          /* settled= */ 0);
      sweeper.step();
    }

    assertThat(storedKeys(ColumnFamily.ROWS)).isZero();
  }

  @Test
  void step_leaderLacksADroppedRow_doesNotSpreadItsDigest() {
    formatLevel = FormatFeature.CLEARED_TABLES.level();
    write(Entries.put(1, 1));
    drop();
    sweeper.step();
    replica.store().flush().join();
    disk.write(new KvBatch(Set.of(ColumnFamily.ROWS), List.of()));

    assertThatThrownBy(sweeper::step).hasMessageContaining("0 of the 1 rows");
    assertThat(replica.metadata().isCleared(Entries.TABLE)).isFalse();
  }

  @Test
  void step_droppedRowsAreLarge_removesFewAtOnce() {
    for (int id = 0; id < 40; id++) {
      write(Entries.putBytes(id, 64 << 10));
      replica.store().flush().join();
    }
    drop();

    sweeper.step();

    assertThat(replica.metadata().parts().rowCounts().values()).containsExactly(40L - 16);
    sweep();
    assertThat(storedKeys(ColumnFamily.ROWS)).isZero();
  }

  /**
   * Its rows go before the horizon, so their stamps must not enter the contexts of other tables.
   */
  @Test
  void step_vectorTableWasDropped_remembersNoDeletion() {
    write(blind(Entries.key(VECTOR, 1), Optional.empty()));

    drop();
    sweep();

    assertThat(storedKeys(ColumnFamily.ROWS)).isZero();
    assertThat(replica.metadata().parts().forgotten()).isEqualTo(ForgottenDeletions.NONE);
  }

  /** A region that learned of the drop later has sent changes until then. */
  @Test
  void step_droppedTableGetsLateChange_removesItToo() {
    drop();
    sweep();
    receive(Entries.change(1, 5, Entries.version(wallMillis, PEER), 5), /* settled= */ 0);
    assertThat(replica.store().newest(Entries.key(5))).isPresent();

    wallMillis += HOUR_MILLIS;
    sweep();

    assertThat(replica.store().newest(Entries.key(5))).isEmpty();
  }

  @Test
  void step_oldDeletion_isRemovedOncePeerHasIt() {
    write(Entries.put(1, 1));
    write(Entries.put(2, 2));
    write(Entries.delete(1));
    wallMillis += 2 * HOUR_MILLIS;
    sweep();
    assertThat(replica.store().newest(Entries.key(1))).isPresent();

    replica.recordAck(PEER, replica.metadata().outbox().last());
    receive(Entries.change(1, 3, Entries.version(wallMillis, PEER), 3), /* settled= */ 1);
    wallMillis += HOUR_MILLIS; // The next pass.
    sweep();

    assertThat(replica.store().newest(Entries.key(1))).isEmpty();
    assertThat(replica.store().newest(Entries.key(2))).isPresent();
    assertThat(storedKeys(ColumnFamily.ROWS)).isEqualTo(2);
  }

  @Test
  void step_deletionOfPeer_isRemovedOnceAllPeersOfItHaveIt() {
    receive(Entries.deletion(1, 5, Entries.version(wallMillis, PEER)), /* settled= */ 0);
    wallMillis += 2 * HOUR_MILLIS;
    sweep();
    assertThat(replica.store().newest(Entries.key(5))).isPresent();

    receive(Entries.change(2, 6, Entries.version(wallMillis, PEER), 6), /* settled= */ 1);
    sweep();

    assertThat(replica.store().newest(Entries.key(5))).isEmpty();
  }

  /** A former home may still be sending an older version. */
  @Test
  void step_deletionOfMovedRow_waitsForSurveyOfAllRegions() {
    Version moved = new Version(3, Entries.version(wallMillis, PEER).stamp());
    receive(Entries.deletion(1, 5, moved), /* settled= */ 1);
    wallMillis += 2 * HOUR_MILLIS;
    sweepForHalfAnHour();
    assertThat(replica.store().newest(Entries.key(5))).isPresent();

    peerComplete = HlcTimestamp.of(wallMillis, 0);
    sweepForHalfAnHour();

    assertThat(replica.store().newest(Entries.key(5))).isEmpty();
  }

  @Test
  void step_rowWasWrittenAgain_isKept() {
    write(Entries.delete(1));
    wallMillis += 2 * HOUR_MILLIS;
    receive(Entries.change(1, 3, Entries.version(wallMillis, PEER), 3), /* settled= */ 1);
    sweep(); // Chooses the row, and waits for the peer.
    write(Entries.put(1, 1));

    replica.recordAck(PEER, replica.metadata().outbox().last());
    sweep();

    assertThat(replica.store().newest(Entries.key(1))).isPresent();
  }

  @Test
  void catchUp_manyOldDeletions_removesAllWithoutAnotherStep() {
    deleteLongAgo(1_500);
    sweeper.step();
    assertThat(sweeper.catchUp(NO_DEADLINE)).as("before the peer has them").isFalse();
    replica.recordAck(PEER, replica.metadata().outbox().last());
    sweeper.step();
    assertThat(sweeper.catchUp(new TimeLimit(() -> 0, 0))).as("without time").isFalse();

    for (int i = 0; i < 6; i++) {
      assertThat(sweeper.catchUp(NO_DEADLINE)).isTrue();
    }

    assertThat(removed.sum()).isEqualTo(1_500);
  }

  @Test
  void catchUp_fewOldDeletions_leavesTheRestToTheSteps() {
    deleteLongAgo(20);
    replica.recordAck(PEER, replica.metadata().outbox().last());
    sweeper.step();

    assertThat(sweeper.catchUp(NO_DEADLINE)).isFalse();
    assertThat(removed.sum()).isEqualTo(20);
  }

  private void deleteLongAgo(int rows) {
    for (int id = 0; id < rows; id++) {
      write(Entries.delete(id));
    }
    wallMillis += 2 * HOUR_MILLIS;
    receive(Entries.change(1, rows, Entries.version(wallMillis, PEER), 3), /* settled= */ 1);
  }

  @Test
  void step_partitionIsUnchanged_readsOnlyTablesWithDeletions() {
    write(Entries.put(1, 1));
    assertThat(countSlicesOfPass()).isEqualTo(2 * RULES.size());
    assertThat(countSlicesOfPass()).isZero();

    write(Entries.delete(1));
    assertThat(countSlicesOfPass()).isEqualTo(2 * RULES.size());
    assertThat(countSlicesOfPass()).isEqualTo(2);
  }

  private int countSlicesOfPass() {
    wallMillis += HOUR_MILLIS / 10;
    slices = 0;
    sweep();
    return slices;
  }

  @Test
  void step_newDeletion_isKept() {
    write(Entries.delete(1));
    replica.recordAck(PEER, replica.metadata().outbox().last());
    receive(Entries.change(1, 3, Entries.version(wallMillis, PEER), 3), /* settled= */ 1);

    sweep();

    assertThat(replica.store().newest(Entries.key(1))).isPresent();
  }

  @Test
  void step_oldConflict_isRemovedOncePeerHasIt() {
    write(blindPut(1));
    write(blindPut(2));
    wallMillis += 4 * HOUR_MILLIS;
    sweep();
    assertThat(replica.store().conflicts().list(LWW, Optional.empty(), 9)).hasSize(1);

    replica.recordAck(PEER, replica.metadata().outbox().last());
    sweep();

    assertThat(replica.store().conflicts().list(LWW, Optional.empty(), 9)).isEmpty();
    assertThat(storedKeys(ColumnFamily.ROWS)).isEqualTo(1);
  }

  @Test
  void step_multiMasterDeletions_goAfterPeerAndConflicts() {
    StoredKey withConflict = Entries.key(LWW, 1);
    StoredKey plain = Entries.key(LWW, 2);
    StoredKey vector = Entries.key(VECTOR, 2);
    StoredKey withSibling = Entries.key(VECTOR, 3);
    write(blindPut(1));
    write(blind(withSibling, Optional.of(Entries.document(1))));
    List.of(withConflict, plain, vector, withSibling)
        .forEach(key -> write(blind(key, Optional.empty())));
    wallMillis += HOUR_MILLIS;
    receive(Entries.change(1, 3, Entries.version(wallMillis, PEER), 3), /* settled= */ 1);
    replica.recordAck(PEER, replica.metadata().outbox().last());
    sweepForHalfAnHour();
    assertThat(replica.store().newest(plain)).isPresent();
    assertThat(replica.store().newest(vector)).isPresent();

    peerComplete = HlcTimestamp.of(wallMillis, 0);
    sweepForHalfAnHour();
    assertThat(replica.store().newest(plain)).isEmpty();
    assertThat(replica.store().newest(vector)).isEmpty();
    assertThat(replica.store().newest(withConflict)).isPresent();

    wallMillis += HOUR_MILLIS;
    sweepForHalfAnHour();
    assertThat(replica.store().newest(withConflict)).isEmpty();
    assertThat(replica.store().newest(withSibling)).isPresent();
    assertThat(storedKeys(ColumnFamily.ROWS)).isEqualTo(2);
  }

  @Test
  void step_onlyVectorTable_asksPeerAndKeepsDeletionUntilItIsOld() {
    replica.follow(
        new LogPreamble(
            Entries.IDENTITY,
            List.of(PEER),
            List.of(RULES.get(2)),
            VECTOR,
            List.of(),
            HomeVersions.NONE,
            0,
            SplitPlan.NONE,
            List.of(),
            /* checksStart= */ false));
    replica.tick();
    StoredKey key = Entries.key(VECTOR, 1);
    write(blind(key, Optional.empty()));
    wallMillis++;
    receive(Entries.change(1, 3, Entries.version(wallMillis, PEER), 3), /* settled= */ 1);
    replica.recordAck(PEER, replica.metadata().outbox().last());
    peerComplete = HlcTimestamp.of(wallMillis, 0);
    sweepForHalfAnHour();
    assertThat(replica.store().newest(key)).isPresent();

    wallMillis += HOUR_MILLIS;
    sweep();

    assertThat(replica.store().newest(key)).isEmpty();
  }

  @Test
  void step_lateWrite_keepsItsTombstoneUntilTheRecordExpires() {
    Change late = Entries.change(1, 3, Entries.version(wallMillis, PEER), 3);
    replica
        .propose(new OwnershipCommand.FreezeHomes(3, /* hasFailovers= */ false, 0, List.of()))
        .join();
    wallMillis += 10 * HOUR_MILLIS;
    ChangeBatch batch =
        new ChangeBatch(
            new ChangeBatch.Source(new OriginPartition(PEER, 0), 1, 1),
            ChangeBatch.Interval.complete(0, 1),
            false,
            HlcTimestamp.of(wallMillis, 0),
            /* settled= */ 1,
            List.of(late),
            new Freeze(3, HlcTimestamp.of(wallMillis, 0), false, List.of()));
    var candidate = new LateChanges.Candidate(1, 3, 3, new TreeMap<>());
    replica.receive(new RowCommand.Remote(batch, new LateChanges(3, List.of(candidate)), 0)).join();
    replica.recordAck(PEER, replica.metadata().outbox().last());

    wallMillis += 2 * HOUR_MILLIS;
    receive(Entries.change(2, 4, Entries.version(wallMillis, PEER), 4), /* settled= */ 2);
    peerComplete = HlcTimestamp.of(wallMillis, 0);
    sweepForHalfAnHour();
    assertThat(replica.store().conflicts().hasAny(late.key())).isTrue();
    assertThat(replica.store().newest(late.key())).isPresent();

    wallMillis += HOUR_MILLIS;
    sweepForHalfAnHour();
    assertThat(storedKeys(ColumnFamily.CONFLICTS)).isZero();
    assertThat(replica.store().newest(late.key())).isEmpty();
  }

  private void sweepForHalfAnHour() {
    for (int pass = 0; pass < 5; pass++) {
      wallMillis += HOUR_MILLIS / 10;
      sweep();
    }
  }

  private void sweep() {
    for (int i = 0; i < 30; i++) {
      sweeper.step();
    }
  }

  private void drop() {
    replica.follow(
        new LogPreamble(
            replica.metadata().identity().orElseThrow(),
            List.of(PEER),
            List.of(),
            VECTOR,
            List.of(),
            HomeVersions.NONE,
            0,
            SplitPlan.NONE,
            List.of(),
            /* checksStart= */ false));
    replica.tick();
    assertThat(replica.metadata().parts().rules().values()).allMatch(ActiveRule::isDropped);
  }

  private void write(Mutation mutation) {
    wallMillis++;
    assertThat(replica.write(Entries.write(mutation), NO_DEADLINE).join())
        .isInstanceOf(Outcome.Done.class);
  }

  /** A write that replaces a version without having read it. */
  private static Mutation blindPut(int content) {
    return blind(Entries.key(LWW, 1), Optional.of(Entries.document(content)));
  }

  private static Mutation blind(StoredKey key, Optional<Bytes> document) {
    return new Mutation(
        key,
        document,
        Condition.None.NONE,
        new Mutation.RoutedBy(1, 0, 0),
        new RowVersion.WrittenBy(1, 1),
        Optional.of(CausalContext.EMPTY));
  }

  private void receive(Change change, long settled) {
    ChangeBatch batch =
        new ChangeBatch(
            new ChangeBatch.Source(new OriginPartition(PEER, 0), 1, 1),
            ChangeBatch.Interval.complete(change.sequence() - 1, change.sequence()),
            false,
            HlcTimestamp.of(wallMillis, 0),
            settled,
            List.of(change),
            Freeze.NONE);
    assertThat(replica.receive(batch).join()).isInstanceOf(Outcome.Done.class);
  }

  /** Flushes, verifies the disk like a checkpoint, and counts the keys of a store. */
  private int storedKeys(ColumnFamily family) {
    replica.store().flush().join();
    try (KvSnapshot snapshot = disk.snapshot()) {
      StoreVerifier.verify(snapshot, () -> true);
      int count = 0;
      for (var keys = snapshot.from(family, Bytes.EMPTY); keys.hasNext(); keys.next()) {
        count++;
      }
      return count;
    }
  }
}
