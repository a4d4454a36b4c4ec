package dev.isochrone.zone.transaction.participant;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Serves {@link Call.Delegate} at a transaction's deputy. In a commit over regions, one
 * participant, the <b>primary</b>, logs COMMIT first. The <b>deputy</b>, a participant in another
 * region, logs it next, so that the decision survives a failover.
 *
 * <p>The deputy then sends DECIDE to the other participants of its own region, which lets them
 * write their rows. That saves the coordinator a round trip between regions. Never blocks.
 */
public record Deputy(Calls calls, Participant participant) {
  /**
   * How long the deputy waits for the others, while the primary keeps its locks. After this time it
   * answers only for itself, and the coordinator tells the others.
   */
  private static final Duration DECIDE_MAX = Duration.ofMillis(500);

  public Step<Reply> commit(int partition, Call.Delegate call, TimeLimit deadline) {
    return participant
        .serve(partition, new Call.Conclude(call.command(), Optional.of(call.owner())), deadline)
        .then(own -> own instanceof Reply.Done done ? tellRegion(call, done) : Step.done(own));
  }

  private Step<Reply> tellRegion(Call.Delegate call, Reply.Done own) {
    TransactionCommand.Commit commit = call.command();
    // In the deputy's command, `after` is the commit time.
    Call decide =
        new Call.Conclude(
            new TransactionCommand.Decide(commit.id(), Optional.of(commit.after())),
            Optional.of(call.owner()));
    TimeLimit limit = calls.in(DECIDE_MAX);
    return Step.all(
            commit.others().stream()
                .filter(other -> calls.isLocal(other.origin()))
                .map(other -> calls.toLeader(other, decide, limit)))
        .map(others -> join(own, others))
        .orElse(refusal -> Step.done(own));
  }

  /**
   * {@code Decided} if all others have written their rows, and else only the deputy's own reply.
   */
  private static Reply join(Reply.Done own, List<Reply> others) {
    HlcTimestamp last = own.at();
    for (Reply other : others) {
      if (!(other instanceof Reply.Done done)) {
        return own;
      }
      last = last.max(done.at());
    }
    return new Reply.Decided(last);
  }
}
