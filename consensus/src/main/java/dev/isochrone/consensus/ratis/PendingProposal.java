package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ProposeOutcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A proposal that has been submitted and has no outcome yet. When the leader appends it to its log,
 * it is passed to the state machine's {@code onAppend}. If it fails before that, it is refused, and
 * will never take effect. If it fails later, its outcome is unknown. An atomic stage ensures that a
 * refused proposal is never appended.
 */
final class PendingProposal<P extends Proposal> {
  private enum Stage {
    WAITING,
    APPENDED,
    REFUSED
  }

  private final long callId;
  private final P proposal;
  private final CompletableFuture<ProposeOutcome> outcome = new CompletableFuture<>();
  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.WAITING);

  PendingProposal(long callId, P proposal) {
    this.callId = callId;
    this.proposal = proposal;
  }

  long callId() {
    return callId;
  }

  P proposal() {
    return proposal;
  }

  CompletableFuture<ProposeOutcome> outcome() {
    return outcome;
  }

  /**
   * Returns true at most once, and never after the proposal was refused. The caller must then call
   * {@code onAppend}.
   */
  boolean tryAppend() {
    return stage.compareAndSet(Stage.WAITING, Stage.APPENDED);
  }

  void completeApplied(LogPosition position) {
    outcome.complete(new ProposeOutcome.Applied(position));
  }

  /**
   * The proposal will not be applied here. It is refused if it was never appended; otherwise its
   * outcome is unknown.
   */
  void fail(ProposeOutcome.Reason reason, Optional<MemberId> leader, String why) {
    if (stage.compareAndSet(Stage.WAITING, Stage.REFUSED)) {
      outcome.complete(new ProposeOutcome.Refused(reason, leader));
    } else {
      outcome.complete(new ProposeOutcome.Unknown(why));
    }
  }
}
