package dev.isochrone.zone.store.memory;

import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictRecord;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the conflict records that a partition creates for its own region's writes, and those that
 * it withdraws because the losing version turns out to have been read. All replicas find the same
 * conflicts. Only the replica that proposed the log entry counts them, so the sum over all replicas
 * has each once, and replay after a restart does not count them again.
 */
public final class ConflictCounters {
  private final LongAdder recorded = new LongAdder();
  private final LongAdder withdrawn = new LongAdder();

  // Counts of the entry that is being applied. Only the apply thread uses them.
  private int entryRecorded;
  private int entryWithdrawn;

  /** Counts a change that is added to the outbox. Called by the apply thread. */
  public void record(Change change) {
    switch (change.kind()) {
      case CONFLICT -> entryRecorded++;
      case CONFLICT_WITHDRAWN -> entryWithdrawn++;
      case ROW, COPY, CONFLICT_COPY -> {} // They report no conflicts of this region's writes.
    }
  }

  /**
   * Ends an entry. Called by the apply thread.
   *
   * @param proposedHere whether this replica proposed the entry
   */
  public void endEntry(boolean proposedHere) {
    if (proposedHere) {
      recorded.add(entryRecorded);
      withdrawn.add(entryWithdrawn);
    }
    entryRecorded = 0;
    entryWithdrawn = 0;
  }

  /** The count since the store was opened. Thread-safe. */
  public long count(ConflictRecord.State state) {
    return switch (state) {
      case RECORDED -> recorded.sum();
      case WITHDRAWN -> withdrawn.sum();
      case UNDECIDED, DROPPED, REPLAYED -> 0;
    };
  }
}
