package dev.isochrone.client.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.request.SessionSequence;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the sequence numbers of a session's writes to one partition, and tracks the lowest
 * unanswered one. Servers keep the answers from that number on, but at most {@value #WINDOW} of
 * them. So no number is assigned further above it.
 *
 * <p>A completed sequence must never be sent again: servers may have forgotten it and would apply
 * the write a second time.
 *
 * <p>Thread-safe; each call holds a lock for a few instructions. The amortised cost of a call does
 * not depend on the number of outstanding sequences.
 */
final class SequenceTracker {
  /** The number of answers that a server keeps per session and partition. */
  static final int WINDOW = 4_096;

  private final long session;
  private final HlcTimestamp opened;
  private final Object lock = new Object();

  /**
   * One bit for each sequence of the window, at index {@code sequence % WINDOW}: whether it is
   * completed.
   */
  @GuardedBy("lock") private final long[] done = new long[WINDOW / Long.SIZE];

  @GuardedBy("lock") private long next = 1;

  @GuardedBy("lock") private long lowest = 1;

  /**
   * Creates the tracker of a new session.
   *
   * @param session the id that a server assigned
   * @param opened the opening time that a server assigned
   */
  SequenceTracker(long session, HlcTimestamp opened) {
    this.session = session;
    this.opened = opened;
  }

  /** Assigns the next sequence; returns null while the window is full. */
  @Nullable SessionSequence assign() {
    synchronized (lock) {
      return isFull() ? null : new SessionSequence(session, opened, next++, lowest);
    }
  }

  /**
   * Completes a sequence: its answer is no longer needed and it is never sent again.
   *
   * @return whether the window was full and now has room
   * @throws IllegalStateException the sequence was not assigned, or is already completed
   */
  boolean done(long sequence) {
    synchronized (lock) {
      if (sequence < lowest || sequence >= next || isDone(sequence)) {
        throw new IllegalStateException("sequence " + sequence + " is not outstanding");
      }
      boolean wasFull = isFull();
      done[wordIndex(sequence)] |= bit(sequence);
      while (lowest < next && isDone(lowest)) {
        done[wordIndex(lowest)] &= ~bit(lowest);
        lowest++;
      }
      return wasFull && !isFull();
    }
  }

  @GuardedBy("lock") private boolean isFull() {
    return next - lowest == WINDOW;
  }

  @GuardedBy("lock") private boolean isDone(long sequence) {
    return (done[wordIndex(sequence)] & bit(sequence)) != 0;
  }

  private static int wordIndex(long sequence) {
    return (int) (sequence % WINDOW) / Long.SIZE;
  }

  private static long bit(long sequence) {
    // Java shifts a long by the distance modulo 64.
    return 1L << sequence;
  }
}
