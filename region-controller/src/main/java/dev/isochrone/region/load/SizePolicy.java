package dev.isochrone.region.load;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.region.load.BalancePolicy.Merge;
import dev.isochrone.region.load.BalancePolicy.Proposal;
import dev.isochrone.region.load.BalancePolicy.Split;
import dev.isochrone.region.nodes.LogSpreading;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.wire.traffic.NodeUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the splits and merges by which partitions follow the size of the data and the number of
 * nodes. It splits a partition that is too large, or that can't move as a whole to a much emptier
 * node. It merges a <b>child</b>, a partition that a split has created, back if it is small and
 * quiet. Each further log slows writes, so it keeps partitions as few as it can. Pure.
 *
 * <p>Each proposal names how long it must have been worthwhile before the controller takes it.
 * These times derive from the setting {@code BalanceConfig.after}.
 *
 * @param usages of all nodes of the region that are not leaving
 */
record SizePolicy(
    BalanceConfig config, RegionEntry region, RegionLoad load, Map<NodeId, NodeUsage> usages) {
  /**
   * A difference between nodes below {@code partitionBytesMax} divided by this is not worth a
   * split, and the further log.
   */
  private static final int GAP_DIVISOR = 16;

  /**
   * A partition is <b>dense</b> if it has more than this multiple of the others' bytes per slot.
   * Its rows are then in a few slots, and a split would not divide them.
   */
  private static final int DENSITY_FACTOR = 4;

  /** Above this use of its processors, a node needs relief. */
  private static final double BUSY = 0.6;

  /**
   * Sizes don't waver as load does, so a split by size waits only {@code BalanceConfig.after}
   * divided by this.
   */
  private static final int SIZE_TIME_DIVISOR = 10;

  /**
   * A merge can undo an operator's split, so it waits this multiple of {@code BalanceConfig.after}.
   */
  static final int MERGE_TIME_FACTOR = 6;

  /** The worthwhile steps, the most urgent first. Adds a note for each that would not help. */
  List<Proposal> proposals(List<String> notes) {
    List<Proposal> proposals = new ArrayList<>();
    for (PartitionEntry partition : bySizeDescending()) {
      if (size(partition) > config.partitionBytesMax()) {
        String why = "partition %s has %s MiB".formatted(partition.id(), size(partition) >> 20);
        if (isDense(partition)) {
          notes.add(
              why
                  + ". A few partition keys or a table in key order cause that, so it is not split");
        } else {
          proposals.add(split(partition, config.after().dividedBy(SIZE_TIME_DIVISOR), why));
        }
      }
    }
    spread().ifPresent(proposals::add);
    region.layout().partitions().stream()
        .sorted(Comparator.comparingLong(this::size))
        .forEach(child -> merge(child).ifPresent(proposals::add));
    return proposals;
  }

  /** Whether every replica has reported its size. */
  boolean knowsAllSizes() {
    return region.layout().partitions().stream()
        .allMatch(partition ->
            partition.replicas().stream()
                .map(usages::get)
                .allMatch(
                    usage -> usage != null && usage.storedBytes().containsKey(partition.id())));
  }

  /** Whether the node's processors or logs are the limit. */
  boolean isStrained(NodeId node) {
    NodeUsage usage = usages.get(node);
    return usage != null && (usage.processor() > BUSY || usage.queued() > ZoneDemand.QUEUED_HIGH);
  }

  /**
   * Proposes a split so that an emptier node can get a part of the partition. The <b>obstacle</b>
   * is a partition that is too large to move as a whole from the fuller of two uneven nodes to the
   * emptier one. {@code gapSlots} is how many more slots the fuller node has.
   *
   * <p>The split is proposed if that gap, in bytes, is worth a further log. With a smaller gap, it
   * is proposed only if the fuller node is strained and the partition is busy, and that must have
   * lasted longer. A dense partition is never split.
   */
  private Optional<Proposal> spread() {
    Set<NodeId> unavailable = new HashSet<>(region.nodes().keySet());
    unavailable.removeAll(usages.keySet());
    return LogSpreading.findObstacle(region, unavailable)
        .filter(obstacle -> !isDense(obstacle.partition()))
        .flatMap(obstacle -> {
          PartitionEntry partition = obstacle.partition();
          String why =
              "partition %s is too large to share %s's rows with an emptier node"
                  .formatted(partition.id(), obstacle.fuller());
          if (bytesPerSlot(List.of(partition)) * obstacle.gapSlots() > gapBytesMin()) {
            return Optional.of(split(partition, config.after().dividedBy(SIZE_TIME_DIVISOR), why));
          }
          return isStrained(obstacle.fuller())
                  && requests(partition) >= config.requestsPerSecondMin() / 2.0
              ? Optional.of(split(partition, config.after(), why))
              : Optional.empty();
        });
  }

  /**
   * Proposes to merge a child into its target, its nearest ancestor that still exists. All of this
   * must hold:
   *
   * <ul>
   *   <li>Together they have less than half the size at which a partition is split.
   *   <li>They are on the same nodes. Or else even the fullest node, with the child added, has less
   *       than half of {@code gapBytesMin}, so that the merge can't make the nodes uneven enough
   *       for a new split.
   *   <li>Together they get less than a quarter of {@code requestsPerSecondMin}.
   *   <li>Less than half of the partition ids are used. No id is used twice, so merges and the
   *       splits after them would otherwise use up the ids.
   * </ul>
   */
  private Optional<Proposal> merge(PartitionEntry child) {
    Layout layout = region.layout();
    PartitionEntry target = layout.mergeTarget(child);
    boolean isDue =
        child.isChild()
            && size(child) + size(target) < config.partitionBytesMax() / 2
            && (child.replicas().equals(target.replicas())
                || fullestNode() + size(child) < gapBytesMin() / 2)
            && requests(child) + requests(target) < config.requestsPerSecondMin() / 4.0
            && layout.entries().size() < RegionTopology.PARTITIONS_MAX / 2; // No id is used twice.
    return isDue
        ? Optional.of(
            new Proposal(
                new Merge(child.id()),
                config.after().multipliedBy(MERGE_TIME_FACTOR),
                "partitions %s and %s are small and quiet".formatted(target.id(), child.id())))
        : Optional.empty();
  }

  private long gapBytesMin() {
    return config.partitionBytesMax() / GAP_DIVISOR;
  }

  private long fullestNode() {
    return usages.values().stream()
        .mapToLong(usage -> usage.storedBytes().values().stream().mapToLong(Long::longValue).sum())
        .max()
        .orElse(0);
  }

  private Proposal split(PartitionEntry partition, Duration after, String why) {
    return new Proposal(new Split(partition.id(), region.layout().nextSplit()), after, why);
  }

  /**
   * Whether a split would not divide the partition's rows: it has only one slot, or far more bytes
   * per slot than the other partitions.
   */
  private boolean isDense(PartitionEntry partition) {
    List<PartitionEntry> others =
        region.layout().partitions().stream()
            .filter(other -> other.id() != partition.id())
            .toList();
    return SlotChanges.count(partition.slots()) == 1
        || (!others.isEmpty()
            && bytesPerSlot(List.of(partition)) > DENSITY_FACTOR * bytesPerSlot(others));
  }

  private double bytesPerSlot(List<PartitionEntry> partitions) {
    return (double) partitions.stream().mapToLong(this::size).sum()
        / partitions.stream().mapToInt(partition -> SlotChanges.count(partition.slots())).sum();
  }

  private List<PartitionEntry> bySizeDescending() {
    return region.layout().partitions().stream()
        .sorted(Comparator.comparingLong(this::size).reversed())
        .toList();
  }

  /**
   * The size of a partition's smallest replica, because the others may not have flushed the end of
   * a split yet.
   */
  private long size(PartitionEntry partition) {
    return partition.replicas().stream()
        .map(usages::get)
        .filter(Objects::nonNull)
        .mapToLong(usage -> usage.storedBytes().getOrDefault(partition.id(), 0L))
        .min()
        .orElse(0);
  }

  private double requests(PartitionEntry partition) {
    return RegionLoad.sum(load.ofPartition(partition.id()));
  }
}
