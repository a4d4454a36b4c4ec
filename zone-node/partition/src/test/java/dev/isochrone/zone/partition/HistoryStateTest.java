package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.Entries.TABLE;
import static dev.isochrone.zone.partition.Entries.at;
import static dev.isochrone.zone.partition.Entries.key;
import static dev.isochrone.zone.partition.Entries.put;
import static dev.isochrone.zone.partition.Entries.version;
import static dev.isochrone.zone.partition.Entries.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SplitStep;
import dev.isochrone.zone.store.history.HistoryCopy;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.history.HistoryPage;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the commands of a log do to history. */
class HistoryStateTest {
  private static final PartitionIdentity PARENT = identity(0, 2, new SlotRange(0, 99));
  private static final PartitionIdentity CHILD = identity(1, 2, new SlotRange(100, Slot.COUNT - 1));

  private final AtomicLong now = new AtomicLong(1_000);
  private final MemoryReplica replica = new MemoryReplica(now, Duration.ofDays(1));
  private final MemoryReplica child = new MemoryReplica(now, Duration.ofDays(1));

  @BeforeEach
  void begin() {
    replica.apply(Entries.INIT, Entries.RULE);
  }

  @AfterEach
  void close() {
    replica.store.close();
    child.store.close();
  }

  @Test
  void write_secondRowIsRefused_leavesNothingInHistory() {
    StoredRow first = written(replica, 1);

    List<ApplyResult> results =
        replica.apply(
            write(
                put(1, 2),
                put(2, 2),
                Entries.putIf(3, 2, new Condition.IsVersion(first.version()))));
    StoredRow second = written(replica, 1);

    assertThat(results.get(0)).isInstanceOf(ApplyResult.Refused.class);
    assertThat(changedKeys(replica, first.time())).containsExactly(key(1));
    assertThat(asOf(replica, 1, at(second.time().millis() - 1))).contains(first);
  }

  @Test
  void batch_lastChangeIsRefused_leavesNothingInHistory() {
    Change valid = Entries.change(1, 1, version(500, REMOTE), 1);
    Change ofUnknownTable = new Change(2, key(TABLE + 1, 1), valid.record());

    List<ApplyResult> results = replica.apply(Entries.from(REMOTE, 0, 500, valid, ofUnknownTable));

    assertThat(results.get(0)).isInstanceOf(ApplyResult.Refused.class);
    assertThat(changedKeys(replica, HlcTimestamp.MIN)).isEmpty();
  }

  @Test
  void copy_ofARow_raisesTheFloorOnlyIfItIsNews() {
    Change known = Entries.change(1, 1, version(500, REMOTE), 1);
    Bytes news = Entries.change(3, 1, version(700, REMOTE), 2).record();

    replica.apply(Entries.from(REMOTE, 0, 500, known, Change.copy(2, key(1), known.record())));
    assertThat(floor(replica)).isEqualTo(HlcTimestamp.MIN);

    replica.apply(Entries.from(REMOTE, 2, 700, Change.copy(3, key(1), news)));
    assertThat(floor(replica)).isEqualTo(at(700));
  }

  @Test
  void row_inACopyOfAllRows_raisesTheFloor() {
    ChangeBatch plain =
        Entries.from(REMOTE, 0, 0, Entries.change(1, 1, version(500, REMOTE), 1)).batch();
    ChangeBatch.Interval ofCopy = new ChangeBatch.Interval(0, 1, 0, 0, /* isPartOfCopy= */ true);

    replica.apply(
        new RowCommand.Remote(
            new ChangeBatch(
                plain.source(), ofCopy, false, plain.closed(), 0, plain.changes(), plain.freeze()),
            LateChanges.NONE,
            0));

    assertThat(floor(replica)).isEqualTo(at(500));
  }

  @Test
  void lateVersion_reportedByTheHeir_raisesTheFloorToItsArrival() throws Exception {
    RowVersion late =
        RecordCodec.decode(key(1), Entries.change(1, 1, version(500, REMOTE), 1).record());
    ConflictRecord conflict =
        ConflictRecord.late(key(1), late, new Version(2, new Stamp(at(600), REMOTE)), at(600));

    replica.apply(Entries.from(REMOTE, 0, 600, Change.conflictCopy(1, conflict)));

    assertThat(floor(replica)).isEqualTo(at(600));
  }

