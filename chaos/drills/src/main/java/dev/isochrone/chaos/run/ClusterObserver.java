package dev.isochrone.chaos.run;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.Backlogs;
import dev.isochrone.diagnosis.Problem;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.region.directory.DiskName;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.grpc.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks all nodes of a cluster for their status. {@link #refresh} must follow when nodes join or are
 * lost. Thread-safe, except {@code refresh} and {@code close}.
 */
public final class ClusterObserver implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int CONNECT_ATTEMPTS_MAX = 15;

  private final Supplier<List<LocalDeployment.Server>> nodes;
  private final Supplier<ClientConfig> config;
  private final List<IsochroneClient> clients = new ArrayList<>();
  private volatile View view;

  /**
   * @param nodes the nodes that exist; the client's directory also has those that were lost
   */
  private record View(IsochroneClient client, Set<NodeId> nodes) {}

  /** Connects to the cluster. */
  public ClusterObserver(LocalDeployment deployment) throws RefusedException {
    this(deployment::nodes, deployment::clientConfig);
  }

  /** Connects to any cluster, given its nodes and the configuration of a client. */
  public ClusterObserver(
      Supplier<List<LocalDeployment.Server>> nodes, Supplier<ClientConfig> config)
      throws RefusedException {
    this.nodes = nodes;
    this.config = config;
    this.view = connect();
  }

  /** Looks for nodes that have joined or were lost. */
  void refresh() throws RefusedException {
    view = connect();
  }

  private View connect() throws RefusedException {
    IsochroneClient client = openClient();
    clients.add(client); // Other threads may still use the former one.
    return new View(
        client,
        nodes.get().stream()
            .map(server ->
                nodeOf(server, client.directory())
                    .map(NodeEntry::id)
                    .orElse(new NodeId(server.name())))
            .collect(Collectors.toSet()));
  }

  /**
   * Connects, and tries again while the cluster is unreachable. One late answer of a busy server
   * must not end a run of drills.
   */
  private IsochroneClient openClient() throws RefusedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return IsochroneClient.connect(config.get().withTimeout(TIMEOUT));
      } catch (RefusedException e) {
        if (attempt == CONNECT_ATTEMPTS_MAX || e.refusal().code() != RefusalCode.HOME_UNREACHABLE) {
          throw e;
        }
      }
    }
  }

  /**
   * Returns the directory's node at a server's address. Each new disk joins as another node, such
   * as {@code eu-west-a-disk2} after {@code eu-west-a}, so the greatest name is taken as the
   * current one.
   */
  public static Optional<NodeEntry> nodeOf(LocalDeployment.Server server, Directory directory) {
    return directory.region(server.region()).stream()
        .flatMap(region -> region.nodes().values().stream())
        .filter(node -> Address.of(node.client()).equals(server.address()))
        .max(Comparator.comparing(NodeEntry::id));
  }

  Directory directory() {
    return view.client().directory();
  }

  /**
   * Returns the status of every node, by the name of its server. One that did not answer has a
   * refusal instead.
   */
  SortedMap<NodeId, Outcome<NodeStatus>> status() {
    View current = view;
    SortedMap<NodeId, Outcome<NodeStatus>> statuses = new TreeMap<>();
    // If a server appears under the names of several disks, an answer wins over a refusal.
    current
        .client()
        .status()
        .forEach((node, status) ->
            DiskName.of(node, current.nodes())
                .ifPresent(disk ->
                    statuses.merge(
                        disk.server(),
                        status,
                        (one, other) -> one instanceof Outcome.Done<?> ? one : other)));
    return statuses;
  }

  /** Says what to wait for; empty if all nodes answer and have caught up. */
  Optional<String> backlog() {
    SortedMap<NodeId, Outcome<NodeStatus>> statuses = status();
    return answers(statuses).size() < statuses.size()
        ? Optional.of("a node does not answer")
        : Backlogs.of(new StatusResponses(directory(), statuses)).stream()
            .map(Problem::says)
            .findFirst();
  }

  /** Returns the statuses of the nodes that answered. */
  static List<NodeStatus> answers(Map<NodeId, Outcome<NodeStatus>> statuses) {
    return statuses.values().stream()
        .<NodeStatus>flatMap(status -> status.fold(Stream::of, refusal -> Stream.empty()))
        .toList();
  }

  @Override
  public void close() {
    clients.forEach(IsochroneClient::close);
  }
}
