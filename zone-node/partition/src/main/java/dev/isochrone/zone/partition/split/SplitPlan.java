package dev.isochrone.zone.partition.split;

import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SplitProgress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the directory says about the splits and merges of a partition. The directory assigns the
 * slots first; the leaders compare this plan with their logs, and propose the missing steps.
 *
 * <p>In a split, a <b>parent</b> gives slots to a new <b>child</b>, which gets the next free
 * partition id. In a merge, a child gives all its slots back to an ancestor. The partition that
 * gets the slots is the <b>taker</b>. A partition's <b>identity</b> is what its log records about
 * it: its id, its slots, and the version of the layout that they come from.
 *
 * @param isChild whether the partition gets its identity from a parent, instead of the command INIT
 *     that begins the log of any other partition
 * @param give the step by which the partition gives slots away: for its own merge, or for the
 *     region's last split if it is the parent. Earlier splits have ended
 * @param ended the splits and merges that its log must contain
 */
public record SplitPlan(boolean isChild, Optional<SplitStep.Give> give, Ended ended) {
  public static final SplitPlan NONE =
      new SplitPlan(/* isChild= */ false, Optional.empty(), new Ended(0, List.of()));

  /**
   * The splits and merges of a partition that have ended. A log without them is on older disks.
   *
   * @param partitions how many partition ids the region had after the last ended split in which
   *     this partition was the parent or the child; 0 without such a split
   * @param merged the partitions that have merged into it
   */
  public record Ended(int partitions, List<Integer> merged) {
    public Ended {
      merged = List.copyOf(merged);
    }

    static Ended of(RegionEntry region, int partition) {
      Layout layout = region.layout();
      int partitions = 0;
      List<Integer> merged = new ArrayList<>();
      for (PartitionEntry child : layout.entries()) {
        boolean isOwn = child.id() == partition || child.parent() == partition;
        if (child.isChild() && isOwn && !isSplitting(region, child)) {
          partitions = child.id() + 1;
        }
        if (child.isMerged() && layout.mergeTarget(child).id() == partition) {
          merged.add(child.id());
        }
      }
      return new Ended(partitions, merged);
    }

    /**
     * Whether the split that creates this child is still under way. For that time, the directory
     * notes a move of the parent's log, which the parent's leader ends after the split's last step.
     *
     * <p>Such a move can also have another purpose. So it counts only if this is the child of the
     * region's last split, no partition is merging, and no rows are being copied for a merge or for
     * another child.
     */
    private static boolean isSplitting(RegionEntry region, PartitionEntry child) {
      Layout layout = region.layout();
      return lastChild(layout).equals(Optional.of(child))
          && layout.merging().isEmpty()
          && SlotChanges.findCopy(region.moves())
              .map(copy -> copy.taker() == child.id() && !copy.isMerge())
              .orElse(true)
          && region.moves().containsKey(layout.partition(child.parent()).log());
    }

    /**
     * Whether a log with this metadata lacks one of these splits or merges. At each split or merge,
     * the log records how many partition ids the region has then. That number never falls, so a
     * lower one than {@code partitions} shows a missing split.
     */
    public boolean isMissingIn(PartitionMetadata metadata) {
      SplitProgress progress = metadata.parts().split();
      return progress.partitions() < partitions || !progress.merged().ids().containsAll(merged);
    }
  }

  /** The plan for a partition of this region. */
  public static SplitPlan of(RegionEntry region, int partition) {
    Origin origin = region.origin();
    Layout layout = region.layout();
    PartitionEntry own = layout.partition(partition);
    return new SplitPlan(
        own.isChild(),
        taker(layout, own)
            .map(taker ->
                new SplitStep.Give(
                    identity(origin, layout, partition), identity(origin, layout, taker.id()))),
        Ended.of(region, partition));
  }

  /** The partition that gives slots to this one, or gave them in the region's last split. */
  public static Optional<Integer> giverTo(Layout layout, int partition) {
    return Stream.concat(layout.merging().stream(), layout.partitions().stream())
        .filter(giver -> taker(layout, giver).filter(taker -> taker.id() == partition).isPresent())
        .map(PartitionEntry::id)
        .findFirst();
  }

  /**
   * The partition that gets slots from this giver. If the giver is merging, that is its nearest
   * ancestor that has not merged. If the giver is the parent in the region's last split, it is the
   * child, also after that split has ended. Empty otherwise.
   */
  private static Optional<PartitionEntry> taker(Layout layout, PartitionEntry giver) {
    return giver.isMerging()
        ? Optional.of(layout.mergeTarget(giver))
        : lastChild(layout).filter(child -> child.parent() == giver.id() && !giver.isMerged());
  }

  /** The child of the region's last split, unless it merges or has merged. */
  public static Optional<PartitionEntry> lastChild(Layout layout) {
    return Optional.of(layout.partition(layout.entries().size() - 1))
        .filter(last -> last.isChild() && !last.slots().isEmpty());
  }

  /** The identity of a partition according to a layout. */
  public static PartitionIdentity identity(Origin origin, Layout layout, int partition) {
    return new PartitionIdentity(
        new OriginPartition(origin, partition),
        layout.version(),
        layout.partition(partition).slots());
  }

  /** Whether the partition is a child that has not copied all its rows yet. */
  public boolean isAdopting(PartitionMetadata metadata) {
    return isChild && metadata.identity().isEmpty();
  }

  public boolean givesTo(int partition) {
    return give.filter(step -> step.taker().self().partition() == partition).isPresent();
  }

  /**
   * Whether the log has yet to give slots away. It has if the plan has such a step, and the log's
   * identity is from an older layout and still has some of those slots, or the log has no identity
   * yet.
   */
  public boolean isGiveDue(PartitionMetadata metadata) {
    return give.isPresent() && metadata.identity().map(give.get()::isDueFor).orElse(true);
  }

  /**
   * Whether the partition has yet to take a step of a split or merge. That is so for a child
   * without an identity, and for a giver that has not given its slots away, or still stores their
   * rows ({@code transfer}). It is also so for a taker that has begun to copy rows and does not
   * serve them yet ({@code adopted}).
   */
  public boolean isUnderWay(PartitionMetadata metadata) {
    return isAdopting(metadata)
        || isGiveDue(metadata)
        || metadata.parts().split().transfer().isPresent()
        || !metadata.parts().split().adopted().isEmpty();
  }

  /**
   * The identity for the command INIT, which begins a log. If a split of the partition is planned,
   * this is the identity from before the split, so that the log gives the slots away like any
   * other.
   */
  public PartitionIdentity beforeSplit(PartitionIdentity planned) {
    if (give.isEmpty()) {
      return planned;
    }
    List<SlotRange> slots =
        Stream.concat(planned.slots().stream(), give.get().taker().slots().stream())
            .sorted(Comparator.comparingInt(SlotRange::first))
            .toList();
    return new PartitionIdentity(planned.self(), planned.layoutVersion() - 1, slots);
  }
}
