package dev.isochrone.zone.partition.homes;

import dev.isochrone.model.row.Freeze;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.dedup.SessionTable;
import dev.isochrone.zone.partition.loss.StartCheck;
import dev.isochrone.zone.partition.outbox.OutboxHandler;
import dev.isochrone.zone.partition.outbox.RowStep;
import dev.isochrone.zone.partition.rows.ApplyContext;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Optional;

/**
 * Applies the commands of {@link OwnershipCommand}, and owns their part of the partition's state:
 * the departures of regions, and the last freeze. Only the apply thread may use it.
 *
 * <p>A <b>departure</b> is the removal of a region from the cluster. Once the region is lost or
 * removed it is <b>sealed</b>: the partition takes nothing more from it. The other regions may then
 * have different parts of its last changes. So the partition <b>relays</b> them: it goes through
 * its rows in steps, and puts the sealed region's versions into its own outbox.
 */
public final class OwnershipHandler {

  private final StateView state;
  private final OutboxHandler outbox;
  private final SessionTable sessions;
  private Departures departures = Departures.NONE;
  private Freeze freeze = Freeze.NONE;

  public OwnershipHandler(StateView state, OutboxHandler outbox, SessionTable sessions) {
    this.state = state;
    this.outbox = outbox;
    this.sessions = sessions;
  }

  /** Continues from stored metadata, or from the result of a split or merge. */
  public void load(PartitionMetadata.Parts parts) {
    departures = parts.departures();
    freeze = parts.freeze();
  }

  public Departures departures() {
    return departures;
  }

  public Freeze lastFreeze() {
    return freeze;
  }

  /**
   * Records a departure, or its next stage. A planned departure of this partition's own region is
   * refused while the partition has open transactions, or may have older disks.
   */
  ApplyResult depart(OwnershipCommand.Depart command) {
    if (state.identity().isEmpty()) {
      return ApplyResult.notInitialized();
    }
    boolean leaves =
        !command.departure().isSealed()
            && command.departure().origin().equals(state.identity().get().self().origin());
    if (leaves && state.hasTransactions()) {
      return new ApplyResult.Refused(DepartureRefusals.HAS_TRANSACTIONS);
    } else if (leaves && state.lineage().mayHaveOlderDisks()) {
      // Only a peer can reveal that this partition has started from older disks, and the links of a
      // region that leaves no longer make that comparison. So the departure must wait until the
      // peers have verified the start, or lost changes would go unnoticed.
      return new ApplyResult.Refused(StartCheck.UNVERIFIED);
    }
    departures = departures.with(command.departure());
    if (command.departure().isSealed()) {
      outbox.removePeer(command.departure().origin());
    }
    // A new seal has made a relay due. The relay has two jobs. It sends the sealed region's
    // versions to the peers. It also turns the conflict records that a lost region has left
    // undecided into lost writes, so a partition that keeps such records needs it even without
    // peers. Cancel it if it has neither job, or if this region itself is sealed, so that no other
    // region takes its changes.
    boolean needsRelay = ApplyContext.of(state).hasPeers() || departures.keepsUndecided();
    if (!needsRelay || departures.isSealed(state.identity().get().self().origin())) {
      departures = departures.relayedUpTo(Optional.empty()); // No region would take it.
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Takes one step of the relay. Each new seal begins the relay again, so {@code seals}, the number
   * of sealed regions, identifies a relay. A step of another relay, or one that does not begin
   * where this relay stands, has no effect.
   */
  ApplyResult relay(OwnershipCommand.Relay command) {
    if (command.seals() == departures.seals()
        && departures.relayed().equals(Optional.of(command.step().after()))) {
      RowStep taken = command.step().take(outbox.copier()::relay);
      departures =
          departures.relayedUpTo(taken.isLast() ? Optional.empty() : Optional.of(taken.upTo()));
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Prepares the partition for the loss of a region. When a version of a multi-master row is
   * replaced, only the region that wrote it decides whether it is a lost write, and that region can
   * be lost before it has decided. So from now on the partition keeps the replaced versions of
   * other regions as <b>undecided</b> conflict records, until these regions have decided.
   */
  ApplyResult keepUndecided(OwnershipCommand.KeepUndecided keep) {
    departures = departures.keepingUndecided();
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Puts rows into the outbox once more, for the regions that become their holders by a departure
   * or a relocation.
   */
  ApplyResult handOver(OwnershipCommand.HandOver command) {
    if (state.identity().isEmpty()) {
      return ApplyResult.notInitialized();
    }
    command.rows().forEach(outbox.copier()::handOver);
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Records a freeze, unless the partition has one of that home version or a later one. {@code
   * failedOverAt} is the home version of this region's own failover, or 0 if it has none.
   */
  ApplyResult freeze(OwnershipCommand.FreezeHomes command) {
    if (state.identity().isEmpty()) {
      return ApplyResult.notInitialized();
    }
    // This region was failed over after the log's last freeze. The sessions keep the results of
    // writes, to answer repeated requests. Suppose that a write was applied here but never reached
    // the heir, and its client repeats it. The kept result would acknowledge a lost write.
    if (command.failedOverAt() > freeze.homeVersion()) {
      sessions.forgetResults(); // The heir may lack these writes; never confirm them again.
    }
    freeze =
        freeze.later(
            new Freeze(
                command.homeVersion(), state.closed(), command.hasFailovers(), command.failed()));
    return ApplyResult.Acknowledged.NOTED;
  }
}
