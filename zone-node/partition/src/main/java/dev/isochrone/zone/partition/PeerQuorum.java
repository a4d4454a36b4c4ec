package dev.isochrone.zone.partition;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.List;
import java.util.Map;

/**
 * Requires that enough peer regions have applied the outbox up to a sequence.
 *
 * @param peers the regions that count
 * @param required the number of them that must have applied it
 * @param resolved they must also have promised that no failover reverts versions up to this time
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
   * Whether a peer has applied everything up to the sequence. If it gets a copy of all rows, it has
   * earlier changes only once the copy is complete.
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
