package dev.isochrone.zone.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.SingleMemberGroup;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PartitionReplicaTest {
  /** Without a cache, so that reads see the engine. */
  private static final StoreConfig UNCACHED =
      new StoreConfig(1L << 20, 2L << 20, Duration.ofSeconds(5), 0, 1L << 30);

  private static final Origin LOCAL = new Origin(1);
  private static final Origin REMOTE = new Origin(2);
  private static final TimeLimit NO_DEADLINE = new TimeLimit(() -> 0, 1);
  private static final StoredKey KEY =
      StoredKey.row(1, new Slot(3), KeyTuple.encode(Key.of(new KeyPart.Int64(7))));

  private final SingleMemberGroup.Settings group = new SingleMemberGroup.Settings();
  private final MemoryEngine disk = new MemoryEngine();
  private long wallMillis = 1_000_000;
  private boolean diskFull;
  private boolean isDiskExhausted;
  private final HybridClock clock = HybridClock.unbounded(() -> wallMillis, HybridClock.OFFSET_MAX);
  private PartitionReplica replica;

  @BeforeEach
  void open() throws IOException {
    replica = openReplica(storeWithThread(UNCACHED));
  }

  @AfterEach
  void close() {
    replica.close();
  }

  @Test
  void isCurrent_followerWithoutNewEntries_endsAfterSeconds() {
    replica.tick();
    replica.closeTimestamp();
    group.isLeader = false;
    replica.tick();
    assertThat(replica.isCurrent()).isTrue();

    wallMillis += 4_000;

    assertThat(replica.isCurrent()).isFalse();
  }

  /**
   * An entry proposed with a stalled clock would have a timestamp ahead of wall time and advance
   * all other clocks.
   */
  @Test
  void propose_clockStalled_proposesNothing() {
    clock.tick();
    wallMillis -= 10_000;

    replica.tick();
    replica.closeTimestamp();

    assertThat(refusal(replica.write(put(Condition.None.NONE), NO_DEADLINE)).code())
        .isEqualTo(RefusalCode.CLOCK_STALLED);
    assertThat(refusal(replica.receive(emptyRemoteBatch())).code())
        .isEqualTo(RefusalCode.CLOCK_STALLED);
    assertThat(replica.metadata().applied().index()).isNegative();

    wallMillis += 10_000;
    replica.tick();
    assertThat(replica.isReadyForWrites()).isTrue();
    assertThat(replica.receive(emptyRemoteBatch()).join()).isInstanceOf(Outcome.Done.class);
    wallMillis -= 10_000;
    assertThat(refusal(replica.write(put(Condition.None.NONE), NO_DEADLINE)).code())
        .isEqualTo(RefusalCode.CLOCK_STALLED);
  }

  @Test
  void tick_onlyTimesAdvance_worksOnlyBrieflyInEachCycle() {
    countAwakeTicks();
    assertThat(countAwakeTicks()).isEqualTo(Activity.AWAKE_TICKS + 1);
  }

  @Test
  void tick_workThatMustWait_keepsTheReplicaAwake() {
    countAwakeTicks();
    assertThat(replica.isIdle()).isTrue();
    replica.follow(preamble(Samples.multiMaster(3, 1, 1, ConflictPolicy.LWW)));
    wallMillis -= 10_000;
    assertThat(countAwakeTicks()).as("the clock stalls a rule").isEqualTo(Activity.CYCLE_TICKS);

    wallMillis += 10_000;
    countAwakeTicks();
    var _ = done(replica.write(put(Condition.None.NONE), NO_DEADLINE));
    assertThat(countAwakeTicks()).as("a peer lacks a change").isEqualTo(Activity.CYCLE_TICKS);
  }

  /** Apply can wait for the disk there, and the links of all logs share the reading thread. */
  @Test
  void outbox_whileStoreEndsAnEntry_returnsEarlierChangesAtOnce() throws IOException {
    List<Runnable> inStore = new CopyOnWriteArrayList<>();
    Ticker ticker =
        () -> {
          inStore.forEach(Runnable::run);
          return 0;
        };
    replica.close();
    group.isLeader = true;
    replica =
        openReplica(
            PartitionStore.open(
                new MemoryEngine(), UNCACHED, ticker, RecoveryPoints.NONE, "slow", failure -> {}));
    replica.tick();
    var unused = done(replica.write(put(Condition.None.NONE), NO_DEADLINE));
    var outbox = new LinkedOutbox(replica, () -> true, Optional::empty).forPeer(REMOTE);
    List<Long> ends = new ArrayList<>();
    inStore.add(() ->
        ends.add(
            CompletableFuture.supplyAsync(() -> outbox.read(0, 1 << 20).to())
                .completeOnTimeout(-1L, 10, TimeUnit.SECONDS)
                .join()));

    unused = done(replica.write(put(Condition.None.NONE), NO_DEADLINE));
    inStore.clear();

    assertThat(ends).containsOnly(1L);
    assertThat(outbox.read(0, 1 << 20).to()).isEqualTo(2);
  }

  private int countAwakeTicks() {
    int awake = 0;
    for (int i = 0; i < Activity.CYCLE_TICKS; i++) {
      replica.tick();
      replica.closeTimestamp();
      replica.receive(emptyRemoteBatch()).join();
      awake += replica.isIdle() ? 0 : 1;
    }
    return awake;
  }

  @Test
  void follow_newTable_holdsUpNoOtherTable() {
    replica.tick();
    assertThat(replica.isReadyForWrites()).isTrue();

    replica.follow(preamble(Samples.multiMaster(3, 1, 1, ConflictPolicy.LWW)));

    assertThat(replica.isReadyForWrites()).as("for links").isTrue();
    assertThat(replica.write(put(Condition.None.NONE), NO_DEADLINE).join())
        .isInstanceOf(Outcome.Done.class);
  }

  @Test
  void forget_removesTheRow_unlessANewerHomeVersionMayHaveBroughtIt() {
    replica.tick();
    var _ = done(replica.write(put(Condition.None.NONE), NO_DEADLINE));
    var frozen = done(replica.propose(new OwnershipCommand.FreezeHomes(4, false, 0, List.of())));

    assertThat(refusal(replica.propose(new RetentionCommand.Forget(3, 1, List.of(KEY)))).kind())
        .isEqualTo(RefusalKind.LATER);
    assertThat(replica.records().row(KEY).toOptional().orElseThrow()).isPresent();

    assertThat(done(replica.propose(new RetentionCommand.Forget(4, 1, List.of(KEY)))))
        .isEqualTo(frozen);
    assertThat(replica.records().row(KEY).toOptional().orElseThrow()).isEmpty();
    assertThat(replica.metadata().digest()).isEqualTo(Digest.ZERO);
  }

  /**
   * Multi-master rows obey no freezes, so only the rule stops a region that leaves their domain.
   */
  @Test
  void write_routedBeforeARelocationOfItsTable_waits() {
    replica.tick();
    replica.follow(preamble(Samples.multiMaster(2, 5, 1, ConflictPolicy.LWW)));
    replica.tick();

    assertThat(refusal(replica.write(multiMasterPut(CausalContext.EMPTY), NO_DEADLINE)))
        .isEqualTo(HomeRefusals.ROUTED_BEFORE_FREEZE);
  }

  /** The client can only tell from the kind that the same write may succeed later or elsewhere. */
  @Test
  void write_serverCantAcceptIt_isRefusedForLaterWithCause() {
    Map<RefusalCode, Refusal> refusals = new EnumMap<>(RefusalCode.class);
    Runnable write =
        () -> {
          Refusal refusal = refusal(replica.write(put(Condition.None.NONE), NO_DEADLINE));
          assertThat(replica.checkWritable()).contains(refusal);
          refusals.put(refusal.code(), refusal);
        };

    write.run(); // The log has no preamble yet.
    replica.tick();
    group.isLeader = false;
    write.run();
    group.isLeader = true;
    diskFull = true;
    write.run();
    diskFull = false;
    wallMillis -= 600_000;
    write.run();

    assertThat(refusals)
        .containsOnlyKeys(
            RefusalCode.NOT_READY,
            RefusalCode.NO_LEADER,
            RefusalCode.DISK_FULL,
            RefusalCode.CLOCK_STALLED);
    assertThat(refusals.values()).extracting(Refusal::kind).containsOnly(RefusalKind.LATER);
    assertThat(refusals)
        .hasEntrySatisfying(
            RefusalCode.CLOCK_STALLED,
            refusal -> assertThat(refusal.message()).endsWith(" in 10 min 0 s"));
  }

  @Test
  void closeTimestamp_frozen_proposesNothing() {
    replica.tick();
    Departure own =
        new Departure(new Region("eu"), LOCAL, Departure.Stage.LEAVING, HlcTimestamp.MIN);
    done(replica.propose(new OwnershipCommand.Depart(own)));
    PartitionMetadata frozen = replica.metadata();
    wallMillis += 1_000;

    replica.closeTimestamp();

    assertThat(replica.metadata()).isEqualTo(frozen);
  }

  @Test
  void closeTimestamp_clockStalled_closesAfterRecovery() {
    replica.tick();
    HlcTimestamp closed = replica.metadata().time().closed();
    wallMillis -= 10_000;
    replica.closeTimestamp();
    assertThat(replica.metadata().time().closed()).isEqualTo(closed);

    wallMillis += 20_000;
    replica.closeTimestamp();

    assertThat(replica.metadata().time().closed()).isGreaterThan(closed);
  }

  @Test
  void write_conditionFailsOnDamagedRow_isRefusedWithoutRow() {
    replica.tick();
    Version first = done(replica.write(put(Condition.None.NONE), NO_DEADLINE));
    replica.store().flush().join();
    damageRow();

    Refusal refusal = refusal(replica.write(put(Condition.Absent.ABSENT), NO_DEADLINE));

    assertThat(first.homeEpoch()).isEqualTo(1);
    assertThat(refusal.code()).isEqualTo(RefusalCode.CONDITION_FAILED);
    assertThat(refusal.current()).isEmpty();
  }

  /**
   * Clocks of regions differ, so a client may have read a timestamp in another region that is later
   * than this region's time.
   */
  @Test
  void write_contextAheadOfClock_isRefusedUntilClockPassesIt() {
    replica.tick();
    CausalContext causalContext = contextOf(HlcTimestamp.of(wallMillis + 40, 3));

    Refusal refusal = refusal(replica.write(multiMasterPut(causalContext), NO_DEADLINE));

    assertThat(refusal.code()).isEqualTo(RefusalCode.CLOCK_BEHIND);
    assertThat(refusal.kind()).isEqualTo(RefusalKind.LATER);
    assertThat(refusal.retryAfter()).isEqualTo(Duration.ofMillis(41));

    wallMillis += refusal.retryAfter().toMillis();
    Version written = done(replica.write(multiMasterPut(causalContext), NO_DEADLINE));
    assertThat(written.stamp().at()).isGreaterThan(causalContext.latest());
  }

  /** The other region's changes advance the clock, so there is no need to wait. */
  @Test
  void write_contextAheadOfClock_isAcceptedAfterRemoteBatch() {
    replica.tick();
    CausalContext causalContext = contextOf(HlcTimestamp.of(wallMillis + 40, 3));
    done(replica.receive(batch(wallMillis + 41)));

    Version written = done(replica.write(multiMasterPut(causalContext), NO_DEADLINE));

    assertThat(written.stamp().at()).isGreaterThan(causalContext.latest());
  }

  /** If clocks learned from clients, a forged context could block all writes. */
  @Test
  void write_contextFarAhead_neverAdvancesClock() {
    replica.tick();
    HlcTimestamp before = clock.latest();

    for (long ahead : new long[] {1, 499, 501, 3_600_000, HlcTimestamp.MAX.millis() - wallMillis}) {
      Refusal refusal =
          refusal(
              replica.write(
                  multiMasterPut(contextOf(HlcTimestamp.of(wallMillis + ahead, 0))), NO_DEADLINE));

      assertThat(refusal.code()).isEqualTo(RefusalCode.CLOCK_BEHIND);
      assertThat(refusal.retryAfter())
          .isEqualTo(Duration.ofMillis(Math.min(ahead + 1, Refusal.RETRY_AFTER_MAX.toMillis())));
    }

    assertThat(clock.latest().millis()).isEqualTo(before.millis());
    done(replica.write(put(Condition.None.NONE), NO_DEADLINE));
  }

  @Test
  void deletions_diskFull_areAcceptedUntilItIsExhausted() {
    replica.tick();
    Mutation row = put(Condition.None.NONE).mutations().get(0);
    RowCommand.Write delete =
        new RowCommand.Write(
            Optional.empty(),
            List.of(
                new Mutation(
                    KEY,
                    Optional.empty(),
                    row.condition(),
                    row.routedBy(),
                    row.writtenBy(),
                    Optional.empty())));
    diskFull = true;

    done(replica.write(delete, NO_DEADLINE));
    done(replica.receive(batch(wallMillis - 2, change(1, wallMillis - 3, /* isDeletion= */ true))));

    isDiskExhausted = true;
    assertThat(refusal(replica.write(delete, NO_DEADLINE)).code()).isEqualTo(RefusalCode.DISK_FULL);
  }

  @Test
  void receive_diskFull_refusesChangesAndResumes() {
    replica.tick();
    done(replica.receive(batch(wallMillis - 2, change(1, wallMillis - 3))));
    diskFull = true;

    Refusal refusal = refusal(replica.receive(batch(1, wallMillis, change(2, wallMillis - 1))));

    assertThat(refusal.code()).isEqualTo(RefusalCode.DISK_FULL);
    assertThat(refusal.kind()).isEqualTo(RefusalKind.LATER);
    assertThat(refusal.retryAfter()).isPositive();
    assertThat(replica.frontier(REMOTE).sequence()).isEqualTo(1);

    diskFull = false;
    assertThat(
            done(replica.receive(batch(1, wallMillis, change(2, wallMillis - 1))))
                .cursor()
                .sequence())
        .isEqualTo(2);
  }

  /** Otherwise a full disk could never free space, and frontiers would stop for no reason. */
  @Test
  void diskFull_commandsWithoutChanges_areAccepted() {
    replica.tick();
    done(replica.write(put(Condition.None.NONE), NO_DEADLINE));
    diskFull = true;

    done(replica.receive(batch(wallMillis - 1)));
    replica.recordAck(REMOTE, 1);
    done(replica.propose(new OutboxCommand.Pause(REMOTE, true)));
    HlcTimestamp closed = replica.metadata().time().closed();
    wallMillis += 1_000;
    replica.closeTimestamp();

    assertThat(replica.frontier(REMOTE).frontier())
        .isEqualTo(HlcTimestamp.of(wallMillis - 1_001, 0));
    assertThat(replica.metadata().outbox().trimmed()).isEqualTo(1);
    assertThat(replica.metadata().parts().peers().get(REMOTE)).matches(PeerProgress::paused);
    assertThat(replica.metadata().time().closed()).isGreaterThan(closed);
  }

  @Test
  void receive_memoryFull_refusesChangesUntilFlushed() throws IOException {
    replica.close();
    group.isLeader = true;
    replica =
        openReplica(
            storeWithoutThread(new StoreConfig(500, 1_000, Duration.ofSeconds(5), 0, 1L << 30)));
    replica.tick();
    long sequence = 0;
    while (!replica.store().isFull()) {
      sequence++;
      done(replica.receive(batch(sequence - 1, wallMillis, change(sequence, wallMillis - 100))));
    }

    ChangeBatch next = batch(sequence, wallMillis, change(sequence + 1, wallMillis));
    assertThat(refusal(replica.receive(next)).code()).isEqualTo(RefusalCode.OVERLOADED);
    assertThat(refusal(replica.receive(next)).kind()).isEqualTo(RefusalKind.LATER);
    while (replica.store().isFull()) {
      assertThat(replica.store().flushStep()).isTrue();
    }

    assertThat(done(replica.receive(next)).cursor().sequence()).isEqualTo(sequence + 1);
  }

  private void damageRow() {
    KvEntry row;
    try (KvSnapshot snapshot = disk.snapshot()) {
      row = snapshot.firstAtOrAfter(ColumnFamily.ROWS, Bytes.EMPTY).orElseThrow();
    }
    byte[] record = row.value().toArray();
    record[record.length - 1] ^= 1;
    disk.write(Samples.put(ColumnFamily.ROWS, row.key(), Bytes.wrap(record)));
  }

  private static ChangeBatch emptyRemoteBatch() {
    return batch(900_000);
  }

  private static ChangeBatch batch(long closedMillis, Change... changes) {
    return batch(0, closedMillis, changes);
  }

  private static ChangeBatch batch(long from, long closedMillis, Change... changes) {
    return new ChangeBatch(
        new ChangeBatch.Source(new OriginPartition(REMOTE, 0), 1, 1),
        ChangeBatch.Interval.complete(from, from + changes.length),
        false,
        HlcTimestamp.of(closedMillis, 0),
        0,
        List.of(changes),
        Freeze.NONE);
  }

  private static Change change(long sequence, long millis) {
    return change(sequence, millis, /* isDeletion= */ false);
  }

  private static Change change(long sequence, long millis, boolean isDeletion) {
    StoredKey key =
        StoredKey.row(1, new Slot(3), KeyTuple.encode(Key.of(new KeyPart.Int64(sequence))));
    Version version = new Version(1, new Stamp(HlcTimestamp.of(millis, 0), REMOTE));
    RowVersion row =
        new RowVersion(
            version,
            isDeletion,
            new RowVersion.WrittenBy(1, 1),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            isDeletion ? Bytes.EMPTY : Bytes.wrap(new byte[] {1, 0}));
    return new Change(sequence, key, RecordCodec.encode(key, row));
  }

  private static CausalContext contextOf(HlcTimestamp at) {
    return CausalContext.EMPTY.with(new Stamp(at, REMOTE));
  }

  /** Writes a row of a multi-master table. */
  private static RowCommand.Write multiMasterPut(CausalContext causalContext) {
    return new RowCommand.Write(
        Optional.empty(),
        List.of(
            new Mutation(
                StoredKey.row(2, new Slot(3), KeyTuple.encode(Key.of(new KeyPart.Int64(7)))),
                Optional.of(Bytes.wrap(new byte[] {1, 0})),
                Condition.None.NONE,
                new Mutation.RoutedBy(1, 0, 0),
                new RowVersion.WrittenBy(1, 1),
                Optional.of(causalContext))));
  }

  private static RowCommand.Write put(Condition condition) {
    return new RowCommand.Write(
        Optional.empty(),
        List.of(
            new Mutation(
                KEY,
                Optional.of(Bytes.wrap(new byte[] {1, 0})),
                condition,
                new Mutation.RoutedBy(1, 1, 0),
                new RowVersion.WrittenBy(1, 1),
                Optional.empty())));
  }

  private static <T> T done(CompletableFuture<Outcome<T>> outcome) {
    assertThat(outcome).isCompleted();
    return ((Outcome.Done<T>) outcome.join()).value();
  }

  private static <T> Refusal refusal(CompletableFuture<Outcome<T>> outcome) {
    assertThat(outcome).isCompleted();
    return ((Outcome.Refused<T>) outcome.join()).refusal();
  }

  private PartitionStore storeWithThread(StoreConfig config) {
    return PartitionStore.open(
        disk,
        config,
        () -> 0,
        RecoveryPoints.NONE,
        "replica-test",
        failure -> {
          throw new AssertionError(failure);
        });
  }

  private static PartitionStore storeWithoutThread(StoreConfig config) {
    return PartitionStore.openWithoutThread(
        new MemoryEngine(),
        config,
        () -> 0,
        RecoveryPoints.NONE,
        "replica-test",
        failure -> {
          throw new AssertionError(failure);
        });
  }

  private static LogPreamble preamble(ActiveRule... more) {
    ActiveRule rule =
        new ActiveRule(
            1, 1, 1, TableLocality.REGIONAL_BY_ROW, Partitioning.HASH, 1, Optional.empty());
    SortedMap<Integer, ActiveRule> rules = new TreeMap<>();
    Lists.asList(rule, Samples.multiMaster(2, 1, 1, ConflictPolicy.LWW), more)
        .forEach(each -> rules.put(each.tableId(), each));
    return new LogPreamble(
        new PartitionIdentity(new OriginPartition(LOCAL, 0), 1, List.of(SlotRange.ALL)),
        List.of(REMOTE),
        List.copyOf(rules.values()),
        0,
        List.of(),
        HomeVersions.NONE,
        0,
        SplitPlan.NONE,
        List.of(),
        /* checksStart= */ false);
  }

  private PartitionReplica openReplica(PartitionStore store) throws IOException {
    return PartitionReplica.open(
        store,
        new PartitionReplica.Context(
            clock, () -> 0, new ResponseBatch(), Keyring.of(), TimeGaps.now(clock)),
        preamble(),
        new PartitionReplica.GroupFactory() {
          @Override
          public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state) {
            return new SingleMemberGroup<>(state, new MemberId("a"), group);
          }
        },
        new DiskRoom() {
          @Override
          public boolean isFull() {
            return diskFull;
          }

          @Override
          public boolean isExhausted() {
            return isDiskExhausted;
          }
        },
        opened -> new NoOpListener());
  }

  private static final class NoOpListener implements PartitionReplica.Listener {
    @Override
    public void onAnnounced() {}

    @Override
    public void onLeadershipChange(boolean isLeader) {}
  }
}
