package dev.isochrone.zone.idle;

import dev.isochrone.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * A node's place in the tree of its region, over which idle notices travel. In such a notice, a
 * leader tells other nodes that its partitions have had no writes, so that their reads can state a
 * lower staleness.
 *
 * <p>The nodes that are not suspected to have failed fill the tree level by level, in the order of
 * their names. A child always has a later name than its parent, so there is no cycle even if nodes
 * have different suspicions.
 *
 * @param height the number of levels below the node
 * @param otherRoots the roots of the other regions' trees
 */
public record NoticeTree(
    boolean isRoot, List<NodeId> children, int height, List<NodeId> otherRoots) {
  private static final int CHILDREN_MAX = 3;

  /**
   * Finds the node's place.
   *
   * @param regions the nodes of each region, ascending
   */
  public static NoticeTree of(
      NodeId self, Collection<? extends Collection<NodeId>> regions, Collection<NodeId> suspected) {
    List<NodeId> own = List.of(self);
    List<NodeId> otherRoots = new ArrayList<>();
    for (Collection<NodeId> region : regions) {
      Stream<NodeId> living =
          region.stream().filter(node -> node.equals(self) || !suspected.contains(node));
      if (region.contains(self)) {
        own = living.toList();
      } else {
        living.findFirst().ifPresent(otherRoots::add);
      }
    }
    int index = own.indexOf(self);
    int height = 0;
    for (int below = firstChild(index); below < own.size(); below = firstChild(below)) {
      height++;
    }
    List<NodeId> children = own.stream().skip(firstChild(index)).limit(CHILDREN_MAX).toList();
    return new NoticeTree(index == 0, children, height, List.copyOf(otherRoots));
  }

  private static int firstChild(int index) {
    return CHILDREN_MAX * index + 1;
  }
}
