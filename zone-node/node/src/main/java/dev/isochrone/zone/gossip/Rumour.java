package dev.isochrone.zone.gossip;

import dev.isochrone.model.NodeId;

/**
 * What is said of a node.
 *
 * @param incarnation only the node itself raises it, to refute a suspicion
 */
public record Rumour(NodeId node, long incarnation, boolean isSuspected) {
  /** A later incarnation wins; within one, a suspicion does. */
  boolean replaces(Rumour other) {
    return incarnation > other.incarnation
        || (incarnation == other.incarnation && isSuspected && !other.isSuspected);
  }
}
