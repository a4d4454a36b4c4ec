package dev.isochrone.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ThreadsTest {
  @Test
  void isFatal_onlyForVitalThreadsOrALostHeap() {
    Thread vital = Threads.vital("vital", () -> {});
    Thread other = Threads.daemon("other", () -> {});

    assertThat(Threads.isFatal(vital, new IllegalStateException())).isTrue();
    assertThat(Threads.isFatal(other, new IllegalStateException())).isFalse();
    assertThat(Threads.isFatal(other, new OutOfMemoryError())).isTrue();
  }
}
