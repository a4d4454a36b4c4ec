package dev.isochrone.zone.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.MemberStatus;
import org.junit.jupiter.api.Test;

class ReplayProgressTest {
  private MemberStatus status = statusAt(-1, -1);
  private final ReplayProgress replay = new ReplayProgress(() -> status);

  @Test
  void isComplete_logGrowsMeanwhile_needsOnlyTheEntriesOfTheStart() {
    assertThat(isCompleteAt(4, 10)).isFalse();
    assertThat(isCompleteAt(9, 20)).isFalse();
    assertThat(isCompleteAt(10, 30)).isTrue();
  }

  @Test
  void isComplete_logIsTruncated_needsOnlyTheRest() {
    assertThat(isCompleteAt(4, 10)).isFalse();
    assertThat(isCompleteAt(7, 7)).isTrue();
  }

  @Test
  void isComplete_logIsNotOpenYet_waitsForIt() {
    assertThat(isCompleteAt(-1, -1)).isFalse();
    assertThat(isCompleteAt(4, 10)).isFalse();
  }

  private boolean isCompleteAt(long applied, long stored) {
    status = statusAt(applied, stored);
    replay.update();
    return replay.isComplete();
  }

  private static MemberStatus statusAt(long applied, long stored) {
    return new MemberStatus(true, 1, stored, applied, applied, new MemberStatus.Disconnected());
  }
}
