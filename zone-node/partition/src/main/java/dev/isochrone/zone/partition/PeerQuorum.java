package dev.isochrone.zone.partition;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.List;
import java.util.Map;

/**
 * A condition on other regions for which a caller waits, for example before it acknowledges a write
 * with a write concern. Enough peers must have applied the partition's outbox up to a sequence.
 * They can also be required to have resolved a time, which is their promise that no failover to
 * them reverts this region's versions up to that time.
 *
 * @param peers the regions that count
 * @param required the number of them that must meet the condition
 * @param sequence the position in the outbox; 0 if only the promise matters
 * @param resolved the time that they must have promised; MIN if no promise is needed
 */
public record PeerQuorum(List<Origin> peers, int required, long sequence, HlcTimestamp resolved) {
  public PeerQuorum(List<Origin> peers, int required, long sequence) {
    this(peers, required, sequence, HlcTimestamp.MIN);
  }

  /** Requires the promise of all these peers. */
  public static PeerQuorum resolvedBy(List<Origin> peers, HlcTimestamp time) {
    return new PeerQuorum(peers, peers.size(), 0, time);
  }

  public PeerQuorum {
    peers = List.copyOf(peers);
  }

  /** The peers that have applied the outbox up to the sequence, and have promised the time. */
  public List<Origin> reached(
      Map<Origin, PeerProgress> progress, Map<Origin, HlcTimestamp> promised) {
    return peers.stream()
        .filter(peer -> !resolved.isAfter(promised.getOrDefault(peer, HlcTimestamp.MIN)))
        .filter(peer -> {
          PeerProgress ofPeer = progress.get(peer);
          return ofPeer != null && hasApplied(ofPeer);
        })
        .toList();
  }

  /**
   * Whether a peer has applied everything up to the sequence. A peer that is new or far behind gets
   * a copy of all rows instead of the earlier changes. It has a change from before that copy only
   * once the copy is complete.
   */
  private boolean hasApplied(PeerProgress peer) {
    long needed =
        peer.copy()
            .filter(copy -> sequence <= copy.begin())
            .map(PeerProgress.Copy::end)
            .orElse(sequence);
    return peer.state() == PeerProgress.State.ACTIVE && peer.acknowledged() >= needed;
  }
}
