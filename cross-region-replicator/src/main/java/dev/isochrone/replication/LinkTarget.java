package dev.isochrone.replication;

import dev.isochrone.model.ClusterId;

/**
 * Describes this region as the receiving end of links.
 *
 * @param self this region in its current incarnation
 * @param levels the versions of the link protocol that this server supports
 * @param creditsMax a sender needs one <b>credit</b> for each batch. This is the maximum number of
 *     batches of one stream that are proposed and not yet applied; 1 to 1024
 */
public record LinkTarget(ClusterId cluster, Peer self, FeatureLevels levels, int creditsMax) {
  /**
   * Default for {@code creditsMax}. With the sender's pauses between batches, so many credits last
   * for over three seconds without an acknowledgement. That is enough for the hand-over of a split
   * or merge at the receiver.
   */
  public static final int CREDITS = 64;

  public LinkTarget {
    if (creditsMax < 1 || creditsMax > 1024) {
      throw new IllegalArgumentException("creditsMax must be 1 to 1024, not " + creditsMax);
    }
  }
}
