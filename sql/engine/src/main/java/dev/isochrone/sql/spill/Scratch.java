package dev.isochrone.sql.spill;

import com.google.common.collect.Sets;
import dev.isochrone.sql.budget.Budget;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The shared state of a session's {@link PrivateRows}, each of which has the puts and deletions of
 * one table that only the session sees. They share one limit for their memtables, their temporary
 * files, and one counter that numbers all their writes. A <b>mark</b> is a value of that counter,
 * so one mark names a state of all tables, for reads and rollbacks. A scratch holds no memory or
 * files until rows are written. Not thread-safe.
 */
public final class Scratch {
  /** The mark that shows all writes. */
  public static final long NEWEST = Long.MAX_VALUE;

  public static final int MEMORY_BYTES_MAX = 4 << 20;

  /**
   * So much stays in memory however full the node is, because smaller files cost more than they
   * save.
   */
  private static final int MEMORY_BYTES_MIN = 64 << 10;

  private final SegmentFiles files;
  private final long memoryBytesMax;
  private final Budget budget;
  private final Set<PrivateRows> written = new LinkedHashSet<>();
  private long memoryBytes;

  /** The number of the last write. */
  private long sequence;

  /** The number of the last write of the transactions that have ended. */
  private long ended;

  /** For rows that belong to no session. */
  public Scratch(Supplier<SpillFile> files, long memoryBytesMax) {
    this(files, memoryBytesMax, Budget.unlimited());
  }

  public Scratch(Supplier<SpillFile> files, long memoryBytesMax, Budget budget) {
    this.budget = budget;
    this.files = new SegmentFiles(files);
    this.memoryBytesMax = memoryBytesMax;
  }

  public PrivateRows newRows() {
    return new PrivateRows(this, files);
  }

  /** Names the present state of all rows, until the transaction ends. It needs no release. */
  public long mark() {
    return sequence;
  }

  /** Undoes the writes after a mark, which stays valid. It can't fail. */
  public void rollBackTo(long mark) {
    if (mark < sequence) {
      written.forEach(rows -> rows.rollBackTo(mark));
    }
  }

  /**
   * Ends a transaction: frees all rows except the kept ones, such as those of temporary tables, and
   * makes all marks and scans invalid. No mark needs the old versions of the kept rows any more, so
   * a later compaction may drop them, and the deletions too. It can't fail.
   */
  public void keepOnly(Collection<PrivateRows> kept) {
    ended = sequence;
    if (!written.isEmpty()) {
      Set<PrivateRows> staying = Set.copyOf(kept);
      Sets.difference(written, staying).forEach(PrivateRows::clear);
      written.retainAll(staying);
    }
  }

  /** Whether the write with this number belongs to a transaction that has ended. */
  boolean hasEnded(long write) {
    return write <= ended;
  }

  /**
   * Makes room for a write. It flushes the largest memtable while all of them exceed their limit,
   * or the session's budget.
   */
  void beforeWrite(PrivateRows rows) {
    written.add(rows);
    while (memoryBytes > memoryBytesMax || (memoryBytes > MEMORY_BYTES_MIN && !budget.tryKeep(0))) {
      Collections.max(written, Comparator.comparingLong(PrivateRows::memoryBytes)).flush();
    }
  }

  long nextSequence() {
    return ++sequence;
  }

  void addMemory(long bytes) {
    memoryBytes += bytes;
    budget.addRows(bytes);
  }
}
