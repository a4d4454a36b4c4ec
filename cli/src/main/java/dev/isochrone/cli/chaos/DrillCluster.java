package dev.isochrone.cli.chaos;

import dev.isochrone.chaos.run.SmallOutboxes;
import dev.isochrone.chaos.scenario.ClusterSize;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.local.LocalClusterOption;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.local.deployment.ServerClock;
import dev.isochrone.local.proxy.ToxiproxyProgram;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.random.RandomGenerator;

/**
 * The cluster a drill runs on: an existing one, which keeps running afterwards, or one created for
 * it, which is removed by {@link #close}.
 *
 * @param isOwn whether the cluster was created for the drills
 */
record DrillCluster(LocalDeployment deployment, boolean isOwn) implements AutoCloseable {
  private static final Duration START_MAX = Duration.ofMinutes(4);

  /**
   * Opens an existing cluster and waits until it is healthy.
   *
   * @param path its {@code cluster.yaml}, or the directory that contains it
   */
  static DrillCluster open(Path path) throws IOException, InputException, InterruptedException {
    Path dir = Files.isDirectory(path) ? path : path.resolveSibling("");
    if (!LocalDeployment.isIn(dir)) {
      throw new InputException(
          path
              + " is not a local cluster; drills kill processes and cut connections, so they only"
              + " run on clusters created with 'isochrone local up --proxies'");
    }
    LocalDeployment deployment = LocalDeployment.open(dir, LocalClusterOption.commandLine());
    try {
      deployment.awaitHealthy(Duration.ofSeconds(10));
    } catch (IOException e) {
      throw new InputException(
          "the cluster is unhealthy: "
              + e.getMessage()
              + "; 'isochrone local up --dir "
              + dir
              + "' starts the servers that are down");
    }
    return new DrillCluster(deployment, /* isOwn= */ false);
  }

  /**
   * Creates a cluster of three regions, with proxies if Toxiproxy is installed. Call {@link #start}
   * next.
   */
  static DrillCluster create() throws IOException {
    return create(
        ClusterSize.DEFAULT.zones(/* seed= */ 0),
        ClusterSize.DEFAULT.partitions(),
        LocalClusterOption.commandLine());
  }

  /**
   * Creates a cluster for this drill. If the drill names a size, the cluster has that size, and has
   * proxies only if the drill needs them.
   */
  static DrillCluster create(Drill drill, long seed) throws IOException {
    if (drill.cluster().isEmpty()) {
      return create();
    }
    ClusterSize size = drill.cluster().get();
    return create(
        size.zones(seed),
        size.partitions(),
        LocalClusterOption.commandLine(),
        drill.needsProxies());
  }

  /**
   * Creates a cluster with these regions and servers of any build, with proxies if Toxiproxy is
   * installed.
   */
  static DrillCluster create(
      SortedMap<Region, List<Zone>> regions, int partitions, NodeCommandLine program)
      throws IOException {
    return create(regions, partitions, program, ToxiproxyProgram.find(System.getenv()).isPresent());
  }

  private static DrillCluster create(
      SortedMap<Region, List<Zone>> regions,
      int partitions,
      NodeCommandLine program,
      boolean hasProxies)
      throws IOException {
    int network = FreeLoopbackRange.find(RandomGenerator.getDefault());
    LocalDeploymentFile file = LocalDeploymentFile.plan("drills", regions, partitions, network);
    if (hasProxies) {
      int proxyNetwork = FreeLoopbackRange.find(RandomGenerator.getDefault());
      file = file.with(new LocalDeploymentFile.ProxyPart(proxyNetwork, /* wan= */ null));
    }
    Path dir = Files.createTempDirectory("isochrone-drills-");
    return new DrillCluster(LocalDeployment.create(dir, file, program), /* isOwn= */ true);
  }

  /** Starts the servers if the cluster was created for the drills. */
  void start(DrillProgressView view) throws IOException, InterruptedException {
    if (isOwn) {
      view.print(
          "starting " + deployment.servers().size() + " servers in " + deployment.directory());
      deployment.up(START_MAX, waitedFor -> view.print("waiting for " + waitedFor));
    }
  }

