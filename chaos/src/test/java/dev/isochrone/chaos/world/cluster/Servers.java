package dev.isochrone.chaos.world.cluster;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.chaos.world.machine.Machine;
import dev.isochrone.chaos.world.machine.Network;
import dev.isochrone.chaos.world.machine.Program;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.region.RegionController;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.grpc.ClusterInitializer;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.region.load.ScaleConfig;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.boot.ClusterMembership;
import dev.isochrone.zone.boot.NodeContext;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.sql.grpc.NodeSql;
import dev.isochrone.zone.store.StoreConfig;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The real nodes and controllers of a simulation, each on its own machine. */
public final class Servers {
  public static final int CLIENT_PORT = 7400;
  public static final int SQL_PORT = 7404;

  private static final String NAME = "simulated";
  private static final int INTERNAL_PORT = 7401;
  private static final int RAFT_PORT = 7402;

  private final Network network;
  private final Shape shape;
  private final Scheduler scheduler = Scheduler.current();
  private final SortedMap<Region, Machine> controllers = new TreeMap<>();
  private final Map<Machine, Zone> zones = new LinkedHashMap<>();
  private final ListMultimap<Region, Machine> nodes =
      MultimapBuilder.treeKeys().arrayListValues().build();
  private final SortedMap<String, FoundingFile.RegionPart> founding = new TreeMap<>();
  private BiConsumer<Program, Throwable> onFailure =
      (program, cause) -> scheduler.fail(new AssertionError(program + " has stopped", cause));

  public Servers(Network network, Shape shape) {
    this.network = network;
    this.shape = shape;
    shape.nodes().forEach((region, count) -> add(region, count, /* isLater= */ false));
  }

  private void add(Region region, int nodeCount, boolean isLater) {
    Machine controller = network.add(region + "-controller", region.name());
    controllers.put(region, controller);
    for (int zone = 0; zone < nodeCount; zone++) {
      var _ = addNode(region, new Zone(Character.toString('a' + zone)));
    }
    founding.put(region.name(), regionPart(controller, nodeCount, isLater));
  }

  /** Adds a controller and a node, which don't run yet. */
  public void addRegion(Region region) {
    add(region, 1, /* isLater= */ true);
  }

  /** Adds a node, which does not run yet. */
  Machine addNode(Region region, Zone zone) {
    long earlier =
        zones.entrySet().stream()
            .filter(node ->
                node.getKey().region().equals(region.name()) && node.getValue().equals(zone))
            .count();
    Machine node =
        network.add(region + "-" + zone + (earlier == 0 ? "" : "-" + (earlier + 1)), region.name());
    nodes.put(region, node);
    zones.put(node, zone);
    return node;
  }

  Zone zoneOf(Machine node) {
    return requireNonNull(zones.get(node));
  }

  /** Ends a server for good. */
  void discard(Machine server) {
    server.kill();
    nodes.values().remove(server);
    controllers.values().remove(server);
  }

  /**
   * From now on a server may stop by itself, as it does with an older disk. Until now that is a
   * defect.
   */
  void letStop(BiConsumer<Machine, Throwable> onStopped) {
    onFailure =
        (program, cause) -> {
          onStopped.accept(program.machine(), cause);
          program.machine().kill();
        };
  }

  private FoundingFile founding() {
    return new FoundingFile(NAME, founding, /* failover= */ null);
  }

  private FoundingFile.RegionPart regionPart(Machine controller, int nodeCount, boolean isLater) {
    FoundingFile.ControllerPart addresses =
        new FoundingFile.ControllerPart(
            new Address(controller.host(), INTERNAL_PORT),
            new Address(controller.host(), RAFT_PORT),
            /* votes= */ null);
    return new FoundingFile.RegionPart(
        /* witness= */ null,
        shape.partitions(),
        nodeCount,
        nodeCount,
        /* coordinates= */ null,
        new TreeMap<>(Map.of(controller.toString(), addresses)),
        isLater);
  }

  public List<Machine> nodes(Region region) {
    return nodes.get(region);
  }

  /** The nodes and the controller of a region. */
  public List<Machine> of(Region region) {
    return Stream.concat(nodes(region).stream(), Stream.of(requireNonNull(controllers.get(region))))
        .toList();
  }

  Network network() {
    return network;
  }

  List<Machine> all() {
    return Stream.concat(controllers.values().stream(), nodes.values().stream()).toList();
  }

  List<Machine> all(List<Region> regions) {
    return regions.stream().flatMap(region -> of(region).stream()).toList();
  }

