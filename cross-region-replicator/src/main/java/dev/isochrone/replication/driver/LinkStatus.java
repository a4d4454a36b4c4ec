package dev.isochrone.replication.driver;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.replication.LinkSender;
import dev.isochrone.replication.Peer;
import java.util.Optional;

/**
 * The state of one link, as its sender knows it: from one partition of this region to one peer. The
 * outbox numbers its changes with sequences.
 *
 * @param acknowledged the last sequence that the peer has reported as applied; 0 before the peer
 *     has first accepted a stream
 * @param frontier the frontier that the peer last reported for this origin partition; {@link
 *     HlcTimestamp#MIN} before the first acknowledgement
 * @param heldBack changes that were not sent because of residency rules, since this link started
 * @param error why the link is not streaming; empty once a batch was acknowledged
 * @param sinceNanos when the link entered its phase, by the ticker of {@link LinkDependencies}
 */
public record LinkStatus(
    Peer peer,
    LinkSender.Phase phase,
    long acknowledged,
    HlcTimestamp frontier,
    long heldBack,
    Optional<LinkSender.LinkError> error,
    long sinceNanos) {
  /** The current state of the sender. */
  static LinkStatus of(Peer peer, LinkSender sender, long sinceNanos) {
    return new LinkStatus(
        peer,
        sender.phase(),
        sender.acknowledged(),
        sender.frontier(),
        sender.heldBack(),
        sender.error(),
        sinceNanos);
  }

  public boolean isStreaming() {
    return phase == LinkSender.Phase.STREAMING;
  }
}
