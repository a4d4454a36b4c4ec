package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.key;
import static dev.isochrone.zone.partition.Entries.put;
import static dev.isochrone.zone.partition.Entries.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.replica.RecordReader;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.rows.RowLocks;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SplitStep;
import dev.isochrone.zone.partition.transaction.Deciders;
import dev.isochrone.zone.partition.transaction.LockedRange;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two-phase commit in one partition's log, and the resolved time that follows from it. */
class TransactionStateTest {
  private static final OriginPartition SELF = Entries.IDENTITY.self();
  private static final OriginPartition OTHER = new OriginPartition(Entries.REMOTE, 0);
  private static final Deciders DECIDERS =
      new Deciders(SELF, Optional.empty(), 0, /* canAppeal= */ false);
  private static final TransactionId FIRST =
      new TransactionId(Entries.at(1), Entries.LOCAL, new NodeId("a"));
  private static final TransactionId SECOND =
      new TransactionId(Entries.at(2), Entries.LOCAL, new NodeId("a"));
  private static final LockedRange TABLE =
      new LockedRange(StoredKeyRange.ofTable(Entries.TABLE), 0);

  private final AtomicLong now = new AtomicLong();
  private final MemoryReplica replica = new MemoryReplica(now);

  @BeforeEach
  void begin() {
    replica.apply(Entries.INIT, Entries.RULE);
  }

  @AfterEach
  void close() {
    replica.store.close();
  }

  @Test
  void decide_afterARestart_writesUnderTheCommitTime() {
    HlcTimestamp committed = timeOf(prepare(FIRST, put(1, 5), check(2))).plus(3);
    assertThat(row(1)).isEmpty();
    replica.restart();

    HlcTimestamp decided = timeOf(new TransactionCommand.Decide(FIRST, Optional.of(committed)));

    assertThat(row(1).orElseThrow().time()).isEqualTo(committed);
    assertThat(row(1).orElseThrow().version().stamp().at()).isEqualTo(decided);
    assertThat(row(2)).isEmpty();
    replica.restart();
    assertThat(replica.state.transactions().isEmpty()).isTrue();
  }

  @Test
  void prepare_locksWritesExclusively_andReadsShared() {
    timeOf(prepare(FIRST, put(1, 5), check(2)));

    assertThat(codeOf(write(put(1, 6)))).isEqualTo(RefusalCode.LOCKED);
    assertThat(codeOf(write(put(2, 6)))).isEqualTo(RefusalCode.LOCKED);
    assertThat(codeOf(write(check(1), put(3, 6)))).isEqualTo(RefusalCode.LOCKED);
    assertThat(codeOf(prepare(SECOND, put(2, 6)))).isEqualTo(RefusalCode.LOCKED);
    assertThat(codeOf(scanning(SECOND))).isEqualTo(RefusalCode.LOCKED);
    assertThat(apply(write(check(2), put(3, 6)))).isInstanceOf(ApplyResult.Written.class);
    timeOf(prepare(SECOND, check(2)));

    apply(TransactionCommand.Decide.abort(FIRST));
    assertThat(row(1)).isEmpty();
    assertThat(apply(write(put(1, 6)))).isInstanceOf(ApplyResult.Written.class);
    assertThat(codeOf(write(put(2, 6)))).isEqualTo(RefusalCode.LOCKED);
  }

  @Test
  void prepare_ofARange_keepsNewRowsOutButNotItsOwn() {
    timeOf(scanning(FIRST));

    assertThat(codeOf(write(put(77, 6)))).isEqualTo(RefusalCode.LOCKED);
    timeOf(new TransactionCommand.Prepare(FIRST, 1, DECIDERS, List.of(put(77, 5)), List.of()));
  }

  @Test
  void writeAndPrepare_readIsOutdated_areRefused() {
    apply(write(put(2, 6)));

    assertThat(codeOf(write(put(1, 5), check(2)))).isEqualTo(RefusalCode.CONDITION_FAILED);
    assertThat(codeOf(prepare(FIRST, put(1, 5), check(2)))).isEqualTo(RefusalCode.CONDITION_FAILED);
    assertThat(row(1)).isEmpty();
    assertThat(replica.state.transactions().isEmpty()).isTrue();
  }

