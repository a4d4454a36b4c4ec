package dev.isochrone.consensus.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.testing.ForSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that a simulated group keeps its guarantees under random faults, and that simulations are
 * reproducible.
 */
@Tag("ci")
class SimulatedGroupFaultsTest {
  /**
   * Crashes and restarts members, disconnects them, loses, duplicates and reorders messages, purges
   * logs and installs states; then removes all faults. Every acknowledged entry is applied exactly
   * once by all members, in the same order. No refused entry is applied. A member that was
   * confirmed as leader had applied everything that was acknowledged before the request.
   */
  @ForSeeds(200)
  void randomFaults_acknowledgedEntriesAreAppliedOnce(long seed) {
    RandomFaultRunner runner = new RandomFaultRunner(seed);

    runner.injectFaults(300);
    runner.recover();

    runner.checkEverything();
  }

  @Test
  void randomFaults_coverInstallsUnknownOutcomesAndElections() {
    int installs = 0;
    int unknown = 0;
    int confirmed = 0;
    int leadershipChanges = 0;
    for (long seed = 1; seed <= 30; seed++) {
      RandomFaultRunner runner = new RandomFaultRunner(seed);
      runner.injectFaults(300);
      runner.recover();
      installs += runner.installs();
      unknown += runner.unknown();
      confirmed += runner.confirmed();
      leadershipChanges += runner.leadershipChanges();
    }
    assertThat(installs).as("installs").isGreaterThan(20);
    assertThat(unknown).as("unknown outcomes").isGreaterThan(100);
    assertThat(confirmed).as("confirmations").isGreaterThan(100);
    assertThat(leadershipChanges).as("leaders").isGreaterThan(100);
  }

  @ForSeeds(20)
  void sameSeed_givesSameTrace(long seed) {
    assertThat(traceOf(seed)).isEqualTo(traceOf(seed));
  }

  @Test
  void otherSeed_givesOtherTrace() {
    assertThat(traceOf(1)).isNotEqualTo(traceOf(2));
  }

  private static String traceOf(long seed) {
    RandomFaultRunner runner = new RandomFaultRunner(seed);
    runner.injectFaults(150);
    runner.recover();
    return runner.trace();
  }
}
