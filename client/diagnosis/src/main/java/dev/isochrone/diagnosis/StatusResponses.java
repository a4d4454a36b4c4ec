package dev.isochrone.diagnosis;

import com.google.common.collect.Lists;
import dev.isochrone.client.Access;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.DirectoryVotes;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.grpc.Address;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The status responses of all nodes, or why a node did not respond. */
public record StatusResponses(Directory directory, SortedMap<NodeId, Outcome<NodeStatus>> byNode) {

  /**
   * Requests the status of all nodes.
   *
   * @throws RefusedException the caller lacks the action {@code monitor}
   */
  public static StatusResponses request(IsochroneClient client) throws RefusedException {
    StatusResponses responses = requestIfPermitted(client);
    Access.requirePermitted(responses.byNode().values());
    return responses;
  }

  /**
   * Like {@code request}, for a command that can do without the status. A node that refuses counts
   * as not responding.
   */
  public static StatusResponses requestIfPermitted(IsochroneClient client) {
    return new StatusResponses(client.directory(), client.status());
  }

  /** The status of a replica and the node that reported it. */
  public record ReplicaReport(NodeStatus node, ReplicaStatus replica) {
    /** Returns the reports of all replicas of a node. */
    public static List<ReplicaReport> of(NodeStatus node) {
      return node.replicas().stream().map(replica -> new ReplicaReport(node, replica)).toList();
    }

    /** Returns the time {@code lasted} before the response, by the node's clock. */
    Instant timeBefore(Duration lasted) {
      return StatusResponses.timeBefore(node, lasted);
    }
  }

  static Instant timeBefore(NodeStatus node, Duration lasted) {
    return Instant.ofEpochMilli(Math.max(0, node.clock().millis() - lasted.toMillis()));
  }

  /** Returns the response of a node; empty if it did not respond. */
  public Optional<NodeStatus> find(NodeId node) {
    return byNode.get(node) instanceof Outcome.Done<NodeStatus> done
        ? Optional.of(done.value())
        : Optional.empty();
  }

  /** Returns all responses. */
  public List<NodeStatus> responding() {
    return byNode.keySet().stream().flatMap(node -> find(node).stream()).toList();
  }

  /** For each node that others suspect of having failed, how many of the responding ones do. */
  public SortedMap<NodeId, Long> suspicions() {
    return responding().stream()
        .flatMap(node -> node.around().measured().suspected().stream())
        .collect(Collectors.groupingBy(node -> node, TreeMap::new, Collectors.counting()));
  }

  /** Whether most of the other responding nodes of a node's region suspect it. */
  public boolean isIsolated(NodeStatus node) {
    List<NodeStatus> others =
        responding(node.region()).stream().filter(other -> !other.equals(node)).toList();
    long suspecting =
        others.stream()
            .filter(other -> other.around().measured().suspected().contains(node.node()))
            .count();
    return 2 * suspecting > others.size();
  }

  /** Returns the responses from a region. */
  List<NodeStatus> responding(Region region) {
    return responding().stream().filter(node -> node.region().equals(region)).toList();
  }

  /** Returns the nodes of a region that did not respond, with the reason. */
  SortedMap<NodeId, String> notResponding(RegionEntry region) {
    SortedMap<NodeId, String> reasons = new TreeMap<>();
    for (NodeId node : region.nodes().keySet()) {
      Outcome<NodeStatus> response = byNode.get(node);
      if (response instanceof Outcome.Refused<NodeStatus> refused) {
        reasons.put(node, refused.refusal().code() + ": " + refused.refusal().message());
      } else if (response == null) {
        reasons.put(node, "it was not queried");
      }
    }
    return reasons;
  }

  /**
   * Returns another node that has responded at this node's address. That happens when the server
   * has got a new disk.
   */
  Optional<NodeId> successor(RegionEntry region, NodeId node) {
    Optional<Address> address =
        Optional.ofNullable(region.nodes().get(node)).map(entry -> Address.of(entry.client()));
    return region.nodes().values().stream()
        .filter(other -> address.equals(Optional.of(Address.of(other.client()))))
        .map(NodeEntry::id)
        .filter(other -> !other.equals(node) && find(other).isPresent())
        .findFirst();
  }

  /** Returns whether no node of the region responded. */
  boolean isSilent(Region region) {
    return responding(region).isEmpty();
  }

  /** Returns whether nodes have responded, and the cluster has no controllers. */
  boolean isWithoutControllers() {
    return !responding().isEmpty()
        && responding().stream().allMatch(node -> node.around().controllers().isEmpty());
  }

  /** Returns whether a node of the region reaches one of its controllers. */
  public boolean hasController(Region region) {
    return responding(region).stream()
        .flatMap(node -> node.around().controllers().stream())
        .anyMatch(controller -> controller.silent().isZero());
  }

  /** Returns what the controllers have told the nodes about the votes in their directories. */
  List<DirectoryVotes> votes(Predicate<NodeStatus.Controller> which) {
    return responding().stream()
        .flatMap(node -> node.around().controllers().stream())
        .filter(which)
        .flatMap(controller -> controller.votes().stream())
        .toList();
  }

  /** Returns the voters of the global directory; none if no answering controller names them. */
  public List<DirectoryVotes.Voter> voters() {
    return Majorities.best(votes(controller -> controller.silent().isZero()), Optional.empty())
        .map(DirectoryVotes::voters)
        .orElse(List.of());
  }

  /** Returns all reported replicas of a partition. */
  public List<ReplicaReport> replicas(Region region, int partition) {
    return responding(region).stream().flatMap(node -> replica(node, partition).stream()).toList();
  }

  /**
   * Uses a binary search, because a diagnosis asks for each partition several times. The node's
   * replicas are sorted by partition.
   */
  private static Optional<ReplicaReport> replica(NodeStatus node, int partition) {
    int index =
        Collections.binarySearch(
            Lists.transform(node.replicas(), ReplicaStatus::partition), partition);
    return index < 0
        ? Optional.empty()
        : Optional.of(new ReplicaReport(node, node.replicas().get(index)));
  }

  /**
   * Returns the leader of a partition. During a leader change two nodes may report to lead; the one
   * with the higher term is returned.
   */
  public Optional<ReplicaReport> leader(Region region, int partition) {
    return replicas(region, partition).stream()
        .filter(replicaReport -> replicaReport.replica().leadership().leads())
        .max(
            Comparator.comparingLong(replicaReport -> replicaReport.replica().leadership().term()));
  }

  /** Returns the leaders of all partitions. */
  public List<ReplicaReport> leaders() {
    List<ReplicaReport> leaders = new ArrayList<>();
    for (RegionEntry region : directory.regions().values()) {
      region
          .layout()
          .partitions()
          .forEach(partition -> leader(region.region(), partition.id()).ifPresent(leaders::add));
    }
    return leaders;
  }
}
