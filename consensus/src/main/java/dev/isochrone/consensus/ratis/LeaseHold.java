package dev.isochrone.consensus.ratis;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.util.Timestamp;

/**
 * Delays a Raft member's votes until no leader that it acknowledged can have a lease. While a
 * leader has a lease, it serves reads without asking the other members, so no other leader may
 * exist then.
 *
 * <p>A leader's lease begins when it sends the request that a majority then acknowledges. One of
 * these members must vote for the next leader. If each of them waits for the length of a lease
 * after the last request, the old lease has ended before there is a new leader.
 *
 * <p>Votes are delayed and not refused, because a transfer of the leadership needs them: the old
 * leader gives up its lease and sends no further requests. The methods except {@link #lock} must be
 * called with the lock.
 */
final class LeaseHold {
  private final Lock lock = new ReentrantLock();
  private final Condition passed = lock.newCondition();
  private final long leaseMillis;

  /**
   * When the last request of a leader arrived. It begins as the present time, because a member that
   * restarts may have acknowledged a leader just before.
   */
  private Timestamp lastRequest = Timestamp.currentTime();

  private long term;

  LeaseHold(Duration lease) {
    this.leaseMillis = lease.toMillis();
  }

  /** The lock under which the group's requests run. */
  Lock lock() {
    return lock;
  }

  /**
   * Notes that a leader's request has arrived. A request of an earlier term is ignored, because the
   * member refuses it, and so it extends no lease.
   */
  void onLeader(long leaderTerm) {
    if (leaderTerm >= term) {
      term = leaderTerm;
      lastRequest = Timestamp.currentTime();
    }
  }

  /**
   * Waits until this member may vote, and releases the lock meanwhile. Returns false if it must not
   * vote, because a leader keeps sending requests or the candidate has given up.
   */
  boolean awaitVote(long candidateTerm) {
    Timestamp start = Timestamp.currentTime();
    try {
      long remaining;
      while ((remaining = leaseMillis - lastRequest.elapsedTimeMs()) > 0) {
        // Requests that were on their way when the leader stepped down only extend the wait. But a
        // request that arrives more than a lease after the wait began shows an active leader.
        if (lastRequest.compareTo(start.addTimeMs(leaseMillis)) > 0) {
          return false;
        }
        var _ = passed.await(remaining, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    if (Context.current().isCancelled()) {
      return false;
    }
    term = Math.max(term, candidateTerm);
    return true;
  }
}
