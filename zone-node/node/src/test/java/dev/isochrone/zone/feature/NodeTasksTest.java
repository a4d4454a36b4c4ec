package dev.isochrone.zone.feature;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeTasksTest {
  @ParameterizedTest
  @CsvSource({"0, 200", "3, 200", "99, 200", "100, 400", "199, 400", "203, 400", "5150, 5400"})
  void waitNanos_anyTime_endsAtAMultipleOfThePeriodAfterARest(long elapsed, long next) {
    assertThat(elapsed + NodeTasks.waitNanos(elapsed, 200)).isEqualTo(next);
  }
}
