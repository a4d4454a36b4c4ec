package dev.isochrone.zone.partition.replica;

import dev.isochrone.consensus.MemberStatus;
import java.util.function.Supplier;

/**
 * Tracks whether a replica has applied the entries that its log had at its start. Until then, its
 * store lacks all changes since its last flush. Uses no clock. Thread-safe.
 */
final class ReplayProgress {
  private final Supplier<MemberStatus> log;

  /**
   * The log index that the replica must apply; {@code MAX_VALUE} until the log is seen with an
   * entry. It is the lowest end of the log that was seen, because a new leader may truncate the
   * log.
   */
  private long endIndex = Long.MAX_VALUE;

  private boolean isComplete;

  ReplayProgress(Supplier<MemberStatus> log) {
    this.log = log;
  }

  /** Looks at the log. Call it soon after the start, or newer entries must be applied, too. */
  synchronized void update() {
    if (!isComplete) {
      MemberStatus status = log.get();
      if (status.storedIndex() >= 0) {
        endIndex = Math.min(endIndex, status.storedIndex());
      }
      isComplete = status.appliedIndex() >= endIndex;
    }
  }

  synchronized boolean isComplete() {
    return isComplete;
  }
}
