package dev.isochrone.region.grpc;

import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.InitRequest;
import dev.isochrone.api.internal.v1.LogPositions;
import dev.isochrone.api.internal.v1.RegisterControllerRequest;
import dev.isochrone.api.internal.v1.RegisterNodeRequest;
import dev.isochrone.api.internal.v1.ReportLogsRequest;
import dev.isochrone.api.internal.v1.SubmitRequest;
import dev.isochrone.api.v1.ResidencyDomain;
import dev.isochrone.api.v1.SetAttributesRequest;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.region.core.ControlPlane.ClusterInit;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.directory.DirectoryView;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.region.directory.RegisteredNode;
import dev.isochrone.region.format.GlobalDirectoryCommandCodec;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.format.RegionStateCodec;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.region.tables.TableCheck;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.cluster.HomeRuleWire;
import dev.isochrone.wire.cluster.TableAttributesWire;
import dev.isochrone.wire.cluster.TableWire;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Converts the messages of {@code isochrone.internal.v1.Directories} to and from protobuf. */
public final class DirectoriesWire {
  private static final GlobalDirectoryCommandCodec COMMANDS = new GlobalDirectoryCommandCodec();

  /**
   * While servers of earlier releases may run, nodes get the encoded directories only up to this
   * size, so that the answer stays within those servers' limit for a message.
   */
  private static final int STATES_BYTES_MAX = 1 << 20;

  private static final GlobalStateCodec GLOBAL_STATES = new GlobalStateCodec();
  private static final RegionStateCodec REGION_STATES = new RegionStateCodec();

  /**
   * Encodes the <b>annex</b> of a global state: its moved homes, access policy and subjects. These
   * are large and seldom change, so the last result is kept, and they travel apart from the rest.
   */
  private static final Function<GlobalDirectoryState, Bytes> ANNEXES =
      LastResult.dependingOn(
          GlobalDirectoryState::annex, state -> GLOBAL_STATES.encode(state.annex()));

  private static final Function<Bytes, Long> ANNEX_CHECKSUMS =
      new LastResult<>(annex -> Murmur3.of(annex).high());

  private DirectoriesWire() {}

  static ClusterInit clusterInit(InitRequest request) throws RefusedException {
    List<RegionSpec> regions =
        FieldPath.of("region").list(request.getRegionList(), DirectoriesWire::spec);
    return new ClusterInit(
        request.getClusterName(), ClusterIds.readOptional(request.getClusterId()), regions);
  }

  static RegionSpec spec(dev.isochrone.api.internal.v1.RegionSpec spec, FieldPath path)
      throws RefusedException {
    Region region = path.field("name").region(spec.getName());
    RegionRole role =
        path.field("role")
            .enumConstant(RegionRole.values(), RegionRole::number, spec.getRoleValue());
    Optional<Coordinates> location =
        spec.hasLocation()
            ? Optional.of(HomeRuleWire.read(spec.getLocation(), path.field("location")))
            : Optional.empty();
    List<Endpoint> controllers =
        path.field("controller").list(spec.getControllerList(), EndpointWire::read);
    RegionTopology topology =
        path.construct(
            () -> new RegionTopology(spec.getPartitions(), spec.getReplicas(), spec.getNodes()));
    return path.construct(() -> new RegionSpec(region, role, location, topology, controllers));
  }

  /** Converts a region's description. */
  public static dev.isochrone.api.internal.v1.RegionSpec toProto(RegionSpec spec) {
    dev.isochrone.api.internal.v1.RegionSpec.Builder proto =
        dev.isochrone.api.internal.v1.RegionSpec.newBuilder()
            .setName(spec.region().name())
            .setRoleValue(spec.role().number())
            .setPartitions(spec.topology().partitions())
            .setReplicas(spec.topology().replicas())
            .setNodes(spec.topology().nodes());
    spec.location().map(HomeRuleWire::toProto).ifPresent(proto::setLocation);
    spec.controllers().forEach(endpoint -> proto.addController(EndpointWire.toProto(endpoint)));
    return proto.build();
  }

