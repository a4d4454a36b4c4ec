package dev.isochrone.zone.transaction.participant;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Placement;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the last versions of deleted rows in any of this node's replicas, also in copies of other
 * homes. An erasure asks for them if the history of the rows' leader no longer has them.
 * Thread-safe; never blocks.
 *
 * @param deleted supplies the node's replicas, threads and keys
 * @param upTo the rows were deleted by this time
 * @param fields the fields of the rows that the caller wants
 */
public record LastVersions(
    DeletedRows deleted, int tableId, HlcTimestamp upTo, Set<String> fields) {
  /**
   * Answers for as many of the first keys as fit into a page, and for at least one. A row is listed
   * without a version if this node lacks its last one.
   */
  public CompletableFuture<Outcome<DeletedRows.Page>> find(List<Key> keys) {
    return deleted.eraser().threads().run(() -> read(keys));
  }

  private DeletedRows.Page read(List<Key> keys) throws RefusedException {
    Routes routes = new Routes(deleted.eraser().gateway().directory());
    TableSpec table = routes.table(tableId);
    List<StoredKey> all = new ArrayList<>();
    SetMultimap<PartitionReplica, StoredKey> byReplica = LinkedHashMultimap.create();
    for (Key key : keys) {
      LocatedRow row = routes.locate(Placement.place(routes.directory(), table, key).orThrow());
      all.add(row.place().key());
      replicaOf(routes, row).ifPresent(replica -> byReplica.put(replica, row.place().key()));
    }
    Map<StoredKey, FormerVersions.OfRow> found = new HashMap<>();
    for (PartitionReplica replica : byReplica.keySet()) {
      found.putAll(
          new FormerVersions(replica, deleted.sealer(), table, fields)
              .last(byReplica.get(replica), 1));
    }
    found.values().removeIf(row -> !row.isComplete());

    Map<StoredKey, FormerVersions.OfRow> page = new LinkedHashMap<>();
    long bytes = 0;
    for (int i = 0; i < all.size() && bytes < DeletedRows.PAGE_BYTES_MAX; i++) {
      FormerVersions.OfRow row = found.getOrDefault(all.get(i), FormerVersions.OfRow.UNKNOWN);
      page.put(all.get(i), row);
      bytes += row.bytes();
    }
    return new DeletedRows.Page(page, Optional.empty());
  }

  /**
   * This node's replica with a copy of the row. Empty if this node has no readable replica of the
   * row's slot, or if this region does not store the rows of that home ({@code holds}).
   *
   * <p>Refuses if the replica's answer could still change. That is so while the replica is copying
   * history from another replica, and while its safe time is before {@code upTo}, so that it may
   * not have received the deletion yet.
   */
  private Optional<PartitionReplica> replicaOf(Routes routes, LocatedRow row)
      throws RefusedException {
    Gateway gateway = deleted.eraser().gateway();
    Region home = row.home().region();
    Optional<PartitionReplica> replica =
        deleted
            .eraser()
            .replicas()
            .findReadable(routes.ownLayout(gateway.localRegion()).owner(row.place().slot()).id())
            .filter(any -> routes.directory().holds(row.table(), home, gateway.localRegion()));
    if (replica.isPresent()) {
      var rows = new Moments.Rows(routes.directory(), row.table(), List.of(row.home()));
      Moments.Span span = gateway.moments().span(rows, replica.get());
      if (span.isCopying() || upTo.isAfter(span.safe())) {
        throw DeletedRows.MOVING.asException();
      }
    }
    return replica;
  }
}
