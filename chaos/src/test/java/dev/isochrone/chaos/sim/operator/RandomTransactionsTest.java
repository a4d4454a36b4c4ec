package dev.isochrone.chaos.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.isochrone.chaos.sim.SimulationScheduler;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the random operator with transactions. {@code -Dtransactions.seeds=N -Dtransactions.from=S}
 * selects other seeds, from 1000000 on.
 */
@Tag("ci")
class RandomTransactionsTest {
  private static final Logger LOG = LoggerFactory.getLogger(RandomTransactionsTest.class);

  @Test
  @Tag("full")
  void run_transactionsAmidOperationsAndFaults_areSerializableAndAllEnd() {
    long seeds = Long.getLong("transactions.seeds", 4);

    var counts = runSeeds("transactions", seeds, OperatorRun::run);

    assertThat(counts.get("transactions ACKNOWLEDGED")).isGreaterThan(20 * (int) seeds);
    if (seeds >= 50) {
      assertThat(counts)
          .as("what must occur, or the seeds prove little")
          .containsKeys(
              "transactions UNCONFIRMED",
              "transactions UNKNOWN",
              "statements refused with DEADLOCK",
              "vanished clients",
              "plain appends",
              "ordered scans",
              "audits in transactions",
              "audits of local copies",
              "wrong clocks",
              "commits left in doubt",
              "steps Begin",
              "steps Take",
              "removed regions",
              "seeds with losses");
    }
  }

  /**
   * Random seeds mostly go beyond what a failover promises, so these have fewer kinds of actions.
   */
  @Test
  void run_failoversToStandbys_loseTransactionsWhole() {
    long seeds = Long.getLong("failovers.seeds", 3);

    var counts =
        runSeeds("failovers", seeds, seed -> OperatorRun.run(seed, Action.AROUND_ONE_FAILOVER));

    assertThat(counts).containsKey("seeds with whole losses");
    if (seeds >= 50) {
      assertThat(counts)
          .containsKeys(
              "transactions lost whole", "rows listed as lost", "checked counts of transactions");
    }
  }

  @Test
  @Tag("full")
  void run_failoversWhileStandbysChange_loseTransactionsWhole() {
    long seeds = Long.getLong("standbys.seeds", 8);

    var counts =
        runSeeds("standbys", seeds, seed -> OperatorRun.run(seed, Set.of(Action.LOSE_STANDBY)));

    assertThat(counts).containsKeys("steps of standbys", "seeds with whole losses");
  }

  @Test
  void run_tableSurvivesRegions_losesNoAcknowledgedCommit() {
    long seeds = Long.getLong("survival.seeds", 3);
    List<Set<Action>> plays =
        List.of(
            Action.AROUND_ONE_FAILOVER, Set.of(Action.LOSE_STANDBY), Set.of(Action.LOSE_REGION));

    var counts =
        runSeeds(
            "survival",
            seeds,
            seed -> OperatorRun.runSurviving(seed, plays.get((int) (seed % plays.size()))));

    assertThat(counts).containsKeys("seeds with whole losses", "transactions ACKNOWLEDGED");
  }

  @Test
  void run_regionIsAwayForLong_othersEndTheirDoubtsAndNothingTears() {
    long seeds = Long.getLong("outages.seeds", 2);

    var counts =
        runSeeds("outages", seeds, seed -> OperatorRun.run(seed, Set.of(Action.LOSE_REGION)));

    assertThat(counts).containsKey("appeals to abort");
    if (seeds >= 20) {
      assertThat(counts).containsKey("appeals to commit");
    }
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        1_001_123, // No copy had the conflict record of a row that never moved.
        1_001_395, // The relay of a lost region stopped a link for which its cut waited.
        1_001_433 // So did a copy of all rows.
      })
  @Tag("full")
  void run_seedThatOnceFailed_passes(long seed) {
    assertThat(OperatorRun.run(seed).counts()).containsKey("seeds with losses");
  }

  @Test
  @Tag("full")
  void run_sameSeed_hasSameTrace() {
    long seed = OperatorRun.TRANSACTIONS_FROM;

    assertThat(OperatorRun.run(seed).traceHash()).isEqualTo(OperatorRun.run(seed).traceHash());
  }

  /** Runs all seeds from the property {@code NAME.from} on, and sums their counts. */
  private static SortedMap<String, Integer> runSeeds(
      String name, long seeds, LongFunction<SimulationScheduler> run) {
    long from = Long.getLong(name + ".from", OperatorRun.TRANSACTIONS_FROM);
    SortedMap<String, Integer> counts = new TreeMap<>();
    try {
      assertAll(
          LongStream.range(from, from + seeds)
              .mapToObj(seed -> () -> add(run.apply(seed), counts)));
    } finally {
      LOG.info("{} seeds: {}", seeds, counts);
    }
    return counts;
  }

  private static void add(SimulationScheduler run, SortedMap<String, Integer> counts) {
    run.counts().forEach((event, times) -> counts.merge(event, times, Integer::sum));
  }
}