  static RegionNodes.Introduction registration(RegisterNodeRequest request)
      throws RefusedException {
    FieldPath path = FieldPath.of("node");
    dev.isochrone.api.v1.NodeEntry node = request.getNode();
    NodeId id = path.field("id").node(node.getId());
    Zone zone = path.field("zone").construct(() -> new Zone(node.getZone()));
    Endpoint client = EndpointWire.read(node.getClient(), path.field("client"));
    Endpoint internal = EndpointWire.read(node.getInternal(), path.field("internal"));
    Endpoint raft = EndpointWire.read(request.getRaft(), FieldPath.of("raft"));
    InstanceId instance = instance(request.getInstanceId());
    int weight = Math.max(1, node.getWeight());
    RegisteredNode registered =
        path.construct(() ->
            new RegisteredNode(
                new NodeEntry(id, zone, client, internal, Optional.of(raft), weight), instance));
    return new RegionNodes.Introduction(
        ClusterIds.readOptional(request.getClusterId()),
        FieldPath.of("region").region(request.getRegion()),
        registered,
        request.hasLogs() ? Optional.of(logs(request.getLogs())) : Optional.empty(),
        request.getNewDisk(),
        Math.max(FormatLevel.FIRST, request.getNewestFormatLevel()));
  }

  static GlobalDirectoryCommand.BindController controller(RegisterControllerRequest request)
      throws RefusedException {
    return new GlobalDirectoryCommand.BindController(
        FieldPath.of("controller").node(request.getController()),
        instance(request.getInstanceId()));
  }

  public static InstanceId instance(String hex) throws RefusedException {
    return FieldPath.of("instance_id").construct(() -> new InstanceId(hex));
  }

  static RegionNodes.Report report(ReportLogsRequest request) throws RefusedException {
    return new RegionNodes.Report(
        FieldPath.of("node").node(request.getNode()),
        instance(request.getInstanceId()),
        logs(request.getLogs()),
        FieldPath.of("answering")
            .construct(() -> request.getAnsweringList().stream().map(NodeId::new).toList()),
        request.getLogsMax());
  }

  /** The positions by partition. */
  static SortedMap<Integer, LogPosition> logs(LogPositions logs) throws RefusedException {
    SortedMap<Integer, LogPosition> positions = new TreeMap<>();
    for (dev.isochrone.api.internal.v1.LogPosition log : logs.getLogList()) {
      FieldPath path = FieldPath.of("logs").element(positions.size());
      positions.put(
          path.field("partition").nonNegative(log.getPartition()),
          path.construct(() -> new LogPosition(log.getTerm(), log.getIndex())));
    }
    return positions;
  }

  /**
   * What the nodes of a region get: the view that they use, and both directories in the
   * controllers' own encoding. A restore reads these encoded states back from the nodes. If the
   * format level allows it, the global state is sent without its tables and its annex, which travel
   * apart. Below the level of {@code LARGE_DIRECTORY_COPIES}, encoded states above {@code
   * STATES_BYTES_MAX} are left out.
   */
  static FetchedDirectory toCopy(DirectoryView view, Region region) {
    boolean isApart = FormatFeature.TABLES_APART.isOn(view.global().formatLevel());
    FetchedDirectory.States states =
        new FetchedDirectory.States(
            GLOBAL_STATES.encode(isApart ? view.global().core() : view.global()),
            isApart ? ANNEXES.apply(view.global()) : Bytes.EMPTY,
            REGION_STATES.encode(view.region()));
    boolean fits =
        FormatFeature.LARGE_DIRECTORY_COPIES.isOn(view.global().formatLevel())
            || states.global().length() + states.region().length() <= STATES_BYTES_MAX;
    return new FetchedDirectory(
        view.directory(),
        region,
        view.globalVersion(),
        view.regionVersion(),
        fits ? states : FetchedDirectory.States.NONE,
        view.global().access(),
        view.global().subjects(),
        view.global().history(),
        view.region().keys());
  }

  public static long checksumOfAnnex(GlobalDirectoryState state) {
    return ANNEX_CHECKSUMS.apply(ANNEXES.apply(state));
  }

  /** The answer for a node that is up to date: the versions, without a directory. */
  static FetchAnswer current(DirectoryView view, Region region) {
    return FetchAnswer.newBuilder()
        .setGlobalVersion(view.globalVersion())
        .setRegionVersion(view.regionVersion())
        .setRegion(region.name())
        .build();
  }

