package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FollowerPausesTest {
  private final AtomicBoolean isAnyPausing = new AtomicBoolean();
  private final FollowerPauses one = new FollowerPauses(isAnyPausing);
  private final FollowerPauses other = new FollowerPauses(isAnyPausing);

  @Test
  void tryBegin_followerHasAllCommittedEntries_doesNotPause() {
    assertThat(one.tryBegin(/* commitIndex= */ 7, /* matchIndex= */ 7)).isFalse();
  }

  @Test
  void tryBegin_otherFollowerPauses_doesNotPause() {
    assertThat(other.tryBegin(7, 6)).isTrue();
    assertThat(one.tryBegin(8, 7)).isFalse();

    other.end();

    assertThat(one.tryBegin(8, 7)).isTrue();
  }

  @Test
  void tryBegin_alwaysBehind_getsATrialWithoutPauses() {
    for (int i = 0; i < FollowerPauses.PAUSES_BETWEEN_TRIALS; i++) {
      assertThat(one.tryBegin(7, 6)).isTrue();
      one.end();
    }

    for (int i = 0; i < FollowerPauses.TRIAL_CHECKS; i++) {
      assertThat(one.tryBegin(7, 6)).isFalse();
    }
    assertThat(one.tryBegin(7, 6)).isTrue();
  }
}
