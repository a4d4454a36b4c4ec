package dev.isochrone.zone.transaction.participant;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadTime;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Layout;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the newest versions of rows from this node's replicas, also if their homes are far away. It
 * is meant for a table that a load or staged commit has closed to other writers. If the table has
 * taken no writes since {@code upTo}, and the replicas have all versions up to that time, then the
 * copies equal the rows at their homes. Blocks on the disk.
 */
record OwnCopies(SnapshotReads reads, HlcTimestamp upTo) {
  /** Empty if a replica is missing or behind, or if rows of the table may have changed homes. */
  Optional<List<KeyedRow>> get(List<PlacedKey> keys) throws RefusedException {
    Routes routes = reads.homes().routes();
    Region here = reads.homes().gateway().localRegion();
    TableSpec table = routes.table(keys.get(0).table().id());
    if (routes.hasMoves(table.id()) || !routes.directory().holdsDomain(table, here)) {
      return Optional.empty();
    }
    Layout layout = routes.ownLayout(here);
    Set<Region> homes = new HashSet<>();
    ListMultimap<Integer, StoredKey> byPartition = ArrayListMultimap.create();
    for (PlacedKey key : keys) {
      homes.add(key.place().home().region());
      byPartition.put(layout.owner(key.place().slot()).id(), key.stored());
    }
    var wanted = Moments.Rows.in(routes.directory(), table, homes);
    List<KeyedRow> found = new ArrayList<>();
    for (int partition : byPartition.keySet()) {
      PartitionReplica replica = reads.replicas().findReadable(partition).orElse(null);
      if (replica == null || !hasAllVersions(replica, wanted, byPartition.get(partition))) {
        return Optional.empty();
      }
      found.addAll(reads.rows(replica, byPartition.get(partition), any -> ReadTime.NEWEST));
    }
    return Optional.of(found);
  }

  /**
   * Whether the replica has all versions of the rows up to {@code upTo}. It checks the slots first,
   * so that the safe time, which it reads afterwards, covers them.
   */
  private boolean hasAllVersions(
      PartitionReplica replica, Moments.Rows rows, List<StoredKey> keys) {
    return keys.stream().allMatch(key -> OwnSlots.checkCopied(replica, key).isEmpty())
        && DroppedTable.check(replica.metadata(), rows.table().id()).isEmpty()
        && !upTo.isAfter(reads.homes().gateway().moments().span(rows, replica).safe());
  }
}
