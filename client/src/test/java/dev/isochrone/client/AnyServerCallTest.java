package dev.isochrone.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnyServerCallTest {
  private static final Ticker STOPPED = () -> 0;

  @ParameterizedTest
  @CsvSource({"0, 2", "6, 2", "15, 5", "45, 15", "54, 6", "59, 2"})
  void lengthen_asAMinutePasses_givesAThirdOfThatTime(int passed, int seconds) {
    Duration timeout = Duration.ofMinutes(1);
    TimeLimit attempt = TimeLimit.in(Duration.ofSeconds(2), STOPPED);
    TimeLimit deadline = TimeLimit.in(timeout.minusSeconds(passed), STOPPED);

    assertThat(AnyServerCall.lengthen(attempt, timeout, deadline).remaining()).hasSeconds(seconds);
  }
}
