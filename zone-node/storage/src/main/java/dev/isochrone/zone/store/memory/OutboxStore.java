package dev.isochrone.zone.store.memory;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.OutboxRecord;
import dev.isochrone.zone.store.record.PartitionMetadata.OutboxMarks;
import java.util.List;
import java.util.Optional;

/**
 * Stores the changes that peers have not acknowledged yet, in memtables and in the engine on disk.
 * Changes have consecutive numbers, their <b>sequences</b>, and the outbox has those after {@code
 * trimmed}, up to {@code last}. The apply thread appends changes, and <b>trims</b> (deletes) the
 * oldest ones. Any thread reads <b>slices</b>: ranges of changes to send.
 *
 * <p>An <b>install</b> replaces the store's whole content by the state of another replica.
 */
public final class OutboxStore {
  private final ReadSource source;
  private long last; // Only the apply thread uses it.
  private volatile long trimmed; // The apply thread writes, any thread reads.

  /** Continues from the outbox that the engine holds. */
  public OutboxStore(ReadSource source, OutboxMarks marks) {
    this.source = source;
    this.last = marks.last();
    this.trimmed = marks.trimmed();
  }

  /** Continues from the outbox of an installed state. Called by the apply thread. */
  public void reset(OutboxMarks installed) {
    last = installed.last();
    trimmed = installed.trimmed();
  }

  /** The last sequence that was assigned. Called by the apply thread. */
  public long last() {
    return last;
  }

  /** The ends of the outbox, as stored in the metadata. Called by the apply thread. */
  public OutboxMarks marks() {
    return new OutboxMarks(last, trimmed);
  }

  /** Whether all changes up to this sequence are already trimmed. Called by the apply thread. */
  public boolean isTrimmed(long upTo) {
    return upTo <= trimmed;
  }

  /**
   * Appends the next change, whose sequence must follow the last one. A change that is already
   * trimmed is ignored. Called by the apply thread.
   */
  public void append(OutboxRecord change) {
    long sequence = change.change().sequence();
    if (isTrimmed(sequence)) {
      return;
    }
    if (sequence != last + 1) {
      throw new IllegalStateException("sequence " + sequence + " after " + last);
    }
    source.readableView().active().append(change);
    last = sequence;
  }

  /**
   * Deletes all changes up to {@code upTo}, inclusive. If that is above the last sequence, the
   * sequences between them count as assigned and acknowledged. A lower value than before has no
   * effect. Called by the apply thread.
   */
  public void trim(long upTo) {
    if (isTrimmed(upTo)) {
      return;
    }
    last = Math.max(last, upTo);
    // Set before the records are removed, so that a reader that misses one finds out why.
    trimmed = upTo;
    source.readableView().active().trim(upTo);
  }

  /**
   * Reads the changes after {@code from}, up to {@code bytesMax} but at least one if there is any.
   * The slice ends with a complete log entry if the first entry fits, else inside it. It never
   * contains changes of an entry that is still being applied. Thread-safe.
   *
   * @param withCopies whether the slice has the rows that are copied for some peers
   * @return a slice that follows {@code from}; if those changes were trimmed, an empty slice at the
   *     trimmed position
   * @throws IllegalArgumentException if {@code from} is above the last change, so the caller has
   *     data that this partition never sent
   */
  public OutboxSlice slice(long from, int bytesMax, boolean withCopies) {
    return slice(from, Long.MAX_VALUE, bytesMax, withCopies);
  }

  /**
   * Like the other {@code slice}, but without the changes after {@code upTo}, which must be the end
   * of a log entry.
   */
  public OutboxSlice slice(long from, long upTo, int bytesMax, boolean withCopies) {
    while (true) {
      MemtableView view = source.readableView();
      long trimmedBefore = trimmed;
      Optional<OutboxSlice> slice =
          from < trimmedBefore
              ? Optional.of(
                  new OutboxSlice(trimmedBefore, trimmedBefore, false, HlcTimestamp.MIN, List.of()))
              : sliceAfter(from, upTo, bytesMax, withCopies, view, trimmedBefore);
      boolean sameContent = view.installCount() == source.view().installCount();
      boolean wasTrimmed = trimmedBefore != trimmed;
      // The read takes no lock, so the apply thread may have changed the outbox meanwhile. After an
      // install, the slice may mix the old content with the new, so read again. An absent slice
      // means that a change was missing. If a trim ran during the read, it may have deleted that
      // change, so read again too. Without a trim, the store is damaged.
      if (sameContent && (slice.isPresent() || !wasTrimmed)) {
        return slice.orElseThrow(
            () -> StoreException.damaged(ColumnFamily.OUTBOX, "a change is missing"));
      }
    }
  }

  private Optional<OutboxSlice> sliceAfter(
      long from,
      long upTo,
      int bytesMax,
      boolean withCopies,
      MemtableView view,
      long trimmedBefore) {
    long lastComplete = Math.max(trimmedBefore, view.outboxCompleteUpTo());
    if (from > lastComplete) {
      throw new IllegalArgumentException(
          "requested changes after " + from + ", but the outbox ends at " + lastComplete);
    }
    return OutboxReader.read(
        view,
        source,
        new OutboxReader.Range(from, Math.min(upTo, lastComplete), bytesMax, withCopies));
  }

  /**
   * The time of the first change after this sequence, or of a slightly later one; {@link
   * HlcTimestamp#MIN} if there is none.
   */
  public HlcTimestamp oldestTime(long from) {
    // Only a slice with a whole log entry has a time.
    for (int bytesMax = 1; ; bytesMax *= 2) {
      OutboxSlice first = slice(from, bytesMax, /* withCopies= */ false);
      if (!first.endsInsideEntry() || bytesMax > Integer.MAX_VALUE / 2) {
        return first.closed();
      }
    }
  }
}
