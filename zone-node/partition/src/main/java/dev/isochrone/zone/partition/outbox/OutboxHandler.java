package dev.isochrone.zone.partition.outbox;

import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.rows.ApplyContext;
import dev.isochrone.zone.partition.rows.OutboxAppender;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies the commands of {@link OutboxCommand}, and owns the progress of the peers and both ends
 * of the outbox. The outbox holds every change that an active peer has not acknowledged, and is
 * trimmed when all of them have. Only the apply thread may use it.
 *
 * <p>A peer that was away for too long is no longer active ({@code NEEDS_BOOTSTRAP}), and needs a
 * <b>copy of all rows</b>: the partition adds each of its rows to the outbox, step by step between
 * the new changes. A copy is named by its <b>begin</b>, the outbox's last sequence when it began.
 */
public final class OutboxHandler {

  private final StateView state;
  private final PartitionRows rows;
  private final OutboxAppender appender;
  private final SortedMap<Origin, PeerProgress> peers = new TreeMap<>();
  private long trimmed;

  /** The last sequence before the present entry. */
  private long lastBefore;

  public OutboxHandler(StateView state, PartitionRows rows, OutboxAppender appender, long trimmed) {
    this.state = state;
    this.rows = rows;
    this.appender = appender;
    this.trimmed = trimmed;
  }

  /** Continues from stored metadata, or from the result of a split or merge. */
  public void load(PartitionMetadata.Parts parts) {
    peers.clear();
    peers.putAll(parts.peers());
  }

  public SortedMap<Origin, PeerProgress> peers() {
    return peers;
  }

  /** The last sequence that was assigned. */
  public long last() {
    return appender.last();
  }

  /** All changes up to this sequence are deleted. */
  public long trimmed() {
    return trimmed;
  }

  /** Appends stored rows to the outbox. */
  public RowCopier copier() {
    return new RowCopier(rows, appender, ApplyContext.of(state));
  }

  /**
   * Begins an entry. If the partition has peers, but none is active, the changes of earlier entries
   * are dropped, because the outbox keeps nothing for an inactive peer. Nothing is dropped while
   * slots are handed over in a split or merge, because the partition that takes them copies their
   * changes from this outbox.
   */
  public void beginEntry() {
    lastBefore = last();
    if (!peers.isEmpty()
        && !PeerProgress.isAnyActive(peers.values())
        && state.split().transfer().isEmpty()) {
      trimmed = lastBefore;
    }
    appender.beginEntry(state.closed());
  }

  /** Adds a peer of a new partition, which lacks nothing yet. */
  public void addPeer(Origin peer) {
    peers.put(peer, new PeerProgress(PeerProgress.State.ACTIVE, 0));
  }

  /** Keeps no more changes for a region that was removed from the cluster. */
  public void removePeer(Origin peer) {
    peers.replace(peer, PeerProgress.ofRemovedRegion());
    trimOutbox();
  }

  /**
   * Begins a copy of all rows for every peer, except for those that are lost or removed (sealed).
   */
  public void copyToAll() {
    peers.replaceAll((peer, progress) ->
        state.departures().isSealed(peer) ? progress : progress.copying(lastBefore));
  }

  /**
   * Records how far a peer has applied the outbox. A peer that is no longer active becomes active
   * again without a copy if it turns out to lack nothing: no earlier copy for it is incomplete, and
   * the outbox still has all changes after its sequence.
   */
  ApplyResult peerAcked(OutboxCommand.PeerAcked acked) {
    PeerProgress progress = peers.get(acked.peer());
    if (progress != null && progress.state() == PeerProgress.State.ACTIVE) {
      long acknowledged = Math.min(acked.sequence(), last());
      peers.put(acked.peer(), progress.acknowledged(acknowledged));
      trimOutbox();
    } else if (progress != null
        && progress.state() == PeerProgress.State.NEEDS_BOOTSTRAP
        && !progress.lacksRows()
        && acked.sequence() >= trimmed
        && acked.sequence() <= last()) {
      peers.put(acked.peer(), progress.resumedAt(acked.sequence())); // It was back in time.
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  ApplyResult pause(OutboxCommand.Pause pause) {
    peers.computeIfPresent(pause.peer(), (peer, progress) -> progress.paused(pause.paused()));
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Stops keeping changes for a peer that is away for too long. An unknown region becomes a peer
   * this way.
   */
  ApplyResult peerBehind(OutboxCommand.PeerBehind behind) {
    if (state.departures().isSealed(behind.peer())) {
      return ApplyResult.Acknowledged.NOTED;
    }
    PeerProgress progress = peers.get(behind.peer());
    peers.put(
        behind.peer(), progress == null ? PeerProgress.ofNewRegion() : progress.needingCopy());
    trimOutbox();
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Begins a copy of all rows, unless the peer's present copy is another one than the command wants
   * to replace. Several links may report the same gap in the peer's changes. The first command
   * changes the copy's begin, so the others no longer match, and don't start the copy again.
   * Without a copy, both numbers are -1.
   */
  ApplyResult beginCopy(OutboxCommand.BeginCopy begin) {
    PeerProgress progress = peers.get(begin.peer());
    if (progress != null
        && progress.copyBegin() == begin.former()
        && !state.split().isTaking() // The copy would skip the rows of a merge that is under way.
        && !state.departures().isSealed(begin.peer())) {
      peers.put(begin.peer(), progress.copying(lastBefore));
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Appends the next rows of a copy. It ignores a step of another copy, and one that does not begin
   * where the copy stands.
   */
  ApplyResult copy(OutboxCommand.Copy command) {
    PeerProgress progress = peers.get(command.peer());
    if (progress != null && progress.isCopying()) {
      PeerProgress.Copy copy = progress.copy().orElseThrow();
      if (copy.begin() == command.begin() && copy.copied().equals(command.step().after())) {
        RowStep taken = command.step().take(copier()::copy);
        PeerProgress.Copy next = copy.continued(taken.upTo(), taken.keys().size());
        peers.put(command.peer(), progress.with(taken.isLast() ? next.ended(last()) : next));
      }
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  ApplyResult resend(OutboxCommand.Resend command) {
    if (state.identity().isEmpty()
        || state.departures().contains(state.identity().get().self().origin())) {
      return ApplyResult.refused(
          RefusalCode.NOT_READY, "the partition is new, or its region is leaving");
    }
    copier().resend(command.key());
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Trims the changes that all active peers have acknowledged. Without an active peer, it trims all
   * changes of earlier entries if every peer was removed from the cluster. If any is left, it trims
   * nothing, and leaves that to the next {@code beginEntry}.
   */
  private void trimOutbox() {
    if (state.split().transfer().isPresent()) {
      return; // The child copies the changes of its rows.
    }
    long acknowledgedByAll =
        peers.values().stream()
            .filter(progress -> progress.state() == PeerProgress.State.ACTIVE)
            .mapToLong(PeerProgress::acknowledged)
            .min()
            .orElse(PeerProgress.isAnyLeft(peers.values()) ? 0 : lastBefore);
    trimmed = Math.max(trimmed, acknowledgedByAll);
    peers.replaceAll((peer, progress) -> progress.trimmed(trimmed));
  }
}
