package dev.isochrone.zone.partition.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.zone.partition.rows.RowLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Lets callers wait until a condition on the applied state holds, mostly until prepared
 * transactions are decided. The conditions are tested after each log entry. Thread-safe.
 */
final class LockWaits {
  /** Bounds the number of waits while a transaction is in doubt. Callers can ask again. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private record Wait(
      BooleanSupplier isOver, TimeLimit deadline, CompletableFuture<Optional<Refusal>> end) {}

  private final Ticker ticker;

  @GuardedBy("this") private final List<Wait> waits = new ArrayList<>();

  private volatile boolean isClosed;

  LockWaits(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Completes in {@link #endDue}: empty once the condition holds, or with {@code LOCKED}. */
  CompletableFuture<Optional<Refusal>> await(BooleanSupplier isOver) {
    return isOver.getAsBoolean() // Most reads need no wait, and then no lock.
        ? CompletableFuture.completedFuture(Optional.empty())
        : await(isOver, WAIT_MAX);
  }

  synchronized CompletableFuture<Optional<Refusal>> await(BooleanSupplier isOver, Duration max) {
    if (isOver.getAsBoolean()) {
      return CompletableFuture.completedFuture(Optional.empty());
    } else if (isClosed) {
      return CompletableFuture.completedFuture(Optional.of(RowLocks.LOCKED));
    }
    Wait wait = new Wait(isOver, TimeLimit.in(max, ticker), new CompletableFuture<>());
    waits.add(wait);
    return wait.end();
  }

  /** Ends all waits, also later ones. */
  void close() {
    isClosed = true;
    endDue();
  }

  /**
   * Ends the waits that are over or have lasted too long. Call it after each entry, and now and
   * then.
   */
  void endDue() {
    List<Wait> due;
    synchronized (this) {
      if (waits.isEmpty()) {
        return;
      }
      due = new ArrayList<>();
      waits.removeIf(wait ->
          (isClosed || wait.isOver().getAsBoolean() || wait.deadline().isExpired())
              && due.add(wait));
    }
    for (Wait wait : due) { // Without the lock, because callers continue in here.
      wait.end()
          .complete(wait.isOver().getAsBoolean() ? Optional.empty() : Optional.of(RowLocks.LOCKED));
    }
  }
}
