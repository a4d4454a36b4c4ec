package dev.isochrone.zone.partition.homes;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.partition.outbox.RowPass;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Passes on the last writes of a lost or removed region, as long as this replica leads. After a
 * loss, each surviving region may have received another part of these writes. So the leader reads
 * all rows, and puts those that others may lack into its own outbox. The log knows how far this
 * <b>relay</b> has come, so that the next leader continues. Used by one thread.
 */
public final class DepartureRelay {

  private final Replica replica;
  private final RowPass pass;

  public DepartureRelay(Replica replica) {
    this.replica = replica;
    this.pass = new RowPass(replica, this::mayNeedRelay);
  }

  /**
   * Makes a partition with peers keep undecided conflict records: hidden records of replaced
   * multi-master versions that their own region has yet to judge. The relay needs them if that
   * region is lost. Call it regularly once no server of the first release has to read the log.
   * Thread-safe.
   */
  public void prepare() {
    PartitionMetadata.Parts parts = replica.metadata().parts();
    if (!parts.departures().keepsUndecided() && !parts.peers().isEmpty() && replica.isLeader()) {
      replica.proposeAndForget(new OwnershipCommand.KeepUndecided());
    }
  }

  /**
   * Proposes the next rows for the outbox, if a relay is under way and this replica leads. {@code
   * relayed} is the key up to which the relay has come, and {@code trimmed} tells the pass how far
   * the peers have the outbox. The command carries the number of sealed regions, which identifies
   * the relay: each further seal begins a new relay, in which a late command of the old one has no
   * effect.
   *
   * @return completes when they are in the outbox or were refused; call this method again then.
   *     Empty if there is nothing to do now, for example because the peers must catch up first
   */
  public Optional<CompletableFuture<Outcome<ApplyResult.Acknowledged>>> next() {
    PartitionMetadata metadata = replica.metadata();
    Departures departures = metadata.parts().departures();
    return departures
        .relayed()
        .filter(key -> replica.isLeader())
        .flatMap(key -> pass.next(key, metadata.outbox().trimmed()))
        .map(step -> replica.propose(new OwnershipCommand.Relay(departures.seals(), step)));
  }

  /**
   * Whether the rows of departed regions must not be sent yet. That is so while a cut is
   * <b>open</b>: its heirs are still reverting the failed region's later writes. An heir refuses
   * the failed region's versions meanwhile, so the link would stop in front of a freeze that the
   * revert needs.
   *
   * <p>The rows also wait if the log knows a departure that the directory lacks, because that
   * directory may lack a cut too.
   */
  public static boolean mayMeetCut(Directory directory, Replica replica) {
    return !directory.overrides().versions().openCuts().isEmpty()
        || replica.metadata().parts().departures().byOrigin().keySet().stream()
            .anyMatch(origin -> directory.departure(origin).isEmpty());
  }

  /**
   * Whether a row may have something to relay. Rows of unknown or dropped tables have nothing. Any
   * other row has if a departed region wrote its version, later than the time up to which all
   * regions have the versions of departed regions ({@code needsRelay}).
   *
   * <p>Every multi-master row (its rule has a policy), and every row with conflict records, counts
   * too. The replicas look at its siblings and records when they apply the relay's command.
   */
  private boolean mayNeedRelay(PartitionMetadata metadata, KeyedRow row) {
    ActiveRule rule = metadata.parts().rules().get(row.key().tableId());
    return rule != null
        && !rule.isDropped()
        && (rule.policy().isPresent()
            || metadata.parts().departures().needsRelay(row.row().version().stamp())
            || replica.store().conflicts().hasAny(row.key()));
  }
}
