package dev.isochrone.region.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.departures.DepartureCommand;
import dev.isochrone.region.directory.DepartureRecord;
import dev.isochrone.region.directory.DepartureRecords;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.IdCounters;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.directory.MovedHomes;
import dev.isochrone.region.directory.OpenCommit;
import dev.isochrone.region.directory.OpenCommits;
import dev.isochrone.region.directory.PublishedRegion;
import dev.isochrone.region.directory.RegionBinding;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionRecord;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.region.directory.RegisteredNode;
import dev.isochrone.region.directory.Rulings;
import dev.isochrone.region.format.DirectoryTypes;
import dev.isochrone.region.format.GlobalDirectoryCommandCodec;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.format.RegionDirectoryCommandCodec;
import dev.isochrone.region.format.RegionStateCodec;
import dev.isochrone.region.nodes.LayoutCommand;
import dev.isochrone.region.relocation.RelocationCommand;
import dev.isochrone.region.tables.CommitCommand;
import dev.isochrone.region.tables.DefinitionCommand;
import dev.isochrone.region.tables.LoadCommand;
import dev.isochrone.region.tables.Publication;
import dev.isochrone.region.tables.ReserveTableIds;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.wire.relocation.RelocationOrder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Decodes and encodes golden files, which represent data on users' disks. They must never be
 * changed.
 */
class DirectoryGoldenTest {
  private static final Region EU = new Region("eu-west");
  private static final Region SA = new Region("sa-east");
  private static final TableName ORDERS = TableName.parse("orders");
  private static final ClusterId CLUSTER = new ClusterId("0123456789abcdef0123456789abcdef");

  @Test
  void commandsOfRegions() throws Exception {
    requireGlobal(
        "init",
        new GlobalDirectoryCommand.Init(
            new Directory.Cluster(CLUSTER, "test"), List.of(eu(), sa())));
    requireGlobal("add-region", new GlobalDirectoryCommand.AddRegion(sa()));
    requireGlobal(
        "move-controllers",
        new GlobalDirectoryCommand.MoveControllers(EU, List.of(endpoint("eu-west-c1", 7_421))));
    requireGlobal(
        "begin-incarnation", new GlobalDirectoryCommand.BeginIncarnation(EU, new Origin(1)));
    requireGlobal(
        "bind-controller",
        new GlobalDirectoryCommand.BindController(new NodeId("eu-west-c0"), instance(0xc0)));
    requireGlobal(
        "restore", new GlobalDirectoryCommand.Restore(global(Map.of(), /* formatLevel= */ 1)));
    requireGlobal("raise-format-level", new GlobalDirectoryCommand.RaiseFormatLevel(2));
    requireGlobal("publish", new GlobalDirectoryCommand.Publish(EU, new Origin(1), published()));
  }

  @Test
  void departures() throws Exception {
    Region us = new Region("us-east");
    Departure lost =
        new Departure(us, new Origin(3), Departure.Stage.LOST, new HlcTimestamp(0x1234));
    requireGlobal(
        "begin-departure",
        new DepartureCommand.BeginDeparture(lost, Optional.of(EU), List.of(EU, SA)));
    requireGlobal("end-departures", new DepartureCommand.EndDepartures(List.of(lost)));
    DepartureRecord removed =
        new DepartureRecord(lost.ended(), Optional.empty(), new TreeMap<>(Map.of(7, EU)));
    require("global-state-departures", new GlobalStateCodec(), changed(Map.of(us, removed)));
    CopyPlan.Entry entry =
        new CopyPlan.Entry(new TreeSet<>(List.of(us)), new TreeSet<>(List.of(SA)));
    CopyPlan plan = new CopyPlan(new TreeMap<>(Map.of(7, new TreeMap<>(Map.of(EU, entry)))));
    require("global-state-copy-plan", new GlobalStateCodec(), changed(Map.of()).with(plan));
  }

  @Test
  void history() throws Exception {
    var history =
        new TableHistory(
            List.of(new TableHistory.Change(11, HlcTimestamp.of(1_000, 2), 7, Optional.empty())));
    require(
        "global-state-history",
        new GlobalStateCodec(),
        changed(Map.of())
            .copy(next -> {
              next.formatLevel = 4;
              next.history = history;
            }));
  }

