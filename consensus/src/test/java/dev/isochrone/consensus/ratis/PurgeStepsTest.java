package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PurgeStepsTest {
  private static final int QUARTER_STEP = (int) PurgeSteps.STEP_BYTES / 4;

  private final PurgeSteps steps = new PurgeSteps();

  @Test
  void next_longLog_advancesByOneSegmentUpToTarget() {
    LongStream.rangeClosed(101, 120).forEach(index -> steps.onApplied(index, QUARTER_STEP));

    assertThat(LongStream.range(0, 5).map(i -> steps.next(114)))
        .containsExactly(104L, 108L, 112L, 114L, 114L);
    assertThat(steps.next(200)).isEqualTo(116);
  }

  @Test
  void next_smallEntries_reachesTargetAtOnce() {
    LongStream.range(0, 10_000).forEach(index -> steps.onApplied(index, 100));

    assertThat(steps.next(9_000)).isEqualTo(9_000);
  }
}
