package dev.isochrone.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class WorkerPoolTest {
  @Test
  void stop_clusterUnavailable_endsAfterLastIteration() throws Exception {
    AtomicInteger iterations = new AtomicInteger();
    CountDownLatch three = new CountDownLatch(3);
    WorkerPool pool =
        pool(
            Duration.ofMillis(1),
            () -> {
              iterations.incrementAndGet();
              three.countDown();
              throw Refusal.of(RefusalCode.HOME_UNREACHABLE, "down").asException();
            });
    pool.start();
    three.await();
    pool.stop();
    int iterationsAtStop = iterations.get();
    pool.close();

    assertThat(iterations).hasValue(iterationsAtStop);
  }

  @Test
  void setIntensity_greater_runsMoreIterations() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    CompletableFuture<Void> raised = new CompletableFuture<>();
    CountDownLatch many = new CountDownLatch(12);
    WorkerPool pool =
        pool(
            Duration.ofHours(1),
            () -> {
              started.countDown();
              raised.join();
              many.countDown();
            });
    pool.start();
    started.await();
    pool.setIntensity(1_000_000);
    raised.complete(null);

    assertThat(many.await(1, TimeUnit.MINUTES)).isTrue();
    pool.stop();
  }

  @Test
  void stop_workerFailed_throwsItsException() throws Exception {
    WorkerPool pool =
        pool(
            Duration.ofMillis(1),
            () -> {
              throw new IllegalArgumentException("unexpected");
            });
    pool.start();

    assertThatThrownBy(pool::stop).hasRootCauseMessage("unexpected");
    pool.close();
  }

  private static WorkerPool pool(Duration pace, WorkerPool.Iteration iteration) {
    return new WorkerPool("test", List.of(new WorkerPool.Worker(pace, iteration)), Ticker.system());
  }
}
