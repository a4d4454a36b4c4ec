package dev.isochrone.cli.demo;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.cli.local.WanOption;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.FreePorts;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.InProcessClusterConfig;
import dev.isochrone.local.InProcessClusterConfig.RegionSettings;
import dev.isochrone.local.deployment.EmulatedWan;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code isochrone demo}. */
@Command(
    name = "demo",
    description = {
      "Starts a cluster of three regions with three nodes each in this process, and shows in SQL how"
          + " a shop with ordinary tables becomes local in every region, outlasts cut links and a failover, and erases a customer.",
      "The cluster runs until Ctrl-C, so that you can try other commands in a second" + " terminal."
    },
    footer = {
      "  isochrone demo --exit",
      "  isochrone demo --wan eu-west:us-east=80ms,eu-west:ap-south=120ms,us-east:ap-south=190ms"
    })
public final class DemoCommand extends Subcommand {
  private static final Logger LOG = LoggerFactory.getLogger(DemoCommand.class);
  private static final long LYON = 2996944;

  /** Nine nodes in one new process are slow on a busy machine; the client repeats its requests. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Option(names = "--exit", description = "Stop after the guided tour.")
  private boolean exit;

  @Option(names = "--short", description = "Leave out the failover and the erasure.")
  private boolean isShort;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Data directory of the nodes; a later demo can continue with it, without the tour (default: a"
              + " temporary directory, which is removed).")
  private Optional<Path> dir = Optional.empty();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "7400",
      description =
          "Client port of the first node; each following node adds 10. 0 selects free ports"
              + " (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--population",
      paramLabel = "N",
      defaultValue = "15000",
      description = "Load cities with at least this population (default: ${DEFAULT-VALUE}).")
  private long population;

  @Option(
      names = "--wan",
      paramLabel = "REGION:REGION=ROUNDTRIP[~JITTER]",
      split = ",",
      description =
          "Emulated round-trip times between ap-south, eu-west and us-east; requires Toxiproxy"
              + " (chaos/tools/install-toxiproxy.sh).")
  private List<String> wan = List.of();

  @Override
  public Integer call() throws Exception {
    List<City> cities = City.withPopulation(population);
    if (cities.stream().noneMatch(city -> city.id() == LYON)) {
      throw new InputException(
          "--population "
              + population
              + " excludes Lyon, which the demo's examples need; choose a lower number");
    }
    if (port == 0) {
      port = FreePorts.baseFor(InProcessCluster.serverCount(DemoTable.regions()));
    }
    PrintWriter out = out();
    Path data = dir.isPresent() ? dir.get() : Files.createTempDirectory("isochrone-demo-");
    Cleanup cleanup = new Cleanup(dir.isPresent() ? Optional.empty() : Optional.of(data));
    Runtime.getRuntime().addShutdownHook(new Thread(cleanup::run, "demo-cleanup"));
    try {
      DemoOutput output = new DemoOutput(out);
      output.printStart(DemoTable.regions(), data);
      InProcessClusterConfig config = config(data);
      Directory plan = InProcessCluster.plan(config);
      InProcessCluster cluster = start(config, overrides(plan, data, cleanup), cleanup);
      if (!wan.isEmpty()) {
        output.line(
            "round trips between regions are emulated; 'isochrone region list' shows the"
                + " measured times");
      }
      DemoWait.until("no leaders", cluster::hasLeaders);
      try (IsochroneClient client = connect(plan)) {
        output.printWarnings(client.directory());
        if (client.directory().tables().isEmpty()) {
          new DemoTour(output, cluster, client).run(cities, isShort);
        } else {
          output.line("the cluster has the tables of an earlier demo; the tour needs a new --dir");
        }
      }
      if (!exit) {
        output.printSuggestions(port);
        new CountDownLatch(1).await(); // Ctrl-C ends the process; the shutdown hook cleans up.
      }
      return ExitCode.DONE.number();
    } finally {
      cleanup.run();
    }
  }

  /**
   * Starts the servers, which the cleanup stops. If the directory has the data of release 0.1.0,
   * they start without controllers, as they did then.
   */
  private static InProcessCluster start(
      InProcessClusterConfig config, InProcessCluster.NodeOverrides overrides, Cleanup cleanup)
      throws IOException, InterruptedException {
    BiConsumer<NodeId, Throwable> onFailure =
        (server, fault) -> LOG.error("{} stopped after an unrecoverable error", server, fault);
    boolean hasControllers = !InProcessCluster.isIn(config.dir());
    InProcessCluster cluster =
        hasControllers
            ? InProcessCluster.withControllers(config, overrides, onFailure)
            : InProcessCluster.startWithoutControllers(config, overrides, onFailure);
    cleanup.add(cluster::close);
    DemoConsoles.serve(cluster, hasControllers);
    if (hasControllers) {
      cluster.start(config.regions().keySet());
    }
    return cluster;
  }

  private InProcessCluster.NodeOverrides overrides(Directory plan, Path data, Cleanup cleanup)
      throws IOException, InputException, InterruptedException {
    List<LocalDeploymentFile.WanPart> distances = WanOption.parse(wan);
    if (distances.isEmpty()) {
      return InProcessCluster.NodeOverrides.NONE;
    }
    try {
      return cleanup.start(() -> EmulatedWan.between(plan, distances, data))::directoryFor;
    } catch (IllegalArgumentException e) {
      throw new InputException("--wan: " + e.getMessage());
    }
  }

  private InProcessClusterConfig config(Path data) throws InputException {
    try {
      return new InProcessClusterConfig(
          "demo",
          data,
          port,
          DemoTable.regions(),
          List.of(DemoTable.cities(), DemoTable.profiles()),
          RegionSettings.PLAIN,
          /* tls= */ false);
    } catch (IllegalArgumentException e) {
      throw new InputException("--port " + port + ": " + e.getMessage());
    }
  }

  private static IsochroneClient connect(Directory plan) throws RefusedException {
    Endpoint first =
        plan.region(DemoTable.EU_WEST).orElseThrow().nodes().values().iterator().next().client();
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(first.host() + ":" + first.port())
            .withRegion(DemoTable.EU_WEST)
            .withTimeout(TIMEOUT)
            .withMaxInFlight(DemoTour.IN_FLIGHT));
  }
}
