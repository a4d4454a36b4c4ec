package dev.isochrone.sql.spill;

import static dev.isochrone.model.key.ScanDirection.ASCENDING;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Comparators;
import com.google.common.collect.FluentIterable;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.EncodedWrite;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The puts and deletions of one table that only their session sees, sorted by key. Not thread-safe.
 *
 * <p>This is a log-structured merge tree. A write becomes a {@code Cell} in the memtable. All such
 * tables of a session share a {@code Scratch}, which limits their memory and numbers their writes.
 * When it is short of memory, the memtable is flushed to a {@code SortedRun} in temporary files,
 * and runs are merged from time to time. Cells are ordered by key, and within a key from the newest
 * to the oldest.
 *
 * <p>A merge costs a rewrite, and many runs make reads slow. So a flush merges only when a pass
 * over all runs would take too much memory. Reads merge further, once several of them have followed
 * the last flush.
 *
 * <p>Each write has a sequence number. A <b>mark</b> is such a number, and names the state after
 * that write. A read takes a mark, and ignores later writes. A rollback to a mark records the
 * numbers after it as undone, and reads skip those as well.
 */
public final class PrivateRows {
  /** A run is merged with all newer runs when they are together this many times as large. */
  private static final int MERGE_RATIO = 3;

  /**
   * The read with this number since the last flush merges the runs. Earlier reads don't, because a
   * few passes over many runs are cheaper than a merge.
   */
  private static final int READS_BEFORE_MERGE = 16;

  /**
   * A pass over all rows holds one block of each run in memory. A flush merges runs of similar size
   * before their blocks exceed this many bytes.
   */
  private static final int PASS_BYTES_MAX = 4 << 20;

  /** The most partition keys that {@code groupBySlot} handles. Each costs a seek in all runs. */
  private static final int GROUPS_MAX = 256;

  private final Scratch scratch;
  private final SegmentFiles files;
  private CellBuffer memtable = new CellBuffer();

  /** From the newest writes to the oldest. */
  private final List<SortedRun> runs = new ArrayList<>();

  /** The sequence numbers that were rolled back. */
  private final RangeSet<Long> undone = TreeRangeSet.create();

  /**
   * The sequence number of the first write; {@code Scratch.NEWEST}, which is {@code
   * Long.MAX_VALUE}, if there is none.
   */
  private long firstWrite = Scratch.NEWEST;

  private long lastWrite;
  private long memoryBytes;

  /** The size after the last {@code compact}. */
  private long compactedBytes;

  private long readsSinceFlush;

  /** The most memory that a pass needs for one run: a block, and a cell decoded from it. */
  private int largestBlockBytes;

  private Bytes highestKey = Bytes.EMPTY;

  /** Changes with the runs, so that scans find their place again. */
  private long generation;

  PrivateRows(Scratch scratch, SegmentFiles files) {
    this.scratch = scratch;
    this.files = files;
  }

  /** Whether there are no writes, except those that were rolled back. */
  public boolean isEmpty() {
    return firstWrite == Scratch.NEWEST;
  }

  /**
   * Puts or deletes rows in this order. After an exception, some of the first writes may have taken
   * effect.
   */
  public void write(List<Write> writes) {
    // Rows of temporary tables outlive their transactions. The first write of a later transaction
    // drops their old versions, if the size has doubled since the last compaction.
    if (scratch.hasEnded(lastWrite) && bytes() > 2 * compactedBytes) {
      compact();
    }
    for (Write write : writes) {
      append(Cell.of(write, scratch.nextSequence()));
    }
  }

  /**
   * Puts plain bytes in place of a row, for a caller that only needs a sorted map that can spill to
   * disk. That caller reads with {@link #values}. An empty value deletes the key.
   */
  public void put(Bytes key, Bytes value) {
    append(new Cell(key, scratch.nextSequence(), value));
  }

  /**
   * The latest value of each key in a half-open range, as {@link #put} has stored it. A deleted key
   * gives an empty value.
   */
  public Iterator<Bytes> values(Bytes from, Bytes to) {
    beforeRead();
    return Iterators.transform(new Scan(from, to, ASCENDING, lastWrite), Cell::document);
  }

  private void append(Cell cell) {
    scratch.beforeWrite(this);
    add(cell);
    lastWrite = cell.sequence();
    firstWrite = Math.min(firstWrite, lastWrite);
    highestKey = Comparators.max(highestKey, cell.key());
    largestBlockBytes = Math.max(largestBlockBytes, Segment.blockBytes(cell) + cell.memoryBytes());
  }

