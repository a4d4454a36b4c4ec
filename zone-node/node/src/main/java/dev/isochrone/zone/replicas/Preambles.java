package dev.isochrone.zone.replicas;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.Summary;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.replication.Peer;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.record.ActiveRule;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Derives from the cluster directory the {@link LogPreamble} of each partition of a region: the
 * facts that its log must contain before it takes writes, such as its identity, its peers and the
 * rules of the tables.
 *
 * @param region the region as of the node's start; its origin never changes
 * @param newest supplies the region's newest layout and moves
 * @param formatLevel empty without controllers. An operator can then use the id of a removed table
 *     again, so the preamble does not declare any ids as dropped
 */
public record Preambles(
    RegionEntry region, Supplier<RegionEntry> newest, Optional<IntSupplier> formatLevel) {

  private static final Summary<TableSpec, SharedMap<Integer, ActiveRule>> RULES =
      Summary.byId(TableSpec::id, table -> Optional.of(rule(table)));

  /**
   * Builds a partition's preamble. Beside the identity, the peers and the rules, it has, in order:
   *
   * <ul>
   *   <li>the last table id. A table up to this id that has no rule was dropped; 0 declares no
   *       table as dropped;
   *   <li>the departures of regions, and the home versions, of which the log must freeze the
   *       current one;
   *   <li>the home version of this region's open failover, or 0 if it has none;
   *   <li>the steps of splits and merges that the directory expects of the partition;
   *   <li>the regions that are failed over;
   *   <li>whether peers must confirm after a start that the log's disks are not older ones;
   *   <li>the peers for which such a start waits. A peer stops to count with its failover, and
   *       counts again shortly before that ends.
   * </ul>
   */
  public LogPreamble of(int partition, Directory directory) {
    RegionEntry current = regionOf(partition);
    HomeVersions versions = directory.overrides().versions();
    List<Peer> peers = peers(directory);
    return new LogPreamble(
        SplitPlan.identity(region.origin(), current.layout(), partition),
        peers.stream().map(Peer::origin).toList(),
        RULES.of(directory.tables().values()).values(),
        formatLevel.isPresent() ? directory.lastTableId() : 0,
        directory.departures(),
        versions,
        versions.failovers().getOrDefault(region.region(), 0),
        SplitPlan.of(current, partition),
        failed(directory),
        isOn(FormatFeature.VERIFIED_STARTS),
        peers.stream().filter(peer -> versions.counts(peer.region())).map(Peer::origin).toList());
  }

  /**
   * This region's latest entry. During a split, the new partition, the <b>child</b>, may not be in
   * the layout yet. For such a child, the result has the layout as planned, which includes it.
   */
  public RegionEntry regionOf(int partition) {
    RegionEntry current = newest.get();
    return partition < current.layout().entries().size()
        ? current
        : SlotChanges.withPlannedChild(current);
  }

  private boolean isOn(FormatFeature feature) {
    return formatLevel.filter(level -> feature.isOn(level.getAsInt())).isPresent();
  }

  /**
   * The origins of the regions that are failed over. Empty while servers of an older release may
   * read the log.
   */
  private List<Origin> failed(Directory directory) {
    return !isOn(FormatFeature.FREEZES_NAME_FAILED_REGIONS)
        ? List.of()
        : directory.overrides().versions().failovers().keySet().stream()
            .flatMap(failed -> directory.region(failed).stream())
            .map(RegionEntry::origin)
            .toList();
  }

  /**
   * The regions that receive this one's changes: all others, except departing regions whose links
   * have ended, which are called sealed.
   */
  public List<Peer> peers(Directory directory) {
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
