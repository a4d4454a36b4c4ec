package dev.isochrone.client.routing;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.Succession;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Routing information derived from one directory version, and the leaders learned while it is in
 * use. Thread-safe.
 *
 * <p>It has the replicas of each partition of each region, and the order in which to ask regions:
 * the client's own, then the row's home, then all others. Regions that are failed over or avoided
 * come last. Where a method takes a {@code rotation}, that number chooses the first of several
 * equally good nodes.
 */
public final class RoutingTable {
  private final Directory directory;
  private final Map<TableName, TableSpec> tables;
  private final Map<Region, RegionReplicas> regions = new LinkedHashMap<>();

  /** For each home, all regions in the order in which they are asked for its rows. */
  private final Map<Region, List<RegionReplicas>> nearestFirst = new HashMap<>();

  private final Map<NodeId, RegionEntry> regionsOfNodes = new HashMap<>();
  private final Region localRegion;
  private final Set<Region> avoided;

  /** The partition replicas of one region; {@code replicas} is indexed by partition id. */
  private record RegionReplicas(RegionEntry region, List<PartitionReplicas> replicas) {
    PartitionReplicas forSlot(Slot slot) {
      return replicas.get(region.layout().owner(slot).id());
    }
  }

  /**
   * Creates the routing table of a client in the region {@code localRegion}, which need not be part
   * of the directory.
   */
  public RoutingTable(Directory directory, Region localRegion) {
    this(directory, localRegion, Set.of());
  }

  /** Creates the routing table of a client that avoids some regions as if they were failed over. */
  public RoutingTable(Directory directory, Region localRegion, Set<Region> avoided) {
    this.avoided = Set.copyOf(avoided);
    this.directory = directory;
    this.localRegion = localRegion;
    this.tables = new HashMap<>(directory.tables());
    for (RegionEntry region : directory.regions().values()) {
      List<PartitionReplicas> replicas = new ArrayList<>();
      for (PartitionEntry partition : region.layout().entries()) {
        // A partition recognises a repeated write by its number in the client's write session. The
        // child of a split continues the sessions of its parent. So it gets the parent's id here,
        // and the client numbers the writes to both together. The entries are ordered by id, so the
        // parent is in the list already.
        PartitionReplicas.PartitionId id =
            partition.isChild()
                ? replicas.get(partition.parent()).id()
                : new PartitionReplicas.PartitionId(region.region(), partition.id());
        replicas.add(new PartitionReplicas(id, endpoints(region, partition)));
      }
      regions.put(region.region(), new RegionReplicas(region, replicas));
      region.nodes().keySet().forEach(node -> regionsOfNodes.put(node, region));
    }
    for (Region home : regions.keySet()) {
      nearestFirst.put(home, order(localRegion, home));
    }
  }

  private List<RegionReplicas> order(Region localRegion, Region home) {
    Set<Region> order = new LinkedHashSet<>();
    order.add(localRegion);
    order.add(home);
    order.addAll(regions.keySet());
    order.retainAll(regions.keySet());
    return order.stream()
        .sorted(Comparator.comparing(this::isAvoided))
        .map(this::regionReplicas)
        .toList();
  }

  /** Whether the region is asked only for what no other can answer. */
  public boolean isAvoided(Region region) {
    return avoided.contains(region) || directory.overrides().versions().isFailedOver(region);
  }

  private RegionReplicas regionReplicas(Region region) {
    RegionReplicas regionReplicas = regions.get(region);
    if (regionReplicas == null) {
      throw new AssertionError(region); // The directory's constructor rules this out.
    }
    return regionReplicas;
  }

  /** The directory that this table was derived from. */
  public Directory directory() {
    return directory;
  }

  /** The client's region. */
  Region localRegion() {
    return localRegion;
  }

  @Nullable TableSpec table(TableName name) {
    return tables.get(name);
  }

  /**
   * The region that serves this table to the client: its own if it may hold the rows, otherwise the
   * first region by name that may. If that region is failed over or avoided, the nearest other
   * region with a copy stands in for it, or else the nearest that may hold the rows. Without such a
   * region, the first choice stays.
   */
  public Region servingRegion(TableSpec table) {
    Region region = directory.servingRegion(table, localRegion);
    return isAvoided(region)
        ? Succession.heir(directory, table, region, Optional.empty()).orElse(region)
        : region;
  }

  /**
   * The region that serves rows with this home to the client: its own if it has copies, else the
   * home.
   */
  Region servingRegion(TableSpec table, Region home) {
    return directory.servingRegion(table, home, servingRegion(table));
  }

  /**
   * Returns the nodes of the region that serves this table to the client, starting with another one
   * each time.
   */
  public List<Endpoint> servingNodes(TableSpec table, int rotation) {
    List<Endpoint> servers = new ArrayList<>();
    addFrom(rotation, endpoints(regionReplicas(servingRegion(table)).region()), servers);
    return servers;
  }