  /** The last write of a key up to a mark. */
  public Optional<Write> find(Key key, long mark) {
    return mark < firstWrite
        ? Optional.empty()
        : Optional.ofNullable(findCell(key, mark)).map(Cell::toWrite);
  }

  public boolean isWrittenSince(Key key, long mark) {
    Cell cell = lastWrite <= mark ? null : findCell(key, Scratch.NEWEST);
    return cell != null && cell.sequence() > mark;
  }

  /** Reads the last write of each key up to a mark. It is lazy, but shows no later write. */
  public Iterator<Write> scan(ScanRange range, ScanDirection direction, long mark) {
    beforeRead();
    return mark < firstWrite
        ? Collections.emptyIterator()
        : Iterators.transform(cells(range, direction, Math.min(mark, lastWrite)), Cell::toWrite);
  }

  /** Whether some writes are in files. */
  public boolean hasSpilled() {
    return !runs.isEmpty();
  }

  /**
   * Copies the last write of each key, and orders the copies as partitions store them: by
   * <b>slot</b>, which is a hash of the partition key. They last until the transaction ends.
   */
  public Iterable<EncodedWrite> sortBySlot(int partitionKeyColumns, Runnable checkCancelled) {
    PrivateRows sorted = scratch.newRows();
    for (Iterator<Cell> cells = newestCells(); cells.hasNext(); ) {
      checkCancelled.run();
      sorted.append(cells.next().withSlot(partitionKeyColumns, scratch.nextSequence()));
    }
    return () -> Iterators.transform(sorted.allCells(), Cell::withoutSlot);
  }

  /**
   * Orders the last write of each key by slot, without a copy. Gives up and returns empty if the
   * rows have many partition keys; an index has only a few.
   *
   * <p>The keys with one partition key are adjacent, and form a group. The method finds the groups
   * by jumping from the first key of each to the end of that group, and then scans them in the
   * order of their slots.
   */
  public Optional<Iterable<EncodedWrite>> groupBySlot(int partitionKeyColumns) {
    List<Bytes> groups = new ArrayList<>();
    for (Iterator<Cell> rest = newestCells(); rest.hasNext(); ) {
      Bytes group = KeyTuple.prefix(rest.next().key(), partitionKeyColumns);
      groups.add(group);
      if (groups.size() > GROUPS_MAX) {
        return Optional.empty();
      }
      rest = new Scan(endOf(group), endOf(Bytes.EMPTY), ASCENDING, lastWrite);
    }
    groups.sort(Comparator.comparingInt(group -> Slot.of(group).number()));
    return Optional.of(
        FluentIterable.from(groups)
            .<Cell>transformAndConcat(
                group -> () -> new Scan(group, endOf(group), ASCENDING, lastWrite))
            .transform(Cell::encoded));
  }

  /**
   * Returns a bound above all keys that begin with these components. No component begins with the
   * byte 0xFF.
   */
  private static Bytes endOf(Bytes components) {
    return new ByteWriter().raw(components).u8(0xFF).toBytes();
  }

  /** The last write of each key, ascending. */
  public Iterator<EncodedWrite> encoded() {
    return Iterators.transform(newestCells(), Cell::encoded);
  }

  /**
   * The first key that was written twice. Writes that were rolled back can count too, so call this
   * only for rows without a rollback.
   */
  public Optional<Key> findRepeatedKey(Runnable checkCancelled) {
    Bytes previous = Bytes.EMPTY;
    for (Iterator<Cell> cells = allCells(); cells.hasNext(); ) {
      checkCancelled.run();
      Cell cell = cells.next();
      if (cell.key().equals(previous)) {
        return Optional.of(cell.toWrite().key());
      }
      previous = cell.key();
    }
    return Optional.empty();
  }

  private Iterator<Cell> newestCells() {
    return cells(ScanRange.ALL, ASCENDING, lastWrite);
  }

  private Scan cells(ScanRange range, ScanDirection direction, long mark) {
    // Cells have bare key tuples, so the bounds lose the header of stored keys. The table id 1 is
    // arbitrary.
    StoredKeyRange keys = range.byTuple(1);
    int header = ScanRange.ALL.byTuple(1).from().length();
    return new Scan(
        keys.from().slice(header, keys.from().length()),
        keys.to().slice(header, keys.to().length()),
        direction,
        mark);
  }

