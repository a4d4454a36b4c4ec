package dev.isochrone.chaos.operator.plan;

import java.util.List;

/**
 * The regions, nodes and partitions of a healthy cluster, from which the drill of the random
 * operator plans its next round of commands and faults. It is observed anew before each round,
 * because any operation of the last one may have been refused.
 *
 * @param regions the first one has three replicas of each partition, and never leaves; the others
 *     have one
 * @param isUpgradeDue whether the servers run an earlier build, and shall get this one
 */
public record Shape(List<Region> regions, boolean isUpgradeDue) {
  public Shape {
    regions = List.copyOf(regions);
  }

  /**
   * A region.
   *
   * @param controller the name of its only controller
   * @param nextPartition the number that the next split gives its child
   */
  public record Region(
      String name,
      String controller,
      List<Node> nodes,
      List<Partition> partitions,
      int nextPartition) {
    public Region {
      nodes = List.copyOf(nodes);
      partitions = List.copyOf(partitions);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * A node.
   *
   * @param id its name in the directory, which differs from the server's after the loss of a disk
   */
  public record Node(String server, String id, String zone) {}

  /**
   * A partition.
   *
   * @param isChild whether it comes from a split, so that it can merge
   * @param isLarge whether it has half of the slots or more
   */
  public record Partition(int id, boolean isChild, boolean isLarge) {}
}
