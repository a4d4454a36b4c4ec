package dev.isochrone.zone.scan;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadTime;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.memory.SkippingRows;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.memory.Tombstones;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Walks a range of a replica's rows as of a time, in the range's order. Scans, transactions and
 * SQL's fragments all read through it. It goes through the keys in a snapshot of the store, and
 * looks into history for each row that has changed since that time.
 *
 * <p>It skips ranges that are known to have only tombstones. It stops at all remaining stored keys,
 * even if {@link #row} then has no row for this reader, so that callers can bound their work.
 * Blocks on the disk; not thread-safe.
 */
public final class RowCursor {
  /** Chooses the keys whose rows a reader sees. */
  @FunctionalInterface
  public interface Filter {
    boolean test(StoredKey key) throws RefusedException;
  }

  /**
   * What cursors read, while the snapshot is open.
   *
   * @param times the time as of which to read, by the id of the table. The snapshot must have all
   *     versions up to that time
   * @param showsTombstones whether tombstones count as rows, as transactions of 0.3.0 expect
   */
  public record Source(
      StoreSnapshot snapshot,
      RowHistory history,
      IntFunction<ReadTime> times,
      boolean showsTombstones) {
    public Source(StoreSnapshot snapshot, RowHistory history, HlcTimestamp at) {
      this(snapshot, history, ReadTime.of(at));
    }

    public Source(StoreSnapshot snapshot, RowHistory history, ReadTime time) {
      this(snapshot, history, table -> time, /* showsTombstones= */ false);
    }
  }

  private final Source source;
  private final ReadTime time;
  private final RowHistory.Reader history;

  /**
   * Reads a row as it was before a staged commit began to write its patch. A read needs that if it
   * must not see that patch, because the patch appears only later, all at once.
   */
  private final RowHistory.Reader beforePatch;

  private final Filter filter;

  /**
   * Whether this reads the past of a multi-master table. Each row then needs a look into history,
   * because its stamp does not tell since when this region has it.
   */
  private final boolean isPastOfCopy;

  private final PeekingIterator<KeyedRow> stored;

  /** Sums up the tombstones in the ranges that {@code stored} has skipped. */
  private final Supplier<Tombstones> skipped;

  /** Sums up the tombstones for which {@code row} has returned null. */
  private Tombstones hidden = Tombstones.NONE;

  private @Nullable StoredKey last;

  public RowCursor(Source source, StoredKeyRange range, Filter filter) {
    this(source, range, ScanDirection.ASCENDING, filter);
  }

  public RowCursor(Source source, StoredKeyRange range, ScanDirection direction, Filter filter) {
    this.source = source;
    this.time = source.times().apply(range.tableId());
    this.history = source.history().reader(time.at());
    this.beforePatch = source.history().reader(time.patchesAt());
    this.filter = filter;
    ActiveRule rule = source.snapshot().metadata().parts().rules().get(range.tableId());
    this.isPastOfCopy =
        !time.at().equals(HlcTimestamp.MAX) && rule != null && rule.policy().isPresent();
    // A range of tombstones may be skipped only if its rows were already deleted at the time of the
    // read. `earliest` is the time up to which the read sees all versions. Nothing is skipped if
    // the reader wants tombstones, or if stamps don't tell when this region got the deletions.
    HlcTimestamp skippedUpTo =
        source.showsTombstones() || isPastOfCopy ? HlcTimestamp.MIN : time.earliest();
    SkippingRows rows = source.snapshot().skippingRows(range, direction, skippedUpTo);
    this.stored = rows;
    this.skipped = rows::skipped;
  }

  /** Walks the newest versions of only these keys. */
  RowCursor(Source source, SortedSet<StoredKey> keys, Filter filter) {
    this.source = source;
    this.time = ReadTime.NEWEST;
    this.isPastOfCopy = false;
    this.history = source.history().reader(time.at());
    this.beforePatch = history;
    this.filter = filter;
    this.stored =
        Iterators.peekingIterator(
            Iterators.concat(
                Iterators.transform(
                    keys.iterator(), key -> source.snapshot().rows(StoredKeyRange.ofKey(key)))));
    this.skipped = () -> Tombstones.NONE;
  }

  public boolean hasKey() {
    return stored.hasNext();
  }

  public StoredKey key() {
    return newest().key();
  }

  /** The current key's row; null if it is filtered out, was deleted or had no version. */
  public @Nullable KeyedRow row() throws RefusedException {
    KeyedRow row = version();
    if (row == null || source.showsTombstones() || !Tombstones.isIntactTombstone(row)) {
      return row;
    }
    hidden = hidden.plus(Tombstones.of(row.row()));
    return null;
  }

  /**
   * A summary of the deletions on which the answers of {@link #hasKey} and {@link #row} have
   * depended so far. A reader does not get their tombstones, and this tells it which versions it
   * has seen all the same. It may include other deletions of the table, but none after the time of
   * the read.
   */
  public Tombstones passed() {
    return hidden.plus(skipped.get());
  }

  /**
   * The version of the current key that the read sees, which may be a tombstone. Null if the filter
   * rejects the key, or the row had no version then.
   *
   * <p>A read has two limits. It sees no version after {@code time.at()}, and no version of a patch
   * that is later than {@code time.patchesAt()}. The earlier limit is {@code time.earliest()}, and
   * {@code MAX} means no limit. So the newest version is the answer if the read has no limit, or if
   * that version is within both limits and its stamp can be trusted. Otherwise history gives the
   * version as of {@code at}. If that version belongs to a hidden patch, history gives the one as
   * of {@code patchesAt} instead.
   */
  private @Nullable KeyedRow version() throws RefusedException {
    KeyedRow newest = newest();
    StoredKey key = newest.key();

    if (!filter.test(key)) {
      return null;
    } else if (time.earliest().equals(HlcTimestamp.MAX)
        || (!isPastOfCopy && !newest.row().time().isAfter(time.earliest()))) {
      return newest;
    }
    Optional<StoredRow> old = Optional.of(newest.row());
    if (isPastOfCopy) {
      old = source.history().asOf(key, old, time.at()).orThrow();
    } else if (newest.row().time().isAfter(time.at())) {
      old = history.findOld(key, newest.row()).orThrow();
    }
    if (old.filter(row -> time.hidesPatch(row.time(), row.record())).isPresent()) {
      old = beforePatch.findOld(key, newest.row()).orThrow();
    }
    return old.map(row -> new KeyedRow(key, row)).orElse(null);
  }

  /** The current key's newest version, regardless of time and filter. */
  KeyedRow newest() {
    return requireNonNull(stored.peek());
  }

  public void advance() {
    last = requireNonNull(stored.next()).key();
  }

  /** The last key that the cursor has passed. */
  public Optional<StoredKey> last() {
    return Optional.ofNullable(last);
  }
}