  /**
   * All cells in ascending order, including the replaced and undone ones. The iterator is valid
   * until the next write in the scratch, or the next read.
   */
  private Iterator<Cell> allCells() {
    return new CellMerge(
        List.of(memtable.ascending().iterator(), merge(runs, Cell.before(Bytes.EMPTY), ASCENDING)),
        ASCENDING);
  }

  private void beforeRead() {
    if (++readsSinceFlush == READS_BEFORE_MERGE) {
      try {
        mergeRuns(MERGE_RATIO);
      } catch (SqlException e) {
        if (e.state() != SqlState.DISK_FULL) { // Without the merge, reads are only slower.
          throw e;
        }
      }
    }
  }

  /**
   * The newest cell of a key that is visible at the mark and not undone, or null. It searches the
   * memtable and then the runs from the newest on, so the first cell that it finds is the right
   * one. {@code start} sorts after the key's cells that are newer than the mark, and before its
   * other cells.
   */
  private @Nullable Cell findCell(Key key, long mark) {
    Cell start = Cell.at(KeyTuple.encode(key), mark);
    if (start.key().compareTo(highestKey) > 0) {
      return null;
    }
    beforeRead();
    Cell found = findInMemory(start);
    for (int i = 0; found == null && i < runs.size(); i++) {
      found = runs.get(i).mayContain(start) ? findIn(runs.get(i), start) : null;
    }
    return found;
  }

  private @Nullable Cell findInMemory(Cell start) {
    Cell cell = memtable.tree().ceiling(start);
    for (; cell != null && cell.key().equals(start.key()); cell = memtable.tree().higher(cell)) {
      if (!isUndone(cell)) {
        return cell;
      }
    }
    return null;
  }

  /**
   * The first cell of {@code start}'s key, from {@code start} on, that is not undone; or null. The
   * search also stops at the first cell of another key, which the final filter drops.
   */
  private @Nullable Cell findIn(SortedRun run, Cell start) {
    return Iterators.tryFind(
            run.from(start, ASCENDING), cell -> !cell.key().equals(start.key()) || !isUndone(cell))
        .toJavaUtil()
        .filter(cell -> cell.key().equals(start.key()))
        .orElse(null);
  }

  private boolean isUndone(Cell cell) {
    return !undone.isEmpty() && undone.contains(cell.sequence());
  }

  void rollBackTo(long mark) {
    if (mark < firstWrite) {
      clear();
    } else if (mark < lastWrite) {
      undone.add(Range.openClosed(mark, lastWrite));
    }
  }

  void clear() {
    clearMemory();
    free(runs);
    undone.clear();
    firstWrite = Scratch.NEWEST;
    compactedBytes = 0;
  }

  long memoryBytes() {
    return memoryBytes;
  }

  /**
   * Moves the memtable to a file. If its keys follow those of the newest run, it extends that run.
   * So rows that are written in ascending order form one run, and need no merge.
   *
   * <p>A flush merges as late as memory allows. The ratio that it uses is the number of blocks that
   * fit into {@code PASS_BYTES_MAX}, which is about the number of runs of one size that may pile
   * up.
   */
  void flush() {
    List<Cell> cells = memtable.ascending();
    if (!runs.isEmpty() && runs.get(0).endsBefore(cells.get(0))) {
      runs.get(0).append(cells.iterator());
    } else {
      runs.add(0, new SortedRun(files, cells.iterator()));
    }
    clearMemory();
    readsSinceFlush = 0;
    mergeRuns(Math.max(MERGE_RATIO, PASS_BYTES_MAX / largestBlockBytes));
  }

  /**
   * Finds the oldest run whose newer runs are together {@code ratio} times as large, and merges it
   * with all of those.
   */
  private void mergeRuns(int ratio) {
    int merged = 0;
    long newerBytes = 0;
    for (int i = 0; i < runs.size(); newerBytes += runs.get(i++).bytes()) {
      merged = newerBytes >= ratio * runs.get(i).bytes() ? i + 1 : merged;
    }
    if (merged > 1) {
      List<SortedRun> newest = runs.subList(0, merged);
      Iterator<Cell> cells = merge(newest, Cell.before(Bytes.EMPTY), ASCENDING);
      replace(newest, Iterators.filter(cells, cell -> !isUndone(cell)));
    }
  }

  /**
   * Drops replaced, undone and deleted rows. No mark that is still in use may be older than the
   * last write.
   */
  public void compact() {
    Iterator<Cell> present = Iterators.filter(newestCells(), cell -> !cell.document().isEmpty());
    if (bytes() == memoryBytes) {
      List<Cell> cells = Lists.newArrayList(present);
      clearMemory();
      cells.forEach(this::add);
    } else {
      replace(runs, present);
      clearMemory();
    }
    undone.clear();
    compactedBytes = bytes();
  }

