package dev.isochrone.zone.partition.rows;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.row.Change;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.OutboxRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Numbers the changes of a log entry and appends them to the outbox. A change's number in the
 * outbox is its <b>sequence</b>. For each entry, call {@code beginEntry}, then the {@code append}
 * methods, and then {@code endEntry}. Only the apply thread may use it.
 */
public final class OutboxAppender {
  private final PartitionStore store;
  private final List<Appended> entryChanges = new ArrayList<>();
  private HlcTimestamp closed = HlcTimestamp.MIN;
  private HlcTimestamp resolved = HlcTimestamp.MIN;
  private long last;

  private record Appended(Change change, boolean isCopy) {}

  /**
   * Continues after the last sequence.
   *
   * @param last the last sequence that was assigned
   */
  public OutboxAppender(PartitionStore store, long last) {
    this.store = store;
    this.last = last;
  }

  /** The last sequence that was assigned. */
  public long last() {
    return last;
  }

  /**
   * Begins an entry with this closed timestamp, which is also its resolved timestamp until {@code
   * resolveAtMost} lowers that.
   */
  public void beginEntry(HlcTimestamp closed) {
    this.closed = closed;
    this.resolved = closed;
  }

  /** Lowers the resolved timestamp of the entry's changes to at most this time. */
  public void resolveAtMost(HlcTimestamp time) {
    resolved = resolved.min(time);
  }

  /**
   * Adds a change with the next sequence, which the function receives. The change counts for the
   * statistics of conflicts.
   */
  public void append(LongFunction<Change> change) {
    Change appended = change.apply(++last);
    entryChanges.add(new Appended(appended, /* isCopy= */ false));
    store.conflicts().counters().record(appended);
  }

  /**
   * Adds a change that a split or merge brings from another partition. That partition has already
   * counted it for the statistics of conflicts.
   */
  public void appendInherited(LongFunction<Change> change) {
    entryChanges.add(new Appended(change.apply(++last), /* isCopy= */ false));
  }

  /** Adds a change that is only for the peers that are getting a copy of all rows. */
  public void appendCopy(LongFunction<Change> change) {
    entryChanges.add(new Appended(change.apply(++last), /* isCopy= */ true));
  }

  /**
   * Appends the entry's changes to the outbox. This waits for the end of the entry, because the
   * last change is marked as such.
   *
   * @return whether there were any
   */
  public boolean endEntry() {
    boolean any = !entryChanges.isEmpty();
    for (int i = 0; i < entryChanges.size(); i++) {
      Appended appended = entryChanges.get(i);
      boolean isLast = i == entryChanges.size() - 1;
      store.appendOutbox(
          new OutboxRecord(appended.change(), closed, resolved, isLast, appended.isCopy()));
    }
    entryChanges.clear();
    return any;
  }
}
