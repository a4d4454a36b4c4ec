package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.LOCAL;
import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.Entries.REMOTE_2;
import static dev.isochrone.zone.partition.Entries.at;
import static dev.isochrone.zone.partition.Entries.key;
import static dev.isochrone.zone.partition.Entries.put;
import static dev.isochrone.zone.partition.Entries.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SplitStep;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Splits a partition's state. Rows 100 to 199, and those from 300, go to the child. */
class SplitStateTest {
  private static final SplitStep.Give GIVE =
      new SplitStep.Give(
          identity(0, new SlotRange(0, 99), new SlotRange(200, 299)),
          identity(1, new SlotRange(100, 199), new SlotRange(300, Slot.COUNT - 1)));

  private final AtomicLong now = new AtomicLong();
  private final MemoryReplica parent = new MemoryReplica(now);
  private final MemoryReplica child = new MemoryReplica(now);

  @BeforeEach
  void begin() {
    parent.apply(Entries.INIT, Entries.RULE);
  }

  @AfterEach
  void close() {
    parent.store.close();
    child.store.close();
  }

  @Test
  void split_restartedAndRepeatedAtEveryStep_movesExactlyTheRowsOfItsSlots() {
    for (long id = 0; id < 1_000; id++) {
      parent.apply(write(Entries.putBytes(id, 2_000)));
    }
    PartitionMetadata before = parent.metadata();

    parent.apply(new SlotCommand.Split(GIVE), new SlotCommand.Split(GIVE));
    assertThat(adopt()).isGreaterThan(4);
    release();
    parent.apply(new SlotCommand.Split(GIVE));

    for (long id = 0; id < 1_000; id++) {
      boolean isGiven = GIVE.taker().contains(key(id));
      assertThat(child.store.newest(key(id)).isPresent()).isEqualTo(isGiven);
      assertThat(parent.store.newest(key(id)).isPresent()).isEqualTo(!isGiven);
    }
    assertThat(parent.metadata().digest().plus(child.metadata().digest()))
        .isEqualTo(before.digest());
    assertThat(child.metadata().outbox().last()).isEqualTo(800);
    assertThat(parent.metadata().parts().split().transfer()).isEmpty();
  }

  @Test
  void split_betweenDetachingAndClearing_eachPartitionClearsItsOwnRows() {
    parent.apply(write(put(1, 1)), write(put(100, 1)));
    Command clear = parent.detachTable();
    parent.apply(new SlotCommand.Split(GIVE));
    adopt();
    release();

    parent.apply(parent.detachTable(), clear);
    child.apply(clear); // The child has not detached the table.
    child.apply(child.detachTable());

    for (MemoryReplica replica : List.of(parent, child)) {
      replica.restart();
      assertThat(replica.metadata().digest()).isEqualTo(Digest.ZERO);
    }
  }

  @Test
  void fork_repeatedAndBetweenDetachingAndClearing_voidsTheEarlierSum() {
    parent.apply(write(put(1, 1)), write(put(100, 1)));
    Command outdated = parent.detachTable();
    parent.apply(new SlotCommand.Split(GIVE));
    parent.restart();
    List<PartitionMetadata> created = new ArrayList<>();
    parent.state = new PartitionState(parent.store, (id, first) -> created.add(first));
    Digest whole = parent.metadata().digest();
    Command fork = new SlotCommand.Split(new SplitStep.Fork(1));
    assertThat(fork.encode().shared()).asHexString().isEqualTo("2305" + "08" + "00000001");

    parent.apply(fork, fork, outdated);
    parent.restart();

    assertThat(created)
        .map(PartitionMetadata::digest)
        .containsExactly(whole.minus(parent.metadata().digest()));
    assertThat(parent.store.newest(key(1))).isPresent();
    assertThat(parent.store.newest(key(100))).isEmpty();
  }

  @Test
  void write_repeatedAfterTheSplit_takesEffectOnce() {
    RowCommand.Write done = write(new SessionSequence(5, at(1), 1, 1), put(100, 1));
    RowCommand.Write late = write(new SessionSequence(5, at(1), 2, 1), put(101, 1));

    List<ApplyResult> first = parent.apply(done, new SlotCommand.Split(GIVE), late);
    adopt();
    List<ApplyResult> repeated = child.apply(done, late);

    assertThat(first.get(2)).isEqualTo(new ApplyResult.Refused(OwnSlots.SPLITTING));
    assertThat(repeated.get(0)).isInstanceOf(ApplyResult.Written.class).isEqualTo(first.get(0));
    assertThat(repeated.get(1)).isInstanceOf(ApplyResult.Written.class);
  }