  static GlobalDirectoryState changed(Map<Region, DepartureRecord> departures) {
    return GlobalDirectoryState.EMPTY.copy(next -> {
      next.version = 12;
      next.cluster = Optional.of(new Directory.Cluster(CLUSTER, "test"));
      next.numbers = new IdCounters(4, 9, List.of());
      next.formatLevel = 2;
      next.departures = new DepartureRecords(new TreeMap<>(departures));
    });
  }

  @Test
  void commandsOfTables() throws Exception {
    requireGlobal("create-table", new TableCommand.CreateTable("wish-1", orders()));
    requireGlobal(
        "add-column", new TableCommand.AddColumn(ORDERS, 7, new Column("size", ValueType.INT64)));
    TableSpec.Placement pinned =
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(EU), Partitioning.HASH);
    requireGlobal(
        "set-placement",
        new TableCommand.SetPlacement(ORDERS, 7, pinned.withResidency(new DomainName("eu"))));
    requireGlobal(
        "create-table-attributes",
        new TableCommand.CreateTable("wish-1", orders().with(TableAttributes.DEFAULT)));
    requireGlobal(
        "set-attributes",
        new TableCommand.SetAttributes(
            ORDERS, 7, TableAttributes.NONE.withHistory(Duration.ofMinutes(10)).transactional()));
    LoadState.Open open = new LoadState.Open("wish-2", ORDERS, 9, 4, 1, /* isPrepared= */ true);
    LoadState load = new LoadState(5, HlcTimestamp.of(1_000, 2), Optional.of(open));
    requireGlobal("create-table-load", new TableCommand.CreateTable("wish-1", orders().with(load)));
    requireGlobal(
        "load",
        new LoadCommand(
            LoadCommand.Step.COMMIT,
            "wish-2",
            List.of(new LoadCommand.OldTable(7, ORDERS)),
            load.loadedAt()));
    requireGlobal("drop-table", new TableCommand.DropTable(ORDERS, 7));
    requireGlobal(
        "timed",
        new GlobalDirectoryCommand.Timed(load.loadedAt(), new TableCommand.DropTable(ORDERS, 7)));
    requireGlobal("create-domain", new TableCommand.CreateDomain(domain(EU, SA)));
    requireGlobal("drop-domain", new TableCommand.DropDomain(new DomainName("eu")));
  }

  @Test
  void stagedCommits() throws Exception {
    HlcTimestamp at = HlcTimestamp.of(1_000, 2);
    var part =
        new LoadState.Open("c", ORDERS, 9, LoadState.Role.PATCH)
            .withDecision(at)
            .withSeal(Optional.of(at.next()));
    var load =
        new LoadState(
            5,
            at,
            Optional.of(part),
            List.of(new LoadState.Span(HlcTimestamp.MIN, at, at.next())),
            /* hasLostMoves= */ false);
    var hidden = new CommitCommand.Hidden(orders().with(load), LoadState.Role.REPLACEMENT);
    var change = new DefinitionCommand("c", 258, List.of(), List.of(), List.of(5), at);
    requireGlobal(
        "commit-stage",
        new CommitCommand.Stage("c", 1, 2, List.of(5), List.of(6), List.of(hidden)));
    Bytes holder = Bytes.wrap(new byte[] {7, 7});
    var open =
        new LoadState(
            5,
            at,
            Optional.of(part.withLockHolder(holder)),
            List.of(new LoadState.Span(HlcTimestamp.MIN, at, at.next(), /* wasOpen= */ true)),
            /* hasLostMoves= */ false);
    var locked = new CommitCommand.Hidden(orders().with(open), LoadState.Role.PATCH, holder);
    requireGlobal(
        "commit-stage-stored-locks",
        new CommitCommand.Stage("c", 1, 2, List.of(), List.of(), List.of(locked)));
    Bytes oldToken = Bytes.wrap(HexFormat.of().parseHex("0a".repeat(16)));
    Bytes newToken = Bytes.wrap(HexFormat.of().parseHex("0b".repeat(16)));
    requireGlobal(
        "commit-inherit",
        new CommitCommand.Inherit("c", 6, new TreeMap<>(Map.of(oldToken, newToken))));
    requireGlobal("commit-decide", new CommitCommand.Decide(4, change));
    requireGlobal("commit-seal", new CommitCommand.Seal("c", 2, at));
    requireGlobal("commit-publish", new CommitCommand.Publish(4, change));
    requireGlobal("commit-roll-back", new CommitCommand.RollBack("c"));
    requireGlobal("reserve-table-ids", new ReserveTableIds("c"));
    var commit = new OpenCommit(2, 4, /* isSealed= */ true, Optional.of(new Publication(change)));
    require(
        "global-state-commits",
        new GlobalStateCodec(),
        changed(Map.of())
            .copy(next -> {
              next.formatLevel = 4;
              next.commits = OpenCommits.NONE.with("c", commit);
            }));
  }

  @Test
  void commandsOfSql() throws Exception {
    TableAttributes attributes =
        TableAttributes.NONE
            .withDefinition(Bytes.wrap(new byte[] {(byte) 0xca, (byte) 0xfe}))
            .with(Links.index(TableName.parse("users")));
    List<TableSpec> tables = List.of(orders().with(attributes));
    requireGlobal(
        "define",
        new DefinitionCommand(
            "wish-1", 258, tables, List.of(), List.of(5), HlcTimestamp.of(1_000, 2)));
    requireGlobal(
        "begin-load-with-successors",
        new LoadCommand("wish-1", new LoadCommand.Successors(258, tables)));
  }

  @Test
  void commandsOfRelocations() throws Exception {
    requireGlobal(
        "begin-relocation",
        new RelocationCommand.Begin(
            new RelocationOrder.OfTable(
                ORDERS,
                new TreeMap<>(Map.of("NL", EU)),
                Optional.empty(),
                Optional.of(new Copies(2)),
                /* mayLeaveDomain= */ true)));
    requireGlobal("advance-relocation", new RelocationCommand.Advance(5, Instant.ofEpochSecond(1)));
  }

  @Test
  void homeRules() throws Exception {
    Region us = new Region("us-east");
    KeyPart g = new KeyPart.Text("G");
    requireRule(
        "by-region-column",
        new TableCommand.CreateTable(
            "wish-3",
            things(new HomeRule.ByRegionColumn("region"), key("region", KeyType.STRING))));
    requireRule(
        "by-location",
        new TableCommand.CreateTable(
            "wish-4",
            things(
                new HomeRule.ByLocation(
                    "lat",
                    "lon",
                    new TreeMap<>(
                        Map.of(
                            EU,
                            new Coordinates(48_000_000, -2_000_000),
                            us,
                            new Coordinates(40_000_000, -74_000_000)))),
                key("lat", KeyType.INT64),
                key("lon", KeyType.INT64))));
    requireRule(
        "by-range",
        new TableCommand.CreateTable(
            "wish-5",
            things(
                new HomeRule.ByRange(
                    "name",
                    List.of(
                        new HomeRule.ByRange.Span(Optional.empty(), Optional.of(g), EU),
                        new HomeRule.ByRange.Span(Optional.of(g), Optional.empty(), us))),
                key("name", KeyType.STRING))));
    requireRule(
        "by-hash",
        new TableCommand.CreateTable(
            "wish-6",
            things(
                new HomeRule.ByHash(new TreeMap<>(Map.of(EU, 1, us, 300))),
                key("id", KeyType.INT64))));
  }

  @Test
  void copiesAndReads() throws Exception {
    TableSpec all = things(new HomeRule.ByRegionColumn("region"), key("region", KeyType.STRING));
    TableSpec.Placement placed = all.placement();
    TableSpec.Placement two = placed.withResidency(new DomainName("eu")).with(new Copies(2));
    requirePlaced("copies-two", all, two);
    requirePlaced("copies-none", all, placed.with(Copies.NONE));
    requirePlaced("reads-eventual", all, placed.withReadLevel(ReadLevel.EVENTUAL));
    requirePlaced("reads-bounded", all, two.withReadLevel(ReadLevel.within(Duration.ofSeconds(5))));
  }

  @Test
  void keptDrops() throws Exception {
    TableName users = TableName.parse("users");
    requireGlobal("keep-dropped", new TableCommand.KeepDropped(users, 7, HlcTimestamp.of(9, 0)));
    requireGlobal("undrop-table", new TableCommand.UndropTable(users, 7));
  }

  private static void requirePlaced(String name, TableSpec table, TableSpec.Placement placement)
      throws Exception {
    TableSpec with =
        new TableSpec(
            table.id(),
            table.name(),
            table.key(),
            table.partitionKeyColumns(),
            table.columns(),
            placement,
            table.versions());
    require(name, new GlobalDirectoryCommandCodec(), new TableCommand.CreateTable("wish-7", with));
  }

  private static void requireRule(String name, GlobalDirectoryCommand command) throws Exception {
    require("rule-" + name, new GlobalDirectoryCommandCodec(), command);
  }

  private static KeyColumn key(String name, KeyType type) {
    return new KeyColumn(name, type);
  }

  private static TableSpec things(HomeRule rule, KeyColumn... key) {
    return new TableSpec(
        1,
        TableName.parse("things"),
        List.of(key),
        key.length,
        List.of(),
        new TableSpec.Placement(TableLocality.REGIONAL_BY_ROW, rule, Partitioning.HASH),
        TableSpec.Versions.FIRST);
  }

  @Test
  void commandsOfARegion() throws Exception {
    RegionDirectoryCommandCodec codec = new RegionDirectoryCommandCodec();
    require("region-bind", codec, new RegionDirectoryCommand.Bind(binding()));
    require("region-register", codec, new LayoutCommand.Register(registered(0, "a", 1)));
    require("region-place", codec, new RegionDirectoryCommand.Place(partitions()));
    require(
        "region-place-shared-log",
        codec,
        new RegionDirectoryCommand.Place(
            partitions().stream().map(partition -> partition.withLog(0)).toList()));
    require("region-record-logs", codec, new LayoutCommand.RecordLogs(logs()));
    List<NodeId> nodes = List.of(new NodeId("eu-west-0"), new NodeId("eu-west-1"));
    require("region-start-move", codec, new LayoutCommand.StartMove(1, nodes));
    require("region-end-move", codec, new LayoutCommand.EndMove(1, 5));
    require("region-remove-node", codec, new LayoutCommand.RemoveNode(nodes.get(0)));
    require(
        "region-set-leaving",
        codec,
        new LayoutCommand.SetLeaving(nodes.get(0), /* isLeaving= */ true));
    require(
        "region-divide-log", codec, new LayoutCommand.DivideLog(0, new TreeSet<>(List.of(2, 3))));
    require("region-split-partition", codec, new LayoutCommand.SplitPartition(2, 3));
    assertThat(
            codec.encode(new LayoutCommand.Fork(new LayoutCommand.SplitPartition(2, 3))).shared())
        .asHexString()
        .isEqualTo("010F" + "00000002" + "0000000000000003");
    require("region-merge-partition", codec, new LayoutCommand.MergePartition(3));
    require(
        "region-copy-first",
        codec,
        new LayoutCommand.CopyFirst(new LayoutCommand.MergePartition(3)));
    PartitionEntry child =
        new PartitionEntry(3, List.of(new SlotRange(4, 7)), List.of(new NodeId("a")), 3, 2);
    require("region-place-child", codec, new RegionDirectoryCommand.Place(List.of(child)));
    require("region-restore", codec, new RegionDirectoryCommand.Restore(region(new TreeMap<>())));
  }

  @Test
  void states() throws Exception {
    require("global-state", new GlobalStateCodec(), global(Map.of(), /* formatLevel= */ 1));
    require("global-state-level", new GlobalStateCodec(), global(Map.of(), /* formatLevel= */ 2));
    require(
        "global-state-controllers",
        new GlobalStateCodec(),
        global(
            Map.of(
                new NodeId("eu-west-c0"), instance(0xc0),
                new NodeId("sa-east-c0"), instance(0xc1)),
            /* formatLevel= */ 1));
    require("region-state", new RegionStateCodec(), region(new TreeMap<>()));
    require("region-state-logs", new RegionStateCodec(), region(logs()));
    RegionDirectoryState moving = moving(region(logs()), Optional.empty());
    require(
        "region-state-copy",
        new RegionStateCodec(),
        moving(region(logs()), Optional.of(new Move.Transfer(1, 2))));
    require(
        "region-state-fork",
        new RegionStateCodec(),
        moving(region(logs()), Optional.of(new Move.Transfer(1, 2, /* isFork= */ true))));
    require("region-state-moves", new RegionStateCodec(), moving);
    require(
        "region-state-nodes",
        new RegionStateCodec(),
        new RegionDirectoryState(
            moving.version(),
            moving.binding(),
            moving.nodes(),
            moving.layout(),
            moving.logs(),
            moving.moves(),
            new TreeSet<>(List.of(new NodeId("eu-west-1"))),
            new TreeMap<>(Map.of(new NodeId("eu-west-2"), instance(3))),
            Optional.empty()));
    require(
        "checkpoint",
        new CheckpointCodec<>(DirectoryTypes.region()),
        new DirectoryCheckpoint<>(new LogPosition(3, 77), region(new TreeMap<>())));
  }

  private static GlobalDirectoryState global(Map<NodeId, InstanceId> controllers, int formatLevel) {
    RegionRecord eu = new RegionRecord(eu(), new Origin(1), Optional.of(published()), false);
    RegionRecord sa = new RegionRecord(sa(), new Origin(2), Optional.empty(), false);
    return new GlobalDirectoryState(
        12,
        Optional.of(new Directory.Cluster(CLUSTER, "test")),
        new TreeMap<>(Map.of(EU, eu, SA, sa)),
        new TreeMap<>(Map.of(ORDERS, orders(), TableName.parse("carts"), carts())),
        new TreeMap<>(Map.of(new DomainName("eu"), domain(EU))),
        new IdCounters(3, 9, List.of(new IdCounters.CreatedTable("wish-1", 7))),
        new TreeMap<>(controllers),
        formatLevel,
        DepartureRecords.NONE,
        CopyPlan.NONE,
        MovedHomes.NONE,
        LeasePolicy.NONE,
        AccessPolicy.NONE,
        Subjects.NONE,
        Optional.empty(),
        TableHistory.NONE,
        OpenCommits.NONE,
        Rulings.NONE);
  }

  static void requireGlobal(String name, GlobalDirectoryCommand command) throws Exception {
    require("global-" + name, new GlobalDirectoryCommandCodec(), command);
  }

  static <T> void require(String name, Codec<T> codec, T value)
      throws IOException, FormatException {
    StringBuilder hex = new StringBuilder();
    new String(file(name + ".hex"), StandardCharsets.UTF_8)
        .lines()
        .map(line -> line.contains("#") ? line.substring(0, line.indexOf('#')) : line)
        .forEach(line -> hex.append(line.strip()));
    Bytes golden = Bytes.wrap(HexFormat.of().parseHex(hex));
    assertThat(codec.decode(golden)).as(name).isEqualTo(value);
    assertThat(codec.encode(value).toHex()).as(name).isEqualTo(golden.toHex());
  }

  static byte[] file(String name) throws IOException {
    try (InputStream in = DirectoryGoldenTest.class.getResourceAsStream("/golden/" + name)) {
      if (in == null) {
        throw new AssertionError("no golden file " + name);
      }
      return in.readAllBytes();
    }
  }

  private static Endpoint endpoint(String node, int port) {
    return new Endpoint(new NodeId(node), "127.0.0.1", port);
  }

  private static RegionSpec eu() {
    return new RegionSpec(
        EU,
        RegionRole.DATA,
        Optional.of(new Coordinates(48_000_000, -2_000_000)),
        new RegionTopology(2, 2, 2),
        List.of(endpoint("eu-west-c0", 7_401)));
  }

  private static RegionSpec sa() {
    return new RegionSpec(
        SA,
        RegionRole.WITNESS,
        Optional.empty(),
        new RegionTopology(1, 3, 3),
        List.of(endpoint("sa-east-c0", 7_411)));
  }

  private static NodeEntry node(int i, String zone, boolean raft) {
    String name = "eu-west-" + i;
    return new NodeEntry(
        new NodeId(name),
        new Zone(zone),
        endpoint(name, 8_000 + i),
        endpoint(name, 9_000 + i),
        raft ? Optional.of(endpoint(name, 10_000 + i)) : Optional.empty(),
        1 + 2 * i);
  }

  private static RegisteredNode registered(int i, String zone, int instance) {
    return new RegisteredNode(node(i, zone, true), instance(instance));
  }

  private static InstanceId instance(int number) {
    return new InstanceId(String.format(Locale.ROOT, "%032x", number));
  }

  private static List<PartitionEntry> partitions() {
    List<NodeId> both = List.of(new NodeId("eu-west-0"), new NodeId("eu-west-1"));
    return List.of(
        new PartitionEntry(0, List.of(new SlotRange(0, 8_191)), both),
        new PartitionEntry(1, List.of(new SlotRange(8_192, 16_383)), both));
  }

  private static PublishedRegion published() {
    NodeEntry a = node(0, "a", false);
    NodeEntry b = node(1, "b", false);
    return new PublishedRegion(
        5, new Layout(1, partitions()), new TreeMap<>(Map.of(a.id(), a, b.id(), b)));
  }

  private static RegionBinding binding() {
    return new RegionBinding(
        CLUSTER, EU, new Origin(1), RegionRole.DATA, new RegionTopology(2, 2, 2));
  }

  private static SortedMap<NodeId, SortedMap<Integer, LogPosition>> logs() {
    return new TreeMap<>(
        Map.of(
            new NodeId("eu-west-0"),
            new TreeMap<>(Map.of(0, new LogPosition(3, 70), 1, new LogPosition(2, 9))),
            new NodeId("eu-west-1"),
            new TreeMap<>(Map.of(1, new LogPosition(2, 8)))));
  }

  private static RegionDirectoryState region(
      SortedMap<NodeId, SortedMap<Integer, LogPosition>> logs) {
    RegisteredNode a = registered(0, "a", 1);
    RegisteredNode b = registered(1, "b", 2);
    return new RegionDirectoryState(
        5,
        Optional.of(binding()),
        new TreeMap<>(Map.of(a.entry().id(), a, b.entry().id(), b)),
        Optional.of(new Layout(1, partitions())),
        logs,
        new TreeMap<>(),
        new TreeSet<>(),
        new TreeMap<>(),
        Optional.empty());
  }

  private static RegionDirectoryState moving(
      RegionDirectoryState state, Optional<Move.Transfer> copy) {
    NodeId a = new NodeId("eu-west-0");
    return new RegionDirectoryState(
        state.version(),
        state.binding(),
        state.nodes(),
        state.layout(),
        state.logs(),
        new TreeMap<>(
            Map.of(
                1,
                new Move(
                    5,
                    List.of(a),
                    List.of(a, new NodeId("eu-west-1")),
                    /* isForMerge= */ false,
                    copy))),
        state.leaving(),
        state.former(),
        Optional.empty());
  }

  private static ResidencyDomain domain(Region... regions) {
    return new ResidencyDomain(new DomainName("eu"), new TreeSet<>(List.of(regions)));
  }

  private static TableSpec orders() {
    HomeRule rule =
        new HomeRule.ByValue(
            "country", new TreeMap<>(Map.of("FR", EU, "US", new Region("us-east"))));
    return new TableSpec(
        7,
        ORDERS,
        List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        1,
        List.of(new Column("name", ValueType.STRING)),
        new TableSpec.Placement(TableLocality.REGIONAL_BY_ROW, rule, Partitioning.HASH),
        new TableSpec.Versions(1, 2, 1));
  }

  private static TableSpec carts() {
    return new TableSpec(
        8,
        TableName.parse("carts"),
        List.of(new KeyColumn("id", KeyType.UUID)),
        1,
        List.of(),
        TableSpec.Placement.multiMaster(ConflictPolicy.VECTOR).withResidency(new DomainName("eu")),
        TableSpec.Versions.FIRST);
  }
}
