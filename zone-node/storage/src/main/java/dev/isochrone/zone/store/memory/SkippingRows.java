package dev.isochrone.zone.store.memory;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.PeekingIterator;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the rows of a snapshot, and skips the <b>dead ranges</b>, which are known to have
 * only tombstones ({@link DeadRanges}). Otherwise each poll of a queue table would read the
 * tombstones of all finished jobs. It reads the <b>gaps</b> between these ranges, with a new seek
 * for each.
 *
 * <p>It returns the tombstones that it meets in a gap, so that callers can bound their work. A
 * sequence of tombstones without a live row is a <b>stretch</b>. It notes each stretch as a new
 * dead range, which the next reader skips. "Before" and "after" follow the direction of the scan.
 * Not thread-safe.
 */
public final class SkippingRows extends AbstractIterator<KeyedRow>
    implements PeekingIterator<KeyedRow> {
  /**
   * Reading fewer tombstones costs about as much as a seek. So a shorter stretch is noted only next
   * to a dead range.
   */
  private static final int STRETCH_MIN = 16;

  /**
   * A longer stretch is noted in parts, so that each note comes soon. A note describes this
   * reader's snapshot, so {@code DeadRanges} must cut out the keys that were written since. It
   * remembers only the latest writes, and ignores a note if it has forgotten some that came after
   * the snapshot.
   */
  static final int STRETCH_MAX = 1_024;

  private final StoreSnapshot snapshot;
  private final DeadRanges dead;
  private final ScanDirection direction;

  /** The time of the read. Only the dead ranges that hold at this time are skipped. */
  private final HlcTimestamp at;

  private final StoredKeyRange range;

  private Tombstones skipped = Tombstones.NONE;
  private Gap gap;

  SkippingRows(
      StoreSnapshot snapshot,
      DeadRanges dead,
      StoredKeyRange range,
      ScanDirection direction,
      HlcTimestamp at) {
    this.snapshot = snapshot;
    this.dead = dead;
    this.range = range;
    this.direction = direction;
    this.at = at;
    this.gap = new Gap(range, /* followsDeadRange= */ false);
  }

  /**
   * A summary of the tombstones that it has skipped so far. None is later than the time of the
   * read.
   */
  public Tombstones skipped() {
    return skipped;
  }

  @Override
  protected @Nullable KeyedRow computeNext() {
    while (!gap.rows.hasNext()) {
      gap.endStretch(gap.keys, /* precedesDeadRange= */ gap.end != null);
      DeadRange next = gap.end;
      if (next == null) {
        return endOfData();
      }
      skipped = skipped.plus(next.tombstones());
      gap = new Gap(after(range, next.keys()), /* followsDeadRange= */ true);
    }
    return gap.next();
  }

  private StoredKeyRange before(StoredKeyRange keys, StoredKeyRange bound) {
    return direction == ScanDirection.ASCENDING
        ? keys.below(bound.from())
        : keys.atOrAbove(bound.to());
  }

  private StoredKeyRange after(StoredKeyRange keys, StoredKeyRange bound) {
    return direction == ScanDirection.ASCENDING
        ? keys.atOrAbove(bound.to())
        : keys.below(bound.from());
  }

  private StoredKeyRange pointOf(KeyedRow row) {
    return DeadRange.point(range.positionOf(row.key()));
  }

  /** The keys up to the next dead range, and the current stretch in them. */
  final class Gap {
    /** The dead range that ends the gap; null if the gap reaches the end of the scan. */
    private final @Nullable DeadRange end;

    private final StoredKeyRange keys;
    private final Iterator<KeyedRow> rows;

    /** The row before the stretch; null if the stretch begins with the gap. */
    private @Nullable KeyedRow previous;

    /**
     * Whether the stretch begins right after a dead range, or after a part of a long stretch that
     * was just noted. It is then noted even without a tombstone, so that the dead range grows up to
     * the next live row.
     */
    private boolean followsDeadRange;

    private Tombstones tombstones = Tombstones.NONE;

    /** The number of tombstones in the stretch, and their span from the first to the last. */
    private DeadRange.Weight weight = DeadRange.Weight.NONE;

    private Gap(StoredKeyRange rest, boolean followsDeadRange) {
      // Where a seek costs more than it saves, nothing is skipped, and the gap is the whole rest.
      this.end =
          snapshot.canSeek(range) ? dead.first(rest, direction, snapshot.entryNumber(), at) : null;
      this.keys = end == null ? rest : before(rest, end.keys());
      this.rows =
          keys.isEmpty()
              ? Collections.emptyIterator()
              : snapshot.rows(keys, direction, /* fillsCache= */ true);
      this.followsDeadRange = followsDeadRange;
    }

    private KeyedRow next() {
      KeyedRow row = rows.next();
      if (Tombstones.isIntactTombstone(row)) {
        extendStretch(row);
        return row;
      }
      if (weight.count() > 0 || followsDeadRange) {
        endStretch(before(keys, pointOf(row)), /* precedesDeadRange= */ false);
      }
      previous = row;
      return row;
    }

    private void extendStretch(KeyedRow tombstone) {
      if (weight.count() == 0) {
        snapshot.unfinished().add(this);
      }
      dead.onTombstoneRead();
      tombstones = tombstones.plus(Tombstones.of(tombstone.row()));
      weight = weight.plus(new DeadRange.Weight(1, pointOf(tombstone)));
      if (weight.count() == STRETCH_MAX) {
        endStretchAtLastTombstone();
        previous = tombstone;
        followsDeadRange = true;
      }
    }

    /**
     * Ends a stretch of which the real end is unknown. The snapshot also calls this when it closes,
     * for each gap in its {@code unfinished} set, so that a scan which stops early still helps the
     * next one.
     */
    void endStretchAtLastTombstone() {
      // weight.span() reaches from the first tombstone to the last. So the argument is the gap up
      // to and including the last tombstone.
      endStretch(before(keys, after(keys, weight.span())), /* precedesDeadRange= */ false);
    }

    /**
     * Ends the stretch, and notes it as a dead range if it is long enough or next to another one.
     * The noted range has all keys between the row before the stretch and the end of {@code read},
     * not only those from the first tombstone to the last.
     *
     * @param read the part of the gap that was read; the stretch ends with it
     */
    private void endStretch(StoredKeyRange read, boolean precedesDeadRange) {
      if (weight.count() >= STRETCH_MIN || followsDeadRange || precedesDeadRange) {
        StoredKeyRange stretch = previous == null ? read : after(read, pointOf(previous));
        if (!stretch.isEmpty()) {
          dead.note(stretch, snapshot.entryNumber(), tombstones, weight);
        }
      }
      snapshot.unfinished().remove(this);
      tombstones = Tombstones.NONE;
      weight = DeadRange.Weight.NONE;
      followsDeadRange = false;
    }
  }
}
