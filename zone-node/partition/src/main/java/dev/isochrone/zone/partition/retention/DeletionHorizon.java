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
 * The time up to which a partition may forget deletions of multi-master rows and moved rows.
 *
 * <p>Several regions send these rows, also with versions of others. A first survey shows that all
 * regions have the deletions up to some time, so none puts an older version into its outbox any
 * more. A later one shows that what the outboxes had by then can't arrive here any more. Not
 * thread-safe.
 */
final class DeletionHorizon {
  private Set<Origin> regions = Set.of();
  private MergedPartitions merged = MergedPartitions.NONE;
  private HlcTimestamp horizon = HlcTimestamp.MIN;

  /** The first survey, and the horizon once its changes have passed. */
  private List<PartitionProgress> first = List.of();

  private HlcTimestamp next = HlcTimestamp.MIN;

  /**
   * The horizon. It begins anew if a region joins, which may have written rows already, and after a
   * merge, which adds rows of other senders.
   */
  HlcTimestamp current(PartitionMetadata metadata) {
    return PartitionProgress.of(metadata).regions().equals(regions) && !hasMerged(metadata)
        ? horizon
        : HlcTimestamp.MIN;
  }

  private boolean hasMerged(PartitionMetadata metadata) {
    return !metadata.parts().split().merged().equals(merged);
  }

  /** Takes the result of a {@link Survey}. Ignores it unless all know exactly the asked regions. */
  void onSurvey(PartitionMetadata metadata, List<PartitionProgress> others) {
    List<PartitionProgress> all = new ArrayList<>(others);
    all.add(PartitionProgress.of(metadata));
    Set<Origin> asked =
        all.stream().map(progress -> progress.partition().origin()).collect(Collectors.toSet());
    if (!all.stream().allMatch(progress -> progress.regions().equals(asked))) {
      horizon = HlcTimestamp.MIN;
      return;
    }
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
    next =
        all.stream().map(PartitionProgress::complete).min(Comparator.naturalOrder()).orElseThrow();
  }

  private static Map<OriginPartition, Long> offsets(List<PartitionProgress> survey) {
    return survey.stream()
        .collect(Collectors.toMap(PartitionProgress::partition, PartitionProgress::offset));
  }

  /** Whether the changes of the first survey were applied here, and can't be sent again. */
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
