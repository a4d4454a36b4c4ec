package dev.isochrone.zone.store.memory;

import com.google.common.collect.Comparators;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKeyRange;

/**
 * A range of keys that has no live row, so that scans can skip its tombstones. Without it, each
 * poll of a queue table would read the tombstones of all finished jobs. {@link DeadRanges} keeps
 * these ranges. It cuts a key out of its range when that key is written, and joins neighbours.
 *
 * @param entry the number of the log entry from which the range has no live row
 * @param tombstones a summary of the tombstones in the range, such as the time from which all their
 *     rows are deleted. If the range was cut from a larger one, the summary covers those of the
 *     larger one too
 * @param period when the newest part was learned, in the periods of 100 ms that {@link DeadRanges}
 *     counts
 */
record DeadRange(
    StoredKeyRange keys, long entry, Tombstones tombstones, Weight weight, long period) {
  /** The size of a range's objects, in addition to its keys. */
  private static final int OVERHEAD_BYTES = 448;

  /**
   * An estimate of the work that a range saves. No answer depends on it.
   *
   * @param count the number of tombstones
   * @param span reaches from the first tombstone to the last one
   */
  record Weight(long count, StoredKeyRange span) {
    /**
     * No tombstones. Its span begins above every key and ends below, so it adds nothing to a sum.
     */
    static final Weight NONE =
        new Weight(0, new StoredKeyRange(Bytes.wrap(new byte[] {-1}), Bytes.EMPTY));

    Weight plus(Weight other) {
      return new Weight(count + other.count, hull(span, other.span));
    }

    /** How many of the span's two ends are in these keys. */
    private int endsIn(StoredKeyRange keys) {
      StoredKeyRange common = span.intersect(keys);
      return common.isEmpty()
          ? 0
          : (common.from().equals(span.from()) ? 1 : 0) + (common.to().equals(span.to()) ? 1 : 0);
    }
  }

  /** The range that has only the key at this position. */
  static StoredKeyRange point(Bytes position) {
    return new StoredKeyRange(
        position, new ByteWriter(position.length() + 1).raw(position).u8(0).toBytes());
  }

  private static StoredKeyRange hull(StoredKeyRange one, StoredKeyRange other) {
    return new StoredKeyRange(
        Comparators.min(one.from(), other.from()), Comparators.max(one.to(), other.to()));
  }

  /**
   * Whether a reader may skip the range: its snapshot of the store has this range's entry, and all
   * the deletions have happened by the time {@code at}, as of which it reads.
   */
  boolean holdsAt(long snapshotEntry, HlcTimestamp at) {
    return entry <= snapshotEntry && !tombstones.latest().isAfter(at);
  }

  boolean touches(DeadRange other) {
    return keys.to().equals(other.keys.from()) || keys.from().equals(other.keys.to());
  }

  /** Joins a range that touches this one. */
  DeadRange plus(DeadRange other) {
    return new DeadRange(
        hull(keys, other.keys),
        Math.max(entry, other.entry),
        tombstones.plus(other.tombstones),
        weight.plus(other.weight),
        Math.max(period, other.period));
  }

  /**
   * A part of this range. It is unknown where the tombstones lie, so the count is divided among the
   * parts that contain the first and the last one. Thus the many small parts between a series of
   * new rows weigh nothing.
   */
  DeadRange part(StoredKeyRange some) {
    long count = weight.count * weight.endsIn(some) / Math.max(1, weight.endsIn(keys));
    return new DeadRange(some, entry, tombstones, new Weight(count, weight.span), period);
  }

  boolean mayHaveTombstones() {
    return !keys.intersect(weight.span).isEmpty();
  }

  int bytes() {
    return OVERHEAD_BYTES
        + keys.from().length()
        + keys.to().length()
        + weight.span.from().length()
        + weight.span.to().length();
  }
}
