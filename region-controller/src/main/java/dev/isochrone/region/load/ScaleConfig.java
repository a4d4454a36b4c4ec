package dev.isochrone.region.load;

import java.time.Duration;

/**
 * How the controllers of a region advise on the number of nodes that each of its zones needs.
 *
 * @param nodesMin the least number that is advised for a zone
 * @param nodesMax the advice does not grow beyond this
 * @param outAfter the advice rises once a zone has had too few nodes for this long
 * @param inAfter the advice falls once a zone has had a spare node for this long
 * @param nodeBytesMax a larger disk counts as this large
 */
public record ScaleConfig(
    int nodesMin, int nodesMax, Duration outAfter, Duration inAfter, long nodeBytesMax) {
  public static final ScaleConfig DEFAULT =
      new ScaleConfig(1, 20, Duration.ofMinutes(5), Duration.ofMinutes(30));

  /** Creates a configuration in which nodes may fill their disks. */
  public ScaleConfig(int nodesMin, int nodesMax, Duration outAfter, Duration inAfter) {
    this(nodesMin, nodesMax, outAfter, inAfter, Long.MAX_VALUE);
  }

  public ScaleConfig {
    if (nodesMin < 1 || nodesMax < nodesMin) {
      throw new IllegalArgumentException(
          "scale.min-nodes must be at least 1, and at most scale.max-nodes");
    } else if (!isInRange(outAfter) || !isInRange(inAfter)) {
      throw new IllegalArgumentException("scale.out-after and scale.in-after must be 1s to a year");
    } else if (nodeBytesMax < 1 << 20) {
      throw new IllegalArgumentException("scale.node-size must be at least 1MiB");
    }
  }

  private static boolean isInRange(Duration after) {
    return after.toSeconds() >= 1 && after.toDays() <= 365;
  }
}
