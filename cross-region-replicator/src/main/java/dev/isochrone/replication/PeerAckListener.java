package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;

/**
 * Hears what the peers answer to the links that send a partition's outbox. The partition needs that
 * to trim its outbox, and to detect lost changes. A sequence is the position of a change in the
 * outbox.
 */
public interface PeerAckListener {
  /**
   * The peer has applied the outbox up to and including the sequence. Must not block. Calls may
   * arrive in any order and again after a restart; only the greatest sequence counts. The
   * implementation does not propose a sequence that is already in the log.
   */
  void onApplied(Origin peer, long sequence);

  /**
   * The peer has named its {@link Inbox.Applied#resolved} time: all its partitions have the
   * versions of the sender's whole region up to this time, and no failover will revert them. Must
   * not block. Only the greatest time counts.
   */
  default void onResolved(Origin peer, HlcTimestamp time) {}

  /**
   * The peer says that it has applied changes up to this sequence, but the outbox lacks them. So
   * this partition has lost changes that it once sent. Must not block. Repeated with each new
   * stream, and possibly wrong if this node no longer leads the partition.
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