  private long bytes() {
    return memoryBytes + runs.stream().mapToLong(SortedRun::bytes).sum();
  }

  private void add(Cell cell) {
    memtable.add(cell);
    memoryBytes += cell.memoryBytes();
    scratch.addMemory(cell.memoryBytes());
  }

  private void clearMemory() {
    memtable = new CellBuffer();
    scratch.addMemory(-memoryBytes);
    memoryBytes = 0;
    generation++;
  }

  private void replace(List<SortedRun> old, Iterator<Cell> cells) {
    SortedRun run = new SortedRun(files, cells);
    free(old);
    old.add(run);
    generation++;
  }

  private static void free(List<SortedRun> old) {
    old.forEach(SortedRun::free);
    old.clear();
  }

  private static Iterator<Cell> merge(List<SortedRun> runs, Cell start, ScanDirection direction) {
    return new CellMerge(Lists.transform(runs, run -> run.from(start, direction)), direction);
  }

  /**
   * Iterates over the newest visible cell of each key in a range, merging the memtable with the
   * runs. Cells of the runs are called <b>filed</b> here. {@code low} and {@code high} bound the
   * keys that remain, so the scan can find its place again after a flush or merge, or after the
   * garbage collector has dropped {@code keptFiled}.
   */
  private final class Scan extends AbstractIterator<Cell> {
    private final ScanDirection direction;
    private final long mark;
    private Cell low;
    private Cell high;
    private long seenGeneration = -1;

    /**
     * The merged cells of the runs. The reference is soft, because the iterator holds a block of
     * each run, and a statement may have thousands of scans at once.
     */
    private SoftReference<Iterator<Cell>> keptFiled =
        new SoftReference<>(Collections.emptyIterator());

    private @Nullable Cell nextFiled;
    private @Nullable Cell nextInMemory;

    Scan(Bytes from, Bytes to, ScanDirection direction, long mark) {
      this.low = Cell.before(from);
      this.high = Cell.before(to);
      this.direction = direction;
      this.mark = mark;
    }

    @Override
    protected @Nullable Cell computeNext() {
      Iterator<Cell> filed = keptFiled.get();
      if (filed == null || seenGeneration != generation) {
        seenGeneration = generation;
        filed = merge(runs, direction == ASCENDING ? low : high, direction);
        keptFiled = new SoftReference<>(filed);
        advance(filed);
        advanceInMemory();
      }
      for (Cell at = head(); at != null && low.isBefore(at) && at.isBefore(high); at = head()) {
        Cell visible = pass(at.key(), filed);
        if (visible != null) {
          return visible;
        }
      }
      keptFiled.clear();
      return endOfData();
    }

    /** The one of the two next cells that comes first in the scan's direction; null at the end. */
    private @Nullable Cell head() {
      if (nextFiled == null || nextInMemory == null) {
        return nextFiled == null ? nextInMemory : nextFiled;
      }
      return nextFiled.isBefore(nextInMemory) == (direction == ASCENDING)
          ? nextFiled
          : nextInMemory;
    }

    /**
     * Moves past all cells of the next key. Returns the newest one that is visible at the mark and
     * not undone, or null. A descending scan meets a key's cells from the oldest to the newest, so
     * the loop compares them instead of taking the first: within a key, {@code isBefore} means
     * newer.
     */
    private @Nullable Cell pass(Bytes key, Iterator<Cell> filed) {
      if (direction == ASCENDING) {
        low = Cell.after(key);
      } else {
        high = Cell.before(key);
      }
      Cell visible = null;
      if (nextInMemory != null && nextInMemory.key().equals(key)) {
        visible = findInMemory(Cell.at(key, mark));
        advanceInMemory();
      }
      for (Cell cell = nextFiled; cell != null && cell.key().equals(key); cell = nextFiled) {
        if (cell.sequence() <= mark
            && (visible == null || cell.isBefore(visible))
            && !isUndone(cell)) {
          visible = cell;
        }
        advance(filed);
      }
      return visible;
    }

    private void advance(Iterator<Cell> filed) {
      nextFiled = filed.hasNext() ? filed.next() : null;
    }

    private void advanceInMemory() {
      nextInMemory =
          direction == ASCENDING ? memtable.tree().higher(low) : memtable.tree().lower(high);
    }
  }
}
