package dev.isochrone.zone.transaction.participant;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.transaction.LockedRange;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Confirmed;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Serves {@link Call.Hold} on the leaders of this node. A <b>hold</b> keeps all writers from a
 * table that has never had rows, until the partition freezes a later home version. A caller that
 * has a hold in every partition thus knows that the table stays empty up to that version. The reply
 * names the partition's slots. Thread-safe; never blocks.
 */
record HoldCalls(Homes homes, Executor disk) {
  private static final Refusal USED = Refusals.conflict("the table has had rows");

  /**
   * Logs the hold if the table is unused. It looks for rows before, so that a partition with rows
   * logs no hold, and again afterwards, because a write may have come in between.
   */
  Step<Reply> serve(PartitionReplica leader, Call.Hold call, TimeLimit deadline)
      throws RefusedException {
    StoredKeyRange table = ScanRange.ALL.byTuple(call.tableId());
    var _ = homes.admit(new Call.Range(table, call.homes()), leader);
    var hold =
        TransactionCommand.Prepare.hold(
            call.id(),
            leader.metadata().identity().orElseThrow().self(),
            new LockedRange(table, call.homes().homeVersion()));
    return Step.on(disk, () -> confirmUnused(leader, call.tableId()))
        .then(any -> Participant.logged(leader.prepare(hold, deadline)))
        .then(any -> Step.on(disk, () -> confirmUnused(leader, call.tableId())));
  }

  /** A deletion counts as a use, because a failover can take it back. */
  private static Step<Reply> confirmUnused(PartitionReplica leader, int tableId)
      throws RefusedException {
    Checks.require(OwnSlots.checkBegun(leader));
    try (StoreSnapshot snapshot = leader.store().snapshot()) {
      if (snapshot.rows(StoredKeyRange.ofTable(tableId)).hasNext()) {
        return Step.refused(USED);
      }
      PartitionIdentity own = snapshot.metadata().identity().orElseThrow();
      HlcTimestamp at = snapshot.metadata().time().last();
      return Step.done(
          new Reply.Rows(
              at,
              HlcTimestamp.MIN,
              new Confirmed(List.of(own.self().partition()), own.slots()),
              List.of(),
              Optional.empty()));
    }
  }
}
