package dev.isochrone.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.diagnostics.ThreadDump;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** A cluster in this JVM, with its clients and with views of its replicas. */
final class RunningCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int DUMP_CHARS_MAX = 4 << 20;

  final InProcessCluster servers;
  private final Directory founded;
  private final Queue<Throwable> errors;
  private final List<IsochroneClient> clients = new ArrayList<>();

  private RunningCluster(InProcessCluster servers, Queue<Throwable> errors)
      throws RefusedException {
    this.servers = servers;
    this.errors = errors;
    try (IsochroneClient client = connect()) {
      this.founded = client.directory();
    }
  }

  static RunningCluster start(ClusterBuilder builder)
      throws IOException, InterruptedException, RefusedException {
    Queue<Throwable> errors = new ConcurrentLinkedQueue<>();
    return new RunningCluster(builder.start((server, fault) -> errors.add(fault)), errors);
  }

  /** Closes all clients, drops all tables for good, and creates these. */
  void replaceTables(TableSpec... tables) throws RefusedException, InterruptedException {
    closeClients();
    try (IsochroneClient client = connect()) {
      for (TableSpec old : client.directory().tables().values()) {
        client.schema().purgeTable(old);
      }
      for (TableSpec table : tables) {
        int id = client.schema().createTable(table).id();
        assertThat(client.schema().awaitPropagation(copy -> copy.table(id).isPresent())).isEmpty();
      }
    }
  }

  private IsochroneClient connect() throws RefusedException {
    return IsochroneClient.connect(servers.clientConfig().withTimeout(TIMEOUT));
  }

  /** Returns a region as the controllers have laid it out at the start. */
  RegionEntry region(Region region) {
    return founded.region(region).orElseThrow();
  }

  /** Returns the client address of a region's first node. */
  String endpoint(Region region) {
    return nodes(region).get(0).client().address();
  }

  /** Starts the nodes that are not running, and waits for leaders. */
  void restartNodes() throws IOException {
    for (NodeId node : servers.nodes()) {
      if (servers.node(node).isEmpty()) {
        servers.start(node);
      }
    }
    awaitLeaders();
  }

  /** Returns the unrecoverable errors of all servers. */
  Queue<Throwable> errors() {
    return errors;
  }

  static ConditionFactory await() {
    return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20));
  }

  void awaitLeaders() {
    await().until(servers::hasLeaders);
  }

  /** Returns a client in this region that initially knows one of its nodes. */
  IsochroneClient client(Region region) throws RefusedException {

    IsochroneClient client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(endpoint(region))
                .withRegion(region)
                .withTimeout(Duration.ofSeconds(30)));
    clients.add(client);
    return client;
  }

  List<NodeEntry> nodes(Region region) {
    return List.copyOf(region(region).nodes().values());
  }

  NodeId leader(Region region) {
    return await()
        .until(
            () ->
                nodes(region).stream()
                    .map(NodeEntry::id)
                    .filter(
                        id -> servers.node(id).map(node -> node.canServeWrites(0)).orElse(false))
                    .findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Returns the replica of a running node. */
  PartitionReplica replica(NodeId id) {
    return replica(id, 0);
  }

  PartitionReplica replica(NodeId id, int partition) {
    return servers.node(id).flatMap((ZoneNode node) -> node.replica(partition)).orElseThrow();
  }

  /**
   * Waits until all replicas of a region have applied the same entries and the outbox is
   * acknowledged, and returns their metadata.
   */
  List<PartitionMetadata> awaitConverged(Region region) {
    return awaitConverged(region, 0);
  }

  /** Like {@link #awaitConverged(Region)}, for one partition. */
  List<PartitionMetadata> awaitConverged(Region region, int partition) {
    try {
      return await()
          .until(
              () ->
                  holders(region, partition).stream()
                      .map(node -> replica(node, partition).metadata())
                      .toList(),
              all ->
                  all.stream().map(PartitionMetadata::applied).distinct().count() == 1
                      && all.get(0).outbox().last() == all.get(0).outbox().trimmed());
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "partition " + partition + " did not converge; " + describe(region), e);
    }
  }

  /** Describes a region that is stuck: errors, the state of its replicas, and all threads. */
  String describe(Region region) {
    StringBuilder text = new StringBuilder("errors: " + errors);
    for (var partition : region(region).layout().partitions()) {
      for (NodeId node : partition.replicas()) {
        text.append("\npartition ").append(partition.id()).append(" on ").append(node).append(": ");
        text.append(
            servers
                .node(node)
                .flatMap(running -> running.replica(partition.id()))
                .map(RunningCluster::describe)
                .orElse("not running"));
      }
    }
    return text + "\n" + ThreadDump.capture(DUMP_CHARS_MAX);
  }

  private static String describe(PartitionReplica replica) {
    return "%s, state at %s, %s, %s"
        .formatted(
            replica.status(),
            replica.metadata().applied(),
            replica.queue(),
            replica.checkWritable().map(Refusal::message).orElse("takes writes"));
  }

  List<NodeId> holders(Region region, int partition) {
    return region(region).layout().partitions().stream()
        .filter(entry -> entry.id() == partition)
        .flatMap(entry -> entry.replicas().stream())
        .toList();
  }

  @Override
  public void close() {
    closeClients();
    servers.close();
  }

  private void closeClients() {
    clients.forEach(IsochroneClient::close);
    clients.clear();
  }
}
