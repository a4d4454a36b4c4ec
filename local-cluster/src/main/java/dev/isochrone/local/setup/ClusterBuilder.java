package dev.isochrone.local.setup;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.FreePorts;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.InProcessCluster.NodeOverrides;
import dev.isochrone.local.InProcessClusterConfig;
import dev.isochrone.local.InProcessClusterConfig.RegionSettings;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Coordinates;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Starts a cluster as users run it: with a controller in each region, and so at the newest format
 * level. When a start returns, every partition takes writes and every node knows the tables. The
 * servers listen on free loopback addresses, and end with this process. Not thread-safe.
 *
 * <pre>{@code
 * try (InProcessCluster cluster =
 *     ClusterBuilder.in(dir).region(EU, 3).region(US, 1).tables(cities).start(onFailure)) {
 *   ...
 * }
 * }</pre>
 */
public final class ClusterBuilder {
  private static final String NAME = "local";

  /** Only guards against a hang: a dozen servers start slowly on a busy machine. */
  private static final Duration START_MAX = Duration.ofMinutes(3);

  private final Path dir;
  private final SortedMap<Region, List<Zone>> regions = new TreeMap<>();
  private final Map<Region, Integer> partitionsByRegion = new HashMap<>();
  private final Map<Region, Integer> replicas = new HashMap<>();
  private final Map<Region, Coordinates> coordinates = new HashMap<>();
  private final List<ResidencyDomain> domains = new ArrayList<>();
  private final List<TableSpec> tables = new ArrayList<>();
  private int partitions = 1;
  private NodeOverrides overrides = NodeOverrides.NONE;
  private boolean usesTls;

  private ClusterBuilder(Path dir) {
    this.dir = dir;
  }

  /** Begins a cluster whose servers keep their files in this directory. */
  public static ClusterBuilder in(Path dir) {
    return new ClusterBuilder(dir);
  }

  /** Adds a region with the nodes {@code REGION-a}, {@code REGION-b} and so on, one per zone. */
  public ClusterBuilder region(Region region, int nodes) {
    regions.put(
        region,
        IntStream.range(0, nodes).mapToObj(i -> new Zone(Character.toString('a' + i))).toList());
    return this;
  }

  /** Adds regions with a node in each of their zones. */
  public ClusterBuilder regions(Map<Region, List<Zone>> zones) {
    regions.putAll(zones);
    return this;
  }

  /** Sets the number of partitions in each region; by default one. */
  public ClusterBuilder partitions(int count) {
    partitions = count;
    return this;
  }

  /** Sets another number of partitions for one region. Only in this JVM. */
  public ClusterBuilder partitions(Region region, int count) {
    partitionsByRegion.put(region, count);
    return this;
  }

  /** Sets the replicas of a region's partitions; by default one per node. Only in this JVM. */
  public ClusterBuilder replicas(Region region, int count) {
    replicas.put(region, count);
    return this;
  }

  /** Sets where a region is. Only in this JVM. */
  public ClusterBuilder coordinates(Region region, Coordinates place) {
    coordinates.put(region, place);
    return this;
  }

  /** Changes the settings, clocks or directories of nodes. Only in this JVM. */
  public ClusterBuilder overrides(NodeOverrides ofNodes) {
    overrides = ofNodes;
    return this;
  }

  /** Turns TLS on for all ports, with certificates in {@code tls}. Only in this JVM. */
  public ClusterBuilder tls() {
    usesTls = true;
    return this;
  }

  /** Adds a residency domain. */
  public ClusterBuilder domain(ResidencyDomain domain) {
    domains.add(domain);
    return this;
  }

  /**
   * Adds tables. They are created in this order as a user would create them: the controllers assign
   * their ids, and a table without attributes gets a day of history.
   */
  public ClusterBuilder tables(TableSpec... specs) {
    tables.addAll(List.of(specs));
    return this;
  }

  /**
   * Starts the servers in this JVM.
   *
   * @param onFailure called on any thread when a server has stopped after an unrecoverable error
   * @throws IOException the cluster did not start; none of its servers runs
   */
  public InProcessCluster start(BiConsumer<NodeId, Throwable> onFailure)
      throws IOException, InterruptedException {
    InProcessCluster cluster = InProcessCluster.withControllers(config(), overrides, onFailure);
    try {
      cluster.start(regions.keySet());
      cluster.awaitLeaders(START_MAX);
      createSchema(cluster.clientConfig());
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /**
   * Starts each server as a child process; two regions also get a witness. If the directory has a
   * cluster from an earlier call, that cluster starts again with its own regions and partitions.
   *
   * @throws IOException the cluster did not start; none of its servers runs
   */
  public LocalDeployment startProcesses(NodeCommandLine ofNodes, NodeCommandLine ofControllers)
      throws IOException, InterruptedException {
    if (!partitionsByRegion.isEmpty()
        || !replicas.isEmpty()
        || !coordinates.isEmpty()
        || !overrides.equals(NodeOverrides.NONE)
        || usesTls) {
      throw new IllegalStateException("the cluster has a setting that works only in this JVM");
    }
    LocalDeployment cluster =
        LocalDeployment.isIn(dir)
            ? LocalDeployment.open(dir, ofControllers)
            : LocalDeployment.create(dir, planProcesses(), ofControllers);
    cluster.endWithThisProcess();
    try {
      cluster.start(
          cluster.servers().stream()
              .filter(server -> !server.isNode())
              .map(LocalDeployment.Server::name)
              .toList());
      cluster.setProgram(ofNodes);
      cluster.up(START_MAX, waitedFor -> {});
      createSchema(cluster.clientConfig());
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.kill(cluster.serverNames());
      throw e;
    }
  }

  private InProcessClusterConfig config() throws IOException {
    Map<Region, Integer> counts = new HashMap<>(partitionsByRegion);
    regions.keySet().forEach(region -> counts.putIfAbsent(region, partitions));
    return new InProcessClusterConfig(
        NAME,
        dir,
        FreePorts.baseFor(InProcessCluster.serverCount(regions)),
        regions,
        List.of(),
        new RegionSettings(counts, replicas, List.of(), coordinates),
        usesTls);
  }

  private LocalDeploymentFile planProcesses() throws IOException {
    return LocalDeploymentFile.plan(
        NAME, regions, partitions, FreeLoopbackRange.find(RandomGenerator.getDefault()));
  }

  private void createSchema(ClientConfig config) throws IOException, InterruptedException {
    if (domains.isEmpty() && tables.isEmpty()) {
      return;
    }
    try (IsochroneClient client =
        IsochroneClient.connect(config.withRegion(regions.firstKey()).withTimeout(START_MAX))) {
      for (ResidencyDomain domain : domains) {
        client.schema().createDomain(domain);
      }
      for (TableSpec table : tables) {
        var _ = client.schema().createTable(table);
      }
      SortedSet<NodeId> behind = client.schema().awaitPropagation(this::hasSchema);
      if (!behind.isEmpty()) {
        throw new IOException("the nodes " + behind + " have not received the new tables");
      }
    } catch (RefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private boolean hasSchema(Directory directory) {
    return directory.domains().values().containsAll(domains)
        && tables.stream().allMatch(table -> directory.table(table.name()).isPresent());
  }
}
