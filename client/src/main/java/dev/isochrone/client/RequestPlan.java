package dev.isochrone.client;

import dev.isochrone.client.routing.PartitionReplicas;
import dev.isochrone.client.routing.Route;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Directory;
import java.util.List;

/**
 * The route and the candidate servers of a request, for one directory version.
 *
 * @param target which replicas may serve the request
 * @param leaderReplicas the partition whose leader is asked if the request needs a leader
 * @param candidates in order of preference; at least one
 */
record RequestPlan(
    RowRequest.Target target,
    Route route,
    PartitionReplicas leaderReplicas,
    List<Endpoint> candidates) {
  /** Creates the plan, or returns the refusal if the request can't be routed. */
  static Outcome<RequestPlan> of(
      RowRequest<?> request, RoutingTable routes, Dispatcher dispatcher) {
    return Route.find(routes, request.table(), request.key())
        .map(route -> forRoute(route, request.target(route.table()), dispatcher));
  }

  private static RequestPlan forRoute(
      Route route, RowRequest.Target target, Dispatcher dispatcher) {
    return switch (target) {
      case WRITE, READ_AT_HOME ->
          new RequestPlan(target, route, route.homeReplicas(), route.homeReplicas().leaderFirst());
      case READ_IN_REGION -> {
        PartitionReplicas localReplicas = route.localReplicas();
        yield new RequestPlan(target, route, localReplicas, localReplicas.leaderFirst());
      }
      case READ_NEAR, READ_NEAR_ELSE_HOME -> {
        int rotation = dispatcher.nextRotation();
        List<Endpoint> near =
            target == RowRequest.Target.READ_NEAR
                ? route.nearestFirst(rotation)
                : route.nearestThenHome(rotation);
        yield new RequestPlan(
            target,
            route,
            route.homeReplicas(),
            dispatcher.balance(near, route.routingTable(), route.rowPlace().slot()));
      }
    };
  }

  /** Whether any replica may serve the request. */
  boolean isNear() {
    return target == RowRequest.Target.READ_NEAR || target == RowRequest.Target.READ_NEAR_ELSE_HOME;
  }

  /** Whether there is another server to ask if one does not answer, or may be after a failover. */
  boolean hasAlternatives() {
    return candidates.size() > 1 || route.routingTable().directory().regions().size() > 1;
  }

  /** Whether both plans lead to the same partition. */
  boolean hasSamePartition(RequestPlan other) {
    return route.homeReplicas().id().equals(other.route.homeReplicas().id());
  }

  /** Whether both plans give the row the same home and epoch. */
  boolean hasSameHome(RequestPlan other) {
    return route.rowPlace().home().equals(other.route.rowPlace().home());
  }

  /** Whether the row's partition is now on other nodes than this plan knows. */
  boolean hasOtherReplicas(RowRequest<?> request, RoutingTable newest) {
    return newest != route.routingTable()
        && Route.find(newest, request.table(), request.key())
            .toOptional()
            .map(Route::homeReplicas)
            .filter(route.homeReplicas()::isMovedTo)
            .isPresent();
  }

  /**
   * Whether the row needs another plan, because its home was removed or failed over since. {@code
   * isForced} tests whether the home has an open failover with at least the given home version. So
   * {@code planned + 1} ignores a failover that this plan's directory knew already.
   */
  boolean isHomeGone(Directory newest) {
    Region home = route.homeReplicas().id().region();
    int planned = route.routingTable().directory().overrides().versions().current();
    return !newest.regions().containsKey(home)
        || newest.overrides().versions().isForced(home, planned + 1);
  }
}
