package dev.isochrone.wire.failover;

import dev.isochrone.model.Region;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Asks a partition of a failed region for the writes that its heirs have not received. The preview
 * of a failover uses the answer to show what would be lost.
 *
 * @param heirs the heirs, and also the new homes of rows that are still on their way from the
 *     region
 */
public record UnreceivedQuery(int partition, List<Heir> heirs) {
  public UnreceivedQuery {
    heirs = List.copyOf(heirs);
  }

  /**
   * What an heir inherits, and which changes it has received.
   *
   * @param tables the ids of the tables that it inherits
   * @param positions by the id of each partition of the heir, the position in the asked partition's
   *     outbox of the last change that it has received
   */
  public record Heir(Region region, Set<Integer> tables, Map<Integer, Long> positions) {
    public Heir {
      tables = Set.copyOf(tables);
      positions = Map.copyOf(positions);
      if (positions.values().stream().anyMatch(position -> position < 0)) {
        throw new IllegalArgumentException("a position must not be negative");
      }
    }
  }
}
