package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.FormerHome;
import dev.isochrone.api.v1.HomeCopies;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.failover.CutWire;
import dev.isochrone.wire.failover.LeaseWire;
import dev.isochrone.wire.relocation.RelocationWire;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Converts the cluster directory to and from protobuf. The Raft addresses of nodes are omitted,
 * because only their own region needs them; they are empty in a directory that was read.
 *
 * <p>The tables and the <b>moved homes</b>, which list the rows whose home differs from what their
 * table's rule gives, can be converted apart from the rest. A {@code FieldPath} names the field
 * that is being read, for the refusal of an invalid value.
 */
public final class DirectoryWire {
  private DirectoryWire() {}

  public static dev.isochrone.api.v1.Directory toProto(Directory directory) {
    var proto = coreToProto(directory).toBuilder();
    addMovedHomes(directory.overrides().byTable(), proto);
    directory.tables().values().forEach(table -> proto.addTable(TableWire.toProto(table)));
    return proto.build();
  }

  /** Omits the tables and the moved homes. */
  public static dev.isochrone.api.v1.Directory coreToProto(Directory directory) {
    dev.isochrone.api.v1.Directory.Builder proto =
        dev.isochrone.api.v1.Directory.newBuilder()
            .setVersion(directory.version())
            .setClusterId(directory.cluster().id().hex())
            .setClusterName(directory.cluster().name())
            .setLastTableId(directory.lastTableId());
    directory.regions().values().forEach(region -> proto.addRegion(region(region)));
    directory.domains().values().forEach(domain -> proto.addDomain(toProto(domain)));
    homeVersions(directory.overrides(), proto);
    directory.joinedLater().forEach(region -> proto.addJoinedLater(region.name()));
    directory
        .departures()
        .forEach(departure -> proto.addDeparture(DepartureWire.toProto(departure)));
    copyPlan(directory.copyPlan(), proto);
    directory.relocation().map(RelocationWire::toProto).ifPresent(proto::setRelocation);
    return proto.build();
  }

  private static void copyPlan(CopyPlan plan, dev.isochrone.api.v1.Directory.Builder proto) {
    plan.byTable()
        .forEach((table, homes) ->
            homes.forEach((home, entry) ->
                proto
                    .addHomeCopiesBuilder()
                    .setTableId(table)
                    .setHome(home.name())
                    .addAllHolder(entry.holders().stream().map(Region::name).toList())
                    .addAllLearner(entry.learners().stream().map(Region::name).toList())));
  }

  private static CopyPlan copyPlan(List<HomeCopies> entries) {
    SortedMap<Integer, SortedMap<Region, CopyPlan.Entry>> byTable = new TreeMap<>();
    for (HomeCopies entry : entries) {
      byTable
          .computeIfAbsent(entry.getTableId(), table -> new TreeMap<>())
          .put(
              new Region(entry.getHome()),
              new CopyPlan.Entry(regions(entry.getHolderList()), regions(entry.getLearnerList())));
    }
    return new CopyPlan(byTable);
  }

  private static SortedSet<Region> regions(List<String> names) {
    return names.stream().map(Region::new).collect(Collectors.toCollection(TreeSet::new));
  }

  private static void homeVersions(
      HomeOverrides overrides, dev.isochrone.api.v1.Directory.Builder proto) {
    proto.setTokenSecret(ProtoBytes.toProto(overrides.secret()));
    proto.setHomeVersion(overrides.versions().current());
    proto.addAllFailover(formerHomes(overrides.versions().failovers()));
    overrides.versions().returning().forEach(region -> proto.addReturning(region.name()));
    overrides.versions().cuts().stream().map(CutWire::toProto).forEach(proto::addCut);
    overrides
        .versions()
        .standbys()
        .forEach((region, choice) ->
            proto
                .addStandbyChoiceBuilder()
                .setRegion(region.name())
                .addAllAvoided(choice.avoided().stream().map(Region::name).toList())
                .addAllNext(choice.next().stream().map(Region::name).toList())
                .setSince(choice.since())
                .addAllBarred(choice.barred().stream().map(Region::name).toList()));
    if (overrides.versions().leases().version() > 0) {
      proto.setLeases(LeaseWire.toProto(overrides.versions().leases()));
    }
  }

