package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.GatewayFixture.header;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.server.WaitingThread;
import dev.isochrone.zone.history.grpc.HistoryFeature;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.store.kv.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Gets of rows that are not in memory. */
class GatewayDiskReadsTest {
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  @ParameterizedTest
  @EnumSource(names = {"STRONG", "EVENTUAL", "SESSION"})
  void read_anotherWaitsForTheDisk_ends(Consistency level) throws IOException {
    ExecutorService threads = HistoryFeature.newThreads(TwoRegions.SELF);
    var begun = new CompletableFuture<Boolean>();
    var released = new CompletableFuture<Boolean>();
    RequestHeader header = header().withSessionToken(SessionToken.empty(TwoRegions.CLUSTER));
    Thread caller = Thread.currentThread();
    try (GatewayFixture node = GatewayFixture.open()) {
      node.historyReads = threads;
      node.engine.diskReads.add(() -> {
        begun.complete(true);
        assertThat(Thread.currentThread()).isNotSameAs(caller);
        released.join();
      });
      node.engine.diskReads.add(() -> {});
      var held = node.read("FR/1", level, header);
      assertThat(begun).succeedsWithin(DEADLINE);
      assertThat(held).isNotDone();

      assertThat(node.read("FR/2", level, header))
          .succeedsWithin(DEADLINE)
          .isInstanceOf(Outcome.Done.class);
      released.complete(true);
      assertThat(held).succeedsWithin(DEADLINE).isInstanceOf(Outcome.Done.class);
    } finally {
      threads.shutdown();
    }
  }

  @Test
  void read_byAWaitingThread_readsTheDiskThere() throws IOException {
    try (GatewayFixture node = GatewayFixture.open()) {
      node.historyReads = task -> {};
      node.engine.diskReads.add(() -> {});

      assertThat(
              WaitingThread.run(
                  TimeLimit.in(Duration.ZERO, Ticker.system()),
                  () -> node.read("FR/1", Consistency.STRONG, header())))
          .isCompleted();
      assertThat(node.engine.diskReads).isEmpty();
    }
  }

  @Test
  void read_threadsRejectItAndTheBlockIsDamaged_isAnswered() throws IOException {
    try (GatewayFixture node = GatewayFixture.open()) {
      node.historyReads =
          task -> {
            throw new RejectedExecutionException();
          };
      node.engine.diskReads.add(() -> {
        throw new StoreException(StoreException.Problem.DAMAGED, "a block");
      });

      assertThat(GatewayFixture.refusal(node.read("FR/1", Consistency.STRONG, header())).code())
          .isEqualTo(RefusalCode.CORRUPT);
    }
  }
}
