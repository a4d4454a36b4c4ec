package dev.isochrone.consensus.ratis;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;

class LastingSignalTest {
  @Test
  void await_afterSignals_returnsOnce() throws InterruptedException {
    AwaitForSignal signal = new LastingSignal("test");

    signal.signal();
    signal.signal();

    assertThat(signal.await(1, MILLISECONDS)).isTrue();
    assertThat(signal.await(1, MILLISECONDS)).isFalse();
  }

  /** When this fails with a later Ratis, {@link LastingSignal} and {@link ApplySignal} can go. */
  @Test
  void await_ratisOwnSignal_missesAnEarlierSignal() throws InterruptedException {
    AwaitForSignal signal = new AwaitForSignal("test");

    signal.signal();

    assertThat(signal.await(1, MILLISECONDS)).isFalse();
  }
}
