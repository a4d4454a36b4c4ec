package dev.isochrone.zone.transaction.recovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.failover.CutAnswer;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.transaction.participant.Homes;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Answers the controllers about the open cuts of which this region is an heir. A cut has two steps,
 * and the controllers ask the leader of each partition in both. While the cut has no time yet, the
 * partition says up to when it has the failed region's transactions, and the controllers choose the
 * time from all answers. Then the partition reverts the later versions, and says when it is done.
 * Thread-safe; never blocks.
 */
public final class Cuts {
  /** Below the controller's timeout. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

  private static final Refusal RUNNING =
      Refusal.of(RefusalCode.NOT_READY, "a partition still reverts rows");

  /** A running or finished revert, which can outlast many of the controllers' calls. */
  private record Run(Cut cut, int homeVersion, List<SlotRange> slots, Step<CutAnswer> answer) {}

  private final Homes homes;
  private final LocalReplicas replicas;
  private final Verdicts verdicts;
  private final TransactionEnvironment environment;

  @GuardedBy("this") private final Map<Integer, Run> runs = new HashMap<>();

  public Cuts(
      Homes homes, LocalReplicas replicas, Verdicts verdicts, TransactionEnvironment environment) {
    this.homes = homes;
    this.replicas = replicas;
    this.verdicts = verdicts;
    this.environment = environment;
  }

  /**
   * Answers for one partition that this node leads. If the revert takes over two seconds, the call
   * is refused, but the revert goes on, and the controller's next call joins it.
   *
   * @param homeVersion that of the controller; refused unless this node's directory has it, and the
   *     partition has frozen it
   */
  public Step<CutAnswer> answer(int partition, Cut cut, int homeVersion) throws RefusedException {
    PartitionReplica leader =
        replicas
            .findLeader(partition)
            .orElseThrow(() -> homes.gateway().notLeaderForServers(partition).asException());
    Routes routes = homes.routes();
    Checks.require(OwnSlots.checkBegun(leader).or(leader::checkServing));
    PartitionMetadata metadata = leader.metadata();
    // The controller, this node and the partition's log must have the same home version, and so
    // agree on the rows that the partition has inherited. The cut must be open here too, in the
    // same step.
    if (routes.homeVersion() != homeVersion
        || metadata.parts().freeze().homeVersion() != homeVersion
        || !routes.versions().openCuts().contains(cut)) {
      return Step.refused(Refusals.OTHER_DIRECTORY);
    }
    List<SlotRange> slots = metadata.identity().orElseThrow().slots();
    if (cut.at().isEmpty()) {
      return Step.done(new CutAnswer(slots, proposeTime(cut.region(), routes, metadata)));
    }
    Step<CutAnswer> answer =
        revertOnce(
            partition, new CutRevert(leader, homes, routes, cut, verdicts, environment), slots);
    return new Step<>(
        answer
            .future()
            .applyToEither(
                environment.after(ANSWER_MAX).thenApply(any -> Outcome.refused(RUNNING)),
                outcome -> outcome));
  }

  /**
   * The time up to which this partition has the failed region's transactions whole, which is that
   * region's resolved timestamp as it has arrived here.
   *
   * <p>A region that has joined after the failed one may still lack its first copy of those rows.
   * It refuses, because its time would be MIN. The cut must be a time up to which all heirs have
   * the transactions, so all heirs would then revert every row.
   */
  private HlcTimestamp proposeTime(Region failed, Routes routes, PartitionMetadata metadata)
      throws RefusedException {
    var ownership = new Ownership(homes.gateway().localRegion(), routes.directory(), metadata);
    if (ownership.lacksFirstCopy(failed)) {
      throw Refusal.of(
              RefusalCode.NOT_READY,
              "this heir is new, and has not copied all rows of %s. To keep parts of transactions, run 'isochrone region failover %s --keep-all'"
                  .formatted(failed, failed))
          .asException();
    }
    return OriginFrontier.resolved(metadata, routes.region(failed).origin());
  }

  /**
   * Joins the partition's revert, or starts a new one if the cut, home version or slots have
   * changed. A revert that has failed is reported once, and the next call starts again.
   */
  private synchronized Step<CutAnswer> revertOnce(
      int partition, CutRevert revert, List<SlotRange> slots) {
    Run run = runs.get(partition);
    int homeVersion = revert.routes().homeVersion();
    // The comparison reuses the run's own answer, so only the other three components can differ.
    if (run == null || !run.equals(new Run(revert.cut(), homeVersion, slots, run.answer()))) {
      run = new Run(revert.cut(), homeVersion, slots, revert.run(slots));
      runs.put(partition, run);
    }
    CompletableFuture<Outcome<CutAnswer>> answer = run.answer().future();
    if (answer.isDone()
        && (answer.isCompletedExceptionally() || answer.join().toOptional().isEmpty())) {
      runs.remove(partition);
    }
    return run.answer();
  }
}
