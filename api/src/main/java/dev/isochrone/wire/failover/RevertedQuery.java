package dev.isochrone.wire.failover;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.Cut;
import java.util.Set;

/**
 * Asks a partition of an heir which writes it would undo (revert) in a failover, because they are
 * later than the cut. A client asks this for the preview of a failover.
 *
 * @param cut the cut that the preview expects, with its time
 * @param tables the ids of the transactional tables that the heir inherits
 * @param applied how far the partition had applied the failed region's changes when the preview
 *     surveyed it: the sum of its positions in that region's outboxes. The preview counts the
 *     changes beyond these positions as unreceived. If the sum differs by now, the answer is marked
 *     as incomplete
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
