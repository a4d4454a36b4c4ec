package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;

/** Notified of what each peer has applied: to trim the outbox, and to detect lost changes. */
public interface PeerAckListener {
  /**
   * The peer has applied the outbox up to and including the sequence. Must not block. Calls may
   * arrive in any order and again after a restart; only the greatest sequence counts. The
   * implementation does not propose a sequence that is already in the log.
   */
  void onApplied(Origin peer, long sequence);

  /**
   * The peer has named its {@link Inbox.Applied#resolved} time. Must not block. Only the greatest
   * counts.
   */
  default void onResolved(Origin peer, HlcTimestamp time) {}

  /**
   * The peer claims changes up to the sequence that the outbox lacks. Must not block. Repeated with
   * each new stream, and possibly wrong if this node no longer leads the partition.
   */
  void onChangesLost(Origin peer, long sequence);

  /**
   * The peer lacks changes that the outbox no longer has, and needs a copy of all rows. Must not
   * block. Repeated with each new stream.
   */
  void onPeerBehind(Origin peer);

  /**
   * A peer says that the sender's region is no longer in the cluster. Must not block. Repeated with
   * each new stream.
   */
  void onRegionRemoved(LinkSource sender);
}
