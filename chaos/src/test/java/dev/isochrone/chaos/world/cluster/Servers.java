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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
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
  private final ListMultimap<Region, Machine> nodes =
      MultimapBuilder.treeKeys().arrayListValues().build();
  private final FoundingFile founding;

  public Servers(Network network, Shape shape) {
    this.network = network;
    this.shape = shape;
    SortedMap<String, FoundingFile.RegionPart> regions = new TreeMap<>();
    shape
        .nodes()
        .forEach(
            (region, count) -> {
              Machine controller = network.add(region + "-controller", region.name());
              controllers.put(region, controller);
              for (int zone = 0; zone < count; zone++) {
                nodes.put(
                    region,
                    network.add(region + "-" + Character.toString('a' + zone), region.name()));
              }
              regions.put(region.name(), regionPart(controller, count));
            });
    founding = new FoundingFile(NAME, regions, /* failover= */ null);
  }

  private FoundingFile.RegionPart regionPart(Machine controller, int nodeCount) {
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
        /* joinedLater= */ null);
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
    return all(Shape.REGIONS);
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
    List<Address> addresses = controllers.values().stream().map(Servers::internalAddress).toList();
    try (Channels channels =
        Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      ClusterInitializer initializer =
          new ClusterInitializer(new ControllerClient(channels, addresses));
      Patience.await(
          "the creation of the cluster",
          () -> initializer.createCluster(NAME, founding.specs()).join().toOptional().isPresent());
    }
  }

  /** Starts the server of a machine, unless it runs. */
  public void start(Machine machine) {
    if (!machine.isRunning()) {
      Program unused =
          machine.run(controllers.containsValue(machine) ? this::runController : this::runNode);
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
            founding.controllerEntries(),
            RegionControllerConfig.GROUP,
            RegionControllerConfig.RECONCILE_INTERVAL,
            RegionControllerConfig.REPLACE_AFTER,
            BalanceConfig.DEFAULT,
            ScaleConfig.DEFAULT,
            RegionControllerConfig.ListenAddresses.of(id, founding.controllerEntries()),
            Optional.empty());
    RegionController unused = RegionController.start(config, Ticker.system(), onFailure(program));
  }

  private void runNode() throws IOException, InterruptedException, RefusedException {
    Program program = Program.current();
    program.machine().setTransactionRowsMax(shape.transactionRowsMax());
    ZoneNodeConfig config = nodeConfig(program);
    NodeEntry self = nodeEntry(config.node(), program.machine().host());
    DataDirectory data = DataDirectory.open(config.dataDir(), config.node(), config.region());
    ClusterMembership membership =
        ClusterMembership.open(
            data,
            new ClusterMembership.Self(config.region(), self, Optional.empty()),
            List.of(internalAddress(requireNonNull(controllers.get(config.region())))),
            Ticker.system(),
            onFailure(program));
    data.bind(membership.awaitDirectory().cluster().id());
    ZoneNode unused =
        ZoneNode.start(
            config,
            new NodeContext(data, self, membership::directory, membership.controllers()),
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
        .with(
            draft -> {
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

  private static NodeEntry nodeEntry(NodeId id, String host) {
    return new NodeEntry(
        id,
        new Zone(id.name().substring(id.name().lastIndexOf('-') + 1)),
        new Endpoint(id, host, CLIENT_PORT),
        new Endpoint(id, host, INTERNAL_PORT),
        Optional.of(new Endpoint(id, host, RAFT_PORT)));
  }

  private static Address internalAddress(Machine machine) {
    return new Address(machine.host(), INTERNAL_PORT);
  }

  /** None of the simulated faults is a reason for a server to stop. */
  private Consumer<Throwable> onFailure(Program program) {
    return cause -> {
      if (program.isAlive()) {
        scheduler.fail(new AssertionError(program + " has stopped", cause));
      }
    };
  }
}