  /**
   * Returns the replicas of the partition that owns a slot in this region, which the directory must
   * contain.
   */
  PartitionReplicas replicas(Region region, Slot slot) {
    return regionReplicas(region).forSlot(slot);
  }

  /**
   * Returns the replicas that hold rows with this home, for reads that any replica may serve: those
   * in the client's region first, then those in the home region, then all others. Within a region
   * the order rotates, to spread load.
   */
  List<Endpoint> nearestFirst(TableSpec table, Region home, Slot slot, int rotation) {
    boolean isHeldEverywhere = table.placement().isStoredWhole();
    return nearestFirst(
        home, slot, rotation, region -> isHeldEverywhere || directory.holds(table, home, region));
  }

  /**
   * Returns the replicas for a scan of a whole table in the same order, from the regions that hold
   * all its rows, or all of one domain. If no region does, returns the replicas of all regions;
   * they will refuse the scan with the reason.
   */
  List<Endpoint> nearestFirst(
      TableSpec table, Optional<DomainName> domain, Slot slot, int rotation) {
    // A region can serve the scan if it has copies of all rows of its own residency domain, and
    // that is the requested domain, if one is requested.
    Predicate<Region> isComplete =
        region ->
            directory.holdsDomain(table, region)
                && (domain.isEmpty()
                    || directory.domain(table, region).map(ResidencyDomain::name).equals(domain));
    boolean isAnyAsked =
        table.placement().isStoredWhole() || regions.keySet().stream().noneMatch(isComplete);
    return nearestFirst(
        servingRegion(table), slot, rotation, region -> isAnyAsked || isComplete.test(region));
  }

  private List<Endpoint> nearestFirst(
      Region home, Slot slot, int rotation, Predicate<Region> isCandidate) {
    List<Endpoint> servers = new ArrayList<>();
    for (RegionReplicas regionReplicas : order(home)) {
      if (isCandidate.test(regionReplicas.region().region())) {
        addFrom(rotation, regionReplicas.forSlot(slot).replicas(), servers);
      }
    }
    return servers;
  }

  /** Stops guessing that these nodes lead any partition. They remain candidates. */
  public void demote(List<NodeId> nodes) {
    for (NodeId node : nodes) {
      RegionEntry region = regionsOfNodes.get(node);
      if (region != null) {
        Endpoint server = Objects.requireNonNull(region.nodes().get(node)).client();
        regionReplicas(region.region()).replicas().stream()
            .filter(partition -> !partition.replicas().isEmpty())
            .forEach(partition -> partition.demote(server));
      }
    }
  }

  /** Of these servers, the nodes that are in the same region as the first server, ordered by id. */
  List<NodeEntry> inRegionOfFirst(List<Endpoint> servers) {
    RegionEntry region = regionsOfNodes.get(servers.get(0).node());
    List<NodeEntry> nodes = new ArrayList<>();
    for (Endpoint server : servers) {
      NodeEntry node = region == null ? null : region.nodes().get(server.node());
      if (node != null
          && node.client()
              .equals(server)) { // An answer may have named a leader that this directory lacks.
        nodes.add(node);
      }
    }
    nodes.sort(Comparator.comparing(NodeEntry::id));
    return nodes;
  }

  /** Returns all nodes, the nearest first, for requests that every node can answer. */
  // No row is involved, so any region will do as the home. The client's region still comes first.
  public List<Endpoint> allNodes(int rotation) {
    List<Endpoint> servers = new ArrayList<>();
    for (RegionReplicas regionReplicas : order(regions.keySet().iterator().next())) {
      addFrom(rotation, endpoints(regionReplicas.region()), servers);
    }
    return servers;
  }

  private List<RegionReplicas> order(Region home) {
    List<RegionReplicas> order = nearestFirst.get(home);
    if (order == null) {
      throw new AssertionError(home);
    }
    return order;
  }

  private static void addFrom(int rotation, List<Endpoint> servers, List<Endpoint> to) {
    for (int i = 0; i < servers.size(); i++) {
      to.add(servers.get(Math.floorMod(rotation + i, servers.size())));
    }
  }

  private static List<Endpoint> endpoints(RegionEntry region) {
    return region.nodes().values().stream().map(NodeEntry::client).toList();
  }

  private static List<Endpoint> endpoints(RegionEntry region, PartitionEntry partition) {
    List<Endpoint> replicas = new ArrayList<>();
    for (NodeId replica : partition.replicas()) {
      NodeEntry node = region.nodes().get(replica);
      if (node == null) {
        throw new AssertionError(replica); // The region's constructor rules this out.
      }
      replicas.add(node.client());
    }
    return replicas;
  }
}
