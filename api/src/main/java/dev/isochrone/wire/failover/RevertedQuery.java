package dev.isochrone.wire.failover;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.Cut;
import java.util.Set;

/**
 * Asks a partition of an heir for the writes that it would revert, for the preview of a failover.
 *
 * @param cut the cut that the preview expects, with its time
 * @param tables the ids of the transactional tables that the heir inherits
 * @param applied the sum of the partition's positions in the failed region's outboxes. Changes
 * beyond them are counted as unreceived
 */
public record RevertedQuery(
    Region heir, int partition, Cut cut, Set<Integer> tables, long applied) {
  public RevertedQuery {
    tables = Set.copyOf(tables);
    if (cut.at().isEmpty()) {
      throw new IllegalArgumentException("the cut has no time");
    }
  }
}
