package dev.isochrone.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import dev.isochrone.testing.ForSeeds;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs many simulated clusters, one for each seed. {@code -Dsim.seeds=N -Dsim.from=S} selects other
 * seeds.
 */
@Tag("ci")
class SimulatorTest {
  private static final Logger LOG = LoggerFactory.getLogger(SimulatorTest.class);
  private static final int SEEDS = 300;
  private static final int SEEDS_WITH_STEPS = 12;
  private static final int SEEDS_WITH_MOVES = 18;

  /**
   * Also checks that the simulation reaches the interesting situations, because otherwise it would
   * prove nothing.
   */
  @Test
  void run_withFaults_keepsAllInvariants() {
    long from = Long.getLong("sim.from", 1);
    long seeds = Long.getLong("sim.seeds", SEEDS);
    SimulationResult.Tally tally = run(from, seeds);

    assertThat(tally.operations()).isGreaterThan(50 * seeds);
    if (seeds >= SEEDS && from < Scenario.FIRST_SEED_WITH_MOVES) {
      assertThat(tally.count("crashes")).as("crashes").isGreaterThan(seeds);
      assertThat(tally.count("led")).as("leaders").isGreaterThan(3 * seeds);
      assertThat(tally.count("installed")).as("installed states").isGreaterThan(10);
      assertThat(tally.count("Resume")).as("gaps in streams").isGreaterThan(100);
      assertThat(tally.count("Refuse")).as("refused streams").isGreaterThan(100);
      assertThat(tally.count("repeated")).as("repeated writes").isGreaterThan(100);
      assertThat(tally.count("OUTCOME_UNKNOWN"))
          .as("writes with unknown outcome")
          .isGreaterThan(100);
      assertThat(tally.count("CLOCK_STALLED")).as("stalled clocks").isGreaterThan(50);
      assertThat(tally.count("CLOCK_BEHIND"))
          .as("writes with a context ahead of the clock")
          .isGreaterThan(5);
      assertThat(tally.count("DISK_FULL")).as("writes to full disks").isGreaterThan(50);
      assertThat(tally.count("peer refused: DISK_FULL"))
          .as("links to full disks")
          .isGreaterThan(50);
      assertThat(tally.count("copied rows"))
          .as("steps of copies for regions that lacked changes")
          .isGreaterThan(100);
      assertThat(tally.count("old versions read")).as("old versions").isGreaterThan(seeds);
      assertThat(tally.count("forgotten")).as("forgotten deletions").isGreaterThan(100);
      assertThat(tally.count("DropPending"))
          .as("streams that ended with queued batches")
          .isGreaterThan(100);
    }
  }

  @Test
  @Tag("full")
  void run_whileRegionsJoinAndDepart_keepsAllInvariants() {
    SimulationResult.Tally tally = run(Scenario.FIRST_SEED_WITH_STEPS, SEEDS_WITH_STEPS);

    assertThat(
            List.of(
                "regions that JOIN",
                "regions that LEAVE",
                "regions that LOSE",
                "losses during a departure",
                "controller restarts",
                "peer refused: REGION_REMOVED",
                "HOME_MOVING",
                "writes lost with their region",
                "writes of heirs"))
        .allSatisfy(event -> assertThat(tally.count(event)).as(event).isPositive());
  }

  @Test
  void run_whileHomesMove_keepsAllInvariants() {
    SimulationResult.Tally tally = run(Scenario.FIRST_SEED_WITH_MOVES, SEEDS_WITH_MOVES);

    assertThat(
            List.of(
                "moves back",
                "moves to a new home",
                "first writes of new homes",
                "writes that a former home confirmed",
                "leaders with an old directory",
                "failovers",
                "late writes",
                "rewrites",
                "HOME_MOVED",
                "HOME_MOVING",
                "STRONG reads",
                "SESSION reads",
                "forgotten"))
        .allSatisfy(event -> assertThat(tally.count(event)).as(event).isPositive());
  }

  /** In these seeds, a region is failed over while its former rows are on their way to a third. */
  @Test
  void run_failoverDuringChainOfMoves_keepsAllInvariants() {
    List.of(2_000_063L, 2_001_599L, 2_001_701L).forEach(seed -> run(seed, 1));
  }

  private static SimulationResult.Tally run(long from, long seeds) {
    SimulationResult.Tally tally = new SimulationResult.Tally();
    for (long seed = from; seed < from + seeds; seed++) {
      tally.add(SimulationResult.run(Scenario.of(seed), seed, MutationPoints.NONE));
    }
    LOG.info("{}", tally);
    return tally;
  }

  @Test
  @Tag("full")
  void run_sameSeedWithSteps_hasSameTrace() {
    run_sameSeed_hasSameTrace(Scenario.FIRST_SEED_WITH_STEPS + 3);
  }

  @Test
  @Tag("full")
  void run_sameSeedWithFailovers_hasSameTrace() {
    run_sameSeed_hasSameTrace(Scenario.FIRST_SEED_WITH_MOVES + 5);
  }

  @ForSeeds(6)
  void run_sameSeed_hasSameTrace(long seed) {
    SimulationResult first = SimulationResult.run(Scenario.of(seed), seed, MutationPoints.NONE);
    SimulationResult second = SimulationResult.run(Scenario.of(seed), seed, MutationPoints.NONE);

    assertThat(second).isEqualTo(first);
  }

  @Test
  void run_otherSeed_hasOtherTrace() {
    assertThat(SimulationResult.run(Scenario.PAIR, 1, MutationPoints.NONE).traceHash())
        .isNotEqualTo(SimulationResult.run(Scenario.PAIR, 2, MutationPoints.NONE).traceHash());
  }

  /** Otherwise two runs of a seed could differ. */
  @Test
  void simulator_usesNoThreadsNoWallClockAndNoHashOrder() {
    ArchRuleDefinition.noClasses()
        .that()
        .haveSimpleNameNotEndingWith("Test")
        .and()
        .doNotHaveSimpleName("VirtualThread")
        .and()
        .doNotHaveSimpleName("TransactionNetwork") // Its executor runs tasks as events.
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(
            Thread.class,
            Executor.class,
            System.class,
            ThreadLocalRandom.class,
            java.util.Random.class,
            java.util.HashMap.class,
            java.util.HashSet.class,
            java.util.IdentityHashMap.class,
            java.time.Instant.class)
        .check(new ClassFileImporter().importPackages("dev.isochrone.chaos.sim"));
  }
}
