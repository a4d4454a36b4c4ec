package dev.isochrone.zone.gossip;

import dev.isochrone.model.NodeId;

/**
 * A claim that a node is alive or suspected, as gossip spreads it.
 *
 * @param incarnation orders the rumours about one node. Only the node itself raises it, to refute a
 *     suspicion
 */
public record Rumour(NodeId node, long incarnation, boolean isSuspected) {
  /** A later incarnation wins; within one, a suspicion does. */
  boolean replaces(Rumour other) {
    return incarnation > other.incarnation
        || (incarnation == other.incarnation && isSuspected && !other.isSuspected);
  }
}
