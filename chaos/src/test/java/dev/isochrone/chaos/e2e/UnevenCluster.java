package dev.isochrone.chaos.e2e;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.FreePorts;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.diagnostics.ProcessDiagnostics;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.disk.OutboxLimits;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.sql.grpc.NodeSql;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A region with one partition, and a region with three partitions on three nodes, so that a request
 * to any of these nodes also concerns the other two. Rows of {@code cities} may have their home in
 * either region; rows of {@code people} never leave the first one. Both regions write {@code
 * carts}.
 */
final class UnevenCluster implements AutoCloseable {
  static final Region ONE = new Region("eu-west");
  static final Region THREE = new Region("us-east");
  static final int PARTITIONS = 3;
  static final int PEOPLE = 2;

  private static final DomainName EU = new DomainName("eu");
  private static final ClusterId CLUSTER = new ClusterId("ab".repeat(16));

  private final Path dir;
  private final Directory directory;
  private final Map<NodeId, ZoneNode> running = new TreeMap<>();
  private final List<IsochroneClient> clients = new ArrayList<>();
  private final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();

  private UnevenCluster(Path dir, Directory directory) {
    this.dir = dir;
    this.directory = directory;
  }

  static UnevenCluster start(Path dir) throws IOException {
    UnevenCluster cluster = new UnevenCluster(dir, directory(FreePorts.baseFor(9)));
    for (RegionEntry region : cluster.directory.regions().values()) {
      for (NodeId node : region.nodes().keySet()) {
        cluster.start(region.region(), node);
      }
    }
    cluster.awaitLeaders();
    return cluster;
  }

  Queue<Throwable> errors() {
    return errors;
  }

  /** Returns the only node of the region with one partition. */
  NodeId onlyNode() {
    return node(ONE, 0);
  }

  void start(Region region, NodeId node) throws IOException {
    running.put(
        node,
        ZoneNode.start(
            withOutboxLimits(ZoneNodeConfig.of(node, region, dir.resolve(node.name())))
                .with(
                    draft ->
                        draft.engine =
                            new ZoneNodeConfig.EngineConfig(
                                64L << 20, /* allowRamDisk= */ true, /* converts= */ false))
                .with(
                    draft ->
                        draft.observability =
                            new ZoneNodeConfig.Observability(
                                Duration.ZERO,
                                /* compareEvery= */ Duration.ofSeconds(1),
                                ProcessDiagnostics.GUEST)),
            directory,
            new ZoneNode.Clocks(PhysicalClock.system(), Ticker.system()),
            NodeSql::new,
            errors::add));
  }

  /** Without controllers, nodes send copies of rows only if limits are configured. */
  private static ZoneNodeConfig withOutboxLimits(ZoneNodeConfig config) {
    DiskWatermarks disk = config.disk();
    return config.with(
        draft ->
            draft.disk =
                new DiskWatermarks(
                    disk.warn(), disk.refuse(), disk.resume(), Optional.of(OutboxLimits.DEFAULT)));
  }

  void kill(NodeId node) {
    Optional.ofNullable(running.remove(node)).orElseThrow().kill();
  }

  void awaitLeaders() {
    ThreeRegionCluster.await()
        .until(
            () ->
                directory.regions().values().stream()
                    .allMatch(
                        region ->
                            region.layout().partitions().stream()
                                .allMatch(partition -> hasLeader(region, partition))));
  }

  private boolean hasLeader(RegionEntry region, PartitionEntry partition) {
    return region.nodes().keySet().stream()
        .flatMap(id -> Optional.ofNullable(running.get(id)).stream())
        .anyMatch(node -> node.canServeWrites(partition.id()));
  }

  /** Returns the only replica of a partition. Each partition has its own node. */
  PartitionReplica replica(Region region, int partition) {
    return Optional.ofNullable(running.get(node(region, partition)))
        .flatMap(node -> node.replica(partition))
        .orElseThrow();
  }

  IsochroneClient client(Region region) throws RefusedException {
    IsochroneClient client =
        IsochroneClient.connect(ClientConfig.forEndpoints(endpoint(region)).withRegion(region));
    clients.add(client);
    return client;
  }

  /** Returns the client address of the region's last node. */
  String endpoint(Region region) {
    RegionEntry entry = directory.region(region).orElseThrow();
    return Optional.ofNullable(entry.nodes().get(entry.nodes().lastKey()))
        .orElseThrow()
        .client()
        .address();
  }

  @Override
  public void close() {
    clients.forEach(IsochroneClient::close);
    running.values().forEach(ZoneNode::close);
  }

  private static NodeId node(Region region, int partition) {
    return new NodeId(region + "-" + (char) ('a' + partition));
  }

  private static Directory directory(int port) {
    RegionEntry one = region(ONE, 1, 1, port);
    RegionEntry three = region(THREE, 2, PARTITIONS, port + 10);
    TableSpec cities = table(1, "cities", Optional.empty());
    TableSpec people = table(PEOPLE, "people", Optional.of(EU));
    TableSpec carts = table(3, "carts", TableSpec.Placement.multiMaster(ConflictPolicy.VECTOR));
    return new Directory(
        1,
        new Directory.Cluster(CLUSTER, "uneven"),
        new TreeMap<>(Map.of(ONE, one, THREE, three)),
        new TreeMap<>(Map.of(cities.name(), cities, people.name(), people, carts.name(), carts)),
        new TreeMap<>(Map.of(EU, new ResidencyDomain(EU, new TreeSet<>(List.of(ONE))))));
  }

  private static RegionEntry region(Region region, int origin, int partitions, int port) {
    List<PartitionEntry> entries = new ArrayList<>();
    Map<NodeId, NodeEntry> nodes = new TreeMap<>();
    for (int i = 0; i < partitions; i++) {
      int first = Slot.COUNT * i / partitions;
      int last = Slot.COUNT * (i + 1) / partitions - 1;
      NodeId id = node(region, i);
      entries.add(new PartitionEntry(i, List.of(new SlotRange(first, last)), List.of(id)));
      nodes.put(id, node(id, new Zone(String.valueOf((char) ('a' + i))), port + 10 * i));
    }
    return new RegionEntry(
        region, new Origin(origin), new Layout(1, entries), new TreeMap<>(nodes));
  }

  private static NodeEntry node(NodeId id, Zone zone, int port) {
    return new NodeEntry(
        id,
        zone,
        new Endpoint(id, "127.0.0.1", port),
        new Endpoint(id, "127.0.0.1", port + 1),
        Optional.of(new Endpoint(id, "127.0.0.1", port + 2)));
  }

  /** The whole key determines the slot, so the rows are distributed over all partitions. */
  private static TableSpec table(int id, String name, Optional<DomainName> domain) {
    HomeRule homes =
        new HomeRule.ByValue(
            "country",
            new TreeMap<>(domain.isPresent() ? Map.of("FR", ONE) : Map.of("FR", ONE, "US", THREE)));
    TableSpec.Placement placement =
        new TableSpec.Placement(TableLocality.REGIONAL_BY_ROW, homes, Partitioning.HASH);
    return table(id, name, domain.map(placement::withResidency).orElse(placement));
  }

  private static TableSpec table(int id, String name, TableSpec.Placement placement) {
    return new TableSpec(
        id,
        TableName.parse(name),
        List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 2,
        List.of(),
        placement,
        TableSpec.Versions.FIRST);
  }
}
