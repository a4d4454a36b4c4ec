package dev.isochrone.chaos.run;

import static dev.isochrone.chaos.result.CheckResult.CLUSTER;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.FaultEvent;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.FaultSpan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The longest times in which no write to a region's rows was acknowledged while the cluster
 * changed, for example while a node was replaced. Pure.
 *
 * @param nanos the longest gap during which a majority of the old nodes was up
 * @param withoutMajorityNanos the longest gap that overlaps the kill of another node during a
 *     replacement, so that nothing could be written until that node was back
 */
record WriteGaps(long nanos, long withoutMajorityNanos) {
  /** An election takes up to 3 s; a change of the members may add 2 s. */
  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

  private static final String REPLACE = "replace";
  private static final String KILL = "kill";

  /**
   * Measures the writes to the rows of a region.
   *
   * @param home the drill's first region, A. It is the home of all rows of the workload {@code
   *     registers}, and of its own key in the workload {@code inserts}
   * @param fromNanos ignores earlier writes
   * @param toNanos ignores later writes
   */
  static WriteGaps of(History history, String home, long fromNanos, long toNanos) {
    List<FaultSpan> replacements = spans(history.faults(), REPLACE);
    List<FaultSpan> kills =
        spans(history.faults(), KILL).stream()
            .filter(kill ->
                replacements.stream().anyMatch(r -> r.overlaps(kill.fromNanos(), kill.toNanos())))
            .toList();
    List<Long> acknowledged =
        history.operations().stream()
            .filter(Operation::isAcknowledgedWrite)
            .filter(write -> isHomedIn(home, write.key()))
            .map(operation -> operation.endedNanos().orElseThrow())
            .filter(nanos -> nanos >= fromNanos && nanos <= toNanos)
            .sorted()
            .toList();
    long longest = 0;
    long longestWithoutMajority = 0;
    for (int i = 1; i < acknowledged.size(); i++) {
      long from = acknowledged.get(i - 1);
      long to = acknowledged.get(i);
      if (kills.stream().anyMatch(kill -> kill.overlaps(from, to))) {
        longestWithoutMajority = Math.max(longestWithoutMajority, to - from);
      } else {
        longest = Math.max(longest, to - from);
      }
    }
    return new WriteGaps(longest, longestWithoutMajority);
  }

  private static boolean isHomedIn(String home, String key) {
    return key.startsWith("registers/") || key.equals("inserts/" + home);
  }

  /**
   * Checks that writes paused no longer than for an election.
   *
   * @param before the gaps without faults; they are added to the limit, so that a slow machine does
   *     not cause a failure
   */
  CheckResult check(WriteGaps before) {
    Figures figures =
        Figures.NONE
            .with("no_writes_ms", millis(nanos))
            .with("no_majority_ms", millis(withoutMajorityNanos));
    Optional<String> problem =
        nanos <= PAUSE_MAX.toNanos() + before.nanos()
            ? Optional.empty()
            : Optional.of(
                "no write was acknowledged for "
                    + millis(nanos)
                    + " ms, although a majority was up");
    return new CheckResult(
        CLUSTER, "writes continue", Verdict.of(Violation.UNAVAILABLE, CLUSTER, problem, figures));
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }

  private static List<FaultSpan> spans(List<FaultEvent> faults, String kind) {
    return FaultSpan.of(
        faults.stream().filter(event -> event.fault().equals(kind)).toList(), Long.MAX_VALUE);
  }
}
