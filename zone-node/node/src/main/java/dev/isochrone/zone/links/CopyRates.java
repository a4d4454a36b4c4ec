package dev.isochrone.zone.links;

import dev.isochrone.model.Origin;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Estimates how long a partition's <b>copies of all rows</b> still take. A peer that is new, or
 * lacks changes that the outbox no longer has, gets such a copy: the partition sends it each of its
 * rows. Thread-safe.
 */
final class CopyRates {
  /**
   * When a copy was first seen running, and how many rows it had copied then. The copy is
   * identified by {@code begin}, the last sequence of the outbox when it began.
   */
  private record Start(long begin, long rows, long nanos) {}

  private final Map<Origin, Start> starts = new ConcurrentHashMap<>();

  /** Notes where a copy is first seen running. Call it regularly for each peer. */
  void observe(Origin peer, PeerProgress progress, boolean isStreaming, long nanos) {
    if (isStreaming && progress.isCopying()) {
      Start now = new Start(progress.copyBegin(), progress.copy().orElseThrow().rows(), nanos);
      starts.merge(peer, now, (first, next) -> first.begin() == next.begin() ? first : next);
    } else {
      starts.remove(peer);
    }
  }

  /**
   * The seconds that the remaining rows take, at the average rate since the copy was first seen;
   * empty if there is no rate yet.
   */
  Optional<Long> secondsLeft(Origin peer, PeerProgress.Copy copy, long rowsLeft, long nanos) {
    Start start = starts.get(peer);
    if (start == null || start.begin() != copy.begin() || copy.rows() <= start.rows()) {
      return Optional.empty();
    }
    double seconds = (nanos - start.nanos()) / 1e9;
    return Optional.of((long) Math.ceil(seconds * rowsLeft / (copy.rows() - start.rows())));
  }
}
