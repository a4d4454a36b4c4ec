package dev.isochrone.zone.store.memory;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the ranges of keys in which a store has no live row, so that scans can seek past them.
 * Without it, each poll of a queue table would read the tombstones of all finished jobs. A reader
 * that has passed tombstones {@linkplain #note notes} their range, and a later write divides it.
 * There are ranges in both orders of rows: by slot, and by tuple, that is, by primary key.
 * Forgetting a range is always safe. Thread-safe.
 *
 * <p>No range hides a row, because each is true from its log entry up to the store's last write:
 *
 * <ul>
 *   <li>A write cuts its key out before its entry ends, and so before a snapshot can have it.
 *   <li>A note cuts out the keys that were written since the reader's snapshot. If those are no
 *       longer known, the note is ignored.
 *   <li>A reader uses only ranges that {@linkplain DeadRange#holdsAt hold} at its entry and time.
 * </ul>
 *
 * <p>Neighbouring ranges are joined to save memory, but the result holds only from the later of
 * their times. If a queue's last deleted job joined the million before it at once, a poll that
 * began a moment earlier would have to read them all. So ranges are joined only if they were
 * learned in the same <b>period</b> of 100 ms, or have both <b>settled</b>, which takes 5 s.
 */
public final class DeadRanges {
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int PERIODS_TO_SETTLE = 50;

  /** About 2,000 ranges. */
  private static final long BYTES_MAX = 1 << 20;

  /** About 2,000 writes. */
  private static final long RECENT_BYTES_MAX = 256 << 10;

  /**
   * A range with fewer tombstones is not worth sending to other replicas: a new leader reads them
   * in a few milliseconds.
   */
  private static final int HEAVY_MIN = 1_000;

  /** The maximum number of ranges that {@code heaviest} returns. */
  private static final int HEAVIEST_MAX = 64;

  private record Write(StoredKey key, long entry) {
    private static final int OVERHEAD_BYTES = 96;

    int bytes() {
      return OVERHEAD_BYTES + key.bytes().length();
    }
  }

  private final Ticker ticker;
  private final LongAdder tombstonesRead = new LongAdder();

  // All guarded by this.
  /** Disjoint, by their lower bounds. */
  private final NavigableMap<Bytes, DeadRange> ranges = new TreeMap<>();

  /** The tables that may have ranges. */
  private final Set<Integer> tables = new HashSet<>();

  /** All writes of the entries after {@link #forgottenUpTo}, newest first. */
  private final Deque<Write> recent = new ArrayDeque<>();

  private long forgottenUpTo;
  private long recentBytes;
  private long bytes;

  public DeadRanges(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Apply thread: takes each write of a row, before its entry ends. */
  public synchronized void onWrite(StoredKey key, StoredRow row, SnapshotTracker.Entry entry) {
    // A removal takes a stored version away altogether, and leaves a mark in its place. It makes no
    // row live, so no range becomes wrong.
    if (row.isRemoved()) {
      return; // The range stays, so that readers also skip the marks that removals leave.
    }
    // Only a reader with a snapshot from before this write can note a range that misses it. NONE
    // means that no snapshot is open, so the recent writes are not needed.
    if (entry.keptUpTo() == SnapshotTracker.NONE) {
      forgetWrites(entry.number());
    } else {
      remember(new Write(key, entry.number()));
    }
    // A row has a position in each of the two orders.
    if (!tables.isEmpty() && tables.contains(key.tableId())) {
      onWriteAt(key.bytes(), row, entry.number());
      onWriteAt(key.withoutSlot(), row, entry.number());
      shrinkIfFull();
    }
  }

  /**
   * Cuts a written key out of its range. If the write is a deletion and a range begins right after
   * the key, the key becomes a range itself. That closes the gap which the row had made, so rows
   * that come and go leave no fragments.
   */
  private void onWriteAt(Bytes position, StoredRow row, long entry) {
    cut(position);
    if (RecordCodec.isTombstone(row.record())) {
      StoredKeyRange point = DeadRange.point(position);
      if (ranges.containsKey(point.to())) {
        put(
            new DeadRange(
                point, entry, Tombstones.of(row), new DeadRange.Weight(1, point), period()));
      }
    }
  }

  private void remember(Write write) {
    recent.addFirst(write);
    recentBytes += write.bytes();
    while (recentBytes > RECENT_BYTES_MAX) {
      Write oldest = recent.removeLast();
      recentBytes -= oldest.bytes();
      forgottenUpTo = oldest.entry();
    }
  }

  private void forgetWrites(long upTo) {
    recent.clear();
    recentBytes = 0;
    forgottenUpTo = upTo;
  }

  /** Apply thread: forgets everything, because this entry replaces the store's content. */
  public synchronized void onInstall(SnapshotTracker.Entry entry) {
    forgetWrites(entry.number());
    ranges.clear();
    bytes = 0;
  }

  /**
   * Apply thread: takes over the ranges of a split's parent, because this entry has brought some of
   * the parent's rows.
   */
  public void inherit(DeadRanges parent, SnapshotTracker.Entry entry) {
    List<DeadRange> all;
    synchronized (parent) {
      all = List.copyOf(parent.ranges.values());
    }
    synchronized (this) {
      for (DeadRange range : all) {
        put(
            new DeadRange(
                range.keys(), entry.number(), range.tombstones(), range.weight(), range.period()));
        tables.add(range.keys().tableId());
      }
    }
  }

  /**
   * The ranges that save most work, which another replica should learn. Those that touch are
   * joined.
   */
  public synchronized List<StoredKeyRange> heaviest() {
    List<DeadRange> joined = new ArrayList<>();
    for (DeadRange next : ranges.values()) {
      int last = joined.size() - 1;
      if (last >= 0 && joined.get(last).touches(next)) {
        joined.set(last, joined.get(last).plus(next));
      } else {
        joined.add(next);
      }
    }
    return joined.stream()
        .filter(range -> range.weight().count() >= HEAVY_MIN)
        .sorted(Comparator.comparingLong(range -> -range.weight().count()))
        .limit(HEAVIEST_MAX)
        .map(DeadRange::keys)
        .toList();
  }

  /**
   * Notes that a reader has found only tombstones in a range of one table.
   *
   * @param entry the number of the last log entry that the reader's snapshot has
   * @param weight estimates the work that skipping the range saves
   */
  synchronized void note(
      StoredKeyRange keys, long entry, Tombstones tombstones, DeadRange.Weight weight) {
    // Some writes after the reader's snapshot are forgotten, so any of the keys may have a row now.
    if (entry < forgottenUpTo) {
      return;
    }
    List<Bytes> written =
        recent.stream()
            .takeWhile(write -> write.entry() > entry)
            .map(Write::key)
            .filter(key -> key.tableId() == keys.tableId() && keys.contains(key))
            .map(keys::positionOf)
            .toList();
    DeadRange noted = new DeadRange(keys, entry, tombstones, weight, period());
    // Add only the parts that no known range covers.
    StoredKeyRange rest = keys;
    for (DeadRange known : List.copyOf(overlapping(keys).values())) {
      put(noted.part(rest.below(known.keys().from())));
      rest = rest.atOrAbove(known.keys().to());
    }
    put(noted.part(rest));
    written.forEach(this::cut);
    tables.add(keys.tableId());
    shrinkIfFull();
  }

  /**
   * The first range that a reader of these keys can skip, joined with those that follow without a
   * gap. It can reach beyond the keys. Null if there is none.
   *
   * <p>A reader can skip a range only if its snapshot has the range's entry, and all deletions in
   * the range have happened by the time of its read. As a side effect, this method joins the stored
   * ranges that it has passed, as far as the class comment allows.
   *
   * @param entry the number of the last log entry that the reader's snapshot has
   * @param at the time as of which the reader reads
   */
  synchronized @Nullable DeadRange first(
      StoredKeyRange keys, ScanDirection direction, long entry, HlcTimestamp at) {
    NavigableMap<Bytes, DeadRange> all = overlapping(keys);
    DeadRange found = null;
    for (DeadRange next :
        (direction == ScanDirection.ASCENDING ? all : all.descendingMap()).values()) {
      if (found != null && !found.touches(next)) {
        break;
      }
      if (next.holdsAt(entry, at)) {
        found = found == null ? next : found.plus(next);
      }
    }
    if (found != null) {
      join(overlapping(found.keys()).values(), PERIODS_TO_SETTLE);
    }
    return found;
  }

  private NavigableMap<Bytes, DeadRange> overlapping(StoredKeyRange keys) {
    if (keys.isEmpty()) {
      return Collections.emptyNavigableMap();
    }
    DeadRange around = around(keys.from());
    return ranges.subMap(
        around == null ? keys.from() : around.keys().from(),
        /* fromInclusive= */ true,
        keys.to(),
        /* toInclusive= */ false);
  }

  private @Nullable DeadRange around(Bytes position) {
    Map.Entry<Bytes, DeadRange> floor = ranges.floorEntry(position);
    return (floor != null && position.compareTo(floor.getValue().keys().to()) < 0)
        ? floor.getValue()
        : null;
  }

  /**
   * Takes a key out of its range, which leaves a part below and a part above the key. A part that
   * can't have any of the range's tombstones saves no work, and is dropped.
   */
  private void cut(Bytes position) {
    DeadRange range = around(position);
    if (range != null) {
      remove(range);
      Stream.of(
              range.keys().below(position), range.keys().atOrAbove(DeadRange.point(position).to()))
          .map(range::part)
          .filter(DeadRange::mayHaveTombstones)
          .forEach(this::put);
    }
  }

  /** Joins the ranges that touch, if they are of the same period or both have at least this age. */
  private void join(Collection<DeadRange> ascending, int periodsToSettle) {
    long settled = period() - periodsToSettle;
    DeadRange last = null;
    for (DeadRange next : List.copyOf(ascending)) {
      // The maximum maps all settled periods to one number, so that these compare as equal.
      if (last != null
          && last.touches(next)
          && Math.max(last.period(), settled) == Math.max(next.period(), settled)) {
        remove(last);
        remove(next);
        last = last.plus(next);
        put(last);
      } else {
        last = next;
      }
    }
  }

  /**
   * If the ranges exceed their memory, frees a quarter of it. It joins ever younger ranges, and
   * then drops those with the fewest tombstones.
   */
  private void shrinkIfFull() {
    if (bytes <= BYTES_MAX) {
      return;
    }
    long goal = BYTES_MAX - BYTES_MAX / 4;
    for (int periods : List.of(PERIODS_TO_SETTLE, PERIODS_TO_SETTLE / 10, 0)) {
      join(ranges.values(), periods);
      if (bytes <= goal) {
        return;
      }
    }
    List<DeadRange> lightestFirst = new ArrayList<>(ranges.values());
    lightestFirst.sort(Comparator.comparingLong(range -> range.weight().count()));
    tables.clear();
    for (DeadRange range : lightestFirst) {
      if (bytes > goal) {
        remove(range);
      } else {
        tables.add(range.keys().tableId());
      }
    }
  }

  private void put(DeadRange range) {
    if (!range.keys().isEmpty()) {
      ranges.put(range.keys().from(), range);
      bytes += range.bytes();
    }
  }

  private void remove(DeadRange range) {
    ranges.remove(range.keys().from());
    bytes -= range.bytes();
  }

  private long period() {
    return Math.floorDiv(ticker.nanos(), PERIOD_NANOS);
  }

  void onTombstoneRead() {
    tombstonesRead.increment();
  }

  /** How many tombstones readers could not skip. */
  public long tombstonesRead() {
    return tombstonesRead.sum();
  }

  /** The estimated size in memory. */
  public synchronized long bytes() {
    return bytes + recentBytes;
  }
}
