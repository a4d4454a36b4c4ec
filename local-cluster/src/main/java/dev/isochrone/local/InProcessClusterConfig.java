package dev.isochrone.local;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.ResidencyDomain;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Size, regions and ports of a cluster that ends with this process.
 *
 * @param dir contains the cluster's id and a directory for each node; a later start continues with
 *     the existing data
 * @param portBase node i, in the order of regions and zones, listens on port {@code portBase + 10
 *     i} for clients, and on the following ports for servers, Raft, HTTP and SQL
 * @param regions zones by region, with one node per zone
 * @param tables the tables of a cluster that runs without controllers
 * @param regionSettings partitions, residency domains and coordinates of the regions
 * @param tls whether all ports use TLS; the certificates are created in {@code dir/tls} at the
 *     first start
 */
public record InProcessClusterConfig(
    String name,
    Path dir,
    int portBase,
    SortedMap<Region, List<Zone>> regions,
    List<TableSpec> tables,
    RegionSettings regionSettings,
    boolean tls) {

  /** Difference between the ports of one node and the next. */
  public static final int PORT_STRIDE = 10;

  /** Number of ports that a node uses: for clients, servers, Raft, HTTP and SQL. */
  public static final int PORTS = 5;

  /**
   * Partitions, residency domains and coordinates of regions.
   *
   * @param partitions number of partitions by region; one for regions without an entry
   * @param replicas number of replicas by region, where not every node has all partitions
   * @param domains the residency domains, without controllers
   * @param coordinates the coordinates by region
   */
  public record RegionSettings(
      Map<Region, Integer> partitions,
      Map<Region, Integer> replicas,
      List<ResidencyDomain> domains,
      Map<Region, Coordinates> coordinates) {
    /** One partition in each region, no residency domains and no coordinates. */
    public static final RegionSettings PLAIN =
        new RegionSettings(Map.of(), Map.of(), List.of(), Map.of());

    public RegionSettings {
      partitions = Map.copyOf(partitions);
      replicas = Map.copyOf(replicas);
      domains = List.copyOf(domains);
      coordinates = Map.copyOf(coordinates);
    }

    /** Returns the plain settings with another number of partitions in one region. */
    public static RegionSettings partitioned(Region region, int count) {
      return new RegionSettings(Map.of(region, count), Map.of(), List.of(), Map.of());
    }
  }

  public InProcessClusterConfig {
    regions = Collections.unmodifiableSortedMap(new TreeMap<>(regions));
    tables = List.copyOf(tables);
    requireKnown(regionSettings.partitions().keySet(), regions.keySet());
    requireKnown(regionSettings.replicas().keySet(), regions.keySet());
    requireKnown(regionSettings.coordinates().keySet(), regions.keySet());
    int nodes = regions.values().stream().mapToInt(List::size).sum();
    if (nodes < 1 || regions.values().stream().anyMatch(List::isEmpty)) {
      throw new IllegalArgumentException("every region must have a zone");
    }
    if (portBase < 1_024 || portBase + nodes * PORT_STRIDE > 65_535) {
      throw new IllegalArgumentException(
          "ports from " + portBase + " on leave no room for " + nodes + " nodes");
    }
  }

  private static void requireKnown(Set<Region> named, Set<Region> regions) {
    if (!regions.containsAll(named)) {
      throw new IllegalArgumentException(named + " are not all among the regions " + regions);
    }
  }
}
