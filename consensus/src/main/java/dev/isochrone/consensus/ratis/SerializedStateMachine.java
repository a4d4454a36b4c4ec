package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.ApplyAbandonedException;
import dev.isochrone.consensus.DismissedException;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.leadership.LeadershipConfirmer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes the calls to the state machine: applying entries, changes of leadership, and
 * <b>installs</b>, which replace its state by one that is fetched from the leader. Ratis calls on
 * several threads and sometimes holds locks under which nothing may block. Such calls are passed to
 * a separate thread.
 *
 * <p>Invariants: {@code logPosition} advances by one entry at a time, or by an install. After a
 * failure, the state machine is not called again.
 */
final class SerializedStateMachine<P extends Proposal> {
  private static final Logger LOG = LoggerFactory.getLogger(SerializedStateMachine.class);

  /**
   * One loss of leadership and one install can wait at the same time; Ratis runs at most one
   * install.
   */
  private static final int QUEUE_MAX = 4;

  private static final Duration FETCH_RETRY_DELAY = Duration.ofSeconds(2);

  private final GroupId group;
  private final ReplicatedStateMachine<P> state;
  private final GroupContext context;
  private final LongSupplier currentTerm;
  private final LeadershipConfirmer leadershipConfirmer;
  private final PendingProposals<P> pendingProposals;

  private final LeadershipTracker leadershipTracker = new LeadershipTracker();
  private final ThreadPoolExecutor executor;

  /** Whether a task that reports a loss of leadership is queued already. */
  private final AtomicBoolean isLossPending = new AtomicBoolean();

  private final AtomicBoolean isFailureReported = new AtomicBoolean();

  /** Whether this process is closing the member, so that a stop is expected. */
  private volatile boolean closeRequested;

  private volatile boolean installing;

  /** The first error that has stopped the member; null if there was none. */
  private volatile @Nullable Throwable failure;

  private final Object lock = new Object();
  private LogPosition logPosition; // guarded by lock

