package dev.isochrone.chaos.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the random operator with relocations. {@code -Drelocations.seeds=N} runs more seeds of each
 * kind.
 */
@Tag("full")
class RandomRelocationsTest {
  @ParameterizedTest
  @EnumSource(names = {"DOMAINS", "RELOCATED_TRANSACTIONS"})
  void run_relocationsAmidOperationsAndFaults_loseNothingAndLeaveNothingBehind(Play play) {
    long seeds = Long.getLong("relocations.seeds", 12); // Many relocations are given up.
    SortedMap<String, Integer> counts = new TreeMap<>();

    assertAll(
        LongStream.range(play.firstSeed(), play.firstSeed() + seeds)
            .mapToObj(
                seed ->
                    () ->
                        OperatorRun.run(seed)
                            .counts()
                            .forEach((event, times) -> counts.merge(event, times, Integer::sum))));

    assertThat(counts).containsKeys("relocations in ENDED", "steps to relocate rows");
    if (seeds >= 50) {
      assertThat(counts).containsKeys("relocations in ENDED, given up", "steps Take");
    }
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        2_000_051, // A removal and the failover of its only heir waited for each other.
        2_000_286 // A link that began with a copy took its peer's position for invalid.
      })
  void run_seedThatOnceFailed_passes(long seed) {
    assertThat(OperatorRun.run(seed).counts()).containsKey("relocate");
  }
}
