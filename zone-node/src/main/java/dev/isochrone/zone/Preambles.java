package dev.isochrone.zone;

import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.replication.Peer;
import dev.isochrone.zone.partition.LogPreamble;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.util.List;

/**
 * Derives from the cluster directory what the logs of a region's partitions must contain.
 *
 * @param region its origin and slots never change
 * @param hasControllers without them, an operator can use the id of a removed table again
 */
record Preambles(RegionEntry region, boolean hasControllers) {

  LogPreamble of(int partition, Directory directory) {
    return new LogPreamble(
        new PartitionIdentity(
            new OriginPartition(region.origin(), partition),
            region.layout().version(),
            region.layout().partitions().get(partition).slots()),
        peers(directory).stream().map(Peer::origin).toList(),
        directory.tables().values().stream().map(Preambles::rule).toList(),
        hasControllers ? directory.lastTableId() : 0,
        directory.departures(),
        directory.overrides().versions(),
        directory.overrides().versions().failovers().getOrDefault(region.region(), 0));
  }

  /** The regions that receive this one's changes. */
  List<Peer> peers(Directory directory) {
    return directory.regions().values().stream()
        .filter(other -> !other.origin().equals(region.origin()))
        .filter(other -> directory.departure(other.region()).filter(Departure::isSealed).isEmpty())
        .map(other -> new Peer(other.region(), other.origin()))
        .toList();
  }

  private static ActiveRule rule(TableSpec table) {
    return new ActiveRule(
        table.id(),
        table.versions().rule(),
        /* homeEpoch= */ table.placement().locality().isHomed() ? 1 : 0,
        table.placement().locality(),
        table.placement().partitioning(),
        table.versions().policy(),
        table.placement().policy());
  }
}
