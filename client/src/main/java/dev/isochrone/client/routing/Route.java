package dev.isochrone.client.routing;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RequestHeader.RoutedBy;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RowPlace;
import java.util.List;
import java.util.Optional;

/**
 * The replicas that can serve a row, for one directory version.
 *
 * @param routingTable the routing table that the route was found in
 * @param key typed and complete
 * @param isRegionFilled whether the client filled in the region, which the caller had left empty
 * @param rowPlace the row's home and slot
 * @param homeReplicas the replicas of the partition that accepts the row's writes; for a
 *     multi-master row that is the partition in the region that serves this client
 */
public record Route(
    RoutingTable routingTable,
    TableSpec table,
    Key key,
    boolean isRegionFilled,
    RowPlace rowPlace,
    PartitionReplicas homeReplicas) {

  /**
   * Finds the route to a row. Refuses with {@code NO_SUCH_TABLE} or a refusal of {@link Placement}.
   */
  public static Outcome<Route> find(RoutingTable routes, TableName name, KeyForm form) {
    TableSpec table = routes.table(name);
    if (table == null) {
      return Outcome.refused(noSuchTable(routes.directory(), name));
    }
    try {
      Key incomplete = form.in(table).orThrow();
      Optional<Key> filled = Placement.fillRegion(table, incomplete, routes.localRegion());
      Key key = filled.orElse(incomplete);
      RowPlace rowPlace =
          Placement.place(routes.directory(), table, key, routes.servingRegion(table)).orThrow();
      PartitionReplicas home = routes.replicas(rowPlace.home().region(), rowPlace.slot());
      return Outcome.done(new Route(routes, table, key, filled.isPresent(), rowPlace, home));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    }
  }

  /** The refusal for a table that the directory does not contain. */
  public static Refusal noSuchTable(Directory directory, TableName name) {
    return Refusal.of(
        RefusalCode.NO_SUCH_TABLE,
        "there is no table " + name + "; existing tables: " + directory.tables().keySet());
  }

  /** Returns the complete key of another row of this table. */
  public Outcome<Key> completeKey(KeyForm form) {
    return form.in(table)
        .map(key -> Placement.fillRegion(table, key, routingTable.localRegion()).orElse(key));
  }

  /**
   * The versions of the rule and the home that determined this route. The home region refuses a
   * request that was routed by other versions.
   */
  public RoutedBy routedBy() {
    return new RoutedBy(table.id(), rowPlace.home().ruleVersion(), rowPlace.home().epoch())
        .followingMoves();
  }

  /** The replicas of the row's partition in the region that serves this client. */
  public PartitionReplicas localReplicas() {
    return routingTable.replicas(
        routingTable.servingRegion(table, rowPlace.home().region()), rowPlace.slot());
  }

  /** Replicas for reads that any replica may serve; see {@link RoutingTable#nearestFirst}. */
  public List<Endpoint> nearestFirst(int rotation) {
    return routingTable.nearestFirst(table, rowPlace.home().region(), rowPlace.slot(), rotation);
  }

  /**
   * Replicas for reads that a near replica may serve if it is fresh enough, otherwise the home
   * region.
   */
  public List<Endpoint> nearestThenHome(int rotation) {
    return homeReplicas.withNearestFirst(nearestFirst(rotation));
  }
}
