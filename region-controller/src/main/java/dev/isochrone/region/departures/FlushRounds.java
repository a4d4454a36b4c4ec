package dev.isochrone.region.departures;

import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Departure;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides when <b>departures</b> may end. A departure takes a region out of the cluster, either as
 * planned (the region is leaving) or because it is lost. Before its rows get new homes, all other
 * regions must have the same versions of them.
 *
 * <p>That takes some rounds, in each of which every partition is flushed. A partition is
 * <b>flushed</b> once its log has the departures, and all peers have applied its outbox. Immutable.
 * The state need not survive a restart, because further rounds do no harm.
 *
 * @param departures all that are pending; start again if they change
 * @param partitions those of all regions that are not lost
 * @param roundsLeft includes the present round
 * @param waiting the partitions that the present round still has to flush
 */
public record FlushRounds(
    List<Departure> departures,
    SortedSet<OriginPartition> partitions,
    int roundsLeft,
    SortedSet<OriginPartition> waiting) {

  /**
   * A leaving region needs three rounds. In the first, its writes reach the other regions. In the
   * second, their concurrent writes reach it. In the third, its verdicts on these conflicts reach
   * them. A lost region sends nothing more, so it needs only one round.
   */
  private static final int ROUNDS_OF_LEAVING_REGION = 3;

  public FlushRounds {
    departures = List.copyOf(departures);
    partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
    waiting = Collections.unmodifiableSortedSet(new TreeSet<>(waiting));
  }

  /** The first round. */
  public static FlushRounds begin(
      List<Departure> departures, SortedSet<OriginPartition> partitions) {
    boolean areAllLost = departures.stream().allMatch(Departure::isSealed);
    return new FlushRounds(
        departures, partitions, areAllLost ? 1 : ROUNDS_OF_LEAVING_REGION, partitions);
  }

  /**
   * Notes a flush. It counts only for the round in which it was requested.
   *
   * @param requestedIn the state at that time
   */
  public FlushRounds flushed(OriginPartition partition, FlushRounds requestedIn) {
    if (isComplete()
        || requestedIn.roundsLeft != roundsLeft
        || !requestedIn.departures.equals(departures)) {
      return this;
    }
    SortedSet<OriginPartition> rest = new TreeSet<>(waiting);
    rest.remove(partition);
    return rest.isEmpty()
        ? new FlushRounds(
            departures, partitions, roundsLeft - 1, roundsLeft > 1 ? partitions : rest)
        : new FlushRounds(departures, partitions, roundsLeft, rest);
  }

  /** Whether the departures may end. */
  public boolean isComplete() {
    return roundsLeft == 0;
  }
}
