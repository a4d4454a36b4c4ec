package dev.isochrone.zone.scan;

import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.SlotRange;
import java.util.Optional;

/**
 * The contiguous part of a scan that lies in one partition. A scan visits the partitions of its
 * region in slot order, so its rows are ordered by stored key, independent of the layout.
 *
 * @param keys the keys of the scan within this segment
 * @param next the first slot of the next segment; empty if this is the last one
 */
public record ScanSegment(int partition, StoredKeyRange keys, Optional<Slot> next) {

  /**
   * The segment in which a scan starts or continues.
   *
   * @param resume a token of this scan with a slot
   */
  public static ScanSegment first(
      Layout layout, RangeLocation rangeLocation, Optional<ResumeToken> resume) {
    StoredKeyRange remaining =
        resume.map(token -> token.remaining(rangeLocation.keys())).orElse(rangeLocation.keys());
    if (rangeLocation.partitionKey().isPresent()) {
      return new ScanSegment(
          layout.owner(rangeLocation.partitionKey().get().slot()).id(),
          remaining,
          Optional.empty());
    }
    return at(
        layout, remaining, resume.map(token -> token.slot().orElseThrow()).orElse(Slot.FIRST));
  }

  /** The segment that begins at this slot, for a scan over all slots. */
  public static ScanSegment at(Layout layout, StoredKeyRange keys, Slot first) {
    PartitionEntry owner = layout.owner(first);
    // Extend the segment over the owner's slot ranges for as long as they follow each other without
    // a gap.
    int last = first.number();
    for (SlotRange range : owner.slots()) {
      if (range.first() <= last + 1) {
        last = Math.max(last, range.last());
      }
    }
    return new ScanSegment(
        owner.id(),
        keys.intersect(StoredKeyRange.ofSlots(keys.tableId(), first, new Slot(last))),
        last == Slot.LAST.number() ? Optional.empty() : Optional.of(new Slot(last + 1)));
  }
}
