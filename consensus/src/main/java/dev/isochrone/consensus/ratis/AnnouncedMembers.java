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
 * Tracks how recent the list of members is that a leader has announced to this follower. Our states
 * (Raft's snapshots) do not name the members, so the follower may install a state only once that
 * list is as recent as the state. With an older list it could become the leader, and undo a
 * committed change of members.
 *
 * <p>While a follower installs a state, the leader repeats its request to install one. Each request
 * announces the members, and says how many committed entries the list <i>covers</i>: the list
 * includes every change of members in those entries. That number travels as the request's call id,
 * which Ratis leaves unused. For example, a state at index 99 may be installed once a list that
 * covers 100 entries is on disk. Thread-safe.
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

  /**
   * Whether a later request of the same leader has arrived before this one. The caller must then
   * ignore this request's members, or they would replace a more recent list on disk.
   *
   * <p>The number of entries that one leader covers only grows, so a lower number in the same term
   * shows an earlier request.
   */
  boolean isOvertaken(InstallSnapshotRequestProto request) {
    InstallSnapshotRequestProto stored = last;
    return request.getLeaderTerm() == stored.getLeaderTerm()
        && coveredBy(request) < coveredBy(stored);
  }

  /** A leader has said that this entry of the log is committed. */
  void onCommitted(long index) {
    heardCommitIndex.accumulateAndGet(index, Math::max);
  }

  /**
   * The highest index that a leader has reported as committed, which Ratis can reach without a
   * further request.
   *
   * <p>Announced members count as stored only once all entries up to here are applied. An entry
   * that still waits could be an older change of members, and would overwrite them on disk.
   */
  long heardCommitIndex() {
    return heardCommitIndex.get();
  }

  /**
   * Forgets all earlier announcements, because entries that arrived since may have replaced the
   * announced members.
   */
  void onInstallBegun() {
    updateCovered(entries -> 0);
  }

  /**
   * Notes that the members of this request are on disk. A new leader may state fewer covered
   * entries than its predecessor did, although it has all committed entries. So the higher number
   * stays.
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
