package dev.isochrone.sql.budget;

import com.google.common.primitives.Ints;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * What all sessions of one role or database use at a node, for enforcing their limits: a sum for
 * each {@code Limit}, the statements that are running, and the time on the processors. Thread-safe.
 */
final class Usage {
  private final AtomicLongArray used = new AtomicLongArray(Limit.values().length);

  private Semaphore slots = new Semaphore(0);
  private long slotCount;

  /** The time until which the role's long statements have used up their share of the processors. */
  private OptionalLong paidNanos = OptionalLong.empty();

  /** Returns the new sum. */
  @CanIgnoreReturnValue
  @SuppressWarnings("EnumOrdinal") // It only indexes this array.
  long add(Limit limit, long amount) {
    return used.addAndGet(limit.ordinal(), amount);
  }

  /**
   * Returns the semaphore with a permit for each statement that may run. A changed limit gets a new
   * semaphore, which does not count the statements that are running already.
   */
  synchronized Semaphore slots(long count) {
    if (count != slotCount) {
      slots = new Semaphore(Ints.saturatedCast(count), /* fair= */ true);
      slotCount = count;
    }
    return slots;
  }

  /**
   * Books a slice of work that has just ended, and returns how long its thread must rest.
   *
   * <p>All slices of the role are laid end to end on one timeline. The thread rests until its slice
   * would have ended there, so the booked work never exceeds the time that passes. For example, if
   * two threads each end 10 ms of work at the same moment, the first goes on and the second rests
   * for 10 ms.
   */
  synchronized long book(long nowNanos, long workNanos) {
    long began = nowNanos - workNanos;
    long backlog = Math.max(0, paidNanos.orElse(began) - began);
    paidNanos = OptionalLong.of(nowNanos + backlog);
    return backlog;
  }
}
