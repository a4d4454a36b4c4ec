package dev.isochrone.wire.failover;

import java.util.List;
import java.util.Set;

/**
 * The writes that a partition of an heir would revert in a failover, because they are later than
 * the cut. It answers a {@link RevertedQuery}, for the preview of a failover.
 *
 * @param commits the writes that the partition would revert, by commit and table
 * @param completed the hashes of the commits that span several regions. The heir completes these,
 *     so their writes are not lost, whichever partition has counted them
 * @param isComplete false if the writes could not all be counted, or if the preview may also count
 *     some of them among the writes that the heir has not received
 */
public record RevertedWrites(List<CommitWrites> commits, Set<Long> completed, boolean isComplete) {
  public RevertedWrites {
    commits = List.copyOf(commits);
    completed = Set.copyOf(completed);
  }
}
