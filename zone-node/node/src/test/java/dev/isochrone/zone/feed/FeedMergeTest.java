package dev.isochrone.zone.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.zone.feed.FeedPart.Reach;
import dev.isochrone.zone.store.history.ChangePage;
import dev.isochrone.zone.store.history.StoredChange;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeedMergeTest {
  private static final Origin OLD = new Origin(1);
  private static final Origin NEW = new Origin(2);
  private static final SortedMap<Origin, FeedPosition> START =
      new TreeMap<>(Map.of(OLD, end(0), NEW, end(0)));

  @Test
  void of_changeWhoseOldRowIsNotDue_holdsOnlyItsRegionFromThereOn() {
    StoredChange atOldHome = change(1, Optional.empty(), OLD, 10);
    StoredChange other = change(2, Optional.empty(), NEW, 15);
    StoredChange atNewHome = change(1, Optional.of(atOldHome.after()), NEW, 20);
    FeedPart busy = part(30, 30, atOldHome, other, atNewHome);

    FeedMerge held = merge(FeedOrder.REGION, 9, busy, part(5, 30));

    assertThat(held.changes()).containsExactly(other);
    assertThat(held.positions())
        .containsExactly(entry(OLD, end(5)), entry(NEW, atNewHome.position().beforeTime()));
    assertThat(merge(FeedOrder.REGION, 9, busy, part(10, 30)).changes())
        .containsExactly(atOldHome, other, atNewHome);
  }

  @Test
  void of_limitWithinATransaction_endsBeforeItUnlessItIsTheFirst() {
    StoredChange single = change(1, Optional.empty(), OLD, 10);
    StoredChange debit = change(2, Optional.empty(), OLD, 20);
    StoredChange credit = change(3, Optional.empty(), NEW, 20);

    FeedMerge before =
        merge(FeedOrder.TRANSACTION, 2, part(30, 30, single, debit), part(30, 30, credit));
    FeedMerge within = merge(FeedOrder.TRANSACTION, 1, part(30, 30, debit), part(30, 30, credit));

    assertThat(before.changes()).containsExactly(single);
    assertThat(before.isExact()).isTrue();
    assertThat(within.changes()).hasSize(1);
    assertThat(within.isExact()).isFalse();
  }

  @Test
  void of_regionThatIsNoHome_delaysNothingAndKeepsItsPosition() {
    FeedPart part = part(0, 30, change(1, Optional.empty(), NEW, 20));
    part.reaches().put(OLD, new Reach(FeedPosition.END, HlcTimestamp.of(3, 0), end(0)));

    FeedMerge merged = merge(FeedOrder.TRANSACTION, 9, part);

    assertThat(merged.changes()).hasSize(1);
    assertThat(merged.positions()).containsExactly(entry(OLD, end(3)), entry(NEW, end(30)));
  }

  /** The parts pass their codec, as between two nodes. */
  private static FeedMerge merge(FeedOrder order, int changesMax, FeedPart... parts) {
    List<FeedPart> sent =
        Stream.of(parts)
            .map(part -> assertDoesNotThrow(() -> FeedPart.decode(part.encode())))
            .toList();
    return FeedMerge.of(order, START, sent, new ChangePage.Limit(changesMax, 1 << 20));
  }

  private static FeedPart part(long ofOld, long ofNew, StoredChange... changes) {
    return new FeedPart(
        List.of(changes), new TreeMap<>(Map.of(OLD, reach(ofOld), NEW, reach(ofNew))));
  }

  private static Reach reach(long millis) {
    return new Reach(end(millis), HlcTimestamp.of(millis, 0), end(0));
  }

  private static FeedPosition end(long millis) {
    return FeedPosition.endOf(HlcTimestamp.of(millis, 0));
  }

  private static StoredChange change(
      long id, Optional<StoredRow> before, Origin origin, long millis) {
    StoredKey key = StoredKey.row(1, Slot.FIRST, KeyTuple.encode(Key.of(id)));
    Version version = new Version(origin.number(), new Stamp(HlcTimestamp.of(millis, 0), origin));
    var row =
        new RowVersion(
            version,
            /* tombstone= */ true,
            new RowVersion.WrittenBy(1, 1),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            Bytes.EMPTY);
    return new StoredChange(
        StoredChange.positionOf(version.stamp().at(), key),
        key,
        before,
        new StoredRow(version, RecordCodec.encode(key, row)));
  }
}
