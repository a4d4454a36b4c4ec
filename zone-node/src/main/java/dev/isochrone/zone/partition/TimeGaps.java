package dev.isochrone.zone.partition;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The times that a partition's log has skipped at its last elections. A peer's frontier is a time
 * that the log has closed. If it lies in a gap, the disks went back to the begin of that gap, also
 * if the partition has lost no change of its own: docs/adr/0058. Immutable; not stored.
 *
 * @param closed the last closed timestamp
 * @param term that of the entry that closed it
 * @param lineage of the same state
 */
record TimeGaps(HlcTimestamp closed, long term, Lineage lineage, List<Gap> gaps) {
  /** Links open within seconds of a start, so older gaps have been checked. */
  private static final int GAPS_MAX = 16;

  /**
   * Times that no entry has closed.
   *
   * @param complete at its begin, the partition had the versions of all regions up to this time
   */
  record Gap(Lineage.Skipped skipped, HlcTimestamp complete) {}

  /** Begins with a state that was opened or installed. */
  static TimeGaps of(PartitionMetadata state) {
    return new TimeGaps(state.time().closed(), state.applied().term(), state.lineage(), List.of());
  }

  /** The gaps after one more entry. The end of a loss explains all earlier ones. */
  TimeGaps after(PartitionMetadata before, PartitionMetadata state) {
    HlcTimestamp next = state.time().closed();
    if (before.identity().isEmpty() || state.lineage().offset() != lineage.offset()) {
      return of(state);
    } else if (!next.isAfter(closed) || state.applied().term() == term) {
      return new TimeGaps(next, term, state.lineage(), gaps);
    }
    Gap gap = new Gap(new Lineage.Skipped(closed, next), complete(before));
    List<Gap> newest = Stream.concat(Stream.of(gap), gaps.stream()).limit(GAPS_MAX).toList();
    return new TimeGaps(next, state.applied().term(), state.lineage(), newest);
  }

  Optional<Gap> find(HlcTimestamp time) {
    return gaps.stream().filter(gap -> gap.skipped().contains(time)).findAny();
  }

  private HlcTimestamp complete(PartitionMetadata state) {
    return state.tables().peers().keySet().stream()
        .filter(peer -> !state.tables().departures().isRemoved(peer))
        .map(peer -> OriginFrontier.of(state, peer).frontier())
        .reduce(closed, BinaryOperator.minBy(Comparator.naturalOrder()));
  }
}
