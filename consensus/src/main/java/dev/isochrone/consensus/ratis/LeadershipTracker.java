package dev.isochrone.consensus.ratis;

/**
 * Orders Ratis' leadership callbacks so that the state machine learns of each term once and in
 * order, and never of a term that is already lost. Ratis reports readiness on the thread that
 * applies entries and loss on any other thread, so one can overtake the other.
 *
 * <p>A term normally passes through {@code onElected}, {@code tryAnnounce} when Ratis is ready,
 * {@code startServing} just before the state machine is told, {@code onLost}, and {@code
 * takeLostTerm}. But {@code onLost} can come at any point after the first.
 *
 * <p>Thread-safe. {@link #tryAnnounce} and {@link #takeLostTerm} must be called under the lock of
 * the state machine.
 */
final class LeadershipTracker {
  private long electedTerm;

  /** The latest term whose leadership this member has lost. */
  private long lostUpTo;

  private long announcedTerm; // the term reported to the state machine as led; 0 if there is none
  private boolean serving;

  /** This member won the election of the term. */
  synchronized void onElected(long term) {
    electedTerm = term;
  }

  /** This member lost its leadership. It stops serving immediately. */
  synchronized void onLost() {
    lostUpTo = Math.max(lostUpTo, electedTerm);
    serving = false;
  }

  /** Whether the state machine must now be told that this member leads the term. */
  synchronized boolean tryAnnounce(long term) {
    boolean due = term > lostUpTo;
    announcedTerm = due ? term : announcedTerm;
    return due;
  }

  /** Starts serving, unless the leadership was lost since {@code tryAnnounce}. */
  synchronized boolean startServing(long term) {
    serving = term > lostUpTo && term == announcedTerm;
    return serving;
  }

  /** Returns the term whose loss must now be reported to the state machine; 0 if there is none. */
  synchronized long takeLostTerm() {
    long due = announcedTerm <= lostUpTo ? announcedTerm : 0;
    announcedTerm = due == 0 ? announcedTerm : 0;
    return due;
  }

  /** Whether this member may propose entries and answer requests. */
  synchronized boolean isServing() {
    return serving;
  }
}
