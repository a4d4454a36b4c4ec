package dev.isochrone.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WaitingThreadTest {
  private static final TimeLimit NEVER = TimeLimit.in(Duration.ofMinutes(1), Ticker.system());
  private final CompletableFuture<Boolean> answer = new CompletableFuture<>();

  private CompletableFuture<Thread> step() {
    return WaitingThread.resume(answer).thenApply(any -> Thread.currentThread());
  }

  @Test
  void run_answerComesOnAnotherThread_continuesOnTheCaller() {
    var result =
        WaitingThread.run(
            NEVER,
            () -> {
              var step = step();
              new Thread(() -> answer.complete(true)).start();
              return step;
            });
    assertThat(result).isCompletedWithValue(Thread.currentThread());
  }

  @Test
  void run_answerComesAfterTheLimit_continuesWithoutTheCaller() throws InterruptedException {
    var result = WaitingThread.run(TimeLimit.in(Duration.ZERO, Ticker.system()), this::step);
    Thread other = new Thread(() -> answer.complete(true));
    other.start();
    other.join();
    assertThat(result).isCompletedWithValue(other);
  }

  @Test
  void run_endsBeforeAQueuedStep_runsThatStep() {
    var result =
        WaitingThread.run(
            NEVER,
            () -> {
              var step = step();
              answer.complete(true);
              return CompletableFuture.completedFuture(List.of(step));
            });
    assertThat(result.join().get(0)).isCompleted();
  }

  @Test
  void admitRead_admitsOnlyTheFirstReadsOfARequest() {
    var admitted =
        WaitingThread.run(
            NEVER,
            () ->
                CompletableFuture.completedFuture(
                    IntStream.range(0, 99).filter(i -> WaitingThread.admitRead()).count()));
    assertThat(admitted.join()).isEqualTo(WaitingThread.READS_MAX);
    assertThat(WaitingThread.admitRead()).isFalse();
  }
}