  /** Connects a Java client to the first node of a region. */
  public IsochroneClient connect(Region region) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(nodes(region).get(0).host() + ":" + CLIENT_PORT));
  }

  /** Starts all servers, and creates the cluster as {@code isochrone init} does. */
  public void found() {
    all().forEach(this::start);
    Patience.await(
        "the creation of the cluster",
        () -> ask(initializer -> initializer.createCluster(NAME, founding().specs())).isEmpty());
  }

  /**
   * Asks once to let the added regions join, as {@code isochrone region add} does. Returns why they
   * have not.
   */
  public Optional<String> announceRegions() {
    return founding().laterSpecs().stream()
        .filter(spec -> controllers.containsKey(spec.region()))
        .flatMap(spec -> ask(initializer -> initializer.addRegion(spec)).stream())
        .findFirst();
  }

  private <T> Optional<String> ask(
      Function<ClusterInitializer, CompletableFuture<Outcome<T>>> request) {
    List<Address> addresses = controllers.values().stream().map(Servers::internalAddress).toList();
    try (Channels channels =
        Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      return request
          .apply(new ClusterInitializer(new ControllerClient(channels, addresses)))
          .join()
          .fold(done -> Optional.empty(), refusal -> Optional.of(refusal.message()));
    }
  }

  /** Starts the server of a machine, unless it runs. */
  public void start(Machine machine) {
    if (!machine.isRunning()) {
      Program _ = machine.run(this::run);
    }
  }

  boolean isNode(Machine server) {
    return zones.containsKey(server);
  }

  /** Where a node serves clients, or a controller other servers. */
  Address addressOf(Machine server) {
    return new Address(server.host(), isNode(server) ? CLIENT_PORT : INTERNAL_PORT);
  }

  private void run() throws InterruptedException {
    try {
      if (isNode(Program.current().machine())) {
        runNode();
      } else {
        runController();
      }
    } catch (IOException | RefusedException e) {
      onFailure(Program.current()).accept(e);
    }
  }

  private void runController() throws IOException {
    Program program = Program.current();
    NodeId id = new NodeId(program.toString());
    RegionControllerConfig config =
        new RegionControllerConfig(
            id,
            program.disk().path("/data"),
            NAME,
            founding().controllerEntries(),
            RegionControllerConfig.GROUP,
            RegionControllerConfig.RECONCILE_INTERVAL,
            RegionControllerConfig.REPLACE_AFTER,
            BalanceConfig.DEFAULT,
            ScaleConfig.DEFAULT,
            RegionControllerConfig.ListenAddresses.of(id, founding().controllerEntries()),
            Optional.empty());
    var _ = RegionController.start(config, Ticker.system(), onFailure(program));
  }

  private void runNode() throws IOException, InterruptedException, RefusedException {
    Program program = Program.current();
    program.machine().setTransactionRowsMax(shape.transactionRowsMax());
    ZoneNodeConfig config = nodeConfig(program);
    NodeEntry self = nodeEntry(config.node(), program.machine());
    DataDirectory data = DataDirectory.open(config.dataDir(), config.node(), config.region());
    ClusterMembership membership =
        ClusterMembership.open(
            data,
            new ClusterMembership.Self(config.region(), self, Optional.empty()),
            List.of(internalAddress(requireNonNull(controllers.get(config.region())))),
            Ticker.system(),
            onFailure(program));
    data.bind(membership.awaitDirectory().cluster().id());
    ZoneNode _ =
        ZoneNode.start(
            config,
            new NodeContext(
                data, self.named(data.node()), membership::directory, membership.controllers()),
            new ZoneNode.Clocks(PhysicalClock.system(), Ticker.system()),
            NodeSql::new,
            onFailure(program));
  }

  private ZoneNodeConfig nodeConfig(Program program) {
    Machine machine = program.machine();
    GroupConfig group = GroupConfig.DEFAULT;
    StoreConfig store = StoreConfig.DEFAULT;
    return ZoneNodeConfig.of(
            new NodeId(machine.toString()),
            new Region(machine.region()),
            program.disk().path("/data"))
        .with(draft -> {
          draft.sql = Optional.of(new Address(machine.host(), SQL_PORT));
          draft.group =
              new GroupConfig(
                  group.electionTimeoutMin(),
                  group.electionTimeoutMax(),
                  group.confirmTimeout(),
                  group.entryBytesMax(),
                  shape.keptEntriesMax());
          draft.store =
              new StoreConfig(
                  store.memtableBytesMax(),
                  store.memoryBytesMax(),
                  shape.flushInterval(),
                  store.cacheBytesMax(),
                  /* checkpointEveryBytes= */ 16 << 10);
        });
  }

  private NodeEntry nodeEntry(NodeId id, Machine machine) {
    String host = machine.host();
    return new NodeEntry(
        id,
        zoneOf(machine),
        new Endpoint(id, host, CLIENT_PORT),
        new Endpoint(id, host, INTERNAL_PORT),
        Optional.of(new Endpoint(id, host, RAFT_PORT)));
  }

  private static Address internalAddress(Machine machine) {
    return new Address(machine.host(), INTERNAL_PORT);
  }

  private Consumer<Throwable> onFailure(Program program) {
    return cause -> {
      if (program.isAlive()) {
        onFailure.accept(program, cause);
      }
    };
  }
}
