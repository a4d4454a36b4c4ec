package dev.isochrone.region.load;

import dev.isochrone.wire.traffic.NodeUsage;
import java.util.List;
import java.util.Locale;

/**
 * What the nodes of a zone use together, and how many nodes that calls for. The controller keeps an
 * <b>advised</b> number of nodes for each zone, which can differ from the number that the zone has.
 * The methods say what the next advice should be.
 *
 * @param nodes how many the zone has, without drained ones
 * @param processor in whole nodes: 1.5 is what three half-busy nodes use
 * @param disk in whole nodes
 * @param queued the commands that wait for log entries
 */
record ZoneDemand(int nodes, double processor, double disk, long queued) {
  /** Above this use of processors or disks, the nodes are too few. */
  private static final double HIGH = 0.75;

  /** Enough nodes are added to get to this use. */
  private static final double TARGET = 0.6;

  /**
   * A node is spare if the others would stay below this use without it. This is below the target,
   * so that a node which was just added does not count as spare.
   */
  private static final double LOW = 0.5;

  /**
   * Above this number of queued writes per node, the nodes are too few. With such a queue, writes
   * wait for tens of milliseconds.
   */
  static final long QUEUED_HIGH = 2_000;

  /** No node counts as spare while more writes than this are queued per node. */
  private static final long QUEUED_LOW = 200;

  static ZoneDemand of(List<NodeUsage> usages, long nodeBytesMax) {
    return new ZoneDemand(
        usages.size(),
        usages.stream().mapToDouble(NodeUsage::processor).sum(),
        usages.stream().mapToDouble(usage -> usage.disk(nodeBytesMax)).sum(),
        usages.stream().mapToLong(NodeUsage::queued).sum());
  }

  /**
   * The number of nodes that the zone needs, given the number advised so far. It can rise by
   * several nodes at once, but falls by at most one.
   */
  int wanted(int advised) {
    double use = Math.max(processor, disk);
    if (use > HIGH * advised) {
      return (int) Math.ceil(use / TARGET);
    } else if (queued > QUEUED_HIGH * nodes) {
      return Math.max(advised, nodes + 1); // A queue does not say by how much it is overloaded.
    }
    boolean hasSpare = use < LOW * (advised - 1) && queued <= QUEUED_LOW * nodes;
    return hasSpare ? advised - 1 : advised;
  }

  /** The number of nodes that the disks alone call for, but never fewer than the advised one. */
  int wantedForDisks(int advised) {
    return disk > HIGH * advised ? (int) Math.ceil(disk / TARGET) : advised;
  }

  /** For people: the use of a node on average. */
  String describe() {

    return String.format(
        Locale.ROOT,
        "processor %.0f %%, disk %.0f %%, %d queued writes",
        100 * processor / nodes,
        100 * disk / nodes,
        queued / nodes);
  }
}
