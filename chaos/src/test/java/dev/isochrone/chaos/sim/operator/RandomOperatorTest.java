package dev.isochrone.chaos.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the random operator. {@code -Doperator.seeds=N -Doperator.from=S} selects other seeds. */
@Tag("full")
class RandomOperatorTest {
  private static final Logger LOG = LoggerFactory.getLogger(RandomOperatorTest.class);

  @Test
  void run_overlappingOperationsAndFaults_losesNothingAndRecovers() {
    long from = Long.getLong("operator.from", 7);
    long seeds = Long.getLong("operator.seeds", 10);
    SortedMap<String, Integer> counts = new TreeMap<>();

    for (long seed = from; seed < from + seeds; seed++) {
      OperatorRun.run(seed)
          .counts()
          .forEach((event, times) -> counts.merge(event, times, Integer::sum));
    }

    LOG.info("{} seeds: {}", seeds, counts);
    assertThat(counts.get("acknowledged writes")).isGreaterThan(20 * (int) seeds);
  }

  @Test
  void run_sameSeed_hasSameTrace() {
    assertThat(OperatorRun.run(1).traceHash()).isEqualTo(OperatorRun.run(1).traceHash());
  }
}
