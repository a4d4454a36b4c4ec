package dev.isochrone.client.routing;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RequestHeader.RoutedBy;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;

/**
 * The servers that can serve a scan, for one directory version.
 *
 * @param routedBy the versions of the rule and the home that determined the route
 * @param leaderReplicas the partition whose leader serves the scan, in the home region or in the
 *     client's; empty if any replica may serve it
 * @param candidates in order of preference
 */
public record ScanRoute(
    RoutedBy routedBy, Optional<PartitionReplicas> leaderReplicas, List<Endpoint> candidates) {

  /**
   * Finds the route to a range, or refuses if there is none.
   *
   * @param readLevel empty: the table's default for scans
   * @param next the slot at which the scan continues; ignored if the range lies within one
   *     partition key
   * @param rotation rotates load among equally good nodes
   */
  public static Outcome<ScanRoute> find(
      RoutingTable routes,
      TableName name,
      ScanRange range,
      Optional<ReadLevel> readLevel,
      Slot next,
      IntSupplier rotation) {
    return find(routes, name, range, readLevel, Optional.empty(), next, rotation);
  }

  /**
   * Finds the route to a range, and reads only the rows of {@code domain} if one is given for a
   * table with residency by home.
   */
  public static Outcome<ScanRoute> find(
      RoutingTable routes,
      TableName name,
      ScanRange range,
      Optional<ReadLevel> readLevel,
      Optional<DomainName> domain,
      Slot next,
      IntSupplier rotation) {
    Directory directory = routes.directory();
    Optional<TableSpec> table = directory.table(name);
    if (table.isEmpty()) {
      return Outcome.refused(Route.noSuchTable(directory, name));
    }
    return RangePlacement.place(directory, table.get(), range, routes.servingRegion(table.get()))
        .map(rangeLocation -> {
          ReadLevel level =
              readLevel.orElseGet(
                  () -> ReadLevel.ofScan(table.get(), rangeLocation.partitionKey().isPresent()));
          ScanRoute route =
              rangeLocation.partitionKey().isEmpty()
                  ? forTable(routes, table.get(), level, domain, next, rotation)
                  : forPartitionKey(
                      routes, table.get(), rangeLocation.partitionKey().get(), level, rotation);
          return level.isPast() && table.get().isMultiMaster()
              ? route.within(routes.servingNodes(table.get(), 0))
              : route;
        });
  }

  /**
   * Keeps only the candidates of one region. Each region's copy of a multi-master table has its own
   * past, and a reader must not mix them.
   */
  private ScanRoute within(List<Endpoint> region) {
    return new ScanRoute(
        routedBy, leaderReplicas, candidates.stream().filter(region::contains).toList());
  }

  /**
   * The route of a scan over several partition keys: any replica of the next partition, the nearest
   * first. Some levels accept a near replica only if it is fresh enough, and need the home
   * otherwise. For these, the home's replicas come second if the table has only one home. The route
   * names no home epoch (0), because the rows can have different ones.
   */
  private static ScanRoute forTable(
      RoutingTable routes,
      TableSpec table,
      ReadLevel level,
      Optional<DomainName> domain,
      Slot next,
      IntSupplier rotation) {
    List<Endpoint> nearest = routes.nearestFirst(table, domain, next, rotation.getAsInt());
    Set<Region> homes = routes.directory().homes(table);
    boolean homeHasAll = level.isNearElseHome() && homes.size() == 1;
    return new ScanRoute(
        new RoutedBy(table.id(), table.versions().rule(), 0),
        Optional.empty(),
        homeHasAll
            ? routes.replicas(homes.iterator().next(), next).withNearestFirst(nearest)
            : nearest);
  }

  private static ScanRoute forPartitionKey(
      RoutingTable routes,
      TableSpec table,
      RangeLocation.PartitionKey partitionKey,
      ReadLevel level,
      IntSupplier rotation) {
    Region home = partitionKey.home().region();
    RoutedBy routedBy =
        new RoutedBy(table.id(), table.versions().rule(), partitionKey.home().epoch())
            .followingMoves();
    if (level.isNearElseHome() || level.consistency() == Consistency.EVENTUAL) {
      List<Endpoint> nearest =
          routes.nearestFirst(table, home, partitionKey.slot(), rotation.getAsInt());
      return new ScanRoute(
          routedBy,
          Optional.empty(),
          level.isNearElseHome()
              ? routes.replicas(home, partitionKey.slot()).withNearestFirst(nearest)
              : nearest);
    }
    boolean inRegion = level.consistency() == Consistency.REGION_STRONG;
    Region region = inRegion ? routes.servingRegion(table, home) : home;
    PartitionReplicas replicas = routes.replicas(region, partitionKey.slot());
    return new ScanRoute(routedBy, Optional.of(replicas), replicas.leaderFirst());
  }
}