  @Test
  void outbox_peerDroppedByTheParentMeanwhile_isCompleteInTheChild() {
    parent.apply(write(put(100, 1)));
    parent.apply(new OutboxCommand.PeerAcked(REMOTE, 1), new OutboxCommand.PeerBehind(REMOTE_2));
    parent.apply(write(put(101, 1)), write(put(1, 1)));
    parent.apply(write(put(300, 1)));
    parent.apply(new SlotCommand.Split(GIVE), new OutboxCommand.PeerBehind(REMOTE));
    parent.apply();
    long written = parent.store.newest(key(101)).orElseThrow().version().stamp().at().millis();

    adopt();

    OutboxSlice slice = child.store.outbox().slice(0, 1 << 20, /* withCopies= */ false);
    assertThat(slice.changes()).extracting(Change::key).containsExactly(key(101), key(300));
    assertThat(slice.closed().millis()).isEqualTo(written - 1);
    assertThat(child.metadata().parts().peers())
        .containsEntry(REMOTE, new PeerProgress(PeerProgress.State.ACTIVE, 0))
        .containsEntry(REMOTE_2, PeerProgress.ofNewRegion());
  }

  @Test
  void child_parentGoesOn_beginsWithTheCursorsAndTimeOfTheSplit() {
    parent.apply(Entries.from(REMOTE, 0, 1, Entries.change(1, 100, Entries.version(1, REMOTE), 1)));
    parent.apply(write(Entries.delete(150)));
    RowKey deleted = new RowKey(key(150), parent.store.newest(key(150)).orElseThrow().version());
    parent.apply(new SlotCommand.Split(GIVE));
    PartitionMetadata atSplit = parent.metadata();
    parent.apply(Entries.from(REMOTE, 1, 2, Entries.change(2, 1, Entries.version(2, REMOTE), 1)));
    parent.apply(new RetentionCommand.Remove(List.of(deleted), List.of()));

    adopt();

    assertThat(child.metadata().parts().cursors()).isEqualTo(atSplit.parts().cursors());
    assertThat(child.metadata().time().announced().closed()).isEqualTo(atSplit.time().closed());
    assertThat(child.store.newest(key(150))).isPresent();
  }

  @Test
  void check_rowsOrRangeGivenAway_isRefused() {
    parent.apply(new SlotCommand.Split(GIVE));
    PartitionMetadata metadata = parent.metadata();

    assertThat(OwnSlots.check(metadata, key(99))).isEmpty();
    assertThat(OwnSlots.check(metadata, key(100))).isPresent();
    assertThat(OwnSlots.check(metadata, slots(200, 299))).isEmpty();
    assertThat(OwnSlots.check(metadata, slots(0, 299))).isPresent();
    assertThat(OwnSlots.check(metadata, StoredKeyRange.ofTable(Entries.TABLE))).isPresent();
  }

  @Test
  void frontier_peerSplits_staysUntilTheChildHasPassedIt() {
    parent.apply(closed(0, 1, 50));

    parent.apply(closed(0, 2, 70));
    assertThat(OriginFrontier.of(parent.metadata(), REMOTE).frontier()).isEqualTo(at(50));
    parent.apply(closed(1, 2, 40));
    assertThat(OriginFrontier.of(parent.metadata(), REMOTE).frontier()).isEqualTo(at(50));
    parent.apply(closed(1, 2, 60));
    assertThat(OriginFrontier.of(parent.metadata(), REMOTE).frontier()).isEqualTo(at(60));
  }

  private static Command closed(int partition, int partitions, long millis) {
    return new RowCommand.Remote(
        new ChangeBatch(
            new ChangeBatch.Source(new OriginPartition(REMOTE, partition), partitions, partitions),
            ChangeBatch.Interval.complete(0, 0),
            false,
            at(millis),
            0,
            List.of(),
            Freeze.NONE),
        LateChanges.NONE,
        0);
  }

  private static StoredKeyRange slots(int first, int last) {
    return StoredKeyRange.ofSlots(Entries.TABLE, new Slot(first), new Slot(last));
  }

  private static PartitionIdentity identity(int partition, SlotRange... slots) {
    return new PartitionIdentity(new OriginPartition(LOCAL, partition), 2, List.of(slots));
  }

  /** Takes each step twice, and returns their number. */
  private int adopt() {
    int steps = 0;
    for (; child.metadata().identity().isEmpty(); steps++) {
      Bytes after = child.metadata().parts().split().adopted();
      Command step = new SlotCommand.Split(parent.readTransfer(reader -> reader.adopt(after)));
      child.apply(step);
      child.restart();
      child.apply(step);
    }
    return steps;
  }

  /** Each step is that of a new leader, which begins at the first row. */
  private void release() {
    while (parent.metadata().parts().split().transfer().isPresent()) {
      Command step =
          new SlotCommand.Split(parent.readTransfer(reader -> reader.release(Bytes.EMPTY)).step());
      parent.apply(step, step);
    }
    parent.restart();
  }
}
