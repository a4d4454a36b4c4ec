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
 * What the directory says about the splits of a partition: docs/adr/0038.
 *
 * @param isChild whether it gets its identity from a parent, instead of INIT
 * @param give the region's last split, if this partition is its parent. Earlier ones have ended
 */
public record SplitPlan(boolean isChild, Optional<SplitStep.Give> give) {
  public static final SplitPlan NONE = new SplitPlan(/* isChild= */ false, Optional.empty());

  /** The plan for a partition of this layout. */
  public static SplitPlan of(Origin origin, Layout layout, int partition) {
    PartitionEntry last = layout.partitions().get(layout.partitions().size() - 1);
    return new SplitPlan(
        layout.partitions().get(partition).isChild(),
        last.isChild() && last.parent() == partition
            ? Optional.of(
                new SplitStep.Give(
                    identity(origin, layout, partition), identity(origin, layout, last.id())))
            : Optional.empty());
  }

  /** The identity of a partition according to a layout. */
  public static PartitionIdentity identity(Origin origin, Layout layout, int partition) {
    return new PartitionIdentity(
        new OriginPartition(origin, partition),
        layout.version(),
        layout.partitions().get(partition).slots());
  }

  /** Whether the partition is a child that has not copied all its rows yet. */
  public boolean isAdopting(PartitionMetadata metadata) {
    return isChild && metadata.identity().isEmpty();
  }

  /** Whether the log has yet to give slots away. */
  public boolean isGiveDue(PartitionMetadata metadata) {
    return give.isPresent()
        && metadata.identity().map(PartitionIdentity::layoutVersion).orElse(0L)
            < give.get().kept().layoutVersion();
  }

  /** Whether the partition has a step of a split before it. */
  public boolean isUnderWay(PartitionMetadata metadata) {
    return isAdopting(metadata)
        || isGiveDue(metadata)
        || metadata.tables().split().gift().isPresent();
  }

  /** The identity for INIT. A log that begins during its split has to give the slots away, too. */
  PartitionIdentity beforeSplit(PartitionIdentity planned) {
    if (give.isEmpty()) {
      return planned;
    }
    List<SlotRange> slots =
        Stream.concat(planned.slots().stream(), give.get().child().slots().stream())
            .sorted(Comparator.comparingInt(SlotRange::first))
            .toList();
    return new PartitionIdentity(planned.self(), planned.layoutVersion() - 1, slots);
  }
}
