package dev.isochrone.cli.table;

import dev.isochrone.cli.Command;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.FreePorts;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.RegionController;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.region.load.ScaleConfig;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.zone.boot.ClusterMembership;
import dev.isochrone.zone.boot.NodeContext;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.config.NodeFile;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.sql.grpc.NodeSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;

/** A region in this process: a controller and two nodes, each with one partition. */
final class OneRegion implements AutoCloseable {
  private static final List<String> ZONES = List.of("a", "b");
  private static final GroupConfig QUICK =
      new GroupConfig(
          Duration.ofMillis(400),
          Duration.ofMillis(800),
          Duration.ofSeconds(2),
          1 << 20,
          /* keptEntriesMax= */ Long.MAX_VALUE);

  final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final Path dir;
  private final int base;
  private final Deque<Runnable> closing = new ArrayDeque<>();
  private final List<ZoneNode> nodes = new ArrayList<>();

  /** A node that has registered with the controller. */
  private record RegisteredNode(
      NodeFile.Settings settings, DataDirectory data, ClusterMembership membership) {}

  private OneRegion(Path dir, int base) {
    this.dir = dir;
    this.base = base;
  }

  static OneRegion start(Path dir) throws IOException, InterruptedException, RefusedException {
    OneRegion oneRegion = new OneRegion(dir, FreePorts.baseFor(ZONES.size() + 1));
    try {
      oneRegion.startController();
      oneRegion.startNodes();
    } catch (IOException | RuntimeException | RefusedException e) {
      oneRegion.close();
      throw e;
    }
    return oneRegion;
  }

  /** Returns the client address of the first node. */
  String endpoint() {
    return "127.0.0.1:" + port(0, 0);
  }

  /** The running nodes. */
  List<ZoneNode> nodes() {
    return nodes;
  }

  private void startController() throws IOException {
    Path file = dir.resolve("world.yaml");
    Files.writeString(
        file,
        """
        cluster: test
        regions:
          eu-west:
            partitions: 2
            replicas: 1
            nodes: 2
            coordinates: {latitude: 53.35, longitude: -6.26}
            controllers:
              ctl: {internal: 127.0.0.1:%s, raft: 127.0.0.1:%s}
        """
            .formatted(port(ZONES.size(), 0), port(ZONES.size(), 1)));
    FoundingFile foundingFile = FoundingFile.read(file);
    RegionController controller =
        RegionController.start(
            new RegionControllerConfig(
                new NodeId("ctl"),
                dir.resolve("ctl"),
                foundingFile.cluster(),
                foundingFile.controllerEntries(),
                QUICK,
                Duration.ofMillis(50),
                RegionControllerConfig.REPLACE_AFTER,
                BalanceConfig.DEFAULT,
                ScaleConfig.DEFAULT,
                RegionControllerConfig.ListenAddresses.of(
                    new NodeId("ctl"), foundingFile.controllerEntries()),
                Optional.empty()),
            Ticker.system(),
            failures::add);
    closing.push(controller::close);
    Command init = Command.run("init", "-f", file.toString());
    if (init.code() != 0) {
      throw new IOException(init.err());
    }
  }

  private void startNodes() throws IOException, InterruptedException, RefusedException {
    List<RegisteredNode> registered = new ArrayList<>();
    for (int node = 0; node < ZONES.size(); node++) {
      registered.add(join(node));
    }
    for (RegisteredNode one : registered) {
      one.data().bind(one.membership().awaitDirectory().cluster().id());
      ZoneNode node =
          ZoneNode.start(
              one.settings().config(),
              new NodeContext(
                  one.data(),
                  ((NodeFile.DirectoryMode.FromControllers) one.settings().directoryMode()).self(),
                  one.membership()::directory,
                  one.membership().controllers()),
              new ZoneNode.Clocks(PhysicalClock.system(), Ticker.system()),
              NodeSql::new,
              failures::add);
      closing.push(node::close);
      nodes.add(node);
    }
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() ->
            List.of(0, 1).stream()
                .allMatch(
                    partition -> nodes.stream().anyMatch(node -> node.canServeWrites(partition))));
  }

  private RegisteredNode join(int node) throws IOException {
    String zone = ZONES.get(node);
    Path file = dir.resolve(zone + ".yaml");
    Files.writeString(
        file,
        """
        node: eu-west-%s
        region: eu-west
        data-dir: data-%s
        engine: {allow-ram-disk: true}
        join:
          controllers: [127.0.0.1:%s]
          zone: %s
        listen: {client: 127.0.0.1:%s, internal: 127.0.0.1:%s, raft: 127.0.0.1:%s}
        """
            .formatted(
                zone,
                zone,
                port(ZONES.size(), 0),
                zone,
                port(node, 0),
                port(node, 1),
                port(node, 2)));
    NodeFile.Settings settings = NodeFile.read(file, EnvironmentOverrides.NONE);
    DataDirectory data =
        DataDirectory.open(
            settings.config().dataDir(), settings.config().node(), settings.config().region());
    ClusterMembership membership =
        ClusterMembership.open(
            data,
            new ClusterMembership.Self(
                settings.config().region(),
                ((NodeFile.DirectoryMode.FromControllers) settings.directoryMode()).self(),
                Optional.empty()),
            ((NodeFile.DirectoryMode.FromControllers) settings.directoryMode()).controllers(),
            Ticker.system(),
            failures::add);
    closing.push(membership::close);
    return new RegisteredNode(settings, data, membership);
  }

  private int port(int server, int offset) {
    return base + 10 * server + offset;
  }

  @Override
  public void close() {
    while (!closing.isEmpty()) {
      closing.pop().run();
    }
  }
}
