package dev.isochrone.zone.boot;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;

/** Tells an operator what to do if the cluster refuses a node's data directory. */
final class DiskRefusal {
  private DiskRefusal() {}

  /** The answer of a controller or another node, with the next step. */
  static Refusal withAdvice(NodeId node, Refusal refusal) {
    return Refusal.of(
        refusal.code(),
        "node %s joins no partition: %s. If its disk was replaced, start it with the old one, not with a copy; if that is lost, see 'A lost disk' in docs/recovery/failures.md"
            .formatted(node, refusal.message()));
  }
}
