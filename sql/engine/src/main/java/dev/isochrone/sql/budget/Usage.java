package dev.isochrone.sql.budget;

import com.google.common.primitives.Ints;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLongArray;

/** What all sessions of one role or database use at a node. Thread-safe. */
final class Usage {
  private final AtomicLongArray used = new AtomicLongArray(Limit.values().length);

  private Semaphore slots = new Semaphore(0);
  private long slotCount;

  /** When the long statements have paid for their processor time so far. */
  private OptionalLong paidNanos = OptionalLong.empty();

  /** Returns the new sum. */
  @CanIgnoreReturnValue
  @SuppressWarnings("EnumOrdinal") // It only indexes this array.
  long add(Limit limit, long amount) {
    return used.addAndGet(limit.ordinal(), amount);
  }

  /**
   * A permit for each statement that may run. After a change of the limit, the count begins anew.
   */
  synchronized Semaphore slots(long count) {
    if (count != slotCount) {
      slots = new Semaphore(Ints.saturatedCast(count), /* fair= */ true);
      slotCount = count;
    }
    return slots;
  }

  /**
   * Puts work that has just ended behind that of the other long statements, and returns how long
   * its thread must rest. Together they so never take more than the time that passes.
   */
  synchronized long book(long nowNanos, long workNanos) {
    long began = nowNanos - workNanos;
    long backlog = Math.max(0, paidNanos.orElse(began) - began);
    paidNanos = OptionalLong.of(nowNanos + backlog);
    return backlog;
  }
}
