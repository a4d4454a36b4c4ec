package dev.isochrone.chaos.e2e;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.InProcessCluster.NodeOverrides;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.server.diagnostics.ProcessDiagnostics;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A region with one partition, and a region with three partitions on three nodes, so that a request
 * to any of these nodes also concerns the other two. Rows of {@code cities} may have their home in
 * either region; rows of {@code people} never leave the first one. Both regions write {@code
 * carts}.
 */
final class UnevenCluster implements AutoCloseable {
  static final Region ONE = new Region("eu-west");
  static final Region THREE = new Region("us-east");
  static final int PARTITIONS = 3;
  static final int PEOPLE = 2;

  private static final DomainName EU = new DomainName("eu");

  private final RunningCluster cluster;

  private UnevenCluster(RunningCluster cluster) {
    this.cluster = cluster;
  }

  static UnevenCluster start(Path dir) throws Exception {
    var cluster =
        new UnevenCluster(
            RunningCluster.start(
                ClusterBuilder.in(dir)
                    .region(ONE, 1)
                    .region(THREE, PARTITIONS)
                    .partitions(THREE, PARTITIONS)
                    .replicas(THREE, 1)
                    .domain(new ResidencyDomain(EU, new TreeSet<>(List.of(ONE))))
                    .tables(
                        table(1, "cities", Optional.empty()),
                        table(PEOPLE, "people", Optional.of(EU)),
                        table(3, "carts", TableSpec.Placement.multiMaster(ConflictPolicy.VECTOR)))
                    .overrides(NodeOverrides.ofSettings(UnevenCluster::comparingOften))));
    assertThat(IntStream.range(0, PARTITIONS).mapToObj(id -> cluster.node(THREE, id)))
        .doesNotHaveDuplicates();
    cluster.awaitConnections();
    return cluster;
  }

  /**
   * Waits until the three nodes have read each other's clocks. A node that has called another one
   * before that listened connects again only after a pause, and can't relay requests meanwhile.
   */
  private void awaitConnections() {
    List<NodeId> nodes = List.copyOf(cluster.region(THREE).nodes().keySet());
    for (NodeId id : nodes) {
      var node = cluster.servers.node(id).orElseThrow();
      List<NodeId> others = nodes.stream().filter(other -> !other.equals(id)).toList();
      RunningCluster.await()
          .until(() -> node.status().around().measured().offsets().keySet().containsAll(others));
    }
  }

  private static ZoneNodeConfig comparingOften(ZoneNodeConfig node) {
    return node.with(draft ->
        draft.observability =
            new ZoneNodeConfig.Observability(
                Duration.ZERO,
                /* compareEvery= */ Duration.ofSeconds(1),
                ProcessDiagnostics.GUEST));
  }

  Queue<Throwable> errors() {
    return cluster.errors();
  }

  /** Kills the only node of the region with one partition. */
  void killOnlyNode() {
    cluster.servers.kill(node(ONE, 0));
  }

  void restartOnlyNode() throws IOException {
    cluster.restartNodes();
  }

  /** Returns the node with the only replica of a partition. It has no other partition. */
  NodeId node(Region region, int partition) {
    return requireNonNull(Iterables.getOnlyElement(cluster.holders(region, partition)));
  }

  PartitionReplica replica(Region region, int partition) {
    return cluster.replica(node(region, partition), partition);
  }

  /** Returns the partition of a slot in the region with three. */
  int owner(Slot slot) {
    return cluster.region(THREE).layout().owner(slot).id();
  }

  IsochroneClient client(Region region) throws RefusedException {
    return cluster.client(region);
  }

  /** Returns the client address of the node with the region's last partition. */
  String endpoint(Region region) {
    RegionEntry entry = cluster.region(region);
    NodeId last = node(region, entry.layout().partitions().size() - 1);
    return Objects.requireNonNull(entry.nodes().get(last)).client().address();
  }

  @Override
  public void close() {
    cluster.close();
  }

  /** The whole key determines the slot, so the rows are distributed over all partitions. */
  private static TableSpec table(int id, String name, Optional<DomainName> domain) {
    HomeRule homes =
        new HomeRule.ByValue(
            "country",
            new TreeMap<>(domain.isPresent() ? Map.of("FR", ONE) : Map.of("FR", ONE, "US", THREE)));
    TableSpec.Placement placement =
        new TableSpec.Placement(TableLocality.REGIONAL_BY_ROW, homes, Partitioning.HASH);
    return table(id, name, domain.map(placement::withResidency).orElse(placement));
  }

  private static TableSpec table(int id, String name, TableSpec.Placement placement) {
    return new TableSpec(
        id,
        TableName.parse(name),
        List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 2,
        List.of(),
        placement,
        TableSpec.Versions.FIRST);
  }
}
