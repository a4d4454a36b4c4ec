package dev.isochrone.chaos.run;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds replicas that still apply a backlog. A restarted node answers long before it is done, but
 * can't lead until then: docs/adr/0109.
 */
final class Backlogs {
  /** Under load a follower is always a little behind, and nodes answer at different times. */
  private static final Duration BEHIND_MAX = Duration.ofSeconds(2);

  /** A replica that has applied the writes up to this time. */
  record Applied(NodeId node, Region region, int partition, long millis) {
    private boolean isFarBehind(Applied other) {
      return region.equals(other.region)
          && partition == other.partition
          && other.millis - millis > BEHIND_MAX.toMillis();
    }
  }

  private Backlogs() {}

  /** Says what to wait for; empty if all nodes answer and have caught up. */
  static Optional<String> awaited(Map<NodeId, Outcome<NodeStatus>> statuses) {
    List<NodeStatus> answers = ClusterObserver.answers(statuses);
    if (answers.size() < statuses.size()) {
      return Optional.of("a node does not answer");
    }
    List<Applied> replicas = new ArrayList<>();
    for (NodeStatus node : answers) {
      for (ReplicaStatus replica : node.replicas()) {
        replicas.add(
            new Applied(
                node.node(), node.region(), replica.partition(), replica.closed().millis()));
      }
    }
    return firstBehind(replicas).map(node -> node + " still applies its log");
  }

  static Optional<NodeId> firstBehind(List<Applied> replicas) {
    return replicas.stream()
        .filter(replica -> replicas.stream().anyMatch(replica::isFarBehind))
        .map(Applied::node)
        .findFirst();
  }
}
