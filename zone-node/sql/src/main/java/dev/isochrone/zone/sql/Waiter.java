package dev.isochrone.zone.sql;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.server.WaitingThread;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.zone.routing.AwayRefusals;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Blocks the thread of a connection until the node has an answer.
 *
 * @param checkCancelled called during waits; throws to end them
 * @param usedNanos when the connection last waited; all its waiters share it
 */
public record Waiter(Ticker ticker, Runnable checkCancelled, AtomicLong usedNanos) {
  /** How long a request is repeated while its servers elect a leader or can't be reached. */
  private static final Duration ATTEMPTS_MAX = Duration.ofSeconds(10);

  /** What the deadline of a write grows by for each row. */
  private static final Duration PER_ROW = Duration.ofMillis(2);

  private static final long POLL_MILLIS = 20;
  private static final long SOON_SECONDS = 2;

  public Waiter(Ticker ticker, Runnable checkCancelled) {
    this(ticker, checkCancelled, new AtomicLong(ticker.nanos()));
  }

  /** One attempt of a request. */
  @FunctionalInterface
  public interface Attempt<T> {
    CompletableFuture<Outcome<T>> start(TimeLimit deadline);
  }

  /**
   * A waiter that ignores cancellation, for work whose outcome the caller must learn, such as a
   * commit.
   */
  public Waiter uncancellable() {
    return new Waiter(ticker, () -> {}, usedNanos);
  }

  /** A waiter whose waits also end if this check throws. */
  Waiter with(Runnable check) {
    Runnable both =
        () -> {
          checkCancelled.run();
          check.run();
        };
    return new Waiter(ticker, both, usedNanos);
  }

  /** A waiter whose waits for locks fail at this limit. */
  Waiter withLockTimeout(TimeLimit limit) {
    return with(() -> {
      if (limit.isExpired()) {
        throw SqlState.LOCK_NOT_AVAILABLE.error("canceling statement due to lock timeout");
      }
    });
  }

  /** Notes that the connection is not idle. */
  void onUse() {
    usedNanos.set(ticker.nanos());
  }

  /** How long the connection has asked the node for nothing. Thread-safe. */
  public Duration idleFor() {
    return Duration.ofNanos(ticker.nanos() - usedNanos.get());
  }

  public TimeLimit deadline() {
    return TimeLimit.in(ATTEMPTS_MAX, ticker);
  }

  /** The deadline for a request that writes so many rows. */
  TimeLimit deadline(long rows) {
    return TimeLimit.in(ATTEMPTS_MAX.plus(PER_ROW.multipliedBy(rows)), ticker);
  }

  /**
   * Starts an attempt. For the length of one poll, this thread runs the attempt's steps itself,
   * instead of leaving them to other threads.
   */
  <T> CompletableFuture<Outcome<T>> start(Attempt<T> attempt, TimeLimit deadline) {
    return WaitingThread.run(
        TimeLimit.in(Duration.ofMillis(POLL_MILLIS), ticker), () -> attempt.start(deadline));
  }

  public <T> T await(CompletableFuture<T> future) {
    onUse();
    if (!future.isDone()) {
      CountDownLatch done = new CountDownLatch(1);
      var _ = future.whenComplete((result, failure) -> done.countDown());
      while (!awaitOnePoll(done, POLL_MILLIS)) {
        onUse();
        checkCancelled.run();
      }
    }
    return future.join();
  }

  void pause(Duration time) {
    var _ =
        await(
            new CompletableFuture<Boolean>()
                .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS));
  }

  /** Waits a moment for work that needs no answer, whatever ends the connection meanwhile. */
  static boolean endsSoon(CompletableFuture<?> work) {
    return work.isDone()
        || work.handle((result, failure) -> true)
            .completeOnTimeout(false, SOON_SECONDS, TimeUnit.SECONDS)
            .join();
  }

  /** Repeats a request while it has had no effect, and may succeed later. */
  public <T> Outcome<T> repeat(Attempt<T> attempt) {
    return repeat(deadline(), AwayRefusals.impatient(Waiter::isTransient, ticker), attempt);
  }

  /** Repeats a request while its refusal is retryable, until shortly before the deadline. */
  public <T> Outcome<T> repeat(
      TimeLimit deadline, Predicate<Refusal> isRetryable, Attempt<T> attempt) {
    return repeatBlocking(deadline, isRetryable, () -> await(start(attempt, deadline)));
  }

  /** Like {@code repeat}, for attempts that wait for their outcome themselves. */
  <T> Outcome<T> repeatBlocking(
      TimeLimit deadline, Predicate<Refusal> isRetryable, Supplier<Outcome<T>> attempt) {
    for (long pauseMillis = 1; ; pauseMillis = Math.min(2 * pauseMillis, POLL_MILLIS)) {
      Outcome<T> outcome = attempt.get();
      if (!(outcome instanceof Outcome.Refused<T> refused)
          || !isRetryable.test(refused.refusal())
          || deadline.remaining().toMillis() < 5 * POLL_MILLIS) {
        return outcome;
      }
      var _ = awaitOnePoll(new CountDownLatch(1), pauseMillis);
      checkCancelled.run();
    }
  }

  /**
   * Whether a repetition may succeed: the refusal says to try later, or elsewhere. {@code NOT_HOME}
   * with an endpoint is the exception: the caller is outside the row's residency domain, and would
   * be refused again.
   */
  public static boolean isTransient(Refusal refusal) {
    return refusal.kind() == RefusalKind.LATER
        || (refusal.kind() == RefusalKind.ELSEWHERE
            && (refusal.code() != RefusalCode.NOT_HOME || refusal.endpoint().isEmpty()));
  }

  /** Waits for one poll; true if the latch is open. A future would throw at each timeout. */
  private static boolean awaitOnePoll(CountDownLatch latch, long millis) {
    try {
      return latch.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SqlState.ADMIN_SHUTDOWN.error("the node is stopping");
    }
  }
}
