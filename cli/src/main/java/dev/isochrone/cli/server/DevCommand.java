package dev.isochrone.cli.server;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.console.Console;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.local.FreePorts;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.InProcessClusterConfig;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.diagnostics.LogConfig;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.config.NodeFile;
import dev.isochrone.zone.config.ZoneNodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code isochrone dev}: a node and a controller for each region, all in this process. They are the
 * real servers, so an application meets the limits, locks and errors of a cluster.
 */
@Command(
    name = "dev",
    description = {
      "Runs a database for development in one process, until SIGTERM or Ctrl-C.",
      "Prints its URL when it is ready, and keeps its data for the next start."
    },
    footer = {
      "  isochrone dev",
      "  isochrone dev --dir shop-db --regions eu-west,us-east,ap-south"
    })
public final class DevCommand extends Subcommand {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int REGIONS_MAX = 8;
  private static final Duration READY_POLL = Duration.ofMillis(10);

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Where the data is kept (default: ${DEFAULT-VALUE}).")
  private Path dir = Path.of("isochrone-dev");

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "The port for SQL (default: ${DEFAULT-VALUE}); 0 picks a free one. The database reserves 20 ports for each region, beginning 4 below this one.")
  private int port = 7404;

  @Option(
      names = "--regions",
      split = ",",
      paramLabel = "REGION",
      description =
          "The regions of a new database: one, or three to eight (default: local). Each gets its own URL.")
  private List<String> regions = new ArrayList<>();

  @Option(
      names = "--listen",
      paramLabel = "HOST",
      description =
          "The address for SQL and the console (default: ${DEFAULT-VALUE}). Beyond loopback they use TLS, and the password in "
              + DevUser.VARIABLE
              + " or else a random one.")
  private String listen = LOOPBACK;

  @Mixin private StdinOption stdin = new StdinOption();

  @Override
  public Integer call() throws Exception {
    var _ = ServerLog.start(LogConfig.DEFAULT);
    ServerLifetime lifetime = new ServerLifetime();
    try (DevDirectory data = DevDirectory.open(dir);
        ShutdownSequence shutdown = new ShutdownSequence(lifetime)) {
      Runtime.getRuntime().addShutdownHook(new Thread(shutdown::close, "stop-dev"));
      if (stdin.isSet()) {
        lifetime.stopAtEndOf(System.in);
      }
      InProcessClusterConfig config = prepare(data);
      InProcessCluster cluster =
          InProcessCluster.withControllers(
              config, new SqlPorts(listen), (server, failure) -> lifetime.fail(failure));
      shutdown.add(cluster::close);
      cluster.attach(node -> openConsole(cluster, node)::close);
      cluster.start(config.regions().keySet());
      if (awaitLeaders(cluster, lifetime)) {
        Optional<String> password = setUpUser(cluster, config, data);
        describe(config, password).forEach(line -> ServerLifetime.announce(out(), line));
      }
      return lifetime.awaitEnd("database", err());
    }
  }

  /** Checks the options and the ports, and only then binds a new directory to its regions. */
  private InProcessClusterConfig prepare(DevDirectory data) throws IOException, InputException {
    List<String> names = regionNames(data.regions());
    SortedMap<Region, List<Zone>> zones = new TreeMap<>();
    for (String name : names) {
      zones.put(Inputs.region("--regions ", name), List.of(new Zone("a")));
    }
    int servers = InProcessCluster.serverCount(zones);
    int base = port == 0 ? FreePorts.baseFor(servers) : port - NodeFile.Sql.PORT_OFFSET;
    boolean hasTls = !InetAddress.getByName(listen).isLoopbackAddress() || data.hasTls();
    InProcessClusterConfig config =
        Inputs.parse(
            "--port " + port + ": ",
            () ->
                new InProcessClusterConfig(
                    "dev",
                    dir,
                    base,
                    zones,
                    List.of(),
                    InProcessClusterConfig.RegionSettings.PLAIN,
                    hasTls));
    for (int server = 0; server < servers; server++) {
      for (int offset = InProcessClusterConfig.PORTS - 1; offset >= 0; offset--) {
        requireFree(base + server * InProcessClusterConfig.PORT_STRIDE + offset);
      }
    }
    data.noteRegions(names);
    data.deleteUnusableCertificates(Instant.ofEpochMilli(PhysicalClock.system().millis()));
    return config;
  }

  private List<String> regionNames(List<String> stored) throws InputException {
    List<String> given = regions.stream().distinct().sorted().toList();
    if (given.isEmpty()) {
      return stored.isEmpty() ? List.of("local") : stored;
    } else if (!stored.isEmpty() && !stored.equals(given)) {
      throw new InputException(
          "%s has the regions %s; omit --regions, or choose another --dir"
              .formatted(dir, String.join(",", stored)));
    } else if (given.size() == 2) {
      throw new InputException("--regions: two regions need a third vote, so name one more");
    } else if (given.size() > REGIONS_MAX) {
      throw new InputException("--regions: name at most " + REGIONS_MAX);
    }
    return given;
  }

  private static void requireFree(int port) throws InputException {
    try {
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    } catch (IOException | IllegalArgumentException e) {
      throw new InputException(
          "can't listen on port %s (%s); stop the process that uses it, or choose another --port"
              .formatted(port, e.getMessage()));
    }
  }

  /**
   * Moves the ports for SQL to this host, and turns SCRAM on, so that clients which don't verify
   * the certificate send no password.
   */
  private record SqlPorts(String host) implements InProcessCluster.NodeOverrides {
    @Override
    public Directory directory(NodeId node, Directory directory) {
      return directory;
    }

    @Override
    public ZoneNodeConfig settings(ZoneNodeConfig defaults) {
      return defaults.with(draft -> {
        draft.sql = draft.sql.map(address -> new Address(host, address.port()));
        draft.usesScram = true;
      });
    }
  }

  private HttpPages openConsole(InProcessCluster cluster, ZoneNode node) throws IOException {
    Endpoint client = node.frontEnd().self().client();
    return HttpPages.ofNode(
        new Address(listen, client.port() + HttpPages.PORT_OFFSET),
        cluster.certificates().map(files -> files.ofServer(client.node().name())),
        node,
        Optional.of(new Console(node.frontEnd(), Optional.empty())));
  }

  /** Returns false if the process must end before all partitions take writes. */
  private static boolean awaitLeaders(InProcessCluster cluster, ServerLifetime lifetime)
      throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    lifetime.onEnd(ended::countDown);
    while (!cluster.hasLeaders()) {
      if (ended.await(READY_POLL.toMillis(), TimeUnit.MILLISECONDS)) {
        return false;
      }
    }
    return true;
  }

  /** Returns where to find the password; empty without TLS, because then none is needed. */
  private static Optional<String> setUpUser(
      InProcessCluster cluster, InProcessClusterConfig config, DevDirectory data)
      throws IOException, InterruptedException, RefusedException {
    if (!config.tls()) {
      return Optional.empty();
    }
    ClientConfig client =
        ClientConfig.forEndpoints(LOOPBACK + ":" + config.portBase())
            .withTls(cluster.certificates().orElseThrow().ofClient());
    return Optional.of(DevUser.setUp(client, data.passwordFile()));
  }

  private List<String> describe(InProcessClusterConfig config, Optional<String> password)
      throws IOException {
    String host = InetAddress.getByName(listen).isAnyLocalAddress() ? LOOPBACK : listen;
    List<String> lines = new ArrayList<>();
    int sql = config.portBase() + NodeFile.Sql.PORT_OFFSET;
    for (Region region : config.regions().keySet()) {
      lines.add(
          "postgresql://%s@%s/isochrone%s  (region %s)"
              .formatted(
                  DevUser.NAME,
                  new Address(host, sql),
                  config.tls() ? "?sslmode=require" : "",
                  region));
      sql += InProcessClusterConfig.PORT_STRIDE;
    }
    password.ifPresent(where -> lines.add("password  " + where));
    lines.add(
        "console   "
            + HttpPages.url(
                new Address(host, config.portBase() + HttpPages.PORT_OFFSET), config.tls()));
    lines.add("data      " + dir.toAbsolutePath().normalize());
    lines.add("This database is for development. Ctrl-C stops it, and keeps the data.");
    return lines;
  }
}
