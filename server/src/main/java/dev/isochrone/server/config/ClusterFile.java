package dev.isochrone.server.config;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.ring.LayoutPlanner;
import dev.isochrone.wire.grpc.Address;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The configuration file of a cluster without controllers. It describes all servers, regions and
 * tables, and must be the same on every server.
 *
 * @param regions by name
 * @param domains residency domains by name, each with its regions; absent: none
 * @param tables by name
 */
public record ClusterFile(
    Identity cluster,
    SortedMap<String, RegionPart> regions,
    @Nullable SortedMap<String, List<String>> domains,
    SortedMap<String, TablePart> tables) {

  /** The cluster's permanent id, 32 hexadecimal digits, and its display name. */
  public record Identity(String id, String name) {
    public Identity {
      required(id, "id");
      required(name, "name");
    }
  }

  /**
   * A region. The layout of its partitions is computed from these values by {@link
   * LayoutPlanner#plan}. Changing them changes the layout, but does not move existing data.
   *
   * @param origin number of the region's current incarnation, from 1; unique among the regions
   * @param nodes by id
   * @param partitions absent: one
   * @param replicas of each partition, at most one per zone; absent: three, or as many as there are
   *     zones
   * @param sharedLogs whether partitions on the same nodes share a Raft log; absent: no
   * @param coordinates for tables whose rows are homed in the nearest region
   */
  public record RegionPart(
      Integer origin,
      SortedMap<String, NodePart> nodes,
      @Nullable Integer partitions,
      @Nullable Integer replicas,
      @Nullable Boolean sharedLogs,
      @Nullable CoordinatesPart coordinates) {
    public RegionPart {
      required(origin, "origin");
      nodes = copy(required(nodes, "nodes"));
      requireBetween(partitions, LayoutPlanner.PARTITIONS_MAX, "partitions");
      requireBetween(replicas, LayoutPlanner.REPLICAS_MAX, "replicas");
      if (nodes.isEmpty()) {
        throw new IllegalArgumentException("a region needs 'nodes'");
      }
    }
  }

  /**
   * A node with its addresses for clients, for other servers and for Raft.
   *
   * @param weight relative share of data among the nodes of its zone; absent: 1
   */
  public record NodePart(
      String zone, Address client, Address internal, Address raft, @Nullable Integer weight) {
    public NodePart {
      required(zone, "zone");
      requireReachable(required(client, "client"));
      requireReachable(required(internal, "internal"));
      requireReachable(required(raft, "raft"));
      requireBetween(weight, NodeEntry.WEIGHT_MAX, "weight");
    }
  }

  private static void requireReachable(Address address) {
    if (WildcardAddresses.isWildcard(address)) {
      throw new IllegalArgumentException(
          address
              + " is a wildcard address; give the address where others reach the node. The address"
              + " to bind belongs in the node's own file, under 'listen'");
    }
  }

  public ClusterFile {
    required(cluster, "cluster");
    regions = copy(required(regions, "regions"));
    domains = domains == null ? null : copy(domains);
    tables = copy(required(tables, "tables"));
  }

  /** Reads the file and returns the directory that it describes. */
  public static Directory read(Path file) throws ConfigException {
    ClusterFile clusterFile = YamlFile.read(file, ClusterFile.class);
    try {
      return clusterFile.directory(1);
    } catch (IllegalArgumentException e) {
      throw ConfigException.in(file, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Converts a directory to a file that {@link #read} turns into the same directory.
   *
   * @throws IllegalArgumentException if a file can't describe the directory: nodes without Raft
   *     endpoints, moved homes, or a layout that differs from the planned one
   */
  public static ClusterFile of(Directory directory) {
    SortedMap<String, RegionPart> regions = new TreeMap<>();
    directory.regions().forEach((region, entry) -> regions.put(region.name(), part(entry)));
    SortedMap<String, List<String>> domains = new TreeMap<>();
    directory
        .domains()
        .forEach((name, domain) ->
            domains.put(name.name(), domain.regions().stream().map(Region::name).toList()));
    SortedMap<String, TablePart> tables = new TreeMap<>();
    directory.tables().forEach((name, table) -> tables.put(name.toString(), TablePart.of(table)));
    ClusterFile file =
        new ClusterFile(
            new Identity(directory.cluster().id().hex(), directory.cluster().name()),
            regions,
            domains.isEmpty() ? null : domains,
            tables);
    if (!file.directory(directory.version()).equals(directory)) {
      throw new IllegalArgumentException(
          "directory " + directory.version() + " can't be described by a cluster file");
    }
    return file;
  }

  private Directory directory(long version) {
    SortedMap<Region, RegionEntry> entries = new TreeMap<>();
    regions.forEach((name, part) -> {
      RegionEntry entry = at("regions." + name, () -> entry(new Region(name), part));
      entries.put(entry.region(), entry);
    });
    SortedMap<DomainName, ResidencyDomain> residencyDomains = new TreeMap<>();
    if (domains != null) {
      domains.forEach((name, members) -> {
        ResidencyDomain domain = at("domains." + name, () -> domain(name, members));
        residencyDomains.put(domain.name(), domain);
      });
    }
    SortedMap<TableName, TableSpec> specs = new TreeMap<>();
    tables.forEach((name, part) -> {
      TableSpec table =
          at(
              "tables." + name,
              () -> {
                var _ = required(part.id(), "id");
                return part.spec(TableName.parse(name), entries, residencyDomains);
              });
      specs.put(table.name(), table);
    });
    Directory.Cluster identity =
        at("cluster", () -> new Directory.Cluster(new ClusterId(cluster.id()), cluster.name()));
    return new Directory(version, identity, entries, specs, residencyDomains);
  }

  private static ResidencyDomain domain(String name, List<String> members) {
    return new ResidencyDomain(
        new DomainName(name),
        members.stream().map(Region::new).collect(Collectors.toCollection(TreeSet::new)));
  }

  /** Adds the position in the file to the message of a constructor's exception. */
  private static <T> T at(String place, Supplier<T> constructor) {
    try {
      return constructor.get();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(place + ": " + e.getMessage(), e);
    }
  }

  private static RegionEntry entry(Region region, RegionPart part) {
    SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>();
    part.nodes()
        .forEach((name, node) -> nodes.put(new NodeId(name), entry(new NodeId(name), node)));
    Layout layout =
        LayoutPlanner.plan(
            nodes.values(),
            part.partitions() == null ? 1 : part.partitions(),
            part.replicas() == null ? LayoutPlanner.REPLICAS_DEFAULT : part.replicas());
    return new RegionEntry(
        region,
        new Origin(part.origin()),
        Boolean.TRUE.equals(part.sharedLogs()) ? LayoutPlanner.shareLogs(layout) : layout,
        nodes,
        Optional.ofNullable(part.coordinates()).map(CoordinatesPart::toCoordinates));
  }

  private static NodeEntry entry(NodeId id, NodePart node) {
    return new NodeEntry(
        id,
        new Zone(node.zone()),
        endpoint(id, node.client()),
        endpoint(id, node.internal()),
        Optional.of(endpoint(id, node.raft())),
        node.weight() == null ? 1 : node.weight());
  }

  private static Endpoint endpoint(NodeId id, Address address) {
    return new Endpoint(id, address.host(), address.port());
  }

  private static RegionPart part(RegionEntry entry) {
    SortedMap<String, NodePart> nodes = new TreeMap<>();
    entry.nodes().forEach((id, node) -> nodes.put(id.name(), part(node)));
    List<PartitionEntry> partitions = entry.layout().partitions();
    int replicas = partitions.get(0).replicas().size();
    boolean isSharingLogs =
        partitions.stream().anyMatch(partition -> partition.log() != partition.id());
    return new RegionPart(
        entry.origin().number(),
        nodes,
        partitions.size() == 1 ? null : partitions.size(),
        replicas == LayoutPlanner.REPLICAS_DEFAULT ? null : replicas,
        isSharingLogs ? true : null,
        entry.coordinates().map(CoordinatesPart::of).orElse(null));
  }

  private static NodePart part(NodeEntry node) {
    Endpoint raft =
        node.raft()
            .orElseThrow(() -> new IllegalArgumentException(node.id() + " has no Raft endpoint"));
    return new NodePart(
        node.zone().name(),
        Address.of(node.client()),
        Address.of(node.internal()),
        Address.of(raft),
        node.weight() == 1 ? null : node.weight());
  }

  private static void requireBetween(@Nullable Integer number, int max, String key) {
    if (number != null && (number < 1 || number > max)) {
      throw new IllegalArgumentException("'" + key + "' must be 1 to " + max + ", not " + number);
    }
  }

  private static <V> SortedMap<String, V> copy(SortedMap<String, V> map) {
    return Collections.unmodifiableSortedMap(new TreeMap<>(map));
  }
}
