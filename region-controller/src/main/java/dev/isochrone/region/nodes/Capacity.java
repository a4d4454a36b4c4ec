package dev.isochrone.region.nodes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.nodes.LayoutCommand.MergePartition;
import dev.isochrone.region.nodes.LayoutCommand.SplitPartition;
import dev.isochrone.wire.cluster.NodeReport;
import dev.isochrone.wire.traffic.NodeUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the leading controller of a region has last learned about the machines of its nodes.
 *
 * @param usages of the nodes that answered
 * @param advice how many nodes each zone needs
 */
public record Capacity(Map<NodeId, NodeUsage> usages, List<NodeReport.Advice> advice) {
  public static final Capacity UNKNOWN = new Capacity(Map.of(), List.of());

  public Capacity {
    usages = Map.copyOf(usages);
    advice = List.copyOf(advice);
  }

  /**
   * Refuses a new split if a disk lacks the room for a second copy of half of the partition. A
   * request that is repeated or invalid passes, and so does a node that has not answered.
   */
  Optional<Refusal> checkDisks(RegionDirectoryState state, SplitPartition split) {
    return state
        .layout()
        .filter(
            layout -> layout.contains(split.partition()) && layout.nextSplit() == split.number())
        .filter(layout -> PartitionSplits.find(state, split).isEmpty())
        .flatMap(layout ->
            checkRoom(layout.partition(split.partition()).replicas(), size(split.partition()) / 2));
  }

  /** Refuses a new merge if a disk of the target lacks the room for a copy of the partition. */
  Optional<Refusal> checkDisks(RegionDirectoryState state, MergePartition merge) {
    int id = merge.partition();
    return state
        .layout()
        .filter(layout -> layout.contains(id) && layout.partition(id).isChild())
        .filter(layout -> PartitionMerges.find(state, merge).isEmpty())
        .flatMap(
            layout -> checkRoom(layout.mergeTarget(layout.partition(id)).replicas(), size(id)));
  }

  private long size(int partition) {
    return usages.values().stream()
        .mapToLong(usage -> usage.storedBytes().getOrDefault(partition, 0L))
        .max()
        .orElse(0);
  }

  private Optional<Refusal> checkRoom(List<NodeId> nodes, long bytes) {
    for (NodeId node : nodes) {
      NodeUsage usage = usages.get(node);
      if (usage != null && usage.roomBytes() <= bytes) {
        return Optional.of(
            Refusal.later(
                RefusalCode.DISK_FULL,
                "the copy needs %s MiB, but the disk of %s has room for %s MiB. Enlarge the disk, or add nodes"
                    .formatted((bytes >> 20) + 1, node, usage.roomBytes() >> 20),
                Duration.ofMinutes(1)));
      }
    }
    return Optional.empty();
  }
}