  public static void addMovedHomes(
      SortedMap<Integer, SortedMap<Bytes, HomeOverrides.MovedHome>> byTable,
      dev.isochrone.api.v1.Directory.Builder proto) {
    byTable.forEach((table, moved) ->
        moved.forEach((token, home) ->
            proto
                .addMovedHomeBuilder()
                .setTableId(table)
                .setToken(ProtoBytes.toProto(token))
                .setRegion(home.home().name())
                .setEpoch(home.epoch())
                .setValueToken(ProtoBytes.toProto(home.value().orElse(Bytes.EMPTY)))
                .addAllFormer(formerHomes(home.former()))));
  }

  private static List<FormerHome> formerHomes(SortedMap<Region, Integer> versions) {
    return versions.entrySet().stream()
        .map(each ->
            FormerHome.newBuilder()
                .setRegion(each.getKey().name())
                .setHomeVersion(each.getValue())
                .build())
        .toList();
  }

  private static SortedMap<Region, Integer> formerHomes(List<FormerHome> entries) {
    SortedMap<Region, Integer> versions = new TreeMap<>();
    entries.forEach(each -> versions.put(new Region(each.getRegion()), each.getHomeVersion()));
    return versions;
  }

  /** Converts a residency domain. */
  public static dev.isochrone.api.v1.ResidencyDomain toProto(ResidencyDomain domain) {
    return dev.isochrone.api.v1.ResidencyDomain.newBuilder()
        .setName(domain.name().name())
        .addAllRegion(domain.regions().stream().map(Region::name).toList())
        .build();
  }

  public static Outcome<Directory> fromProto(dev.isochrone.api.v1.Directory directory) {
    return FieldPath.toOutcome(() -> read(directory, FieldPath.of("directory")));
  }

  /** Reads only the tables. */
  public static SortedMap<TableName, TableSpec> readTables(
      dev.isochrone.api.v1.Directory directory, FieldPath path) throws RefusedException {
    SortedMap<TableName, TableSpec> tables = new TreeMap<>();
    for (dev.isochrone.api.v1.Table entry : directory.getTableList()) {
      FieldPath entryPath = path.field("table").element(tables.size());
      TableSpec table = TableWire.read(entry, entryPath);
      entryPath.field("name").require(tables.put(table.name(), table) == null, "named twice");
    }
    return tables;
  }

  static Directory read(dev.isochrone.api.v1.Directory directory, FieldPath path)
      throws RefusedException {
    return read(directory, readTables(directory, path), readMovedHomes(directory, path), path);
  }

  /** Reads everything but the tables and the moved homes. */
  public static Directory read(
      dev.isochrone.api.v1.Directory directory,
      SortedMap<TableName, TableSpec> tables,
      SortedMap<Integer, SortedMap<Bytes, HomeOverrides.MovedHome>> movedHomes,
      FieldPath path)
      throws RefusedException {
    ClusterId id =
        path.field("cluster_id").construct(() -> new ClusterId(directory.getClusterId()));
    SortedMap<Region, RegionEntry> regions = new TreeMap<>();
    for (dev.isochrone.api.v1.RegionEntry entry : directory.getRegionList()) {
      FieldPath entryPath = path.field("region").element(regions.size());
      RegionEntry region = region(entry, entryPath);
      entryPath.field("name").require(regions.put(region.region(), region) == null, "named twice");
    }

    SortedMap<DomainName, ResidencyDomain> domains = new TreeMap<>();
    for (dev.isochrone.api.v1.ResidencyDomain entry : directory.getDomainList()) {
      FieldPath entryPath = path.field("domain").element(domains.size());
      ResidencyDomain domain = domain(entry, entryPath);
      entryPath.field("name").require(domains.put(domain.name(), domain) == null, "named twice");
    }
    Directory.Cluster cluster = new Directory.Cluster(id, directory.getClusterName());
    HomeOverrides overrides = overrides(directory, movedHomes, path);
    List<Departure> departures =
        DepartureWire.read(directory.getDepartureList(), path.field("departure"));
    return path.construct(() ->
        new Directory(
            directory.getVersion(),
            cluster,
            regions,
            tables,
            domains,
            overrides,
            directory.getLastTableId(),
            departures,
            regions(directory.getJoinedLaterList()),
            copyPlan(directory.getHomeCopiesList()),
            directory.hasRelocation()
                ? Optional.of(RelocationWire.read(directory.getRelocation()))
                : Optional.empty()));
  }

