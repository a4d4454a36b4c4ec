package dev.isochrone.client.retry;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides after each refusal whether to retry, redirect, refresh the directory or fail. It uses no
 * connection, thread or clock.
 *
 * <p>Attempts are grouped in rounds, with a pause between rounds. In a round each candidate is
 * asked at most once, unless another server redirects to it.
 *
 * <p>A refusal of kind {@code UNKNOWN} ends the request at once, unless the request is repeatable.
 * A repeatable request continues until it gets an answer or a refusal that {@link
 * #appliesToAllAttempts}. {@code HOME_MOVED} says that no attempt took effect. Any other refusal
 * leaves the outcome unknown.
 *
 * <p>Not thread-safe.
 */
public final class RetryState {
  /**
   * While a request looks for a leader, only every fourth pause doubles. An election can end at any
   * moment, and frequent requests don't slow it down.
   */
  private static final int SEARCHES_PER_DOUBLING = 4;

  private final RetryLimits limits;
  private final DoubleSupplier jitter;
  private final boolean repeatable;

  /** The servers that can answer, in order of preference. */
  private List<Endpoint> candidates;

  /** The index of the candidate that was chosen last. A redirect does not change it. */
  private int position;

  /** The server of the latest attempt. After a redirect, it need not be a candidate. */
  private Endpoint endpoint;

  private final Set<NodeId> triedThisRound = new HashSet<>();
  private int redirectsThisRound;
  private int pauses;

  /** Whether this request has asked for a refresh of the directory since its home last changed. */
  private boolean directoryRefreshed;

  private boolean sessionRenewed;

  /** The refusal of the first attempt that may have taken effect; null if none may have. */
  private @Nullable Refusal unknown;

  /**
   * Creates the state of a request that starts with the first candidate; see {@link #start}.
   *
   * @param candidates servers that can answer, in order of preference; at least one
   * @param jitter uniform in [0, 1), so that requests refused together do not retry together
   * @param repeatable whether a second attempt takes effect only if no earlier one did
   */
  RetryState(
      RetryLimits limits, DoubleSupplier jitter, List<Endpoint> candidates, boolean repeatable) {
    this.limits = limits;
    this.jitter = jitter;
    this.repeatable = repeatable;
    this.candidates = candidates;
    this.endpoint = candidates.get(0);
    markTried(endpoint);
  }

  /**
   * Like the constructor, with {@link RetryLimits#DEFAULT}.
   *
   * @param jitter source of random numbers in [0, 1)
   */
  public static RetryState create(
      List<Endpoint> candidates, boolean repeatable, DoubleSupplier jitter) {
    return new RetryState(RetryLimits.DEFAULT, jitter, candidates, repeatable);
  }

  /** Returns the first step. */
  public RetryStep start() {
    return sendTo(endpoint);
  }

  /**
   * Returns the next step after the directory was refreshed: start again with the first of the new
   * candidates.
   */
  public RetryStep restart(List<Endpoint> newCandidates) {
    candidates = newCandidates;
    position = 0;
    beginRound();
    return sendTo(candidates.get(0));
  }

  /** Allows another refresh of the directory, because the last one showed that the row moves. */
  public void onHomeChanged() {
    directoryRefreshed = false;
  }

  /** Returns the next step after the current server refused or could not be reached. */
  public RetryStep onRefused(Refusal refusal) {
    if (appliesToAllAttempts(refusal)) {
      return new RetryStep.Fail(refusal);
    }
    return switch (refusal.kind()) {
      case ELSEWHERE -> onRedirect(refusal);
      case LATER -> onTemporary(refusal);
      case READ_AGAIN -> fail(refusal);
      case NEVER -> onPermanent(refusal);
      case UNKNOWN -> unknown(refusal);
    };
  }

  /**
   * Whether a refusal of one attempt holds for all attempts. A failed condition does: the
   * partition's log stores it with the request's sequence and answers every attempt alike. So does
   * the answer that the write happened, but not in enough regions. After any other refusal another
   * attempt may still take effect.
   */
  public static boolean appliesToAllAttempts(Refusal refusal) {
    return refusal.code() == RefusalCode.CONDITION_FAILED
        || refusal.code() == RefusalCode.TOO_FEW_REGIONS;
  }

  /**
   * Returns the refusal to report if the request ends with this one. Once an attempt had an unknown
   * outcome, later refusals can't change that.
   */
  public Refusal finalRefusal(Refusal lastRefusal) {
    return unknown == null ? lastRefusal : unknown;
  }

  /** Whether an attempt may have taken effect. */
  public boolean isUnknown() {
    return unknown != null;
  }

  private RetryStep unknown(Refusal refusal) {
    if (unknown == null) {
      unknown = refusal;
    }
    return repeatable ? nextOrPause(refusal) : fail(refusal);
  }

  /**
   * Handles a permanent refusal. If the session has expired and no attempt can have taken effect,
   * the request continues in a new session.
   */
  private RetryStep onPermanent(Refusal refusal) {
    boolean canRenew =
        refusal.code() == RefusalCode.SESSION_EXPIRED
            && repeatable
            && unknown == null
            && !sessionRenewed;
    if (!canRenew) {
      return fail(refusal);
    }
    sessionRenewed = true;
    return new RetryStep.RenewSession(endpoint);
  }

  private RetryStep fail(Refusal refusal) {
    return new RetryStep.Fail(finalRefusal(refusal));
  }

  /**
   * Handles a refusal of the kind {@code ELSEWHERE}: refreshes the directory if that is too old,
   * follows the refusal to the server that it names, or else tries the next candidate.
   */
  private RetryStep onRedirect(Refusal refusal) {
    // The row's former home has confirmed that no attempt took effect, so the outcome is known
    // again.
    if (refusal.code() == RefusalCode.HOME_MOVED) {
      unknown = null;
      directoryRefreshed = true;
      return new RetryStep.RefreshDirectory(endpoint, refusal);
    }
    // The directory is too old if the table's rule has changed, or if the server is not the home
    // and names no other server. One refresh must cure that. A second such refusal ends the
    // request, unless the row's home has changed meanwhile.
    boolean directoryIsOld =
        refusal.code() == RefusalCode.RULE_CHANGED
            || (refusal.code() == RefusalCode.NOT_HOME && refusal.endpoint().isEmpty());
    if (directoryIsOld) {
      if (directoryRefreshed) {
        return fail(refusal);
      }
      directoryRefreshed = true;
      return new RetryStep.RefreshDirectory(endpoint, refusal);
    }
    if (refusal.code() == RefusalCode.NOT_TRUSTED) {
      // Waiting does not fix a certificate, but another server may have a valid one.
      return nextUntried().map(this::sendTo).orElseGet(() -> fail(refusal));
    }
    if (refusal.endpoint().isEmpty()) {
      return nextOrPause(refusal);
    }
    // Servers that keep redirecting to each other are in an election, so wait for its end.
    if (redirectsThisRound == limits.redirectsMax()) {
      return pause(endpoint, refusal, pauses / SEARCHES_PER_DOUBLING);
    }
    redirectsThisRound++;
    return sendTo(refusal.endpoint().get());
  }

  private RetryStep onTemporary(Refusal refusal) {
    return switch (refusal.code()) {
      // Another replica may be reachable, be ready, have a right clock, or know the leader.
      case HOME_UNREACHABLE, NOT_READY, NO_LEADER, NOT_CONFIRMED, CLOCK_STALLED ->
          nextOrPause(refusal);
      // A move ends any moment, and the server says when to ask again.
      case HOME_MOVING ->
          refusal.retryAfter().isZero()
              ? pause(endpoint, refusal, pauses)
              : new RetryStep.SendAfterDelay(endpoint, refusal.retryAfter(), refusal);
      default -> pause(endpoint, refusal, pauses);
    };
  }

  /**
   * Sends to the next candidate that this round has not asked. If there is none, pauses, and begins
   * a new round with the candidate after the last one.
   */
  private RetryStep nextOrPause(Refusal refusal) {
    Optional<Endpoint> untried = nextUntried();
    if (untried.isPresent()) {
      return sendTo(untried.get());
    }
    position = (position + 1) % candidates.size();
    return pause(candidates.get(position), refusal, pauses / SEARCHES_PER_DOUBLING);
  }

  private Optional<Endpoint> nextUntried() {
    for (int i = 1; i <= candidates.size(); i++) {
      int next = (position + i) % candidates.size();
      if (!triedThisRound.contains(candidates.get(next).node())) {
        position = next;
        return Optional.of(candidates.get(next));
      }
    }
    return Optional.empty();
  }

  /**
   * Begins a new round with this server after a pause, or fails once the request has used all its
   * pauses. The pause is a random time between half of the backoff and all of it, or the delay that
   * the refusal asks for if that is longer.
   *
   * @param doublings how often the first backoff is doubled
   */
  private RetryStep pause(Endpoint server, Refusal refusal, int doublings) {
    if (pauses == limits.pausesMax()) {
      return fail(refusal);
    }
    long backoffNanos = limits.pause(doublings).toNanos();
    Duration pause = Duration.ofNanos((long) (backoffNanos * (0.5 + jitter.getAsDouble() / 2)));
    pauses++;
    beginRound();
    markTried(server);
    boolean isServerDelayLonger = refusal.retryAfter().compareTo(pause) > 0;
    return new RetryStep.SendAfterDelay(
        server, isServerDelayLonger ? refusal.retryAfter() : pause, refusal);
  }

  private void beginRound() {
    triedThisRound.clear();
    redirectsThisRound = 0;
  }

  private RetryStep sendTo(Endpoint server) {
    markTried(server);
    return new RetryStep.Send(server);
  }

  private void markTried(Endpoint server) {
    endpoint = server;
    triedThisRound.add(server.node());
  }
}
