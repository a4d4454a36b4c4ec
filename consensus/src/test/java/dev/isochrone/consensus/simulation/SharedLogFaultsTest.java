package dev.isochrone.consensus.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.testing.ForSeeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that state machines with a common log keep their guarantees under random faults. */
@Tag("ci")
class SharedLogFaultsTest {
  /** The same as for a state machine with its own log ({@link SimulatedGroupFaultsTest}). */
  @ForSeeds(200)
  void randomFaults_acknowledgedEntriesAreAppliedOnce(long seed) {
    SharedLogHarness harness = run(seed);

    assertThat(harness.haveOthersSameEntries()).isTrue();
    assertThat(harness.pastStateMachines())
        .allSatisfy(stateMachine -> assertThat(stateMachine.violations()).isEmpty());
  }

  @Test
  void randomFaults_coverInstalls() {
    int installs = 0;
    for (long seed = 1; seed <= 5; seed++) {
      installs +=
          run(seed).pastStateMachines().stream().mapToInt(RecordingStateMachine::installs).sum();
    }
    assertThat(installs).isGreaterThan(5);
  }

  private static SharedLogHarness run(long seed) {
    SharedLogHarness harness =
        new SharedLogHarness(
            seed,
            RandomFaultRunner.members(seed),
            SimulatedGroupContractTest.QUICK,
            FaultProfile.STORM);
    RandomFaultRunner runner = new RandomFaultRunner(harness);
    runner.injectFaults(300);
    runner.recover();
    runner.checkEverything();
    return harness;
  }
}
