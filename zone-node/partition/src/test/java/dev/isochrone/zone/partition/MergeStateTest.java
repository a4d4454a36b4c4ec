package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.LOCAL;
import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.Entries.REMOTE_2;
import static dev.isochrone.zone.partition.Entries.at;
import static dev.isochrone.zone.partition.Entries.key;
import static dev.isochrone.zone.partition.Entries.put;
import static dev.isochrone.zone.partition.Entries.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.MergedPartitions;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SplitStep;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PeerProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Merges a child into its parent. The child has the rows from 100 on. */
class MergeStateTest {
  private static final SlotRange LOWER = new SlotRange(0, 99);
  private static final SlotRange UPPER = new SlotRange(100, Slot.COUNT - 1);
  private static final Command GIVE =
      new SlotCommand.Split(new SplitStep.Give(identity(1, 3), identity(0, 3, SlotRange.ALL)));
  private static final long ELEVEN_MINUTES = Duration.ofMinutes(11).toMillis();

  private final AtomicLong now = new AtomicLong();
  private final MemoryReplica parent = new MemoryReplica(now);
  private final MemoryReplica child = new MemoryReplica(now);

  /** The parent has had row 150, and has not flushed its removal. */
  @BeforeEach
  void split() {
    parent.apply(Entries.INIT, Entries.RULE, write(put(150, 1)));
    parent.apply(
        new SlotCommand.Split(new SplitStep.Give(identity(0, 2, LOWER), identity(1, 2, UPPER))));
    while (child.metadata().identity().isEmpty()) {
      Bytes after = child.metadata().parts().split().adopted();
      child.apply(new SlotCommand.Split(parent.readTransfer(reader -> reader.adopt(after))));
    }
    parent.apply(
        new SlotCommand.Split(parent.readTransfer(reader -> reader.release(Bytes.EMPTY)).step()));
  }

  @AfterEach
  void close() {
    parent.store.close();
    child.store.close();
  }

  @Test
  void merge_restartedAndRepeatedAtEveryStep_joinsTheRowsOfBoth() {
    for (long id = 0; id < 1_000; id++) {
      (id < 100 ? parent : child).apply(write(Entries.putBytes(id, 2_000)));
    }
    Digest both = parent.metadata().digest().plus(child.metadata().digest());

    child.apply(GIVE, GIVE);
    int steps = 0;
    for (; !isTaken(); steps++) {
      Command step = nextStep();
      parent.apply(step);
      parent.restart();
      parent.apply(step);
    }

    assertThat(steps).isGreaterThan(4);
    assertThat(parent.metadata().digest()).isEqualTo(both);
    assertThat(parent.metadata().parts().rowCounts().values()).containsExactly(1_000L);
    assertThat(parent.metadata().identity()).contains(identity(0, 3, SlotRange.ALL));
  }

  @Test
  void merge_betweenDetachingAndClearing_bringsNoRows() {
    parent.apply(write(put(1, 1)));
    Command clear = parent.detachTable();
    parent.restart();
    merge();

    StoredKeyRange table = StoredKeyRange.ofTable(Entries.TABLE);
    try (StoreSnapshot before = parent.store.snapshot()) {
      parent.apply(clear);
      try (StoreSnapshot after = parent.store.snapshot()) {
        assertThat(after.rows(table)).isExhausted();
        assertThat(after.rows(new StoredKeyRange(Bytes.EMPTY, table.to()))).isExhausted();
      }
      parent.store.flush().join();
      assertThat(before.rows(table)).toIterable().hasSize(1);
    }
    parent.restart();
    assertThat(parent.metadata().digest()).isEqualTo(Digest.ZERO);
  }

  @Test
  void absorb_repeatedAfterTheMerge_bringsNoOldRowBack() {
    child.apply(GIVE);
    Command first = nextStep();
    finish();
    parent.apply(write(put(150, 2)));
    Digest digest = parent.metadata().digest();

    parent.apply(first);

    assertThat(parent.metadata().digest()).isEqualTo(digest);
    parent.restart();
  }

