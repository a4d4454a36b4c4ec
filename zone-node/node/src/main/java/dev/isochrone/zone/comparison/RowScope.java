package dev.isochrone.zone.comparison;

import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Succession;
import dev.isochrone.zone.partition.outbox.PeerCopier;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;

/**
 * Selects the rows for a comparison of one partition with its copies in another region. So that the
 * partitions divide this work, each <b>answers for</b> certain rows: those whose newest version it
 * wrote, and those that removed regions and relocations have left to it. In multi-master tables it
 * answers for all rows of its slots. Both sides of a comparison select their rows with the same
 * scope.
 *
 * @param origin the partition whose rows are compared, with the origin of its region
 * @param removedRegions the number of regions that were removed. Nodes and logs that agree on it
 *     agree on the owners of all rows
 * @param owners tells which origin answers for a version: its writer, or else the row's home
 */
public record RowScope(OriginPartition origin, int removedRegions, PeerCopier.Owners owners) {
  /** Refuses a comparison whose sides may disagree on the owners of rows. */
  public static final Refusal CHANGING =
      Refusal.later(
          RefusalCode.NOT_READY,
          "not all nodes know of the last change of regions or tables yet",
          Duration.ofSeconds(1));

  /** The rows of a partition according to this directory. */
  public static RowScope of(Directory directory, OriginPartition origin) {
    return new RowScope(
        origin,
        countRemoved(directory.departures()),
        (key, writer) -> Succession.owner(directory, key, writer));
  }

  public static int countRemoved(Collection<Departure> departures) {
    return (int) departures.stream().filter(departure -> !departure.isPending()).count();
  }

  /**
   * Whether a store can be compared under this scope. Its log must have the same number of removed
   * regions as the scope, because a store is sure to have all versions of a removed region only
   * once its log has that removal. And neither the region of {@code origin} nor the store's own
   * region may be leaving the cluster, because the next home can overwrite a departing region's
   * rows at any time.
   */
  boolean isValidFor(PartitionMetadata metadata) {
    Departures departures = metadata.parts().departures();
    return countRemoved(departures.byOrigin().values()) == removedRegions
        && !departures.contains(origin.origin())
        && !metadata.isDeparting();
  }

  /**
   * Whether the partition answers for a row. The first of these cases decides:
   *
   * <ul>
   *   <li>The row has a home (no policy), and its table was relocated. {@code owners} decides,
   *       because the relocation may have taken the row from its writer.
   *   <li>The partition's region wrote the row, or the row is multi-master. The partition answers
   *       for it.
   *   <li>The writer was removed. {@code owners} decides, and names the row's home.
   * </ul>
   */
  boolean contains(KeyedRow row, PartitionMetadata metadata) {
    Origin writer = row.row().version().stamp().origin();
    ActiveRule rule = metadata.parts().rules().get(row.key().tableId());
    if (rule != null && rule.relocatedAt() > 0 && rule.policy().isEmpty()) {
      return owners.of(row.key(), writer).equals(Optional.of(origin.origin()));
    }
    return writer.equals(origin.origin())
        || policy(row, metadata).isPresent()
        || (metadata.parts().departures().isRemoved(writer)
            && owners.of(row.key(), writer).equals(Optional.of(origin.origin())));
  }

  /** The policy of a multi-master row; empty if the row has a home. */
  static Optional<ConflictPolicy> policy(KeyedRow row, PartitionMetadata metadata) {
    ActiveRule rule = metadata.parts().rules().get(row.key().tableId());
    return rule == null ? Optional.empty() : rule.policy();
  }
}
