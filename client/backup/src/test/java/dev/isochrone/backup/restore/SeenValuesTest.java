package dev.isochrone.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeenValuesTest {
  @Test
  void contains_farMoreValuesThanTheFirstFilterHolds_isStillExact() {
    SeenValues seen = new SeenValues(1_000);
    IntStream.range(0, 20_000).forEach(i -> seen.add("[" + 2 * i + "]"));

    assertThat(IntStream.range(0, 40_000).filter(i -> seen.contains("[" + i + "]")))
        .hasSize(20_000)
        .allMatch(i -> i % 2 == 0);
  }
}
