package dev.isochrone.zone.transaction.participant;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import java.time.Duration;

/**
 * Serves {@code Call.Bulk} on the leaders of this node: it logs a block of the rows that a load or
 * staged commit uploads. Thread-safe; never blocks.
 */
record BulkCalls(Homes homes, TransactionEnvironment environment) {

  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration TIME_TO_APPLY = Duration.ofSeconds(5);

  Step<Reply> serve(PartitionReplica leader, Call.Bulk call, TimeLimit deadline)
      throws RefusedException {
    // Only the first row is admitted: if the caller knows the same homes as this node, all rows
    // have the home of the first. Apply checks their slots.
    LocatedRow first = homes.admit(call.block().firstKey(), leader);
    Routes routes = new Routes(first.directory());
    TableSpec table = first.table();
    if (!routes.homes().equals(call.homes()) || !table.takesBulkRows(call.commit())) {
      return Step.refused(Refusals.OTHER_DIRECTORY);
    } else if (leader.store().isBacklogged() && deadline.remaining().compareTo(TIME_TO_APPLY) > 0) {
      // Wait here for the store, because after a refusal the caller would send the whole block
      // again.
      return new Step<>(environment.after(PAUSE).thenApply(any -> Outcome.done(Step.Ok.OK)))
          .then(any -> serve(leader, call, deadline));
    }
    // Rows for a table that is not hidden are a patch. If the format level allows it, their
    // versions name that as their cause.
    boolean isPatch =
        !table.isHidden() && FormatFeature.EXACT_LOSSES.isOn(environment.formatLevel());
    RowCommand.Bulk command = new RowCommand.Bulk(table.isHidden(), isPatch, call.block());
    return Participant.logged(leader.write(command, deadline))
        .then(at -> {
          // Refuses the answer if the region may have been failed over during the write.
          Checks.require(homes.checkFence(routes));
          return Step.done(new Reply.Done(at.orElseThrow()));
        });
  }
}