  @Test
  void commit_repeated_keepsItsVerdictUntilForgotten() {
    HlcTimestamp prepared = timeOf(prepare(FIRST, put(1, 5)));
    Command commit =
        new TransactionCommand.Commit(FIRST, DECIDERS, 1, prepared, List.of(OTHER), false);
    HlcTimestamp committed = timeOf(commit);
    replica.restart();

    apply(TransactionCommand.Decide.abort(FIRST));
    assertThat(timeOf(commit)).isEqualTo(committed);
    assertThat(row(1).orElseThrow().version().stamp().at()).isEqualTo(committed);

    apply(new TransactionCommand.Forget(FIRST));
    replica.restart();
    assertThat(replica.state.transactions().isEmpty()).isTrue();
  }

  @Test
  void commit_abortedBetweenTwoParts_writesNothing() {
    timeOf(prepare(FIRST, put(1, 5)));
    apply(TransactionCommand.Decide.abort(FIRST));
    HlcTimestamp second =
        timeOf(new TransactionCommand.Prepare(FIRST, 1, DECIDERS, List.of(put(2, 5)), List.of()));

    assertThat(apply(new TransactionCommand.Commit(FIRST, DECIDERS, 2, second, List.of(), false)))
        .isEqualTo(ApplyResult.Acknowledged.NOTED);
    assertThat(row(2)).isEmpty();
  }

  @Test
  void commitAndDecide_beforeAnotherParticipantsTime_areRefused() {
    timeOf(prepare(FIRST, put(1, 5)));
    HlcTimestamp ahead = Entries.at(now.get() + 1_000);

    assertThat(codeOf(new TransactionCommand.Commit(FIRST, DECIDERS, 1, ahead, List.of(), false)))
        .isEqualTo(RefusalCode.CLOCK_BEHIND);
    assertThat(codeOf(new TransactionCommand.Decide(FIRST, Optional.of(ahead))))
        .isEqualTo(RefusalCode.CLOCK_BEHIND);
  }

  @Test
  void decide_heirHasWrittenTheRow_recordsTheLoss() {
    HlcTimestamp prepared = timeOf(prepare(FIRST, put(1, 5)));
    Version ofHeir = new Version(3, new Stamp(Entries.at(1), Entries.REMOTE));
    apply(Entries.from(Entries.REMOTE, 0, 1, Entries.change(1, 1, ofHeir, 9)));

    apply(new TransactionCommand.Decide(FIRST, Optional.of(prepared.next())));

    assertThat(row(1).orElseThrow().version()).isEqualTo(ofHeir);
    assertThat(
            new RecordReader(replica.store)
                .conflicts(Entries.TABLE, Optional.empty(), 9)
                .toOptional()
                .orElseThrow())
        .singleElement()
        .satisfies(lost -> assertThat(lost.loser().payload()).isEqualTo(Entries.document(5)));
  }

  @Test
  void decide_lateChangeHasMadeTheHeirRewriteTheRow_stillWritesIt() {
    apply(new OwnershipCommand.FreezeHomes(3, /* hasFailovers= */ true, 0, List.of()));
    Mutation atHeir =
        new Mutation(
            key(1),
            Optional.of(Entries.document(5)),
            Condition.Absent.ABSENT,
            new Mutation.RoutedBy(1, 3, 3),
            new RowVersion.WrittenBy(1, 1),
            Optional.empty());
    HlcTimestamp prepared = timeOf(prepare(FIRST, atHeir));
    ChangeBatch late =
        Entries.from(
                Entries.REMOTE, 0, 2, Entries.change(1, 1, Entries.version(1, Entries.REMOTE), 9))
            .batch();
    apply(
        new RowCommand.Remote(
            late,
            new LateChanges(3, List.of(new LateChanges.Candidate(1, 3, 3, new TreeMap<>()))),
            0));
    assertThat(row(1).orElseThrow().version().stamp().at()).isGreaterThan(prepared);

    apply(new TransactionCommand.Decide(FIRST, Optional.of(prepared.next())));

    assertThat(row(1).orElseThrow().time()).isEqualTo(prepared.next());
  }