  /**
   * Starts the servers like {@link #start}, already with the settings that the first drill needs.
   * Otherwise that drill would have to restart the nodes.
   */
  void startFor(Drill first, DrillProgressView view) throws IOException, InterruptedException {
    if (isOwn) {
      SmallOutboxes.prepare(deployment, first);
      if (first.needsClocks()) {
        makeClocksAdjustable();
      }
    }
    start(view);
  }

  /**
   * Restarts the nodes with clocks that a drill can set, if it needs them. The nodes don't have
   * them from the beginning, because libfaketime makes them slower.
   */
  void prepareFor(Drill drill, DrillProgressView view) throws IOException, InterruptedException {
    if (!drill.needsClocks() || areClocksAdjustable()) {
      return;
    }
    view.print("restarting the nodes with adjustable clocks");
    deployment.stop(nodes().stream().map(LocalDeployment.Server::name).toList());
    makeClocksAdjustable();
    deployment.up(START_MAX, waitedFor -> view.print("waiting for " + waitedFor));
  }

  private void makeClocksAdjustable() throws IOException {
    for (LocalDeployment.Server node : nodes()) {
      deployment.clock(node.name()).set(Duration.ZERO);
    }
  }

  private boolean areClocksAdjustable() {
    return nodes().stream().allMatch(node -> deployment.clock(node.name()).isAdjustable());
  }

  /**
   * Checks that a drill can run on this cluster.
   *
   * @throws InputException it can't; the message says what to do
   */
  void checkCanRun(Drill drill) throws InputException {
    if (drill.needsProxies() && deployment.network().isEmpty()) {
      throw new InputException(
          isOwn
              ? drill.name()
                  + " requires Toxiproxy, which is not installed: "
                  + ToxiproxyProgram.HOW_TO_GET_IT
              : drill.name()
                  + " requires proxies between the servers, but this cluster was created without them;"
                  + " create one with 'isochrone local up --proxies'");
    }
    Optional<String> obstacle = obstacle(drill);
    if (obstacle.isPresent()) {
      throw new InputException(obstacle.get());
    }
    if (drill.requiredRegions() > regionCount()) {
      throw new InputException(
          drill.name()
              + " requires "
              + drill.requiredRegions()
              + " regions, but the cluster has "
              + regionCount());
    }
  }

  /** Returns why a drill that sets clocks or removes a region can't run here; empty if it can. */
  Optional<String> obstacle(Drill drill) {
    if (!isOwn && drill.faults().stream().anyMatch(timed -> timed.fault().removesRegion())) {
      return Optional.of(
          drill.name()
              + " removes a region for good, so it needs a cluster of its own; omit --cluster");
    }
    return drill.needsClocks() && !canSetClocks()
        ? Optional.of(clocksMissing(drill))
        : Optional.empty();
  }

  /** Returns whether drills can set the clocks of the nodes. */
  boolean canSetClocks() {
    return isOwn && ServerClock.library(System.getenv()).isPresent();
  }

  /** Returns why a drill that sets clocks can't run here, and what to do. */
  private String clocksMissing(Drill drill) {
    return isOwn
        ? drill.name()
            + " requires libfaketime, which is not installed: "
            + ServerClock.HOW_TO_GET_IT
        : drill.name()
            + " sets clocks, which only works in a cluster that is created for the drill; omit"
            + " --cluster";
  }

  /** Copies the log of each server that has run, as {@code SERVER.log}. */
  void copyLogsTo(Path dir) throws IOException {
    for (LocalDeployment.Server server : deployment.servers()) {
      Path log = deployment.log(server.name());
      if (Files.exists(log)) {
        Files.copy(log, dir.resolve(server.name() + ".log"), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /** Returns the number of regions that store rows. */
  int regionCount() {
    return (int) nodes().stream().map(LocalDeployment.Server::region).distinct().count();
  }

  private List<LocalDeployment.Server> nodes() {
    return deployment.servers().stream()
        .filter(server -> server.kind() == LocalDeployment.Kind.NODE)
        .toList();
  }

  @Override
  public void close() throws IOException {
    if (isOwn) {
      deployment.remove();
    }
  }
}