  /**
   * Reads a request to create a table.
   *
   * @param request the id of the request
   * @param subjectsOf for a restored copy, the first id of the table whose subjects also cover the
   *     new table; else 0
   */
  static TableCommand.CreateTable createTable(
      String request, dev.isochrone.api.v1.Table table, int subjectsOf, GlobalDirectoryState state)
      throws RefusedException {
    // Placeholders: the global directory assigns the id and versions later.
    dev.isochrone.api.v1.Table definition =
        table.toBuilder()
            .setId(1)
            .setRuleVersion(1)
            .setSchemaVersion(1)
            .setPolicyVersion(1)
            .clearAttributes()
            .clearLoad()
            .clearDropped()
            .build();
    TableSpec plain = TableWire.fromProto(definition).orThrow();
    FieldPath path = FieldPath.of("table").field("attributes");
    TableAttributes attributes =
        TableAttributesWire.read(table.getAttributes(), defaultAttributes(plain, state), path);
    var load =
        new LoadState(
            FieldPath.of("subjects_of").nonNegative(subjectsOf),
            HlcTimestamp.MIN,
            Optional.empty());
    TableAttributes stored = TableCheck.storable(attributes, state.formatLevel());
    TableSpec spec = path.construct(() -> plain.with(stored).with(load));
    return FieldPath.of("request").construct(() -> new TableCommand.CreateTable(request, spec));
  }

  /**
   * The attributes that apply where a request to create a table names none. If the table exists,
   * they are its present ones, so that its creation can be repeated at any time.
   */
  private static TableAttributes defaultAttributes(TableSpec table, GlobalDirectoryState state) {
    TableSpec existing = state.tables().get(table.name());
    if (existing != null) {
      return existing.attributes();
    }
    FormatFeature history =
        table.placement().locality().isHomed()
            ? FormatFeature.HISTORY
            : FormatFeature.MULTI_MASTER_HISTORY;
    return history.isOn(state.formatLevel()) ? TableAttributes.DEFAULT : TableAttributes.NONE;
  }

  static TableCommand.SetAttributes setAttributes(
      TableName name, SetAttributesRequest request, GlobalDirectoryState state)
      throws RefusedException {
    TableSpec table = state.tables().get(name);
    if (table == null) {
      throw Refusal.of(RefusalCode.NO_SUCH_TABLE, "there is no table " + name).asException();
    }
    TableAttributes next =
        TableCheck.storable(
            TableAttributesWire.read(
                request.getAttributes(), table.attributes(), FieldPath.of("attributes")),
            state.formatLevel());
    // A caller that uses the names of SQL's columns has named the ttl's column in that way too.
    return new TableCommand.SetAttributes(
        name,
        FieldPath.of("table_id").nonNegative(request.getTableId()),
        request.getSqlColumns() && request.getAttributes().hasTtl()
            ? next.with(byField(table, next.ttl()))
            : next);
  }

  /**
   * Replaces the SQL name of a ttl's column by the name of its stored field, which the directory
   * keeps. A name that is no column of SQL stays as it is.
   */
  private static Ttl byField(TableSpec table, Ttl ttl) throws RefusedException {
    ColumnView view = ColumnView.of(table);
    if (ttl.column().filter(view::isKnown).isEmpty()) {
      return ttl;
    }
    Optional<String> field = ttl.column().flatMap(view::fieldOf);
    FieldPath.of("ttl").require(field.isPresent(), "its column was dropped");
    return new Ttl(ttl.length(), field);
  }

  static dev.isochrone.placement.ResidencyDomain domain(ResidencyDomain domain)
      throws RefusedException {
    FieldPath path = FieldPath.of("domain");
    TreeSet<Region> regions = new TreeSet<>();
    for (String region : domain.getRegionList()) {
      regions.add(path.field("region").region(region));
    }
    DomainName name = path.field("name").construct(() -> new DomainName(domain.getName()));
    return path.construct(() -> new dev.isochrone.placement.ResidencyDomain(name, regions));
  }

  public static SubmitRequest toSubmitRequest(GlobalDirectoryCommand command) {
    return SubmitRequest.newBuilder()
        .setCommand(ProtoBytes.toProto(COMMANDS.encode(command)))
        .build();
  }

  static GlobalDirectoryCommand fromSubmitRequest(SubmitRequest request) throws RefusedException {
    return FieldPath.of("command").decode(request.getCommand(), COMMANDS::decode);
  }
}