  SerializedStateMachine(
      GroupId group,
      ReplicatedStateMachine<P> state,
      GroupContext context,
      LongSupplier currentTerm,
      LeadershipConfirmer leadershipConfirmer,
      PendingProposals<P> pendingProposals) {
    this.group = group;
    this.state = state;
    this.context = context;
    this.currentTerm = currentTerm;
    this.leadershipConfirmer = leadershipConfirmer;
    this.pendingProposals = pendingProposals;
    this.logPosition = state.durableUpTo();
    this.executor =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE_MAX),
            RatisNode.daemons("turns-" + group));
  }

  /** Whether this member may propose entries and answer requests. Thread-safe. */
  boolean isServing() {
    return leadershipTracker.isServing() && !isStopped();
  }

  /** Whether this member has stopped or is about to stop. Thread-safe. */
  boolean isStopped() {
    return closeRequested || failure != null;
  }

  // Log entries, on Ratis' updater thread

  /**
   * Applies an entry. If this throws, Ratis closes this member and calls {@link #onStopped}. So a
   * failure is thrown only while the member is not closing already; otherwise it is only recorded.
   */
  void apply(LogPosition position, ByteBuffer entry, @Nullable P proposal) {
    synchronized (lock) {
      if (closeRequested && failure != null) {
        // Ratis still processes committed entries before it closes; the state machine has already
        // failed.
        return;
      }
      try {
        applyNext(position, entry, proposal);
      } catch (ApplyAbandonedException e) {
        LOG.info("{}: stopping before entry {}: {}", group, position, e.getMessage());
        // The server stops, and the next start replays the entry. That is no fault, so the listener
        // is not told, but `failure` still keeps later entries from the state machine.
        isFailureReported.set(true);
        failure = e;
        beginClose();
        return;
      } catch (RuntimeException | Error e) {
        recordFailure(e);
        if (!closeRequested) {
          throw e;
        }
        return;
      }
    }
  }

  /**
   * Applies an entry that directly follows {@code logPosition}, and skips one at or before it. Any
   * other entry throws, as does a new entry after a failure. Ratis then closes the member.
   */
  private void applyNext(LogPosition position, ByteBuffer entry, @Nullable P proposal) {
    if (!position.isAfter(logPosition)) {
      if (failure == null) {
        state.onSkipped(entry); // An install already included it.
      }
      return;
    }
    if (failure != null || position.index() != logPosition.index() + 1) {
      throw new IllegalStateException(
          "entry " + position + " does not follow " + logPosition, failure);
    }
    state.apply(position, entry, proposal);
    logPosition = position;
  }

  /** Ratis processed an entry that is not for the state machine. */
  void onEntryWithoutContent(LogPosition position) {
    synchronized (lock) {
      logPosition = position.isAfter(logPosition) ? position : logPosition;
    }
  }

  // Leadership

  /** Called under the server lock. */
  void onElected() {
    leadershipTracker.onElected(currentTerm.getAsLong());
  }

  /**
   * Called on Ratis' updater thread, right after the term's first entry. It first reports the loss
   * of an earlier term, if that is still queued, so that the state machine learns of terms in
   * order.
   *
   * <p>The leadership can be lost on another thread at any moment. {@code tryAnnounce} is false if
   * this term is lost already, and the state machine then never hears of it. {@code startServing}
   * is false if the term was lost since {@code tryAnnounce}. The state machine is then still told
   * that it leads, because it will be told of the loss afterwards.
   */
  void onLeaderReady(long term) {
    synchronized (lock) {
      reportLossLocked();
      if (failure == null && leadershipTracker.tryAnnounce(term)) {
        if (leadershipTracker.startServing(term)) {
          leadershipConfirmer.onElected(term);
        }
        notifyLeadership(
            term, true); // last, because the state machine may use its leadership during this call
      }
    }
  }

  private void notifyLeadership(long term, boolean isLeader) {
    try {
      state.onLeadershipChange(term, isLeader);
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /**
   * Called under the server lock. Stops serving immediately and notifies the state machine on the
   * separate thread.
   */
  void onLeadershipLost() {
    leadershipTracker.onLost();
    if (isLossPending.compareAndSet(false, true)) {
      try {
        executor.execute(this::reportLoss);
      } catch (RejectedExecutionException e) {
        isLossPending.set(false); // the loss is reported when this member is closed
      }
    }
  }

  private void reportLoss() {
    isLossPending.set(false);
    synchronized (lock) {
      reportLossLocked();
    }
  }

  /**
   * Tells the state machine of a lost term, if one is still unreported. The term 0 stands for none.
   */
  private void reportLossLocked() {
    long term = leadershipTracker.takeLostTerm();
    if (term != 0) {
      leadershipConfirmer.onLeadershipLost(term);
      if (failure == null) {
        notifyLeadership(term, false);
      }
    }
  }

  // Install

  /** The step between the fetch of a state and its install. */
  @FunctionalInterface
  interface Preparation {
    /** May block. Throws if the state must not be installed now. */
    void prepareFor(StateSource source) throws IOException;
  }

  /**
   * Installs a state from the leader. Completes empty if none is available now; the leader asks
   * again.
   */
  CompletableFuture<Optional<LogPosition>> install(MemberId leader, Preparation preparation) {
    CompletableFuture<Optional<LogPosition>> installed = new CompletableFuture<>();
    try {
      executor.execute(() -> {
        try {
          Optional<LogPosition> at = installFrom(leader, preparation);
          if (at.isPresent()) {
            installed.complete(at);
          } else {
            // Ratis retries immediately after the answer, so delay it to spare the leader.
            installed.completeOnTimeout(at, FETCH_RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
          }
        } catch (RuntimeException | Error e) {
          installed.completeExceptionally(e);
        }
      });
    } catch (RejectedExecutionException closed) {
      installed.complete(Optional.empty());
    }
    return installed;
  }

  /** Whether a state is being installed. No entries are applied meanwhile. Thread-safe. */
  boolean isInstalling() {
    return installing;
  }

  private Optional<LogPosition> installFrom(MemberId leader, Preparation preparation) {
    installing = true;
    try {
      return fetchAndInstall(leader, preparation);
    } finally {
      installing = false;
    }
  }

  /**
   * Fetches the leader's state, and installs it if it is ahead of this member's. Returns the new
   * position, or empty if nothing was installed. The fetch and the preparation run without the
   * lock, so entries can be applied, or the member can fail, in between. Therefore {@code
   * install(source)} checks both again under the lock.
   */
  private Optional<LogPosition> fetchAndInstall(MemberId leader, Preparation preparation) {
    synchronized (lock) {
      if (failure != null) {
        // After a failure, fetch nothing. The failure may have been an install that stopped
        // half-way. The next start completes that install from the state that was fetched for it,
        // and a new fetch could delete that state.
        return Optional.empty();
      }
    }
    LOG.info("{}: fetching the state from {}", group, leader);
    StateSource source;
    try {
      source = context.transfer().fetch(leader);
    } catch (IOException e) {
      LOG.warn("{}: could not fetch the state from {}: {}", group, leader, e.toString());
      return Optional.empty();
    }
    try {
      if (!isAhead(source)) {
        source.discard();
        return Optional.empty();
      }
      preparation.prepareFor(source);
      source.persist(); // From here on, a restart installs the state.
      return install(source);
    } catch (IOException e) {
      LOG.warn("{}: could not take the state from {}: {}", group, leader, e.toString());
      return Optional.empty();
    } finally {
      try {
        source.close();
      } catch (IOException e) {
        LOG.warn("{}: could not close the source of the state", group, e);
      }
    }
  }

  private boolean isAhead(StateSource source) {
    synchronized (lock) {
      return source.position().isAfter(logPosition);
    }
  }

  private Optional<LogPosition> install(StateSource source) {
    LogPosition position;
    synchronized (lock) {
      if (failure != null || !isAhead(source)) {
        return Optional.empty();
      }
      try {
        state.install(source);
        source.onInstalled();
      } catch (IOException | RuntimeException | Error e) {
        fail(e);
        return Optional.empty();
      }
      position = state.durableUpTo();
      logPosition = position;
    }
    LOG.info("{}: installed a state at position {}", group, position);
    return Optional.of(position);
  }

  // Shutdown

  /** This process closes the member: from here on, a stop is expected and is not a failure. */
  void beginClose() {
    closeRequested = true;
    leadershipConfirmer.onLeadershipLost(Long.MAX_VALUE);
  }

  /**
   * Ends the separate thread and completes everything that still waits. Called after Ratis has
   * removed this member.
   */
  void endClose() {
    pendingProposals.close("closed");
    executor.shutdownNow();
    try {
      if (!executor.awaitTermination(10, TimeUnit.SECONDS)) {
        LOG.warn("{}: the installation of a state did not stop within 10 s", group);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    reportLoss();
  }

  /**
   * Ratis stopped this member: because it was closed, after a failure, or on its own. Ratis logs
   * its own errors.
   *
   * @param isDismissed whether the group does not include this member
   */
  void onStopped(boolean isDismissed) {
    if (!closeRequested && failure == null) {
      stop(
          isDismissed
              ? new DismissedException(group)
              : new IllegalStateException("Ratis stopped the member unexpectedly"));
    }
    if (failure != null) {
      reportFailure();
    }
  }

  /** Stops the member and tells the listener, after a failure that Ratis itself does not notice. */
  void fail(Throwable cause) {
    recordFailure(cause);
    reportFailure();
  }

  /** Logs the first failure and stops the member, but does not tell the listener. */
  private void recordFailure(Throwable cause) {
    if (failure == null) {
      LOG.error("{}: Raft member stopped after an unrecoverable error", group, cause);
    }
    stop(cause);
  }

  /**
   * Keeps the first cause, and ends the leadership and the pending proposals. The term {@code
   * Long.MAX_VALUE} says that the member will not lead again.
   */
  private void stop(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
    leadershipConfirmer.onLeadershipLost(Long.MAX_VALUE);
    pendingProposals.close("the Raft member stopped after an error");
  }

  /** Tells the listener of the recorded failure, at most once and on a new thread. */
  private void reportFailure() {
    Throwable cause = failure;
    if (cause != null && isFailureReported.compareAndSet(false, true)) {
      RatisNode.daemons("fault-" + group)
          .newThread(() -> context.failureListener().onStopped(group, cause))
          .start();
    }
  }
}
