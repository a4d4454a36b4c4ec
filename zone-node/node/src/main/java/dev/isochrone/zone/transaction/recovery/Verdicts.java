package dev.isochrone.zone.transaction.recovery;

import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.transaction.Deciders;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Learns and spreads the verdicts of transactions without their coordinators, also when a region is
 * failed over: docs/adr/0077. Thread-safe; never blocks.
 */
public record Verdicts(Calls calls) {
  private static final Duration CALL_MAX = Duration.ofSeconds(2);
  private static final Step<Reply> ABORTED = Step.done(new Reply.Aborted());

  /** Answers as {@link Call.Inquire} does. A deputy that asks must abort if the primary is lost. */
  Step<Reply> ask(OriginPartition asker, TransactionCommand.Part part) {
    Routes routes = calls.routes();
    Deciders deciders = part.deciders();
    OriginPartition primary = routes.successor(deciders.primary());
    if (!isLost(routes, primary, deciders)) {
      return send(primary, new Call.Inquire(part.id(), 0));
    }
    return deciders
        .deputy()
        .filter(deputy -> !(deputy.equals(asker) && part instanceof TransactionCommand.Prepare))
        .map(routes::successor)
        .filter(deputy -> !isLost(routes, deputy, deciders))
        .map(deputy -> send(deputy, new Call.Inquire(part.id(), routes.homeVersion())))
        .orElse(ABORTED);
  }

  /**
   * Takes a primary's commit to its deputy, and returns the verdict. Only one of the two may go on
   * alone, so a primary whose own region is failed over does not.
   */
  Step<Reply> confirm(OpenTransactions.Verdict ofPrimary) {
    Routes routes = calls.routes();
    Deciders deciders = ofPrimary.command().deciders();
    OriginPartition deputy = routes.successor(deciders.deputy().orElseThrow());
    Reply committed = new Reply.Done(ofPrimary.committedAt());
    if (!routes.isFailedOverAfter(deciders.primary().origin(), deciders.homeVersion())) {
      if (isLost(routes, deputy, deciders)) {
        return Step.done(committed);
      }
    } else if (routes.isGone(deputy)) {
      return ABORTED;
    }
    return send(deputy, new Call.Conclude(ofPrimary.command().forDeputy(ofPrimary.committedAt())))
        .map(reply -> reply instanceof Reply.Done ? committed : new Reply.Aborted());
  }

  /** Ends when no participant and no heir can need the verdict any more. */
  Step<?> spread(OriginPartition own, OpenTransactions.Verdict verdict) {
    Routes routes = calls.routes();
    TransactionCommand.Commit commit = verdict.command();
    Deciders deciders = commit.deciders();
    // Rows without an intent may stay with their failed region, which writes them when it returns.
    boolean awaitsReturn = deciders.deputy().isPresent() && !commit.hasAllIntents();
    Call decide =
        new Call.Conclude(
            new TransactionCommand.Decide(commit.id(), Optional.of(verdict.committedAt())));
    Step<?> followed =
        Step.all(
            commit.others().stream()
                .filter(
                    other ->
                        awaitsReturn ? !routes.isGone(other) : !isLost(routes, other, deciders))
                .map(other -> send(other, decide)));
    return deciders.deputy().isEmpty()
        ? followed
        : followed.then(
            any ->
                Step.all(
                    Stream.concat(Stream.of(own), commit.others().stream())
                        .map(OriginPartition::origin)
                        .distinct()
                        .map(region -> awaitSafe(routes, region, verdict))));
  }

  /** Waits until the region's standbys or heirs have the transaction's writes for good. */
  private Step<Reply> awaitSafe(Routes routes, Origin region, OpenTransactions.Verdict verdict) {
    Step<Reply> safe = Step.done(new Reply.Done(verdict.committedAt()));
    if (routes.isFailedOverAfter(region, verdict.command().deciders().homeVersion())) {
      return routes.hasOpenCut(region) ? Step.refused(HomeRefusals.REVERTING) : safe;
    }
    return routes
        .anyPartition(region)
        .map(partition -> send(partition, new Call.AwaitStandbys(verdict.committedAt())))
        .orElse(safe);
  }

  /** The partitions of a failed region still ask each other. */
  private boolean isLost(Routes routes, OriginPartition partition, Deciders deciders) {
    return routes.isGone(partition)
        || (!calls.isLocal(partition.origin())
            && routes.isFailedOverAfter(partition.origin(), deciders.homeVersion()));
  }

  Step<Reply> send(OriginPartition to, Call call) {
    String need = "it needs " + calls.routes().describe(to) + ": ";
    return calls
        .toLeader(to, call, calls.in(CALL_MAX))
        .mapRefusal(refusal -> Refusal.of(refusal.code(), need + refusal.message()));
  }
}