  @Test
  void write_toRowsOfTheChild_isRefusedUntilTheParentTakesThem() {
    child.apply(GIVE);
    parent.apply(nextStep());

    assertThat(List.of(child, parent))
        .flatMap(replica -> replica.apply(write(put(150, 2))))
        .containsOnly(new ApplyResult.Refused(OwnSlots.SPLITTING));
    assertThat(parent.apply(write(put(1, 2))).get(0)).isInstanceOf(ApplyResult.Written.class);
  }

  @Test
  void write_repeatedAfterTheMerge_takesEffectOnce() {
    RowCommand.Write atParent = write(new SessionSequence(5, at(1), 1, 1), put(1, 1));
    RowCommand.Write atChild = write(new SessionSequence(5, at(1), 2, 1), put(101, 1));
    RowCommand.Write onlyAtChild = write(new SessionSequence(6, at(1), 1, 1), put(102, 1));
    List<ApplyResult> first = new ArrayList<>(parent.apply(atParent));
    first.addAll(child.apply(atChild, onlyAtChild));

    merge();

    assertThat(parent.apply(atParent, atChild, onlyAtChild))
        .isEqualTo(first)
        .hasOnlyElementsOfType(ApplyResult.Written.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void write_sessionHasEndedInOneOfTheTwo_isNotAppliedAgain(boolean isAtChild) {
    MemoryReplica idle = isAtChild ? child : parent;
    MemoryReplica busy = isAtChild ? parent : child;
    RowCommand.Write done = write(new SessionSequence(5, at(1), 1, 1), put(isAtChild ? 101 : 1, 1));
    idle.apply(done);
    for (int sequence = 2; sequence <= 3; sequence++) {
      now.addAndGet(ELEVEN_MINUTES / 2);
      busy.apply(write(new SessionSequence(5, at(1), sequence, 1), put(isAtChild ? 2 : 102, 1)));
    }
    idle.apply();

    merge();

    assertThat(refusal(parent.apply(done).get(0))).isEqualTo(RefusalCode.SESSION_EXPIRED);
  }

  @Test
  void write_regionWasFailedOverDuringTheMerge_isNotConfirmedAgain() {
    RowCommand.Write done = write(new SessionSequence(5, at(1), 1, 1), put(101, 1));
    child.apply(done, GIVE);
    parent.apply(new OwnershipCommand.FreezeHomes(3, /* hasFailovers= */ true, 3, List.of()));

    finish();

    assertThat(refusal(parent.apply(done).get(0))).isEqualTo(RefusalCode.ANSWER_FORGOTTEN);
  }

  @Test
  void take_childHasFrozenALaterHomeVersion_waitsForTheParentsFreeze() {
    child.apply(new OwnershipCommand.FreezeHomes(3, /* hasFailovers= */ false, 0, List.of()), GIVE);
    for (int i = 0; i < 5; i++) {
      parent.apply(nextStep());
    }
    assertThat(isTaken()).isFalse();

    parent.apply(
        new OwnershipCommand.FreezeHomes(3, /* hasFailovers= */ false, 0, List.of()), nextStep());

    assertThat(isTaken()).isTrue();
  }

  @Test
  void outbox_hasEveryRowOfThisRegionAndEveryUnacknowledgedChange() {
    child.apply(new OutboxCommand.PeerAcked(REMOTE, 1), new OutboxCommand.PeerAcked(REMOTE_2, 1));
    child.apply(write(put(101, 1)), write(put(101, 2)));
    child.apply(part(2, 0, 1, Entries.change(1, 102, Entries.version(1, REMOTE), 1)));
    long before = parent.metadata().outbox().last();

    merge();

    assertThat(parent.store.outbox().slice(before, 1 << 20, /* withCopies= */ false).changes())
        .extracting(Change::key, Change::kind)
        .containsExactly(
            tuple(key(101), Change.Kind.COPY),
            tuple(key(150), Change.Kind.COPY),
            tuple(key(101), Change.Kind.ROW),
            tuple(key(101), Change.Kind.ROW));
  }

  @Test
  void beginCopy_duringTheMerge_waitsForItsEnd() {
    child.apply(GIVE);
    parent.apply(nextStep());
    Command begin = new OutboxCommand.BeginCopy(REMOTE, -1);

    parent.apply(new OutboxCommand.PeerBehind(REMOTE), begin);
    assertThat(isCopying()).isFalse();
    finish();
    parent.apply(begin);

    assertThat(isCopying()).isTrue();
  }

  @Test
  void receive_parentWasAheadOfTheChild_getsTheChildsChangesAgain() {
    Change own = Entries.change(1, 1, Entries.version(1, REMOTE), 1);
    Change ofChild = Entries.change(2, 101, Entries.version(2, REMOTE), 1);
    child.apply(part(2, 1, 1));
    parent.apply(part(2, 2, 2, own));

    merge();
    assertThat(frontier()).isEqualTo(at(1));
    ApplyResult ofOldLayout = parent.apply(part(2, 2, 2, own)).get(0);
    parent.apply(part(3, 2, 2, own, ofChild));

    assertThat(ofOldLayout).isEqualTo(new ApplyResult.Refused(OwnSlots.SPLITTING));
    assertThat(parent.store.newest(key(101))).isPresent();
    assertThat(frontier()).isEqualTo(at(2));
  }

  @Test
  void frontier_peerMerges_waitsForTheChildUntilTheParentHasSentItsRows() {
    MergedPartitions merged = new MergedPartitions(new TreeSet<>(Set.of(1)), at(80));
    parent.apply(closed(0, 2, 50, MergedPartitions.NONE), closed(1, 2, 40, MergedPartitions.NONE));

    parent.apply(closed(0, 2, 79, merged));
    assertThat(frontier()).isEqualTo(at(40));
    parent.apply(closed(0, 2, 80, merged));
    assertThat(frontier()).isEqualTo(at(80));
    assertThat(parent.apply(closed(1, 2, 90, MergedPartitions.NONE)))
        .containsExactly(new ApplyResult.Refused(OwnSlots.SENDER_MERGED));
    parent.apply(closed(0, 3, 95, merged)); // It splits again.
    assertThat(frontier()).isEqualTo(at(80));
    parent.restart();
  }

  @Test
  void frontier_peerMergedBeforeThisRegionJoined_doesNotWaitForTheChild() {
    parent.apply(closed(0, 2, 90, new MergedPartitions(new TreeSet<>(Set.of(1)), at(80))));

    assertThat(frontier()).isEqualTo(at(90));
  }

  private HlcTimestamp frontier() {
    return OriginFrontier.of(parent.metadata(), REMOTE).frontier();
  }

  /** A part of the first changes of a peer with one partition. */
  private static Command part(long layoutVersion, long to, long closedMillis, Change... changes) {
    ChangeBatch batch =
        new ChangeBatch(
            new ChangeBatch.Source(new OriginPartition(REMOTE, 0), 1, 1),
            new ChangeBatch.Interval(
                0, Math.max(to, changes.length), 0, Math.max(0, to - changes.length)),
            false,
            at(closedMillis),
            0,
            List.of(changes),
            Freeze.NONE);
    return new RowCommand.Remote(batch, LateChanges.NONE, layoutVersion);
  }

  private static Command closed(
      int partition, int partitions, long millis, MergedPartitions merged) {
    return new RowCommand.Remote(
        new ChangeBatch(
            new ChangeBatch.Source(new OriginPartition(REMOTE, partition), 2, partitions, merged),
            ChangeBatch.Interval.complete(0, 0),
            false,
            at(millis),
            0,
            List.of(),
            Freeze.NONE),
        LateChanges.NONE,
        0);
  }

  private static RefusalCode refusal(ApplyResult result) {
    assertThat(result).isInstanceOf(ApplyResult.Refused.class);
    return ((ApplyResult.Refused) result).refusal().code();
  }

  private static PartitionIdentity identity(int partition, long layoutVersion, SlotRange... slots) {
    return new PartitionIdentity(
        new OriginPartition(LOCAL, partition), layoutVersion, List.of(slots));
  }

  private void merge() {
    child.apply(GIVE);
    finish();
  }

  private void finish() {
    while (!isTaken()) {
      parent.apply(nextStep());
    }
    parent.restart();
  }

  private Command nextStep() {
    Bytes after = parent.metadata().parts().split().adopted();
    return new SlotCommand.Split(child.readTransfer(reader -> reader.adopt(after)));
  }

  private boolean isCopying() {
    return parent.metadata().parts().peers().values().stream().anyMatch(PeerProgress::isCopying);
  }

  private boolean isTaken() {
    return parent.metadata().parts().split().merged().ids().contains(1);
  }
}
