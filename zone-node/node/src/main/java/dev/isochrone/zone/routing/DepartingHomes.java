package dev.isochrone.zone.routing;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Optional;

/**
 * Recognises rows that are changing regions because of a <b>departure</b>, in which a region leaves
 * the cluster, or a relocation. Both go through stages, which reach a replica's log and the node's
 * directory separately, so the two may disagree on how far it has come.
 */
public final class DepartingHomes {

  private DepartingHomes() {}

  /**
   * Whether a region is departing, according to the directory or to the log of a local partition,
   * which can know it first. A caller must then not be sent to that region: it may already know
   * that this region is the new home.
   */
  public static boolean isDeparting(
      Region home, Directory directory, Optional<PartitionReplica> replica) {
    Optional<Origin> origin = directory.region(home).map(RegionEntry::origin);
    return directory.departure(home).isPresent()
        || (origin.isPresent()
            && replica.isPresent()
            && replica.get().metadata().parts().departures().contains(origin.get()));
  }

  /**
   * Whether a replica may lack rows that were handed over to its region, although its frontiers
   * have passed the times of these rows. The replica has them once its log has the removal of the
   * departed region, or the same stage of the relocation as the directory. The last stage of a
   * relocation can also take rows away.
   */
  public static boolean mayLackRows(
      TableSpec table, Directory directory, PartitionReplica replica) {
    return isAtAnotherStage(table, directory, replica.metadata())
        || (!table.placement().copies().isAll()
            && directory.departures().stream()
                .filter(departure -> !departure.isPending())
                .anyMatch(removal -> !replica.metadata().parts().departures().hasReached(removal)));
  }

  /**
   * Whether a log and a directory disagree on the stage of a relocation, and so on the rows that
   * the region holds. A relocation gives the table's rule the present home version as its rule
   * version. So the log is ahead if its rule is newer than the directory's home version, and behind
   * if its rule is older than the directory's.
   */
  public static boolean isAtAnotherStage(
      TableSpec table, Directory directory, PartitionMetadata metadata) {
    ActiveRule rule = metadata.parts().rules().get(table.id());
    return rule != null
        && (rule.relocatedAt() > directory.overrides().versions().current()
            || (table.isRelocated() && rule.ruleVersion() < table.versions().rule()));
  }
}
