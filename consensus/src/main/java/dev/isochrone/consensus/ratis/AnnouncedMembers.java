package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.LogPosition;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/**
 * Tracks how recent the list of members is that a leader has announced to this follower. A state
 * does not name the members, so the follower may install it only once that list is as recent as the
 * state. With an older list it could become the leader, and undo a committed change of members.
 *
 * <p>A leader repeats its request during an install. Each request announces the members, and says
 * how many committed entries they <i>cover</i>: they include every change in those entries. That
 * number is the request's call id, which Ratis leaves unused. Thread-safe.
 */
final class AnnouncedMembers {
  /** The call id of releases up to 0.2.0. Their members are taken to cover any state. */
  private static final long UNSTATED = 0;

  private final Duration waitMax;
  private final AtomicLong heardCommitIndex = new AtomicLong(LogPosition.START.index());
  private final Lock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /** The last request whose members were stored. */
  private volatile InstallSnapshotRequestProto last =
      InstallSnapshotRequestProto.getDefaultInstance();

  private long coveredEntries; // guarded by lock

  /**
   * @param waitMax how long a fetched state waits for the leader's next request
   */
  AnnouncedMembers(Duration waitMax) {
    this.waitMax = waitMax;
  }

  /** The leader's request, stating that its members cover the entries up to this index. */
  static InstallSnapshotRequestProto covering(long index, InstallSnapshotRequestProto request) {
    InstallSnapshotRequestProto.Builder stated = request.toBuilder();
    stated.getServerRequestBuilder().setCallId(Math.max(0, index) + 1);
    return stated.build();
  }

  private static long coveredBy(InstallSnapshotRequestProto request) {
    long entries = request.getServerRequest().getCallId();
    return entries == UNSTATED ? Long.MAX_VALUE : entries;
  }

  /** Whether a later request of the same leader has arrived before this one. */
  boolean isOvertaken(InstallSnapshotRequestProto request) {
    InstallSnapshotRequestProto stored = last;
    return request.getLeaderTerm() == stored.getLeaderTerm()
        && coveredBy(request) < coveredBy(stored);
  }

  /** A leader has said that this entry of the log is committed. */
  void onCommitted(long index) {
    heardCommitIndex.accumulateAndGet(index, Math::max);
  }

  /** The commit index that Ratis can reach without a further request. */
  long heardCommitIndex() {
    return heardCommitIndex.get();
  }

  /** Earlier announcements no longer count, because entries may have replaced their members. */
  void onInstallBegun() {
    updateCovered(entries -> 0);
  }

  /**
   * The members of this request are on disk. A new leader may state fewer entries than its
   * predecessor, but has all committed ones, so the higher number stays.
   */
  void onStored(InstallSnapshotRequestProto request) {
    last = request;
    updateCovered(entries -> Math.max(entries, coveredBy(request)));
  }

  private void updateCovered(LongUnaryOperator update) {
    lock.lock();
    try {
      coveredEntries = update.applyAsLong(coveredEntries);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Waits until the members cover this entry; false after the timeout or an interrupt. */
  boolean awaitCovered(LogPosition entry) {
    lock.lock();
    try {
      long nanos = waitMax.toNanos();
      while (coveredEntries <= entry.index() && nanos > 0) {
        nanos = changed.awaitNanos(nanos);
      }
      return coveredEntries > entry.index();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }
}
