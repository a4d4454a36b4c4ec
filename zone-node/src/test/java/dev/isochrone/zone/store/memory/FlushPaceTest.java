package dev.isochrone.zone.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FlushPaceTest {
  private final List<Long> rests = new ArrayList<>();
  private boolean isUrgent;
  private final FlushPace pace = new FlushPace(() -> isUrgent, rests::add);

  @Test
  void step_smallFlush_neverRests() {
    steps(FlushPace.STEPS_BETWEEN_RESTS - 1);

    assertThat(rests).isEmpty();
  }

  @Test
  void step_largeFlush_restsUntilItIsUrgent() {
    steps(3 * FlushPace.STEPS_BETWEEN_RESTS);
    isUrgent = true;
    steps(3 * FlushPace.STEPS_BETWEEN_RESTS);

    assertThat(rests).hasSize(3);
  }

  private void steps(int count) {
    for (int i = 0; i < count; i++) {
      pace.step();
    }
  }
}