  public static SortedMap<Integer, SortedMap<Bytes, HomeOverrides.MovedHome>> readMovedHomes(
      dev.isochrone.api.v1.Directory directory, FieldPath path) throws RefusedException {
    SortedMap<Integer, SortedMap<Bytes, HomeOverrides.MovedHome>> byTable = new TreeMap<>();
    int read = 0;
    for (dev.isochrone.api.v1.MovedHome entry : directory.getMovedHomeList()) {
      FieldPath entryPath = path.field("moved_home").element(read++);
      Region region = entryPath.field("region").region(entry.getRegion());
      HomeOverrides.MovedHome home =
          entryPath.construct(() ->
              new HomeOverrides.MovedHome(
                  region,
                  entry.getEpoch(),
                  formerHomes(entry.getFormerList()),
                  Optional.of(ProtoBytes.fromProto(entry.getValueToken()))
                      .filter(token -> !token.isEmpty())));
      entryPath
          .field("token")
          .require(
              byTable
                      .computeIfAbsent(entry.getTableId(), table -> new TreeMap<>())
                      .put(ProtoBytes.fromProto(entry.getToken()), home)
                  == null,
              "moved twice");
    }
    return byTable;
  }

  private static SortedMap<Region, StandbyChoice> standbys(
      dev.isochrone.api.v1.Directory directory) {
    SortedMap<Region, StandbyChoice> choices = new TreeMap<>();
    for (var each : directory.getStandbyChoiceList()) {
      choices.put(
          new Region(each.getRegion()),
          new StandbyChoice(
              regions(each.getAvoidedList()),
              regions(each.getNextList()),
              each.getSince(),
              regions(each.getBarredList())));
    }
    return choices;
  }

  private static HomeOverrides overrides(
      dev.isochrone.api.v1.Directory directory,
      SortedMap<Integer, SortedMap<Bytes, HomeOverrides.MovedHome>> byTable,
      FieldPath path)
      throws RefusedException {
    Bytes secret = ProtoBytes.fromProto(directory.getTokenSecret());
    LeasePolicy leases = LeaseWire.read(directory.getLeases(), path.field("leases"));
    HomeVersions versions =
        path.field("home_version")
            .construct(() ->
                new HomeVersions(
                    directory.getHomeVersion(),
                    formerHomes(directory.getFailoverList()),
                    leases,
                    directory.getCutList().stream().map(CutWire::read).toList(),
                    standbys(directory),
                    regions(directory.getReturningList())));
    return path.field("moved_home").construct(() -> new HomeOverrides(secret, byTable, versions));
  }

  private static ResidencyDomain domain(dev.isochrone.api.v1.ResidencyDomain entry, FieldPath path)
      throws RefusedException {
    DomainName name = path.field("name").construct(() -> new DomainName(entry.getName()));
    SortedSet<Region> regions = new TreeSet<>();
    for (String region : entry.getRegionList()) {
      FieldPath entryPath = path.field("region").element(regions.size());
      entryPath.require(regions.add(entryPath.region(region)), "named twice");
    }
    return path.construct(() -> new ResidencyDomain(name, regions));
  }

