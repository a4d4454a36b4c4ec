package dev.isochrone.wire.failover;

import java.util.List;
import java.util.Set;

/**
 * The answer to a {@link RevertedQuery}.
 *
 * @param commits the writes that the partition would revert, by commit and table
 * @param completed the commits that span several regions. The heir completes these, so their writes
 * are not lost, whichever partition has counted them
 * @param isComplete false if the writes could not all be counted, or some may also count as
 * unreceived
 */
public record RevertedWrites(List<CommitWrites> commits, Set<Long> completed, boolean isComplete) {
  public RevertedWrites {
    commits = List.copyOf(commits);
    completed = Set.copyOf(completed);
  }
}
