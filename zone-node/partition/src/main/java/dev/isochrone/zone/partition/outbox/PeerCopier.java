package dev.isochrone.zone.partition.outbox;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.Peer;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Copies all rows of a partition to a peer that lacks changes, as long as this replica leads the
 * partition. It reads the keys in order, and logs them step by step; apply then appends their rows
 * to the outbox. A row with a home is normally sent only by the region that wrote it. The log knows
 * how far the copy has come, so that the next leader continues. Used by one thread.
 */
public final class PeerCopier {
  /** Says which regions send rows that have changed their home. */
  @FunctionalInterface
  public interface Owners {
    /**
     * The region that is responsible for sending a version ({@link
     * dev.isochrone.placement.Succession#owner}). That is its writer. If the writer was removed, or
     * a relocation has taken the row from it, it is the row's home. Empty if the directory does not
     * know the writer or the table.
     */
    Optional<Origin> of(StoredKey key, Origin writer);

    /**
     * Whether a region sends a peer a moved row although another region wrote this version. It must
     * if it may have written an earlier version, or has inherited this one from a removed region:
     * the present home may be a new region that still lacks the row. By default it sends every row
     * whose home has changed, which a home epoch from {@code HomeVersions.FIRST} on shows.
     */
    default boolean sendsMoved(Origin sender, Peer peer, StoredKey key, Version version) {
      return version.homeEpoch() >= HomeVersions.FIRST;
    }
  }

  private final Replica replica;
  private final Peer peer;
  private final Residency residency;
  private final Owners owners;
  private final RowPass pass;

  public PeerCopier(Replica replica, Peer peer, Residency residency, Owners owners) {
    this.replica = replica;
    this.peer = peer;
    this.residency = residency;
    this.owners = owners;
    this.pass = new RowPass(replica, this::isSent);
  }

  /**
   * Proposes the next rows for the outbox.
   *
   * @return completes when they are in the outbox or were refused; call this method again then.
   *     Empty if there is nothing to do now: the copy is complete, or the peer must catch up first
   */
  public Optional<CompletableFuture<Outcome<ApplyResult.Acknowledged>>> next() {
    PeerProgress progress = replica.metadata().parts().peers().get(peer.origin());
    if (!replica.isLeader() || progress == null || !progress.isCopying()) {
      return Optional.empty();
    }
    PeerProgress.Copy copy = progress.copy().orElseThrow();
    return pass.next(copy.copied(), progress.acknowledged())
        .map(step -> replica.propose(new OutboxCommand.Copy(peer.origin(), copy.begin(), step)));
  }

  /**
   * Whether a row may have to be sent. Its table must be known and not dropped, and residency must
   * let the peer have the row. Besides, it must be a multi-master row, whose rule has a policy, a
   * row that {@code isOwn}, or a row with conflict records. Apply decides again which versions are
   * sent; this test only keeps most other keys out of the log.
   */
  private boolean isSent(PartitionMetadata metadata, KeyedRow row) {
    int table = row.key().tableId();
    ActiveRule rule = metadata.parts().rules().get(table);
    return rule != null
        && !rule.isDropped()
        && (rule.policy().isPresent()
            || isOwn(metadata, rule, row)
            || replica.store().conflicts().hasAny(row.key()))
        && mayReceive(row.key());
  }

  private boolean mayReceive(StoredKey key) {
    Residency.Permission permission = residency.of(key.tableId(), peer.region()).permission();
    return permission == Residency.Permission.SOME_ROWS
        ? residency.isRecipient(key, peer.region())
        : permission != Residency.Permission.MUST_NOT_HOLD;
  }

  /**
   * Whether this region sends a row with a home. It does in three cases:
   *
   * <ul>
   *   <li>It is the <b>owner</b>, the region that is responsible for the row's version. That is the
   *       writer, unless the writer is leaving or has left the cluster; then {@code owners}
   *       decides.
   *   <li>The owner is leaving or has left the cluster itself.
   *   <li>The row may have moved, and {@code sendsMoved} says that this region sends it. A row may
   *       have moved if its version has a home epoch from {@code HomeVersions.FIRST} on, which only
   *       a change of homes gives, if its writer is leaving or has left, or if a relocation has
   *       changed its table's rule.
   * </ul>
   */
  private boolean isOwn(PartitionMetadata metadata, ActiveRule rule, KeyedRow row) {
    Origin self = metadata.identity().orElseThrow().self().origin();
    Origin writer = row.row().version().stamp().origin();
    Departures departures = metadata.parts().departures();
    Origin owner =
        departures.contains(writer) ? owners.of(row.key(), writer).orElse(writer) : writer;
    Version version = row.row().version();
    return owner.equals(self)
        || departures.contains(owner)
        || ((version.homeEpoch() >= HomeVersions.FIRST
                || departures.contains(writer)
                || rule.relocatedAt() > 0)
            && owners.sendsMoved(self, peer, row.key(), version));
  }
}
