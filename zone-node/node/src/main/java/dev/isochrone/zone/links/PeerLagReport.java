package dev.isochrone.zone.links;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.Change;
import dev.isochrone.replication.LinkSender;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.replication.driver.LinkStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.disk.OutboxLimits;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes how far each peer region lags behind a partition led here. Lag is counted from what the
 * peer has acknowledged, so it is never underestimated. Until this leader has heard from a peer,
 * its lag is unknown.
 *
 * <p>A peer that lacks too many changes gets a copy of all rows through the outbox instead; {@code
 * NEEDS_BOOTSTRAP} means that this copy has yet to begin. A link is {@code PARKED} if it can't
 * continue until an operator fixes the cause.
 */
record PeerLagReport(PartitionReplica replica, HybridClock clock, Ticker ticker, CopyRates rates) {
  /** How much of the outbox is read to estimate the size of the rest. */
  private static final int SAMPLE_BYTES = 64 << 10;

  private static final double NANOS_PER_MILLI = 1e6;

  List<ReplicaStatus.Link> links(Collection<LinkStatus> links) {
    // Read before the links: changes that arrive in between do not falsify the report.
    PartitionMetadata metadata = replica.metadata();
    return links.stream().map(link -> links(link, metadata)).toList();
  }

  private ReplicaStatus.Link links(LinkStatus link, PartitionMetadata metadata) {
    Optional<PeerProgress> progress =
        Optional.ofNullable(metadata.parts().peers().get(link.peer().origin()));
    // Two sources say how far the peer has come. The link has what the peer has told this leader.
    // That is a position, and the lineage, which knows how the outbox was renumbered, turns it into
    // a sequence of the outbox. The metadata has the sequence that the log has recorded, perhaps
    // under an earlier leader. The greater one counts.
    long acknowledged =
        Math.max(
            metadata.lineage().sequence(link.acknowledged()),
            progress.map(PeerProgress::acknowledged).orElse(0L));
    long last = Math.max(acknowledged, metadata.outbox().last());
    long missingRows = progress.map(peer -> missingRows(peer, metadata)).orElse(0L);
    // A loss means that the partition lacks changes that it had already sent, as after a start from
    // older disks.
    boolean hasLoss = metadata.lineage().loss().isPresent();
    ReplicaStatus.LinkState state =
        hasLoss ? ReplicaStatus.LinkState.PARKED : state(link, progress);
    String why =
        Stream.of(reason(link, state), copy(link.peer().origin(), progress, missingRows))
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("; "));
    return new ReplicaStatus.Link(
        link.peer().region(),
        state,
        hasLoss ? "the partition lost changes" : why,
        acknowledged,
        new ReplicaStatus.Behind(
            lag(link.frontier()),
            last - acknowledged + missingRows,
            unacknowledgedBytes(acknowledged, last) + bytes(missingRows, metadata)),
        link.heldBack());
  }

  /**
   * How many rows a copy of all rows still has to put into the outbox; 0 if the peer needs no copy.
   * This is an estimate, because the counts include deleted rows. A copy has the rows that this
   * region wrote, and all rows of multi-master tables. All of these are missing until the copy has
   * begun. After that, the rows that it has handled are subtracted.
   */
  private static long missingRows(PeerProgress progress, PartitionMetadata metadata) {
    if (progress.state() != PeerProgress.State.NEEDS_BOOTSTRAP && !progress.isCopying()) {
      return 0;
    }
    Origin self = metadata.identity().orElseThrow().self().origin();
    long rows =
        metadata.parts().rowCounts().entrySet().stream()
            .filter(count ->
                count.getKey().origin().equals(self)
                    || isMultiMaster(count.getKey().tableId(), metadata))
            .mapToLong(Map.Entry::getValue)
            .sum();
    if (progress.state() == PeerProgress.State.NEEDS_BOOTSTRAP) {
      return rows;
    }
    return Math.max(0, rows - progress.copy().orElseThrow().rows());
  }

  /** Only the rule of a multi-master table has a policy, which says how writes are combined. */
  private static boolean isMultiMaster(int tableId, PartitionMetadata metadata) {
    ActiveRule rule = metadata.parts().rules().get(tableId);
    return rule != null && rule.policy().isPresent();
  }

  /**
   * Estimates the size of this many rows from the average size of all stored rows, whichever region
   * wrote them.
   */
  private long bytes(long rows, PartitionMetadata metadata) {
    if (rows == 0) {
      return 0;
    }
    long all = metadata.parts().rowCounts().values().stream().mapToLong(Long::longValue).sum();
    return all == 0 ? 0 : Math.round((double) replica.store().storedBytes() * rows / all);
  }

  private String copy(Origin to, Optional<PeerProgress> progress, long missingRows) {
    if (progress.filter(PeerProgress::isCopying).isPresent()) {
      String time =
          progress
              .flatMap(PeerProgress::copy)
              .flatMap(copy -> rates.secondsLeft(to, copy, missingRows, ticker.nanos()))
              .map(seconds -> " and " + seconds + " s")
              .orElse("");
      return "gets a copy of all rows, about " + missingRows + " rows" + time + " left";
    }
    return progress
        .filter(peer -> peer.state() == PeerProgress.State.NEEDS_BOOTSTRAP)
        .map(peer -> "lacks too many changes, and gets a copy of all rows when it is back")
        .orElse("");
  }

  private static ReplicaStatus.LinkState state(LinkStatus link, Optional<PeerProgress> progress) {
    if (progress.map(PeerProgress::paused).orElse(false)
        || link.phase() == LinkSender.Phase.PAUSED) {
      return ReplicaStatus.LinkState.PAUSED;
    }
    if (link.error().map(LinkSender.LinkError::parked).orElse(false)) {
      return ReplicaStatus.LinkState.PARKED;
    }
    return link.isStreaming() ? ReplicaStatus.LinkState.STREAMING : ReplicaStatus.LinkState.WAITING;
  }

  private String reason(LinkStatus link, ReplicaStatus.LinkState state) {
    return switch (state) {
      case STREAMING -> "";
      case PAUSED -> "paused by an operator";
      case PARKED, WAITING ->
          link.error()
              .map(LinkSender.LinkError::why)
              .orElseGet(() -> "no stream yet, for " + millisSince(link) + " ms");
    };
  }

  private long millisSince(LinkStatus link) {
    return Math.round((ticker.nanos() - link.sinceNanos()) / NANOS_PER_MILLI);
  }

  /** The age of a time. Empty for {@code MIN}, which means that the time is not known. */
  private Optional<Duration> lag(HlcTimestamp frontier) {
    return frontier.equals(HlcTimestamp.MIN)
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(Math.max(0, clock.now().millis() - frontier.millis())));
  }

  /** Whether the changes after this sequence are too many or too old to be kept. */
  boolean isBeyond(OutboxLimits limits, long acknowledged) {
    long last = replica.metadata().outbox().last();
    if (acknowledged >= last) {
      return false;
    }
    Duration age = lag(replica.store().outbox().oldestTime(acknowledged)).orElse(Duration.ZERO);
    return limits.isExceeded(unacknowledgedBytes(acknowledged, last), age);
  }

  /**
   * The size of the unacknowledged changes: exact if they fit into the sample, otherwise
   * extrapolated from it.
   */
  private long unacknowledgedBytes(long acknowledged, long last) {
    if (acknowledged == last) {
      return 0;
    }
    OutboxSlice sample =
        replica.store().outbox().slice(acknowledged, SAMPLE_BYTES, /* withCopies= */ false);
    long sampled = sample.changes().stream().mapToLong(Change::bytesMax).sum();
    int rows = sample.changes().size();
    return rows == 0
        ? 0
        : Math.round((double) sampled / rows * Math.max(rows, last - acknowledged));
  }
}
