package dev.isochrone.chaos.run;

import dev.isochrone.chaos.scenario.Role;
import dev.isochrone.chaos.scenario.RoleResolver;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Maps the roles of a drill, such as leader of A, to the servers of a local cluster. A server keeps
 * its role until the round ends, so that two faults of a round affect the same node. Not
 * thread-safe.
 */
final class ClusterRoles implements RoleResolver {
  private static final Duration ELECTION_MAX = Duration.ofSeconds(20);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
  private static final Pattern LETTER = Pattern.compile("\\b[A-Z]\\b");

  private final LocalDeployment deployment;
  private final List<Region> regions;
  private final ClusterObserver observer;
  private final Ticker ticker;
  private final Map<Region, String> leaders = new HashMap<>();

  /**
   * @param regions the regions in the order of their letters, A first
   */
  ClusterRoles(
      LocalDeployment deployment, List<Region> regions, ClusterObserver observer, Ticker ticker) {
    this.deployment = deployment;
    this.regions = List.copyOf(regions);
    this.observer = observer;
    this.ticker = ticker;
  }

  /**
   * Assigns the roles again. The current leaders become the leaders of the round, before any fault
   * affects their region. If a region has no leader, the next elected one gets the role when it is
   * needed.
   */
  void nextRound() {
    leaders.clear();
    List<NodeStatus> nodes = ClusterObserver.answers(observer.status());
    regions.forEach(
        region -> findLeader(region, nodes).ifPresent(node -> leaders.put(region, node)));
  }

  /** Returns the nodes that lead their regions now. Their roles stay as they are. */
  Set<String> currentLeaders() {
    List<NodeStatus> nodes = ClusterObserver.answers(observer.status());
    return regions.stream()
        .flatMap(region -> findLeader(region, nodes).stream())
        .collect(Collectors.toSet());
  }

  /** Replaces the letters in a text with the names of this cluster's regions. */
  String withRegionNames(String text) {
    return LETTER
        .matcher(text)
        .replaceAll(letter -> regions.get(letter.group().charAt(0) - 'A').name());
  }

  @Override
  public SortedSet<String> servers(Role role, int region) {
    Region selected = regions.get(region);
    return switch (role) {
      case ALL -> serverNames(server -> server.region().equals(selected));
      case NODES -> nodes(selected);
      case CONTROLLERS ->
          serverNames(server -> server.region().equals(selected) && !server.isNode());
      case LEADER -> new TreeSet<>(List.of(leader(selected)));
      case FOLLOWER -> follower(selected, /* number= */ 0);
      case SECOND_FOLLOWER -> follower(selected, /* number= */ 1);
    };
  }

  private SortedSet<String> follower(Region region, int number) {
    String leader = leader(region);
    return nodes(region).stream()
        .filter(node -> !node.equals(leader))
        .skip(number)
        .limit(1)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public SortedSet<String> allServers() {
    return serverNames(server -> true);
  }

  private SortedSet<String> nodes(Region region) {
    return serverNames(server -> server.region().equals(region) && server.isNode());
  }

  private SortedSet<String> serverNames(Predicate<LocalDeployment.Server> condition) {
    return deployment.servers().stream()
        .filter(condition)
        .map(LocalDeployment.Server::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private String leader(Region region) {
    return leaders.computeIfAbsent(region, this::awaitLeader);
  }

  private String awaitLeader(Region region) {
    TimeLimit deadline = TimeLimit.in(ELECTION_MAX, ticker);
    StopSignal sleeper = new StopSignal();
    while (true) {
      Optional<String> leader = findLeader(region, ClusterObserver.answers(observer.status()));
      if (leader.isPresent()) {
        return leader.get();
      }
      if (deadline.isExpired()) {
        throw new IllegalStateException("region " + region + " had no leader for " + ELECTION_MAX);
      }
      try {
        sleeper.sleep(RETRY_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted", e);
      }
    }
  }

  /**
   * Returns the node that claims to lead partition 0; if there are several, that of the latest
   * term.
   */
  private static Optional<String> findLeader(Region region, List<NodeStatus> nodes) {
    record ObservedLeader(String node, long term) {}
    return nodes.stream()
        .filter(node -> node.region().equals(region))
        .flatMap(node ->
            node.replicas().stream()
                .filter(replica -> replica.partition() == 0)
                .map(ReplicaStatus::leadership)
                .filter(ReplicaStatus.Leadership::leads)
                .map(leadership -> new ObservedLeader(node.node().name(), leadership.term())))
        .max(Comparator.comparingLong(ObservedLeader::term))
        .map(ObservedLeader::node);
  }
}