  /** A prepare that only reads counts too: the row's next home must write after the commit. */
  @Test
  void resolved_whileAnyPrepareIsOpen_staysBeforeItInMetadataAndOutbox() {
    HlcTimestamp prepared = timeOf(prepare(FIRST, check(1)));
    apply(write(put(2, 6)));
    replica.restart();

    PartitionMetadata.Time time = replica.metadata().time();
    assertThat(time.closed()).isGreaterThan(prepared);
    assertThat(time.resolved().next()).isEqualTo(prepared);
    assertThat(replica.store.outbox().slice(0, 1 << 20, false).resolved())
        .isEqualTo(time.resolved());

    apply(TransactionCommand.Decide.abort(FIRST));
    assertThat(replica.metadata().time().announced().resolved()).isEqualTo(Entries.at(now.get()));
  }

  @Test
  void freeze_ofAPeerWithAnEarlierPrepare_arrivesOnlyWithItsDecision() {
    Freeze freeze = new Freeze(3, Entries.at(5), /* hasFailovers= */ false, List.of());

    apply(time(9, 4, freeze));
    replica.restart();
    assertThat(OriginFrontier.of(replica.metadata(), Entries.REMOTE).frontier())
        .isEqualTo(Entries.at(9));
    assertThat(OriginFrontier.resolved(replica.metadata(), Entries.REMOTE))
        .isEqualTo(Entries.at(4));
    assertThat(OriginFrontier.receivedFreeze(replica.metadata().parts(), Entries.REMOTE)).isZero();

    apply(time(10, 10, freeze));
    assertThat(OriginFrontier.receivedFreeze(replica.metadata().parts(), Entries.REMOTE))
        .isEqualTo(3);
  }

  @Test
  void resolved_afterThePeersSplit_waitsForTheChild() {
    apply(time(9, 4, Freeze.NONE));
    ChangeBatch afterSplit =
        new ChangeBatch(
            new ChangeBatch.Source(OTHER, 2, 2),
            ChangeBatch.Interval.complete(0, 0),
            false,
            Entries.at(20),
            0,
            List.of(),
            Freeze.NONE);

    apply(new RowCommand.Remote(afterSplit, LateChanges.NONE, 0));

    assertThat(OriginFrontier.resolved(replica.metadata(), Entries.REMOTE))
        .isEqualTo(Entries.at(4));
  }

  @Test
  void giveAndDepart_withAPrepare_waitAndOnlyTheDepartureForItsVerdict() {
    Command depart =
        new OwnershipCommand.Depart(Departure.leaving(new Region("eu"), Entries.LOCAL));
    HlcTimestamp prepared = timeOf(prepare(FIRST, put(1, 5)));
    replica.apply(give(), depart);
    assertThat(replica.metadata().identity()).contains(Entries.IDENTITY);
    assertThat(replica.metadata().isDeparting()).isFalse();

    replica.apply(
        new TransactionCommand.Commit(FIRST, DECIDERS, 1, prepared, List.of(OTHER), false),
        give(),
        depart);
    assertThat(replica.metadata().parts().split().transfer()).isPresent();
    assertThat(replica.metadata().isDeparting()).isFalse();

    replica.apply(new TransactionCommand.Forget(FIRST), depart);
    assertThat(replica.metadata().isDeparting()).isTrue();
  }

  @Test
  void commit_withADeputy_writesNothingAndOverrulesAnAbort() {
    Deciders both = new Deciders(SELF, Optional.of(OTHER), 0, /* canAppeal= */ false);
    HlcTimestamp prepared =
        timeOf(new TransactionCommand.Prepare(FIRST, 0, both, List.of(put(1, 5)), List.of()));
    HlcTimestamp committed =
        timeOf(new TransactionCommand.Commit(FIRST, both, 1, prepared, List.of(OTHER), true));

    apply(TransactionCommand.Decide.abort(FIRST));
    assertThat(row(1)).isEmpty();

    apply(new TransactionCommand.Decide(FIRST, Optional.of(committed)));
    assertThat(row(1).orElseThrow().time()).isEqualTo(committed);
  }

