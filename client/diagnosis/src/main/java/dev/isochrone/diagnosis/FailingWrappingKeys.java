package dev.isochrone.diagnosis;

import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds nodes that can't unwrap (decrypt) the encryption keys of their region or of subjects,
 * because the wrapping key outside the cluster fails. Such a node works until it restarts. Pure.
 */
final class FailingWrappingKeys {
  private FailingWrappingKeys() {}

  /** Returns the problems of a region. */
  static List<Problem> of(StatusResponses responses, RegionEntry region) {
    List<Problem> problems = new ArrayList<>();
    for (NodeStatus node : responses.responding(region.region())) {
      NodeStatus.FailingKeys keys = node.around().failingKeys();
      if (keys.ofRegion()) {
        problems.add(
            problem(
                node,
                "the keys of its region, so it could not start again",
                "keep the node running; 'isochrone encryption status' names the cause, and 'isochrone encryption rewrap' replaces a lost wrapping key"));
      }
      if (keys.ofSubjects() > 0) {
        problems.add(
            problem(
                node,
                "the keys of "
                    + keys.ofSubjects()
                    + " of the subjects, whose rows it could not read after a restart",
                "keep the node running; 'isochrone subject list' names the cause"));
      }
    }
    return problems;
  }

  private static Problem problem(NodeStatus node, String keys, String next) {
    String name = node.node().name();
    return new Problem(
        Problem.Kind.WRAPPING_KEY_FAILS,
        name,
        name + " can't unwrap " + keys,
        Optional.empty(),
        next);
  }
}
