package dev.isochrone.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.cluster.Stall;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StallsTest {
  private static final String WORK = "the work";

  private long nanos;
  private final Stalls stalls = new Stalls(new NodeId("a"), () -> nanos);

  @Test
  void run_keepsFailing_isListedWithoutItsMessageUntilItSucceeds() {
    repeat(3, 10, this::fail);
    assertThat(stalls.list()).isEmpty();

    fail();
    Stall stall = stalls.list().get(0);
    assertThat(stall.says())
        .startsWith("the work does not advance on a (IOException at StallsTest.java:")
        .doesNotContain("secret");
    assertThat(stall.lasted()).hasSeconds(30);
    assertThat(stall.isFailure()).isTrue();

    stalls.run(WORK, () -> {});
    assertThat(stalls.list()).isEmpty();
  }

  @Test
  void run_slowAttempts_areListedUntilTheyCease() {
    repeat(2, 300, this::fail);
    assertThat(stalls.list()).isEmpty();
    repeat(1, 300, this::fail);
    assertThat(stalls.list()).hasSize(1);

    repeat(1, 301, () -> {});
    assertThat(stalls.list()).isEmpty();
  }

  @Test
  void start_refusedAgainAndAgain_isAWarning() {
    Outcome<?> refused = Outcome.refused(Refusal.of(RefusalCode.NOT_READY, "busy"));

    repeat(4, 10, () -> stalls.start(WORK, () -> CompletableFuture.completedFuture(refused)));

    assertThat(stalls.list())
        .noneMatch(Stall::isFailure)
        .map(Stall::says)
        .containsExactly("the work does not advance on a (NOT_READY: busy)");
  }

  @Test
  void start_attemptHangs_startsNoOtherAndIsListed() {
    CompletableFuture<Boolean> hanging = new CompletableFuture<>();
    stalls.start(WORK, () -> hanging);

    repeat(8, 10, () -> stalls.start(WORK, () -> CompletableFuture.completedFuture(true)));
    assertThat(stalls.list().get(0).says()).contains("does not end");

    hanging.complete(true);
    assertThat(stalls.list()).isEmpty();
  }

  private void fail() {
    stalls.run(
        WORK,
        () -> {
          throw new IOException("secret");
        });
  }

  private void repeat(int times, int pauseSeconds, Runnable attempt) {
    for (int i = 0; i < times; i++) {
      attempt.run();
      nanos += Duration.ofSeconds(pauseSeconds).toNanos();
    }
  }
}