  @Test
  void split_withAnIntentAndAVerdict_copiesOnlyTheIntent() {
    TransactionCommand.Intent intent =
        new TransactionCommand.Intent(SECOND, 0, DECIDERS, List.of(put(1, 5), put(100, 5)));
    replica.apply(intent, intent);
    HlcTimestamp prepared = timeOf(prepare(FIRST, put(1, 5)));
    replica.apply(
        new TransactionCommand.Commit(FIRST, DECIDERS, 1, prepared, List.of(OTHER), false), give());
    MemoryReplica child = new MemoryReplica(now);

    child.apply(new SlotCommand.Split(replica.readTransfer(reader -> reader.adopt(Bytes.EMPTY))));
    replica.apply(
        new SlotCommand.Split(replica.readTransfer(reader -> reader.release(Bytes.EMPTY).step())));

    replica.restart();
    for (MemoryReplica each : List.of(replica, child)) {
      assertThat(each.state.transactions().intents()).containsExactly(intent);
    }
    assertThat(replica.state.transactions().verdicts()).hasSize(1);
    assertThat(child.state.transactions().verdicts()).isEmpty();
    child.store.close();
  }

  @Test
  void split_outboxHasATransactionsRow_childResolvesNoLaterTimeBeforeIt() {
    HlcTimestamp committed = timeOf(prepare(FIRST, put(100, 5))).next();
    apply(write(put(101, 6)));
    apply(new TransactionCommand.Decide(FIRST, Optional.of(committed)));
    apply(give());
    timeOf(prepare(SECOND, put(1, 5)));
    MemoryReplica child = new MemoryReplica(now);

    child.apply(new SlotCommand.Split(replica.readTransfer(reader -> reader.adopt(Bytes.EMPTY))));

    assertThat(child.store.outbox().slice(0, 1 << 20, false).resolved()).isLessThan(committed);
    child.restart();
    assertThat(child.state.transactions().isEmpty()).isTrue();
    child.store.close();
  }

  @Test
  void install_stateHasAPrepare_locksItsRow() throws IOException {
    timeOf(prepare(FIRST, put(1, 5)));
    replica.restart();
    MemoryReplica follower = new MemoryReplica(now);

    try (StateSource state = replica.store.exports().open();
        InputStream in = state.open()) {
      follower.state.restart(follower.store.install(in));
    }

    assertThat(follower.apply(write(put(1, 6))).get(0))
        .isEqualTo(new ApplyResult.Refused(RowLocks.LOCKED));
    follower.store.close();
  }

  private static Command give() {
    return new SlotCommand.Split(
        new SplitStep.Give(
            new PartitionIdentity(SELF, 2, List.of(new SlotRange(0, 99))),
            new PartitionIdentity(
                new OriginPartition(Entries.LOCAL, 1),
                2,
                List.of(new SlotRange(100, Slot.COUNT - 1)))));
  }

  private static Command time(long closed, long resolved, Freeze freeze) {
    return new RowCommand.Remote(
        new ChangeBatch(
            new ChangeBatch.Source(OTHER, 1, 1),
            ChangeBatch.Interval.complete(0, 0),
            false,
            Entries.at(closed),
            Entries.at(resolved),
            0,
            List.of(),
            freeze),
        LateChanges.NONE,
        0);
  }

  private static Mutation check(long id) {
    return Mutation.check(key(id), Condition.Absent.ABSENT, new Mutation.RoutedBy(1, 1, 0));
  }

  private static Command prepare(TransactionId id, Mutation... mutations) {
    return new TransactionCommand.Prepare(id, 0, DECIDERS, List.of(mutations), List.of());
  }

  private static Command scanning(TransactionId id) {
    return new TransactionCommand.Prepare(id, 0, DECIDERS, List.of(), List.of(TABLE));
  }

  private Optional<StoredRow> row(long id) {
    return replica.store.newest(key(id));
  }

  @CanIgnoreReturnValue
  private ApplyResult apply(Command command) {
    return replica.apply(command).get(0);
  }

  @CanIgnoreReturnValue
  private HlcTimestamp timeOf(Command command) {
    ApplyResult result = apply(command);
    assertThat(result).isInstanceOf(ApplyResult.At.class);
    return ((ApplyResult.At) result).time();
  }

  private RefusalCode codeOf(Command command) {
    return ((ApplyResult.Refused) apply(command)).refusal().code();
  }
}
