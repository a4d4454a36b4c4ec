package dev.isochrone.zone.store.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The history of a region that is no heir, around a failover whose cut lasts from 100 to 200. */
class LateVersionsTest {
  private static final int TABLE = 1;
  private static final StoredKey KEY = StoredKey.row(TABLE, Slot.FIRST, KeyTuple.encode(Key.of(1)));
  private static final Origin FAILED = new Origin(1);
  private static final Origin HEIR = new Origin(2);
  private static final Cut CUT =
      Cut.begin(new Region("failed"), HomeVersions.FIRST).withTime(at(100)).withEnd(at(200));

  private static final Cut OPEN = Cut.begin(CUT.region(), CUT.since()).withTime(at(100));

  private Cut cut = CUT;
  private final HistoryConfig config =
      HistoryConfig.inMemory(new MemoryHistoryFiles(), new WithCut());
  private final HistoryLog log = new HistoryLog(config, PartitionMetadata.EMPTY);
  private Optional<StoredRow> newest = Optional.empty();
  private final RowHistory history = new RowHistory(log, key -> newest);

  private final class WithCut implements HistoryConfig.Windows {
    @Override
    public Duration apply(int tableId) {
      return Duration.ofDays(1);
    }

    @Override
    public Optional<Cut> findCut(int tableId, Version version, HlcTimestamp time) {
      return Optional.of(cut)
          .filter(any -> version.stamp().origin().equals(FAILED))
          .filter(any -> cut.isOpen() ? time.isAfter(cut.at().orElseThrow()) : cut.hides(time));
    }

    @Override
    public boolean hidesLateVersions() {
      return true;
    }
  }

  @BeforeEach
  void writeBeforeTheCut() {
    arrive(version(FAILED, 50));
  }

  @Test
  void lateVersion_correctedAfterTheCut_hidesOnlyTheMomentsUntilThen() throws Exception {
    lose(version(FAILED, 150), version(HEIR, 500));

    assertThat(timeAsOf(100)).isEqualTo(50);
    assertThatThrownBy(() -> timeAsOf(300)).hasMessageContaining("a failover has lost");
    assertThat(timeAsOf(500)).isEqualTo(500);
    assertThatThrownBy(() -> changesAfter(0)).hasMessageContaining("a failover has lost");
    assertThat(changesAfter(200)).isEmpty();
  }

  @Test
  void lostVersion_revertedByTheCut_hidesNothing() throws Exception {
    lose(version(FAILED, 150), version(HEIR, 190));

    assertThat(timeAsOf(100)).isEqualTo(50);
    assertThat(timeAsOf(300)).isEqualTo(190);
    assertThat(changesAfter(0)).hasSize(2);
  }

  @Test
  void lateVersion_laterThanTheRevertOfItsRow_isInNoFeed() {
    lose(version(FAILED, 195), version(HEIR, 190));

    assertThatThrownBy(() -> changesAfter(0)).hasMessageContaining("a failover has lost");
  }

  @Test
  void lateVersion_writtenAfterTheEndOfTheCut_raisesTheFloor() {
    lose(version(FAILED, 250), version(HEIR, 500));

    assertThat(history.floor(TABLE)).isEqualTo(at(600));
  }

  @Test
  void lateVersion_correctedAfterTheCut_isNoOldRowOfAChange() throws Exception {
    lose(version(FAILED, 150), version(HEIR, 500));
    arrive(version(HEIR, 700));

    assertThatThrownBy(() -> changesAfter(HEIR, 300)).hasMessageContaining("a failover has lost");
    assertThat(changesAfter(HEIR, 500)).hasSize(1);
  }

  @Test
  void lateVersion_itsOpenCutThenKeepsAll_raisesTheFloor_alsoAfterARestart() {
    cut = OPEN;
    lose(version(FAILED, 150), version(HEIR, 190));
    log.sync();
    cut = OPEN.withTime(HlcTimestamp.MAX);

    assertThat(history.floor(TABLE)).isEqualTo(at(600));
    assertThat(floorAfterRestart()).isEqualTo(at(600));
  }

  @Test
  void lostVersion_itsOpenCutEnds_keepsTheHistory() throws Exception {
    cut = OPEN;
    lose(version(FAILED, 150), version(HEIR, 190));
    log.sync();
    assertThat(timeAsOf(100)).isEqualTo(50);
    cut = CUT;
    log.sync();

    assertThat(changesAfter(HEIR, 0)).hasSize(1);
    assertThat(floorAfterRestart()).isEqualTo(HlcTimestamp.MIN);
  }

  private HlcTimestamp floorAfterRestart() {
    return new HistoryLog(config, PartitionMetadata.EMPTY).floor(TABLE);
  }

  private void lose(RowVersion lost, RowVersion winner) {
    arrive(lost);
    arrive(winner);
    log.onLateVersion(ConflictRecord.late(KEY, lost, winner.version(), at(600)), at(600));
  }

  private void arrive(RowVersion version) {
    StoredRow row = new StoredRow(version.version(), RecordCodec.encode(KEY, version));
    log.append(KEY, newest, row);
    newest = Optional.of(row);
  }

  private long timeAsOf(long millis) throws RefusedException {
    return history.asOf(KEY, newest, at(millis)).orThrow().orElseThrow().time().millis();
  }

  private List<StoredChange> changesAfter(long millis) throws RefusedException {
    return changesAfter(FAILED, millis);
  }

  private List<StoredChange> changesAfter(Origin writer, long millis) throws RefusedException {
    var query =
        new ChangeSearch.Query(
            TABLE,
            writer,
            FeedOrder.TRANSACTION,
            FeedPosition.endOf(at(millis)),
            HlcTimestamp.MAX,
            HlcTimestamp.MIN,
            HlcTimestamp.MAX,
            key -> true,
            new ChangePage.Limit(9, 1 << 20));
    return history.findChanges(query).orThrow().run().changes();
  }

  private static RowVersion version(Origin writer, long millis) {
    return new RowVersion(
        new Version(writer.equals(HEIR) ? CUT.since() : 1, new Stamp(at(millis), writer)),
        /* tombstone= */ false,
        new RowVersion.WrittenBy(1, 1),
        RowVersion.CauseOf.WRITE,
        CausalContext.EMPTY,
        Bytes.wrap(new byte[1]));
  }

  private static HlcTimestamp at(long millis) {
    return HlcTimestamp.of(millis, 0);
  }
}
