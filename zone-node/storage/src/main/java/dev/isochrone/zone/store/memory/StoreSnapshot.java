package dev.isochrone.zone.store.memory;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MergingIterator;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a store at one log position, while new entries are applied.
 *
 * <p>A store has its older rows in an <b>engine</b> on disk, and its newer rows in memtables. The
 * <b>active</b> memtable receives the writes. It is then <b>frozen</b>, and flushed to the engine.
 * A <b>view</b> is the list of memtables at one moment.
 *
 * <p>A snapshot consists of the memtables of one view, whose active memtable still receives writes,
 * and of an engine snapshot. The active memtable keeps the versions that newer entries replace;
 * {@link SnapshotTracker} explains why none is missed. The engine snapshot must not contain newer
 * entries than the snapshot's position. {@link #take} ensures that: it reads the view, then the
 * last completed entry, and then takes the engine's snapshot. If the view's active memtable was
 * frozen meanwhile, it starts again. Therefore
 *
 * <ul>
 *   <li>no later entry is in the engine: it was put into that active memtable or a later one, and
 *       only frozen memtables are flushed;
 *   <li>no entry up to the position is missing: it is in that active memtable, in a frozen one of
 *       the view, or in one that had left the view before, when the engine already had it;
 *   <li>a row of a frozen memtable may also be in the engine. The memtables are read first, so each
 *       row is returned once, with its newest version.
 * </ul>
 *
 * <p>Not thread-safe. Close it soon: neither memory nor the engine can release what it reads. It
 * holds the memtables of one view, also after the store has stopped counting them: {@link
 * #flushedMemtables}.
 */
public final class StoreSnapshot implements AutoCloseable {
  private final MemtableView view;
  private final KvSnapshot engine;
  private final SnapshotTracker tracker;
  private final DeadRanges deadRanges;
  private final Set<SkippingRows.Gap> unfinished = new LinkedHashSet<>();
  private final long entryNumber;
  private final PartitionMetadata metadata;
  private final BooleanSupplier isReplaced;
  private final AtomicBoolean closed = new AtomicBoolean();

  private StoreSnapshot(
      ReadSource source,
      MemtableView view,
      SnapshotTracker.CompletedEntry lastEntry,
      KvSnapshot engine) {
    this.view = view;
    this.engine = engine;
    this.tracker = source.snapshotTracker();
    this.deadRanges = source.deadRanges();
    this.entryNumber = lastEntry.number();
    this.metadata = lastEntry.metadata().get();
    this.isReplaced = () -> source.view().installCount() != view.installCount();
  }

  /**
   * Takes a snapshot. Waits until the entry that is being applied is complete.
   *
   * @throws StoreException if the store can't be read now, or if the entry takes too long
   */
  public static StoreSnapshot take(ReadSource source) {
    source.readableView();
    source.snapshotTracker().prepare();
    boolean taken = false;
    try {
      while (true) {
        MemtableView view = source.readableView();
        SnapshotTracker.CompletedEntry lastEntry = source.snapshotTracker().lastEntry();
        KvSnapshot engine = source.engine().snapshot();
        if (source.view().active() == view.active()) {
          StoreSnapshot snapshot = create(source, view, lastEntry, engine);
          source.snapshotTracker().open(lastEntry.number());
          taken = true;
          return snapshot;
        }
        engine.close();
      }
    } finally {
      if (!taken) {
        source.snapshotTracker().cancel();
      }
    }
  }

  private static StoreSnapshot create(
      ReadSource source,
      MemtableView view,
      SnapshotTracker.CompletedEntry lastEntry,
      KvSnapshot engine) {
    try {
      return new StoreSnapshot(source, view, lastEntry, engine);
    } catch (RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  /**
   * The snapshot contains the effects of all entries up to this metadata's position, and of none
   * after it.
   */
  public PartitionMetadata metadata() {
    return metadata;
  }

  /**
   * The newest version of each row in the range, including tombstones, ascending. Records are
   * verified only when {@code RecordCodec} decodes them. The iterator reads lazily and is valid
   * only until the snapshot is closed.
   *
   * @throws StoreException from the iterator: {@code INSTALLING} once the store's content is
   *     replaced, {@code DAMAGED} if the engine's content is invalid, {@code CLOSED} after {@link
   *     #close}
   */
  public Iterator<KeyedRow> rows(StoredKeyRange range) {
    return rows(range, ScanDirection.ASCENDING);
  }

  /**
   * Like {@code rows(StoredKeyRange)}, in a direction. A range {@linkplain StoredKeyRange#isByTuple
   * by tuple} is ordered by primary key across all slots, and each of its rows costs as much as a
   * get.
   */
  public Iterator<KeyedRow> rows(StoredKeyRange range, ScanDirection direction) {
    return rows(range, direction, /* fillsCache= */ false);
  }

  /**
   * Merges the memtables, newest first, and the engine, so that each key appears once, with its
   * newest version. Two kinds of row are then left out: removed ones, and those of cleared tables.
   * A removed row is not a tombstone, but an empty record that only hides the row's older versions.
   *
   * @param fillsCache whether a long scan keeps its blocks in the cache
   */
  Iterator<KeyedRow> rows(StoredKeyRange range, ScanDirection direction, boolean fillsCache) {
    requireOpen();
    // A dropped table is finally cleared, but its rows stay in the store until the next flush.
    if (range.isInOneTable() && metadata.isCleared(range.tableId())) {
      return Collections.emptyIterator();
    }
    List<Iterator<KeyedRow>> newestFirst = new ArrayList<>();
    for (Memtable memtable : Lists.reverse(view.oldestFirst())) {
      newestFirst.addAll(memtable.rows().range(range, direction, entryNumber));
    }
    newestFirst.add(
        engine
            .rowsInPlace(range, direction, fillsCache, KeyedRow.IN_PLACE)
            .orElseGet(() -> Iterators.transform(engine.rows(range, direction), KeyedRow::of)));
    Iterator<KeyedRow> merged =
        MergingIterator.of(
            newestFirst,
            range.isByTuple() ? row -> row.key().withoutSlot() : KeyedRow.IN_PLACE::keyOf,
            direction);
    boolean isInOneTable = range.isInOneTable();
    return new Iterator<>() {
      private @Nullable KeyedRow head;

      @Override
      public boolean hasNext() {
        requireOpen();
        while (head == null && merged.hasNext()) {
          KeyedRow row = merged.next();
          boolean isGone =
              row.row().isRemoved() || (!isInOneTable && metadata.isCleared(row.key().tableId()));
          head = isGone ? null : row;
        }
        return head != null;
      }

      @Override
      public KeyedRow next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        KeyedRow row = Objects.requireNonNull(head);
        head = null;
        return row;
      }
    };
  }

  /**
   * Like {@link #rows}, but skips ranges that are known to have only tombstones up to this time.
   * The range must lie within one table.
   */
  public SkippingRows skippingRows(StoredKeyRange range, ScanDirection direction, HlcTimestamp at) {
    requireOpen();
    return new SkippingRows(this, deadRanges, range, direction, at);
  }

  /**
   * Reads the first tombstones of a range within one table, so that later readers skip them.
   * Another replica has reported that the range has no live row. This method still stops at a live
   * row, because this store may lag behind that replica.
   *
   * @return the rest of the range, if there may be more to read
   */
  public Optional<StoredKeyRange> learnDeadRange(StoredKeyRange range) {
    if (!canSeek(range)) {
      return Optional.empty();
    }
    SkippingRows rows = skippingRows(range, ScanDirection.ASCENDING, HlcTimestamp.MAX);
    for (int count = 1; rows.hasNext(); count++) {
      KeyedRow row = Objects.requireNonNull(rows.next());
      if (!RecordCodec.isTombstone(row.row().record())) {
        break;
      } else if (count == SkippingRows.STRETCH_MAX) {
        return Optional.of(range.after(row.key()));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether a seek in this range is cheap enough to skip tombstones. It is not in a range by tuple
   * without runs, where each seek visits all slots.
   */
  boolean canSeek(StoredKeyRange range) {
    return !range.isByTuple() || engine.isInRuns(ColumnFamily.ROWS);
  }

  /** The number of its last entry; see {@link SnapshotTracker}. */
  public long entryNumber() {
    return entryNumber;
  }

  /**
   * The scans that are in the middle of a sequence of tombstones. {@link #close} notes how far they
   * have come, so that later readers can skip that part.
   */
  Set<SkippingRows.Gap> unfinished() {
    return unfinished;
  }

  /** The memtables that are in memory only for snapshots like this one. Thread-safe. */
  public List<Memtable> flushedMemtables() {
    return view.oldestFirst().stream().filter(memtable -> memtable.flushed().isDone()).toList();
  }

  /** Releases the memory and the engine snapshot. Idempotent. */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      try {
        engine.close();
        List.copyOf(unfinished).forEach(SkippingRows.Gap::endStretchAtLastTombstone);
      } finally {
        tracker.close(entryNumber);
      }
    }
  }

  private void requireOpen() {
    if (closed.get()) {
      throw new StoreException(Problem.CLOSED, "snapshot");
    }
    if (isReplaced.getAsBoolean()) {
      throw new StoreException(
          Problem.INSTALLING, "the store's content was replaced after the snapshot was taken");
    }
  }
}