  private static dev.isochrone.api.v1.RegionEntry region(RegionEntry region) {
    dev.isochrone.api.v1.RegionEntry.Builder proto =
        dev.isochrone.api.v1.RegionEntry.newBuilder()
            .setName(region.region().name())
            .setOrigin(region.origin().number())
            .setLayoutVersion(region.layout().version());
    for (PartitionEntry partition : region.layout().entries()) {
      dev.isochrone.api.v1.Partition.Builder entry = proto.addPartitionBuilder();
      entry.setId(partition.id());
      if (partition.log() != partition.id()) {
        entry.setLog(partition.log());
      }
      if (partition.isChild()) {
        entry.setParent(partition.parent()).setForked(partition.isForked());
      }
      partition.replicas().forEach(node -> entry.addNode(node.name()));
      partition
          .slots()
          .forEach(slots -> entry.addSlotsBuilder().setFirst(slots.first()).setLast(slots.last()));
    }
    for (NodeEntry node : region.nodes().values()) {
      proto
          .addNodeBuilder()
          .setId(node.id().name())
          .setZone(node.zone().name())
          .setClient(EndpointWire.toProto(node.client()))
          .setInternal(EndpointWire.toProto(node.internal()))
          .setWeight(node.weight());
    }
    region.coordinates().map(HomeRuleWire::toProto).ifPresent(proto::setCoordinates);
    return proto.build();
  }

  private static RegionEntry region(dev.isochrone.api.v1.RegionEntry entry, FieldPath path)
      throws RefusedException {
    Region name = path.field("name").region(entry.getName());
    Origin origin = path.field("origin").construct(() -> new Origin(entry.getOrigin()));
    List<PartitionEntry> partitions =
        path.field("partition").list(entry.getPartitionList(), DirectoryWire::partition);
    SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>();
    for (dev.isochrone.api.v1.NodeEntry node : entry.getNodeList()) {
      FieldPath entryPath = path.field("node").element(nodes.size());
      NodeEntry read = node(node, entryPath);
      entryPath.field("id").require(nodes.put(read.id(), read) == null, "named twice");
    }
    Optional<Coordinates> coordinates =
        entry.hasCoordinates()
            ? Optional.of(HomeRuleWire.read(entry.getCoordinates(), path.field("coordinates")))
            : Optional.empty();
    return path.construct(() ->
        new RegionEntry(
            name, origin, new Layout(entry.getLayoutVersion(), partitions), nodes, coordinates));
  }

  private static PartitionEntry partition(dev.isochrone.api.v1.Partition entry, FieldPath path)
      throws RefusedException {
    List<SlotRange> slots =
        path.field("slots")
            .list(
                entry.getSlotsList(),
                (range, at) ->
                    at.construct(() -> new SlotRange(range.getFirst(), range.getLast())));
    List<NodeId> replicas =
        path.field("node").list(entry.getNodeList(), (node, at) -> at.node(node));
    int log = entry.hasLog() ? entry.getLog() : entry.getId();
    int parent = entry.hasParent() ? entry.getParent() : entry.getId();
    return path.construct(
        () -> new PartitionEntry(entry.getId(), slots, replicas, log, parent, entry.getForked()));
  }

  private static NodeEntry node(dev.isochrone.api.v1.NodeEntry entry, FieldPath path)
      throws RefusedException {
    NodeId id = path.field("id").node(entry.getId());
    Zone zone = path.field("zone").construct(() -> new Zone(entry.getZone()));
    Endpoint client = EndpointWire.read(entry.getClient(), path.field("client"));
    Endpoint internal = EndpointWire.read(entry.getInternal(), path.field("internal"));
    int weight = entry.getWeight() == 0 ? 1 : entry.getWeight(); // Older releases send no weight.
    return path.construct(
        () -> new NodeEntry(id, zone, client, internal, Optional.empty(), weight));
  }
}
