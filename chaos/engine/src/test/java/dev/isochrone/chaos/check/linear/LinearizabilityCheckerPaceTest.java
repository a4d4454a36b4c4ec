package dev.isochrone.chaos.check.linear;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.histories.CorruptedHistory;
import dev.isochrone.chaos.histories.RandomHistory;
import dev.isochrone.chaos.history.History;
import dev.isochrone.testing.ForSeeds;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that 3,000 operations of 16 clients on one key are checked within a fixed number of
 * configurations. The timeout only ends a test that hangs.
 */
@Tag("full")
class LinearizabilityCheckerPaceTest {
  private static final int CLIENTS = 16;
  private static final int OPERATIONS = 3_000;

  @ForSeeds(4)
  @Timeout(120)
  void ofRegisters_longValidHistory_needsFewConfigurations(long seed) {
    Verdict verdict = check(RandomHistory.registers(seed, shape(seed)));

    assertThat(verdict).isInstanceOf(Verdict.Passed.class);
    assertThat(verdict.figures().get("configurations")).isLessThan(200_000);
  }

  @ForSeeds(4)
  @Timeout(120)
  void ofRegisters_longCorruptedHistory_fails(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    History corrupted = RandomHistory.registers(seed, shape(seed));
    for (int i = 0; i < 10; i++) {
      corrupted = CorruptedHistory.of(corrupted, random);
    }

    assertThat(check(corrupted)).isInstanceOf(Verdict.Failed.class);
  }

  private static RandomHistory.Shape shape(long seed) {
    return new RandomHistory.Shape(CLIENTS, OPERATIONS, 1, 2, 5, /* versioned= */ seed % 2 == 0);
  }

  private static Verdict check(History history) {
    return LinearizabilityChecker.ofRegisters(history, SearchLimits.DEFAULT);
  }
}
