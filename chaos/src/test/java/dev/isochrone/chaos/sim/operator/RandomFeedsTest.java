package dev.isochrone.chaos.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the random operator with consumers of feeds. {@code -Dfeeds.seeds=N -Dfeeds.from=S} selects
 * other seeds, from 4000000 on.
 */
@Tag("ci")
class RandomFeedsTest {
  private static final Logger LOG = LoggerFactory.getLogger(RandomFeedsTest.class);
  private static final long SEEDS = Long.getLong("feeds.seeds", 2);

  @Test
  void run_feedsAmidOperationsAndFaults_mirrorTheirTables() {
    Map<String, Integer> counts = run(Long.getLong("feeds.from", Play.FEEDS.firstSeed()));

    assertThat(counts).containsKeys("changes in feeds", "mirrors compared at resolved times");
    if (SEEDS >= 50) {
      assertThat(counts).containsKeys("feeds ahead of an heir", "feeds without history");
    }
  }

  @Test
  void run_dropsAmidOperationsAndFaults_loseNothing() {
    assertThat(run(Play.DROPS.firstSeed()))
        .containsKeys("undrop", "purge", "scratch writes", "changes in feeds");
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(
      longs = {
        4_000_011, // Only the heir's deletion of a row that it never had repairs the mirror.
        4_000_018, // Rows had returned to a home whose earlier changes had not arrived.
        4_000_053 // A token lost the position of a removed region, and an older node began it anew.
      })
  void run_seedThatOnceFailed_passes(long seed) {
    assertThat(OperatorRun.run(seed).counts()).containsKey("changes in feeds");
  }

  /** Returns how often each event has happened. */
  private static Map<String, Integer> run(long from) {
    SortedMap<String, Integer> counts = new TreeMap<>();
    assertAll(
        LongStream.range(from, from + SEEDS)
            .mapToObj(
                seed ->
                    () ->
                        OperatorRun.run(seed)
                            .counts()
                            .forEach((event, times) -> counts.merge(event, times, Integer::sum))));
    LOG.info("{} seeds: {}", SEEDS, counts);
    return counts;
  }
}
