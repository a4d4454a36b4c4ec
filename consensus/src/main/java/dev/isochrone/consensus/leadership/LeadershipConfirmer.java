package dev.isochrone.consensus.leadership;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.PeerTermClient;
import dev.isochrone.consensus.leadership.ConfirmationRounds.Action;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Confirms with a majority that this member still leads, so that it may answer a strong read. In a
 * <b>round</b>, it asks members for their current Raft terms. Callers that wait at the same time
 * share a round. This is the thread-safe driver of the state machine {@link ConfirmationRounds}:
 * events are processed under a lock, and the resulting actions are performed after it is released,
 * on the thread that delivered the event.
 */
public final class LeadershipConfirmer {
  /** One timer watches all rounds, because a timer for each would wake a thread for each read. */
  static final Duration TICK = Duration.ofMillis(10);

  private final MemberId self;
  private final LongSupplier ownTerm;
  private final PeerTermClient peers;
  private final Timeouts timeouts;
  private final Duration timeout;

  private final Object lock = new Object();
  private final ConfirmationRounds<CompletableFuture<Confirmation>> rounds; // guarded by lock
  private boolean isTicking; // guarded by lock
  private long watchedRound; // guarded by lock
  private int ticks; // guarded by lock

  /**
   * Creates a confirmer for a member that does not lead yet.
   *
   * @param ownTerm this member's current term, read when a round requests it
   * @param timeout how long a round waits for a majority
   */
  public LeadershipConfirmer(
      MemberId self,
      LongSupplier ownTerm,
      PeerTermClient peers,
      ConfirmationRounds<CompletableFuture<Confirmation>> rounds,
      Timeouts timeouts,
      Duration timeout) {
    this.self = self;
    this.ownTerm = ownTerm;
    this.peers = peers;
    this.rounds = rounds;
    this.timeouts = timeouts;
    this.timeout = timeout;
  }

  /** Confirms in a round that starts after this call that this member leads. */
  public CompletableFuture<Confirmation> confirm() {
    CompletableFuture<Confirmation> answer = new CompletableFuture<>();
    process(machine -> machine.join(answer));
    return answer;
  }

  public void onElected(long term) {
    process(machine -> machine.onElected(term));
  }

  /**
   * This member no longer leads the term. {@link Long#MAX_VALUE} means that it will not lead again.
   */
  public void onLeadershipLost(long term) {
    process(machine -> machine.onLeadershipLost(term));
  }

  private void process(
      Function<
              ConfirmationRounds<CompletableFuture<Confirmation>>,
              List<Action<CompletableFuture<Confirmation>>>>
          event) {
    List<Action<CompletableFuture<Confirmation>>> actions;
    boolean needsTick;
    synchronized (lock) {
      actions = event.apply(rounds);
      needsTick = !isTicking && rounds.runningRound().isPresent();
      isTicking |= needsTick;
    }
    if (needsTick) {
      timeouts.after(TICK, () -> process(machine -> onTick()));
    }
    actions.forEach(this::perform);
  }

  private void perform(Action<CompletableFuture<Confirmation>> action) {
    if (action instanceof Action.RequestTerm<CompletableFuture<Confirmation>> request) {
      requestTerm(request.round(), request.member());
    } else if (action instanceof Action.CompleteWaiters<CompletableFuture<Confirmation>> complete) {
      complete.waiters().forEach(waiter -> waiter.complete(complete.confirmation()));
    } else {
      throw new AssertionError(action);
    }
  }

  private void requestTerm(long round, MemberId member) {
    if (member.equals(self)) {
      long term = ownTerm.getAsLong();
      process(machine -> machine.onTermReceived(round, self, term));
    } else {
      peers.requestTerm(
          member, term -> process(machine -> machine.onTermReceived(round, member, term)));
    }
  }

  /**
   * Watches the running round. At the second tick that sees the round, it reports it as slow, so
   * that the members that were not asked yet are asked too. At the timeout it ends the round. It
   * must be called under the lock.
   */
  private List<Action<CompletableFuture<Confirmation>>> onTick() {
    isTicking = false;
    // Rounds are numbered from 1, so the state machine ignores events for round 0.
    long round = rounds.runningRound().orElse(0);
    ticks = round == watchedRound ? ticks + 1 : 0;
    watchedRound = round;
    if (TICK.multipliedBy(ticks + 1L).compareTo(timeout) >= 0) {
      return rounds.onTimeout(round);
    }
    return ticks == 1 ? rounds.onSlow(round) : List.of();
  }
}
