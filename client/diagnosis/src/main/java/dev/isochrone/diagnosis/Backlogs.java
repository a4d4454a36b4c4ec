package dev.isochrone.diagnosis;

import dev.isochrone.diagnosis.Problem.Kind;
import dev.isochrone.diagnosis.StatusResponses.ReplicaReport;
import dev.isochrone.model.NodeId;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds nodes that still apply a backlog. A restarted node answers long before it is done, but does
 * not stand for election until then, because a leader must apply its log before it serves. Pure.
 */
public final class Backlogs {
  /** Under load a follower is always a little behind, and nodes answer at different times. */
  private static final Duration BEHIND_MAX = Duration.ofSeconds(3);

  /** A smaller backlog is not reported, because applying it takes only a moment. */
  private static final int ENTRIES_BEHIND_MAX = 100;

  private Backlogs() {}

  /** Returns one problem for each such node. */
  public static List<Problem> of(StatusResponses responses) {
    SortedMap<NodeId, Long> longest = new TreeMap<>();
    for (ReplicaReport leader : responses.leaders()) {
      ReplicaStatus ahead = leader.replica();
      for (ReplicaReport follower : responses.replicas(leader.node().region(), ahead.partition())) {
        long millis = ahead.closed().millis() - follower.replica().closed().millis();
        long entries =
            ahead.progress().appliedIndex() - follower.replica().progress().appliedIndex();
        if (millis > BEHIND_MAX.toMillis()
            && entries > ENTRIES_BEHIND_MAX
            && isApplying(responses, follower, ahead)) {
          longest.merge(follower.node().node(), entries, Math::max);
        }
      }
    }
    return longest.entrySet().stream()
        .map(node -> problem(node.getKey(), node.getValue()))
        .toList();
  }

  /**
   * Whether a follower that is behind is simply catching up. A member that is cut off, is stuck or
   * fetches a state has a problem of another kind, and one that the directory does not list is
   * ignored.
   */
  private static boolean isApplying(
      StatusResponses responses, ReplicaReport follower, ReplicaStatus leader) {
    NodeId node = follower.node().node();
    return responses.directory().region(follower.node().region()).stream()
            .flatMap(region -> region.layout().partitions().stream())
            .anyMatch(entry -> entry.id() == leader.partition() && entry.replicas().contains(node))
        && leader.leadership().silent().stream().noneMatch(member -> member.node().equals(node))
        && leader.progress().standingStill().stream()
            .noneMatch(member -> member.node().equals(node))
        && follower.node().replicas().stream()
            .noneMatch(replica -> replica.storage().content().isReceiving());
  }

  private static Problem problem(NodeId node, long entries) {
    return new Problem(
        Kind.CATCHING_UP,
        node.name(),
        "node %s is %s log entries behind a leader, and can't take over from it yet"
            .formatted(node, entries),
        Optional.empty(),
        "wait before you stop another node. If the number does not fall, check this node's disk and processors");
  }
}
