package dev.isochrone.zone.partition.loss;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TickResult;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.Lineage.Gap;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The times that a partition's log has skipped at its last elections. A peer's frontier is a time
 * that the log has closed. If the frontier lies in a gap, the disks went back to the beginning of
 * that gap. This also reveals a loss of changes that the partition had only received. Immutable.
 * Only the gaps at starts of the log are stored, in the lineage.
 *
 * @param closed the last closed timestamp
 * @param term that of the entry that closed it
 * @param lineage of the same state
 * @param start when this replica was opened; empty once the log has closed a later time, unless the
 *     start lies in a gap that the lineage lacks
 */
public record TimeGaps(
    HlcTimestamp closed, long term, Lineage lineage, List<Gap> gaps, Optional<HlcTimestamp> start) {
  private static final int GAPS_MAX = 16;

  /** Begins with a state that was opened or installed. */
  public static TimeGaps of(PartitionMetadata state, Optional<HlcTimestamp> start) {
    return new TimeGaps(
        state.time().closed(), state.applied().term(), state.lineage(), List.of(), start);
  }

  /** The time of a start. A clock issues nothing until it was compared with others, later. */
  public static HlcTimestamp now(HybridClock clock) {
    return clock.tick() instanceof TickResult.Issued issued ? issued.reading().at() : clock.now();
  }

  /** The gaps after one more entry. The end of a loss explains all earlier ones. */
  public TimeGaps after(PartitionMetadata before, PartitionMetadata state) {
    HlcTimestamp next = state.time().closed();
    if (before.identity().isEmpty() || state.lineage().offset() != lineage.offset()) {
      // A child goes back to the time of its transfer when it gets its identity.
      return of(state, start.filter(time -> state.identity().isEmpty() || !next.isAfter(time)));
    }
    long nextTerm = next.isAfter(closed) ? state.applied().term() : term;
    List<Gap> newest =
        nextTerm == term
            ? gaps
            : Stream.concat(Stream.of(between(before, next)), gaps.stream())
                .limit(GAPS_MAX)
                .toList();
    Optional<HlcTimestamp> open =
        start
            .filter(time -> !next.isAfter(time) || find(newest, time).isPresent())
            .filter(time -> find(state.lineage().unverified(), time).isEmpty());
    return new TimeGaps(next, nextTerm, state.lineage(), newest, open);
  }

  /** The start of this replica, until the log has closed a later time. */
  public Optional<HlcTimestamp> unclosedStart() {
    return start.filter(time -> !closed.isAfter(time));
  }

  public Optional<Gap> find(HlcTimestamp time) {
    return find(gaps, time).or(() -> find(lineage.unverified(), time));
  }

  /** The gap in which this replica was opened, until the lineage has it. */
  Optional<Gap> ofStart() {
    return start.flatMap(time -> find(gaps, time));
  }

  private static Optional<Gap> find(List<Gap> gaps, HlcTimestamp time) {
    return gaps.stream().filter(gap -> gap.skipped().contains(time)).findAny();
  }

  /** The gap between a state and the next time that its log closes. */
  static Gap between(PartitionMetadata state, HlcTimestamp next) {
    HlcTimestamp closed = state.time().closed();
    HlcTimestamp complete =
        state.parts().peers().keySet().stream()
            .filter(peer -> !state.parts().departures().isRemoved(peer))
            .map(peer -> OriginFrontier.of(state, peer).frontier())
            .reduce(closed, HlcTimestamp::min);
    return new Gap(new Lineage.Skipped(closed, next), complete);
  }

  /** A new gap, and the longest of the earlier ones. */
  static List<Gap> add(Gap newest, List<Gap> earlier) {
    Comparator<Gap> longestFirst =
        Comparator.comparingLong(
            gap -> gap.skipped().after().millis() - gap.skipped().before().millis());
    return Stream.concat(
            Stream.of(newest),
            earlier.stream().filter(gap -> !gap.equals(newest)).sorted(longestFirst))
        .limit(GAPS_MAX)
        .toList();
  }
}