  @Test
  void region_isLostAndRelayed_keepsTheFloor() {
    Departure lost = new Departure(new Region("gone"), REMOTE, Departure.Stage.LOST, at(1));

    replica.apply(new OwnershipCommand.Depart(lost));
    Bytes relayed = Entries.change(1, 1, version(700, REMOTE), 2).record();
    replica.apply(Entries.from(new Origin(9), 0, 700, Change.copy(1, key(1), relayed)));
    replica.apply(new OwnershipCommand.Depart(lost.ended()));

    assertThat(changedKeys(replica, HlcTimestamp.MIN)).containsExactly(key(1));
    assertThat(floor(replica)).isEqualTo(HlcTimestamp.MIN);
  }

  @Test
  void splitAndMerge_historyIsCopied_eachTakerReadsAllThePast() throws Exception {
    StoredRow kept = written(replica, 1);
    StoredRow given = written(replica, 100);
    replica.apply(write(put(1, 9), put(100, 9)));

    transfer(replica, new SplitStep.Give(PARENT, CHILD), child);
    assertThat(child.store.history().asOf(key(100), child.store.newest(key(100)), given.time()))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.refusal().code()).isEqualTo(RefusalCode.NOT_READY));
    copyHistory(replica, child);
    child.restart();
    assertThat(asOf(child, 100, given.time())).contains(given);

    StoredRow inChild = written(child, 100);
    child.apply(write(put(100, 9)));
    transfer(child, new SplitStep.Give(identity(1, 3), identity(0, 3, SlotRange.ALL)), replica);
    assertThat(floor(replica)).isGreaterThan(inChild.time());
    copyHistory(child, replica);

    assertThat(asOf(replica, 100, inChild.time())).contains(inChild);
    assertThat(asOf(replica, 100, given.time())).contains(given);
    assertThat(asOf(replica, 1, kept.time())).contains(kept);
  }

  @Test
  void split_restartBeforeTheCopy_leavesAFloor() {
    written(replica, 100);
    transfer(replica, new SplitStep.Give(PARENT, CHILD), child);
    HlcTimestamp begun = child.metadata().time().last();

    child.restart();

    assertThat(child.store.historyLog().gap()).isEmpty();
    assertThat(floor(child)).isEqualTo(begun);
  }

  private static void transfer(MemoryReplica giver, SplitStep.Give give, MemoryReplica taker) {
    giver.apply(new SlotCommand.Split(give));
    while (!taker.metadata().identity().equals(Optional.of(give.taker()))) {
      Bytes after = taker.metadata().parts().split().adopted();
      taker.apply(new SlotCommand.Split(giver.readTransfer(reader -> reader.adopt(after))));
    }
    while (!give.kept().isEmpty() && giver.metadata().parts().split().transfer().isPresent()) {
      giver.apply(
          new SlotCommand.Split(giver.readTransfer(reader -> reader.release(Bytes.EMPTY)).step()));
    }
  }

  private static void copyHistory(MemoryReplica from, MemoryReplica to) throws IOException {
    HistoryLog log = to.store.historyLog();
    HistoryCopy copy =
        new HistoryCopy(
            log,
            log.gap().orElseThrow(),
            start -> HistoryPage.read(from.store.historyLog(), start));
    while (copy.step()) {}
  }

  private StoredRow written(MemoryReplica where, long id) {
    where.apply(write(put(id, now.get())));
    return where.store.newest(key(id)).orElseThrow();
  }

  private static Optional<StoredRow> asOf(MemoryReplica where, long id, HlcTimestamp time) {
    return where
        .store
        .history()
        .asOf(key(id), where.store.newest(key(id)), time)
        .toOptional()
        .orElseThrow();
  }

  private static List<StoredKey> changedKeys(MemoryReplica where, HlcTimestamp after) {
    return where
        .store
        .history()
        .keysChangedAfter(TABLE, after, Optional.empty(), 9)
        .toOptional()
        .orElseThrow();
  }

  private static HlcTimestamp floor(MemoryReplica where) {
    return where.store.history().floor(TABLE);
  }

  private static PartitionIdentity identity(int partition, long layout, SlotRange... slots) {
    return new PartitionIdentity(
        new OriginPartition(Entries.LOCAL, partition), layout, List.of(slots));
  }
}
