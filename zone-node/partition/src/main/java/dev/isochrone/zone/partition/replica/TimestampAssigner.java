package dev.isochrone.zone.partition.replica;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.rows.AdvanceCursors;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.state.LogEntry;
import java.util.function.Supplier;

/**
 * Assigns timestamps to log entries while the leader appends them. It never blocks and never throws
 * because of an entry's content: an exception here would make the leader step down.
 *
 * <p>Not thread-safe; called in log order.
 */
final class TimestampAssigner {
  private final HybridClock clock;
  private final Supplier<HlcTimestamp> lastApplied;
  private HlcTimestamp last = HlcTimestamp.MIN;

  /**
   * Creates the assigner of one partition.
   *
   * @param lastApplied the latest applied timestamp. It covers all entries of earlier leaders,
   *     because a leader proposes only after it has applied them
   */
  TimestampAssigner(HybridClock clock, Supplier<HlcTimestamp> lastApplied) {
    this.clock = clock;
    this.lastApplied = lastApplied;
  }

  /** Returns the last timestamp of the batch. */
  HlcTimestamp assignTimestamps(ProposalBatch batch) {
    // The entry's times must be later than those of all earlier entries, and than all times that it
    // brings from other regions.
    HlcTimestamp floor = last.max(lastApplied.get());
    for (Command command : batch.commands()) {
      if (command instanceof RowCommand.Remote remote) {
        floor = floor.max(latestIn(remote.batch()));
      } else if (command instanceof AdvanceCursors advance) {
        floor = floor.max(advance.latest());
      }
    }
    int timestampCount = LogEntry.timestampCount(batch.commands());
    HlcTimestamp at = clock.issueAfter(floor, timestampCount);
    last = at.plus(timestampCount - 1);
    batch.setTimestamps(at, last);
    return last;
  }

  private static HlcTimestamp latestIn(ChangeBatch batch) {
    HlcTimestamp latest = batch.closed();
    for (Change change : batch.changes()) {
      latest = latest.max(latestOf(change));
    }
    return latest;
  }

  /** A damaged record has no usable timestamp; apply refuses its batch. */
  private static HlcTimestamp latestOf(Change change) {
    try {
      return change.subject().latest();
    } catch (FormatException e) {
      return HlcTimestamp.MIN;
    }
  }
}
