package dev.isochrone.client.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.client.routing.PartitionReplicas;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.OpenedSession;
import dev.isochrone.model.request.SessionSequence;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and renews the client's write session, and gives each write a sequence number in it. A
 * partition applies each number once, so a write with an unknown outcome can be sent again.
 *
 * <p>The first write opens the session, and a new one is opened after servers have ended it;
 * meanwhile writes wait until their deadline. Each partition has its own window of unanswered
 * writes, so a partition that does not answer delays only the writes to itself. If the servers
 * don't support sessions, writes are sent without one.
 *
 * <p>The number of waiting writes is bounded by the client's requests in flight. Thread-safe;
 * waiters are notified without holding the lock.
 */
public final class WriteSessionManager {
  private static final Logger LOG = LoggerFactory.getLogger(WriteSessionManager.class);

  /** Delay between two attempts to open a session while writes wait for it. */
  private static final Duration REOPEN_DELAY = Duration.ofMillis(100);

  /** Interval at which waiting writes are checked for their deadline. */
  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(20);

  private final Supplier<CompletableFuture<OpenedSession>> opener;
  private final Timer timer;
  private final Object lock = new Object();

  private volatile @Nullable Session current;
  private volatile boolean isUnsupported;

  @GuardedBy("lock") private final Queue<Waiter> waiting = new ArrayDeque<>();

  @GuardedBy("lock") private boolean isOpening;

  @GuardedBy("lock") private boolean isSweepScheduled;

  @GuardedBy("lock") private boolean closed;

  /** The refusal for a write whose deadline passes while it waits. */
  @GuardedBy("lock") private Refusal waitReason = windowFull();

  /**
   * Creates a manager without a session.
   *
   * @param opener requests a session from the servers; its future must complete within a timeout of
   *     its own
   */
  public WriteSessionManager(Supplier<CompletableFuture<OpenedSession>> opener, Timer timer) {
    this.opener = opener;
    this.timer = timer;
  }

  /** Runs tasks after a delay. */
  @FunctionalInterface
  public interface Timer {
    /** Schedules a task. Returns false if it will never run because the client is closed. */
    boolean schedule(Duration delay, Runnable task);
  }

  /** A write that waits for a sequence number. Exactly one of the two callbacks is called, once. */
  public interface Waiter {
    TimeLimit deadline();

    /** The partition of the write; must not change while it waits. */
    PartitionReplicas.PartitionId partition();

    /**
     * The write may be sent.
     *
     * @param assigned its sequence, to be returned with {@link #release}; null if the servers don't
     *     support sessions
     */
    void onAcquired(@Nullable AssignedSequence assigned);

    /** The write can't get a sequence and was never sent. */
    void onRejected(Refusal refusal);
  }

  /** A session that a server has opened. */
  private static final class Session {
    private final OpenedSession opened;
    private final ConcurrentHashMap<PartitionReplicas.PartitionId, SequenceTracker> trackers =
        new ConcurrentHashMap<>();

    Session(OpenedSession opened) {
      this.opened = opened;
    }

    /** Assigns the next sequence of this partition; returns null while its window is full. */
    @Nullable AssignedSequence next(PartitionReplicas.PartitionId partition) {
      SequenceTracker tracker =
          trackers.computeIfAbsent(
              partition, unused -> new SequenceTracker(opened.session(), opened.opened()));
      SessionSequence sequence = tracker.assign();
      return sequence == null ? null : new AssignedSequence(this, tracker, sequence);
    }
  }

  /** The sequence number that a write holds in a session, valid for one partition. */
  public static final class AssignedSequence {
    private final Session session;
    private final SequenceTracker tracker;
    private final SessionSequence sequence;

    private AssignedSequence(Session session, SequenceTracker tracker, SessionSequence sequence) {
      this.session = session;
      this.tracker = tracker;
      this.sequence = sequence;
    }

    /** The part that is sent to servers. */
    public SessionSequence sequence() {
      return sequence;
    }
  }

  /** Assigns a sequence to a write, now or as soon as possible. */
  public void acquire(Waiter write) {
    AssignedSequence assigned = tryAcquire(write);
    if (assigned != null || isUnsupported) {
      write.onAcquired(assigned);
      return;
    }
    boolean needsSession;
    boolean needsSweep;
    boolean isTooLate;
    synchronized (lock) {
      waiting.add(write);
      needsSession = current == null && !isOpening;
      isOpening |= needsSession;
      needsSweep = !isSweepScheduled;
      isSweepScheduled = true;
      isTooLate = closed;
    }
    if (isTooLate) {
      close(); // The timer no longer runs, so reject the write now.
      return;
    }
    if (needsSession) {
      open();
    }
    if (needsSweep) {
      sweepLater();
    }
    admit(); // The reason to wait may have ended before the write was queued.
  }

