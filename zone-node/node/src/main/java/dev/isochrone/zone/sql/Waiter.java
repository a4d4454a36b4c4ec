package dev.isochrone.zone.sql;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.sql.error.SqlState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Blocks the thread of a connection until the node has an answer.
 *
 * @param checkCancelled called during waits; throws to end them
 */
public record Waiter(Ticker ticker, Runnable checkCancelled) {
  /** How long a request is repeated while its servers elect a leader or can't be reached. */
  private static final Duration ATTEMPTS_MAX = Duration.ofSeconds(10);

  private static final Duration PER_ROW = Duration.ofMillis(2);

  private static final long POLL_MILLIS = 20;

  /** One attempt of a request. */
  @FunctionalInterface
  public interface Attempt<T> {
    CompletableFuture<Outcome<T>> start(TimeLimit deadline);
  }

  /** The same for work that must end with its outcome, such as a commit. */
  public Waiter uncancellable() {
    return new Waiter(ticker, () -> {});
  }

  public TimeLimit deadline() {
    return TimeLimit.in(ATTEMPTS_MAX, ticker);
  }

  /** The same for a request that writes so many rows. */
  TimeLimit deadline(long rows) {
    return TimeLimit.in(ATTEMPTS_MAX.plus(PER_ROW.multipliedBy(rows)), ticker);
  }

  public <T> T await(CompletableFuture<T> future) {
    if (!future.isDone()) {
      CountDownLatch done = new CountDownLatch(1);
      var unused = future.whenComplete((result, failure) -> done.countDown());
      while (!isOpenSoon(done)) {
        checkCancelled.run();
      }
    }
    return future.join();
  }

  /** Repeats a request while it has had no effect, and may succeed later. */
  public <T> Outcome<T> repeat(Attempt<T> attempt) {
    return repeat(deadline(), Waiter::isTransient, attempt);
  }

  /** Repeats a request while its refusal is worth it, and there is time. */
  public <T> Outcome<T> repeat(
      TimeLimit deadline, Predicate<Refusal> isWorthIt, Attempt<T> attempt) {
    while (true) {
      Outcome<T> outcome = await(attempt.start(deadline));
      if (!(outcome instanceof Outcome.Refused<T> refused)
          || !isWorthIt.test(refused.refusal())
          || deadline.remaining().toMillis() < 5 * POLL_MILLIS) {
        return outcome;
      }
      boolean unused = isOpenSoon(new CountDownLatch(1));
      checkCancelled.run();
    }
  }

  /** No other node will do for a caller that is outside a residency domain. */
  public static boolean isTransient(Refusal refusal) {
    return refusal.kind() == RefusalKind.LATER
        || (refusal.kind() == RefusalKind.ELSEWHERE
            && (refusal.code() != RefusalCode.NOT_HOME || refusal.endpoint().isEmpty()));
  }

  /** Uses a latch, because a future throws an exception at each timeout. */
  private static boolean isOpenSoon(CountDownLatch latch) {
    try {
      return latch.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SqlState.ADMIN_SHUTDOWN.error("the node is stopping");
    }
  }
}
