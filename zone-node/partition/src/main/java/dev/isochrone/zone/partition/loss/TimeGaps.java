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
 * Detects disks that went back in time, from the spans of time that a partition's log has skipped.
 * Immutable.
 *
 * <p>A log closes no time between its last entry before an election and its first one after it;
 * that span is a <b>gap</b>. A peer's frontier is always a time that the log has closed, so a
 * frontier inside a gap shows that the log has lost entries. For example, disks from 10:00 start at
 * 12:00, and a peer's frontier is 11:30: the disks went back to 10:00. This also reveals a loss of
 * changes that the partition had only received.
 *
 * <p>The gaps of the last elections are only in memory. A gap in which a replica was opened is also
 * stored in the {@link Lineage}, until all peers have verified it.
 *
 * @param closed the last closed timestamp
 * @param term the Raft term of the entry that closed it
 * @param lineage the partition's stored record of losses and unverified gaps, from the same state
 * @param gaps the gaps that this replica has seen, the newest first
 * @param start when this replica was opened. It stays until the log has closed a later time. If it
 *     then lies in a gap, it stays until the lineage has stored that gap
 */
public record TimeGaps(
    HlcTimestamp closed, long term, Lineage lineage, List<Gap> gaps, Optional<HlcTimestamp> start) {
  private static final int GAPS_MAX = 16;

  /** Begins with a state that was opened or installed. */
  public static TimeGaps of(PartitionMetadata state, Optional<HlcTimestamp> start) {
    return new TimeGaps(
        state.time().closed(), state.applied().term(), state.lineage(), List.of(), start);
  }

  /**
   * The time of a start. A clock issues no timestamps until it was compared with others, which
   * happens later, so this falls back to a plain reading.
   */
  public static HlcTimestamp now(HybridClock clock) {
    return clock.tick() instanceof TickResult.Issued issued ? issued.reading().at() : clock.now();
  }

  /**
   * The gaps after one more entry. An entry that closes a time in a new term adds a gap. The end of
   * a loss, which changes the lineage's offset, drops all earlier gaps, because the loss explains
   * them.
   */
  public TimeGaps after(PartitionMetadata before, PartitionMetadata state) {
    HlcTimestamp next = state.time().closed();
    if (before.identity().isEmpty() || state.lineage().offset() != lineage.offset()) {
      // Begin anew, without gaps, after a loss has ended. Do the same as long as the partition had
      // no identity, which means that it had not got its first state. Its closed timestamp is no
      // base for a gap until then: when the child of a split gets its identity, that timestamp goes
      // back to the time at which it took over its slots.
      // The start stays if there is still no identity, or if the log has not closed a later time.
      return of(state, start.filter(time -> state.identity().isEmpty() || !next.isAfter(time)));
    }
    long nextTerm = next.isAfter(closed) ? state.applied().term() : term;
    List<Gap> newest =
        nextTerm == term
            ? gaps
            : Stream.concat(Stream.of(between(before, next)), gaps.stream())
                .limit(GAPS_MAX)
                .toList();
    // Keep the start while the log has not passed it, or while it lies in a gap that is only in
    // memory: ofStart then names that gap, so that the leader logs it. Drop the start once the
    // lineage has stored a gap around it, or if the log has passed it without a gap.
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

  /**
   * The gap between a state and the next time that its log closes. It notes up to when the state
   * had the versions of all regions, so that a restore need only read later ones.
   */
  static Gap between(PartitionMetadata state, HlcTimestamp next) {
    HlcTimestamp closed = state.time().closed();
    HlcTimestamp complete =
        state.parts().peers().keySet().stream()
            .filter(peer -> !state.parts().departures().isRemoved(peer))
            .map(peer -> OriginFrontier.of(state, peer).frontier())
            .reduce(closed, HlcTimestamp::min);
    return new Gap(new Lineage.Skipped(closed, next), complete);
  }

  /** Puts a new gap in front of the earlier ones. Beyond the limit, it drops the shortest ones. */
  static List<Gap> add(Gap newest, List<Gap> earlier) {
    // The key is the negative length, so the longest gap sorts first.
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