  /**
   * Returns a sequence after the write's outcome was reported. The write must not be sent again.
   */
  public void release(AssignedSequence assigned) {
    // True if the partition's window was full and now has room, so a waiting write can go.
    if (assigned.tracker.done(assigned.sequence.sequence())) {
      admit();
    }
  }

  /**
   * Discards the session of this sequence because servers have ended it. The next write opens a new
   * one.
   */
  public void expire(AssignedSequence assigned) {
    synchronized (lock) {
      if (current == assigned.session) {
        current = null;
      }
    }
  }

  /** Rejects all waiting writes and all later ones. */
  public void close() {
    synchronized (lock) {
      closed = true;
    }
    reject(waiter -> true, clientClosed());
  }

  private @Nullable AssignedSequence tryAcquire(Waiter write) {
    Session session = current;
    return session == null ? null : session.next(write.partition());
  }

  private void open() {
    var unused =
        opener
            .get()
            .whenComplete((session, failure) -> {
              if (failure == null) {
                opened(new Session(session));
              } else {
                failed(
                    failure instanceof RefusedException refused
                        ? refused.refusal()
                        : clientClosed());
              }
            });
  }

  private void opened(Session session) {
    synchronized (lock) {
      isOpening = false;
      waitReason = windowFull();
      current = session;
    }
    admit();
  }

  /**
   * Handles a failure to open a session. After a transient refusal it tries again later. {@code
   * isOpening} stays set meanwhile, so that no write starts a second attempt. If the servers don't
   * support sessions, all writes go without one from now on. Any other refusal rejects the waiting
   * writes.
   */
  private void failed(Refusal refusal) {
    boolean canRetry =
        refusal.kind() == RefusalKind.LATER || refusal.kind() == RefusalKind.ELSEWHERE;
    if (canRetry && timer.schedule(REOPEN_DELAY, this::reopen)) {
      synchronized (lock) {
        waitReason = refusal;
      }
      return;
    }
    synchronized (lock) {
      isOpening = false;
    }
    if (refusal.code() == RefusalCode.NOT_SUPPORTED) {
      LOG.info(
          "the servers don't support write sessions: writes with an unknown outcome are not"
              + " repeated");
      isUnsupported = true;
      admit();
    } else {
      reject(waiter -> true, refusal);
    }
  }

  private void reopen() {
    boolean hasWaiters;
    synchronized (lock) {
      hasWaiters = !waiting.isEmpty();
      isOpening = hasWaiters;
    }
    if (hasWaiters) {
      open();
    }
  }

  /** Gives a sequence to each waiting write that can have one now, and lets those writes go. */
  private void admit() {
    List<Runnable> admitted = new ArrayList<>();
    synchronized (lock) {
      for (Iterator<Waiter> waiters = waiting.iterator(); waiters.hasNext(); ) {
        Waiter next = waiters.next();
        AssignedSequence assigned = isUnsupported ? null : tryAcquire(next);
        if (assigned != null || isUnsupported) {
          waiters.remove();
          admitted.add(() -> next.onAcquired(assigned));
        }
      }
    }
    admitted.forEach(Runnable::run);
  }

  private void sweepLater() {
    if (!timer.schedule(SWEEP_INTERVAL, this::sweep)) {
      synchronized (lock) {
        isSweepScheduled = false;
      }
      close();
    }
  }

  /** Rejects the waiting writes whose deadline has passed. It runs again while writes wait. */
  private void sweep() {
    Refusal reason;
    boolean hasWaiters;
    synchronized (lock) {
      reason = waitReason;
    }
    reject(waiter -> waiter.deadline().isExpired(), reason);
    synchronized (lock) {
      hasWaiters = !waiting.isEmpty();
      isSweepScheduled = hasWaiters;
    }
    if (hasWaiters) {
      sweepLater();
    }
  }

  private void reject(Predicate<Waiter> condition, Refusal reason) {
    List<Waiter> rejected = new ArrayList<>();
    synchronized (lock) {
      for (Iterator<Waiter> waiters = waiting.iterator(); waiters.hasNext(); ) {
        Waiter waiter = waiters.next();
        if (condition.test(waiter)) {
          waiters.remove();
          rejected.add(waiter);
        }
      }
    }
    rejected.forEach(waiter -> waiter.onRejected(reason));
  }

  private static Refusal clientClosed() {
    return Refusal.later(
        RefusalCode.NOT_READY, "the client was closed before the write was sent", Duration.ZERO);
  }

  private static Refusal windowFull() {
    return Refusal.later(
        RefusalCode.OVERLOADED,
        "the partition has not answered a write that was sent "
            + SequenceTracker.WINDOW
            + " writes ago",
        Duration.ZERO);
  }
}
