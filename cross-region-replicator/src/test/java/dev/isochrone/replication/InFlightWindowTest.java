package dev.isochrone.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import org.junit.jupiter.api.Test;

class InFlightWindowTest {
  @Test
  void shouldSendTime_nothingAcknowledged_usesQuarterOfCredits() {
    InFlightWindow window = new InFlightWindow();
    window.open(0, 16);
    for (int millis = 1; millis <= 4; millis++) {
      assertThat(window.shouldSendTime(HlcTimestamp.of(millis, 0))).isTrue();
      window.sent(0, HlcTimestamp.of(millis, 0), /* isFull= */ false);
    }
    assertThat(window.shouldSendTime(HlcTimestamp.of(5, 0))).isFalse();

    assertThat(window.acknowledge(0, HlcTimestamp.of(1, 0))).isTrue();

    assertThat(window.shouldSendTime(HlcTimestamp.of(5, 0))).isTrue();
  }
}
