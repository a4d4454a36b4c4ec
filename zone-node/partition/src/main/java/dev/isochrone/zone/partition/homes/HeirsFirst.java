package dev.isochrone.zone.partition.homes;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.Change;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.Succession;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.List;
import java.util.Optional;

/**
 * Makes a failed-over region send its last writes to their heirs before any other region. Only an
 * heir can tell whether a write is late. Any other region would apply a late write, and serve it if
 * it became the next heir. Pure.
 *
 * @param region the sending region
 * @param log the applied state of the sending partition
 */
public record HeirsFirst(Region region, Directory directory, PartitionMetadata log) {
  /**
   * Says why the peer can't get these changes yet; empty if it can. They wait while an heir of
   * their rows has not acknowledged them. But if the peer is itself the heir of a change that it
   * lacks, the changes wait for no other heir, or two heirs could wait for each other.
   */
  public Optional<String> findWait(Origin peer, List<Change> changes) {
    if (!isFailedOver(region)) {
      return Optional.empty();
    } else if (log.parts().freeze().homeVersion() != directory.overrides().versions().current()) {
      // A batch must name the version that has released it.
      return Optional.of("this region is failed over, and its log and directory don't agree yet");
    }
    Optional<Region> behind = Optional.empty();
    for (Change change : changes) {
      Optional<RegionEntry> heir = findHeir(change).filter(each -> lacks(each, change));
      if (heir.filter(each -> each.origin().equals(peer)).isPresent()) {
        return Optional.empty();
      }
      behind = behind.or(() -> heir.map(RegionEntry::region));
    }
    return behind.map(
        heir -> "this region is failed over, and its last writes must reach " + heir + " first");
  }

  /**
   * Whether the peer may miss late writes: it has inherited transactional rows from this region,
   * and gets a copy of all rows instead of the changes that it lacks. A copy has only the last
   * write of each row.
   */
  public boolean skipsLateWrites(Origin peer) {
    PeerProgress progress = log.parts().peers().get(peer);
    if (!isFailedOver(region) || progress == null || progress.hasAllRows()) {
      return false;
    }
    Optional<Region> heir = directory.regionName(peer);
    return directory.tables().values().stream()
        .filter(table -> table.attributes().isTransactional())
        .flatMap(table -> heir.map(directory.overrides().formerHomes(table)::get).stream())
        .anyMatch(former -> former.containsKey(region));
  }

  /** The present home of a changed row, unless that region is failed over or departs. */
  private Optional<RegionEntry> findHeir(Change change) {
    return directory
        .table(change.key().tableId())
        .filter(any -> change.kind() == Change.Kind.ROW)
        .flatMap(table -> Succession.locate(directory, table, change.key()))
        .map(Home::region)
        .filter(home -> !isFailedOver(home) && directory.departure(home).isEmpty())
        .flatMap(directory::region);
  }

  private boolean lacks(RegionEntry heir, Change change) {
    PeerProgress progress = log.parts().peers().get(heir.origin());
    return progress != null && progress.acknowledged() < log.lineage().sequence(change.sequence());
  }

  private boolean isFailedOver(Region named) {
    return directory.overrides().versions().isFailedOver(named);
  }
}
