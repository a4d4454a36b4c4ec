package dev.isochrone.zone.sql;

import com.google.common.collect.Comparators;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.zone.sql.lock.Claim;
import dev.isochrone.zone.sql.lock.Claims;
import dev.isochrone.zone.sql.lock.LockKeeper;
import dev.isochrone.zone.sql.lock.OwnClaim;
import dev.isochrone.zone.transaction.coordinator.Waits;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * One request for a table or advisory lock. Its calls block. After a failure, the caller withdraws
 * the request.
 *
 * <p>The request begins as a <b>bid</b>, which takes the lock if the <b>keepers</b>, the nodes that
 * vote on it, know of no conflict. If the bid fails, the request waits in the keepers' queue, and
 * bids again when its way is free.
 */
final class LockAttempt {
  /** How long a bid waits for the outcome of later bids for the same lock. */
  private static final Duration BID_PATIENCE = Duration.ofSeconds(1);

  private static final Duration QUEUE_PATIENCE = Duration.ofMillis(200);

  /** Outlasts the time in which the keepers of a new home don't vote. */
  private static final Duration NO_QUORUM_MAX = LockKeeper.EXPIRY.plusSeconds(3);

  static final Refusal NO_QUORUM =
      Refusal.of(
          RefusalCode.HOME_UNREACHABLE,
          "no majority of the nodes in the lock's home region answers");

  private final Claims claims;
  private final OwnClaim own;
  private final LockMode mode;
  private final Duration timeout;
  private final long startNanos;
  private Waiter waiter;

  /** Whether the {@code blockers} hold the lock, instead of only being ahead in the queue. */
  private boolean areHolders;

  /** The request's place in the queue; earlier times come first. */
  private HlcTimestamp since;

  private List<TransactionId> blockers = List.of();

  /** A timeout of zero means no limit. */
  LockAttempt(Claims claims, OwnClaim own, LockMode mode, Waiter waiter, Duration timeout) {
    this.claims = claims;
    this.own = own;
    this.mode = mode;
    this.waiter = waiter;
    this.since = claims.nextTime();
    this.timeout = timeout;
    this.startNanos = waiter.ticker().nanos();
    // The first bid gets at least `BID_PATIENCE`. Otherwise a short timeout would refuse a free
    // lock only because its keepers are far away.
    limitTo(Comparators.max(timeout, BID_PATIENCE));
  }

  /**
   * Takes the lock if it is free, and returns whether it has. The keepers' answers count only for a
   * limited time, their lease, so it asks again if that has run out already.
   *
   * <p>Taking a free lock can still fail. If the vote has skipped silent nodes, a quorum of the
   * keepers must first store the claim, so that they can refuse the writes of those nodes. Without
   * that quorum, it throws.
   */
  boolean bid() {
    Claims.Round round;
    do {
      round = ask(new Claim.Request(mode, since, /* isBid= */ true), BID_PATIENCE);
    } while (round.lease().isExpired());
    if (round.vote().isFree() && !waiter.await(claims.take(own, mode, round))) {
      throw SqlErrors.of(NO_QUORUM);
    }
    return round.vote().isFree();
  }

  /**
   * Waits in the queue until a bid succeeds.
   *
   * @param ofTransaction gives the search for deadlocks, to which each turn reports the blockers
   */
  void await(Supplier<Waits> ofTransaction) {
    limitTo(timeout);
    while (!ask(new Claim.Request(mode, since, /* isBid= */ false), QUEUE_PATIENCE).vote().isFree()
        || !bid()) {
      Waits waits = ofTransaction.get();
      if (!areHolders
          && !since.equals(HlcTimestamp.MIN)
          && valueOf(waits.wouldCloseCycle(blockers, waiter.deadline()))) {
        // The blockers don't hold the lock, but are only ahead in the queue, and one of them waits
        // for this transaction, perhaps through others. For example, this transaction holds a weak
        // mode, another one queues for a strong mode behind it, and this request queues behind that
        // one. Going to the front of the queue may end the cycle, which then is no deadlock. The
        // time MIN is the front, so a request moves only once.
        since = HlcTimestamp.MIN;
        waits.end();
      } else {
        var _ = valueOf(waits.await(blockers, waiter.deadline()));
      }
    }
  }

  private void limitTo(Duration time) {
    if (!timeout.isZero()) {
      waiter = waiter.withLockTimeout(new TimeLimit(waiter.ticker(), startNanos + time.toNanos()));
    }
  }

  /**
   * Asks until the request is either free or blocked. While the votes decide neither, it withdraws
   * the request and asks again, for at most {@code NO_QUORUM_MAX}.
   */
  private Claims.Round ask(Claim.Request request, Duration patience) {
    waiter.checkCancelled().run();
    Claims.Round round =
        SqlErrors.valueOf(
            waiter.repeat(
                TimeLimit.in(NO_QUORUM_MAX, waiter.ticker()),
                refusal -> {
                  withdraw();
                  return true;
                },
                deadline -> claims.ask(own, request, patience).thenApply(LockAttempt::ifDecided)));
    blockers = round.vote().blockers();
    areHolders = round.vote().areHolders();
    return round;
  }

  /**
   * Takes the request back while no majority answers. A request that can't be decided must not hold
   * up the statements of other regions.
   */
  private void withdraw() {
    var _ = waiter.await(claims.keepOnly(Map.of(own, own.get().held())));
  }

  /**
   * Refuses a round that decides nothing. A vote is valid if no further blockers can exist, and
   * only a valid vote can show that the lock is free. One known blocker shows that it is not,
   * however few keepers have answered.
   */
  private static Outcome<Claims.Round> ifDecided(Claims.Round round) {
    return round.vote().isValid() || !round.vote().blockers().isEmpty()
        ? Outcome.done(round)
        : Outcome.refused(NO_QUORUM);
  }

  private <T> T valueOf(Step<T> step) {
    return SqlErrors.valueOf(waiter.await(step.future()));
  }
}
