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
 * nodes. Each log costs puts, so it keeps partitions as few as it can. Pure.
 *
 * @param usages of all nodes of the region that are not leaving
 */
record SizePolicy(
    BalanceConfig config, RegionEntry region, RegionLoad load, Map<NodeId, NodeUsage> usages) {
  /** Nodes that differ by less than this part of the largest size are not worth another log. */
  private static final int GAP_DIVISOR = 16;

  /**
   * A partition with this multiple of the others' bytes per slot has rows that no split divides.
   */
  private static final int DENSITY_FACTOR = 4;

  /** Above this use of its processors, a node needs relief. */
  private static final double BUSY = 0.6;

  /** Sizes don't waver as load does, so their steps take this part of the time. */
  private static final int SIZE_TIME_DIVISOR = 10;

  /** A merge can undo an operator's split, so it takes this multiple of the time. */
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

  /** Splits a partition so that an emptier node can get a part of it. */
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

  /** A merge of partitions on different nodes must leave no gap that a split would close again. */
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

  /** The least of its replicas, because the others may not have flushed the end of a split yet. */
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
