package dev.isochrone.region.homes;

import static dev.isochrone.server.FutureOutcomes.refused;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.store.Term;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps that grant leases and fail regions over, one at a time, and only on a confirmed
 * leader of the global directory. A deposed leader must not grant a lease that its successor does
 * not know of.
 *
 * <p>Steps wait in a queue. A <b>round</b> takes the waiting steps, sends an entry without effect
 * through the directory's log, and then runs them. That entry was proposed after the steps arrived.
 * So a majority has confirmed this leader since then, and the outcome of every earlier step is in
 * the state. Thread-safe; never blocks.
 */
final class LeaderRounds {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderRounds.class);
  private static final int WAITING_MAX = 4_096;
  private static final Duration RETRY_AFTER = Duration.ofMillis(200);

  /**
   * What a step works with.
   *
   * @param term the Raft term in which a majority has confirmed this leader. A step must tie its
   *     command to that term, because its thread can stall while another leader grants leases
   * @param ledger what this leader knows of leases in that term: when each region has last renewed
   *     its lease, and which regions get no more. Each term begins with a new ledger
   */
  record Round(
      GlobalDirectoryState state, Optional<Term> term, LeaseLedger ledger, long nowNanos) {}

  /** Work for a confirmed leader. */
  @FunctionalInterface
  interface Step<T> {
    CompletableFuture<Outcome<T>> run(Round round);
  }

  private record Waiting<T>(
      Step<T> step, boolean mayPropose, CompletableFuture<Outcome<T>> result) {
    CompletableFuture<?> run(Round round) {
      return CompletableFuture.completedFuture(round)
          .thenCompose(step::run)
          .whenComplete((outcome, failure) -> {
            if (failure == null) {
              result.complete(outcome);
            } else {
              result.completeExceptionally(failure);
            }
          });
    }
  }

  private final ControlPlane controlPlane;
  private final Ticker ticker;
  private final Function<Round, CompletableFuture<?>> upkeep;

  @GuardedBy("this") private final Deque<Waiting<?>> waiting = new ArrayDeque<>();

  @GuardedBy("this") private boolean isRunning;

  /** When another controller was last known to lead; empty once this one has led. */
  private volatile OptionalLong followedNanos = OptionalLong.empty();

  private volatile long lastStepNanos;

  // Accessed by the running round only.
  private Optional<Term> ledgerTerm = Optional.empty();
  private @Nullable LeaseLedger ledger;

  /**
   * Creates an instance without steps.
   *
   * @param upkeep runs at the end of each round in which no step may propose a command
   */
  LeaderRounds(
      ControlPlane controlPlane, Ticker ticker, Function<Round, CompletableFuture<?>> upkeep) {
    this.controlPlane = controlPlane;
    this.ticker = ticker;
    this.upkeep = upkeep;
    this.lastStepNanos = ticker.nanos();
  }

  /**
   * Call it regularly. On a follower, it notes that another controller leads, so that a new leader
   * knows how long its election took. On a leader, it starts a round if no step has arrived for the
   * length of a lease, so that the upkeep runs even if no node asks to renew its lease.
   */
  void tick() {
    LeasePolicy policy = controlPlane.global().leases();
    if (policy.isInForce()
        && controlPlane.isGlobalLeader()
        && ticker.nanos() - lastStepNanos > policy.settings().length().toNanos()) {
      var _ = read(round -> Outcome.done(true));
    }
    if (controlPlane
        .votedDirectory()
        .filter(own -> own.isLeaderKnown() && !own.isLeader())
        .isPresent()) {
      followedNanos = OptionalLong.of(ticker.nanos());
    }
  }

  /** Runs a step that proposes nothing; refused unless this controller leads. */
  <T> CompletableFuture<Outcome<T>> read(Function<Round, Outcome<T>> step) {
    return add(
        round -> CompletableFuture.completedFuture(step.apply(round)), /* mayPropose= */ false);
  }

  /** Runs a step that may propose a command; refused unless this controller leads. */
  <T> CompletableFuture<Outcome<T>> change(Step<T> step) {
    return add(step, /* mayPropose= */ true);
  }

  private <T> CompletableFuture<Outcome<T>> add(Step<T> step, boolean mayPropose) {
    lastStepNanos = ticker.nanos();
    Waiting<T> added = new Waiting<>(step, mayPropose, new CompletableFuture<>());
    synchronized (this) {
      if (waiting.size() == WAITING_MAX) {
        return refused(
            Refusal.later(
                RefusalCode.OVERLOADED, "too many requests wait for the leader", RETRY_AFTER));
      }
      waiting.add(added);
      if (isRunning) {
        return added.result();
      }
      isRunning = true;
    }
    beginRound();
    return added.result();
  }

  private void beginRound() {
    List<Waiting<?>> steps = takeSteps();
    if (steps.isEmpty()) {
      return;
    }
    Optional<Term> term = controlPlane.globalTerm();
    var _ =
        controlPlane
            .revertGuard()
            .confirm()
            .thenCompose(outcome ->
                outcome.fold(state -> run(steps, state, term), why -> refuse(steps, why)))
            .whenComplete((done, failure) -> {
              controlPlane
                  .stalls()
                  .onEnd("the work on leases and failovers", /* result= */ null, failure);
              if (failure != null) {
                steps.forEach(step -> step.result().completeExceptionally(failure));
              }
              beginRound();
            });
  }

  /**
   * Takes the steps of the next round. A step that may propose a command is the last of its round,
   * because all steps of a round see the state from its beginning. A later step would miss the
   * command's effect, which may even be unknown.
   */
  private synchronized List<Waiting<?>> takeSteps() {
    List<Waiting<?>> steps = new ArrayList<>();
    while (!waiting.isEmpty() && (steps.isEmpty() || !steps.get(steps.size() - 1).mayPropose())) {
      steps.add(waiting.remove());
    }
    isRunning = !steps.isEmpty();
    return steps;
  }

  /**
   * Runs the steps of a round, after the confirmation.
   *
   * @param term the term before the confirmation began. If it has changed since, another controller
   *     may have led in between and granted leases, so the steps are refused
   */
  private CompletableFuture<Void> run(
      List<Waiting<?>> steps, GlobalDirectoryState state, Optional<Term> term) {
    if (!controlPlane.globalTerm().equals(term)) {
      return refuse(
          steps, Refusal.later(RefusalCode.NO_LEADER, "the leader has changed", RETRY_AFTER));
    } else if (ledger == null || !ledgerTerm.equals(term)) {
      LOG.info("this controller leads the global directory, and counts leases from now");
      long now = ticker.nanos();
      // The second argument is how long the election took, as far as this controller knows.
      ledger = new LeaseLedger(now, now - followedNanos.orElse(now));
      followedNanos = OptionalLong.empty();
      ledgerTerm = term;
    }
    Round round = new Round(state, term, ledger, ticker.nanos());
    List<CompletableFuture<?>> running = new ArrayList<>();
    steps.forEach(step -> running.add(step.run(round)));
    if (!steps.get(steps.size() - 1).mayPropose()) {
      running.add(upkeep.apply(round));
    }
    return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new));
  }

  private static CompletableFuture<Void> refuse(List<Waiting<?>> steps, Refusal refusal) {
    steps.forEach(step -> step.result().complete(Outcome.refused(refusal)));
    return CompletableFuture.completedFuture(null);
  }
}
