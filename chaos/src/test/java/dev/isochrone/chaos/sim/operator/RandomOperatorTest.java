package dev.isochrone.chaos.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.isochrone.testing.ForSeeds;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the random operator. {@code -Doperator.seeds=N -Doperator.from=S} selects other seeds. */
@Tag("ci")
class RandomOperatorTest {
  private static final Logger LOG = LoggerFactory.getLogger(RandomOperatorTest.class);

  @Test
  void run_overlappingOperationsAndFaults_losesNothingAndRecovers() {
    long from = Long.getLong("operator.from", 1);
    long seeds = Long.getLong("operator.seeds", 10);
    SortedMap<String, Integer> counts = new TreeMap<>();

    assertAll(LongStream.range(from, from + seeds).mapToObj(seed -> () -> run(seed, counts)));

    LOG.info("{} seeds: {}", seeds, counts);
    assertThat(counts.get("acknowledged writes")).isGreaterThan(20 * (int) seeds);
    if (seeds >= 50) {
      assertThat(counts)
          .as("what must occur, or the seeds prove little")
          .containsKeys(
              "move",
              "failovers with leases",
              "failovers without leases",
              "failback",
              "add",
              "removed regions",
              "forgotten regions",
              "steps Sync",
              "steps Fork",
              "divided logs",
              "steps Begin",
              "steps Take",
              "moved replicas",
              "waits for new members",
              "empty disks of nodes",
              "regions with older disks",
              "activate key",
              "finalize",
              "checked previews",
              "writes that are conflict records");
    }
  }

  @ForSeeds(10)
  void run_heirIsLostBeforeTheLateWrites_recordsThemAndKeepsTheRows(long seed) {
    assertThat(OperatorRun.run(seed, Set.of(Action.LOSE_HEIR, Action.SPLIT, Action.MERGE)).counts())
        .containsKeys("forgotten regions", "writes that are conflict records");
  }

  @Test
  @Tag("full")
  void run_splitsMergesAndMoves_coverMissedForks() {
    SortedMap<String, Integer> counts = new TreeMap<>();
    Set<Action> actions =
        Set.of(
            Action.SPLIT,
            Action.MERGE,
            Action.DRAIN,
            Action.KILL,
            Action.ISOLATE,
            Action.EMPTY_DISK);
    long from = Long.getLong("operator.from", 1);
    long seeds = Math.max(12, Long.getLong("operator.seeds", 0)); // Few runs miss a fork.

    assertAll(
        LongStream.range(from, from + seeds)
            .mapToObj(
                seed ->
                    () ->
                        OperatorRun.run(seed, actions)
                            .counts()
                            .forEach((event, times) -> counts.merge(event, times, Integer::sum))));
    LOG.info("{}", counts);
    assertThat(counts).containsKeys("steps Fork", "steps Take", "divided logs", "orphans");
  }

  @Test
  void run_sameSeed_hasSameTrace() {
    assertThat(OperatorRun.run(1).traceHash()).isEqualTo(OperatorRun.run(1).traceHash());
  }

  private static void run(long seed, SortedMap<String, Integer> counts) {
    OperatorRun.run(seed)
        .counts()
        .forEach((event, times) -> counts.merge(event, times, Integer::sum));
  }
}
