package dev.isochrone.zone.partition.retention;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a partition has received and may still send, at one log position. A tombstone may only be
 * removed once no region needs it any more. So a leader that wants to remove some asks the other
 * regions how far they have come ({@link Survey}), and this is one partition's answer.
 *
 * @param regions all regions that the partition's log knows, with its own and without removed ones
 * @param complete the partition has all versions of these regions up to this time, or newer
 *     versions of the same rows
 * @param offset what links add to the sequences of its outbox. It is 0 until the partition has lost
 *     changes, for example on older disks, and grows when changes are then sent again under new
 *     numbers
 * @param written the last sequence of its outbox
 * @param trimmed the outbox no longer has the changes up to this sequence
 */
public record PartitionProgress(
    OriginPartition partition,
    Set<Origin> regions,
    HlcTimestamp complete,
    long offset,
    long written,
    long trimmed) {
  public PartitionProgress {
    regions = Set.copyOf(regions);
  }

  /** The progress of a partition whose log has begun. */
  public static PartitionProgress of(PartitionMetadata metadata) {
    OriginPartition self = metadata.identity().orElseThrow().self();
    Set<Origin> regions = new TreeSet<>(metadata.parts().peers().keySet());
    regions.removeIf(metadata.parts().departures()::isRemoved);
    HlcTimestamp complete = metadata.time().last();
    for (Origin peer : regions) {
      complete = complete.min(OriginFrontier.of(metadata, peer).frontier());
    }
    regions.add(self.origin());
    return new PartitionProgress(
        self,
        regions,
        complete,
        metadata.lineage().offset(),
        metadata.outbox().last(),
        metadata.outbox().trimmed());
  }
}
