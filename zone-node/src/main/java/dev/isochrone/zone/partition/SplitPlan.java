package dev.isochrone.zone.partition;

import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the directory says about the splits and merges of a partition: docs/adr/0038 and 0040.
 *
 * @param isChild whether it gets its identity from a parent, instead of INIT
 * @param give its own merge, or the region's last split if it is the parent. Earlier ones have
 *     ended
 */
public record SplitPlan(boolean isChild, Optional<SplitStep.Give> give) {
  public static final SplitPlan NONE = new SplitPlan(/* isChild= */ false, Optional.empty());

  /** The plan for a partition of this layout. */
  public static SplitPlan of(Origin origin, Layout layout, int partition) {
    PartitionEntry own = layout.partition(partition);
    return new SplitPlan(
        own.isChild(),
        taker(layout, own)
            .map(
                taker ->
                    new SplitStep.Give(
                        identity(origin, layout, partition),
                        identity(origin, layout, taker.id()))));
  }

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

  /** Whether the log has yet to give slots away. */
  public boolean isGiveDue(PartitionMetadata metadata) {
    return give.isPresent() && metadata.identity().map(give.get()::isDueFor).orElse(true);
  }

  /** Whether the partition has a step of a split or merge before it. */
  public boolean isUnderWay(PartitionMetadata metadata) {
    return isAdopting(metadata)
        || isGiveDue(metadata)
        || metadata.tables().split().gift().isPresent()
        || !metadata.tables().split().adopted().isEmpty();
  }

  /** The identity for INIT. A log that begins during its split has to give the slots away, too. */
  PartitionIdentity beforeSplit(PartitionIdentity planned) {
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
