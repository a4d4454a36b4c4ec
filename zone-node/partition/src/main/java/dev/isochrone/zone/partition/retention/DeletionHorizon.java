package dev.isochrone.zone.partition.retention;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.MergedPartitions;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Computes the <b>horizon</b>: the time up to which a partition may remove the tombstones of
 * multi-master rows and of rows that have moved. Not thread-safe.
 *
 * <p>Several regions send such rows, also with versions that other regions wrote. A tombstone must
 * stay as long as an older version of its row can arrive from any of them. The horizon therefore
 * advances with two {@link Survey} results:
 *
 * <ol>
 *   <li>A first survey shows that all regions have all deletions up to some time T. From then on,
 *       no region puts a version that these deletions have replaced into its outbox.
 *   <li>A later survey shows that the changes which the outboxes had at the first survey can't
 *       arrive here any more. T becomes the horizon, and this survey is the first one of the next
 *       round.
 * </ol>
 */
final class DeletionHorizon {
  private Set<Origin> regions = Set.of();
  private MergedPartitions merged = MergedPartitions.NONE;
  private HlcTimestamp horizon = HlcTimestamp.MIN;

  /** What the other regions answered in the first survey of the present round. */
  private List<PartitionProgress> first = List.of();

  /** The time that becomes the horizon once the changes of {@code first} can't arrive any more. */
  private HlcTimestamp next = HlcTimestamp.MIN;

  /**
   * Returns the horizon. It falls back to {@code HlcTimestamp.MIN} if a region joins, because that
   * region may have written rows already. It also falls back after a merge, which adds rows of
   * other senders.
   */
  HlcTimestamp current(PartitionMetadata metadata) {
    return PartitionProgress.of(metadata).regions().equals(regions) && !hasMerged(metadata)
        ? horizon
        : HlcTimestamp.MIN;
  }

  private boolean hasMerged(PartitionMetadata metadata) {
    return !metadata.parts().split().merged().equals(merged);
  }

  /**
   * Takes the result of a {@link Survey}. The result counts only if every partition knows exactly
   * the regions that have answered; otherwise the horizon falls back to {@code HlcTimestamp.MIN}. A
   * region that only some partitions know, for example while it joins, could send older versions
   * that this survey does not cover.
   *
   * <p>A survey that ends a round also begins the next one. If the changes of the first survey can
   * still arrive, nothing changes, and a later survey tries again.
   */
  void onSurvey(PartitionMetadata metadata, List<PartitionProgress> others) {
    List<PartitionProgress> all = new ArrayList<>(others);
    all.add(PartitionProgress.of(metadata));
    Set<Origin> asked =
        all.stream().map(progress -> progress.partition().origin()).collect(Collectors.toSet());
    if (!all.stream().allMatch(progress -> progress.regions().equals(asked))) {
      horizon = HlcTimestamp.MIN;
      return;
    }
    // The two surveys can't be compared if the regions or this partition's slots have changed, or
    // if a sender has renumbered its outbox. This survey then only begins a new round.
    if (!asked.equals(regions) || hasMerged(metadata) || !offsets(others).equals(offsets(first))) {
      horizon = HlcTimestamp.MIN;
    } else if (hasPassed(metadata, others)) {
      horizon = next;
    } else {
      return;
    }
    regions = asked;
    merged = metadata.parts().split().merged();
    first = List.copyOf(others);
    // A partition has the versions of all regions, and so their deletions, up to its time
    // `complete`. The least of these times is the T of the new round.
    next =
        all.stream().map(PartitionProgress::complete).min(Comparator.naturalOrder()).orElseThrow();
  }

  private static Map<OriginPartition, Long> offsets(List<PartitionProgress> survey) {
    return survey.stream()
        .collect(Collectors.toMap(PartitionProgress::partition, PartitionProgress::offset));
  }

  /**
   * Whether all changes that the other regions' outboxes had at the first survey are applied here,
   * and are trimmed from these outboxes, so that they can't be sent again. Both surveys list the
   * partitions in the same order.
   *
   * <p>{@code written} is the last sequence of an outbox, and {@code trimmed} the last one that it
   * has removed, so these two compare directly. A cursor counts in the numbers of the link instead,
   * which are the sequences plus the sender's {@code offset}. That offset is 0 until the sender
   * loses changes and renumbers its outbox.
   */
  private boolean hasPassed(PartitionMetadata metadata, List<PartitionProgress> later) {
    for (int i = 0; i < first.size(); i++) {
      PartitionProgress then = first.get(i);
      Cursor cursor = metadata.parts().cursors().getOrDefault(then.partition(), Cursor.NONE);
      if (cursor.sequence() < then.offset() + then.written()
          || later.get(i).trimmed() < then.written()) {
        return false;
      }
    }
    return true;
  }
}
