package dev.isochrone.zone.partition.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.zone.partition.PeerQuorum;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Applied writes that wait until peer regions have applied them, too, for example for a write
 * concern. The partition's log records what the peers have.
 *
 * <p>A wait's {@code PeerQuorum} says which peers count and how many are required. It may also
 * require that they have <b>resolved</b> a time: promised that no failover reverts this region's
 * versions up to that time. Thread-safe; callers limit the number of waits.
 */
final class PeerWaits {
  private record Wait(
      PeerQuorum quorum, TimeLimit deadline, CompletableFuture<List<Origin>> reached) {}

  @GuardedBy("this") private final List<Wait> waits = new ArrayList<>();

  @GuardedBy("this") private SortedMap<Origin, PeerProgress> progress = Collections.emptySortedMap();

  /**
   * By peer, the time up to which it has promised that no failover reverts this region's versions,
   * as the links have heard it. A promise holds for good, so it needs no log.
   */
  @GuardedBy("this") private final Map<Origin, HlcTimestamp> resolved = new HashMap<>();

  @GuardedBy("this") private boolean isClosed;

  /**
   * Returns the peers that have applied the changes: at least as many as required, or fewer if the
   * deadline has passed or this node no longer leads. The future completes on the log's threads or
   * in {@link #tick}.
   */
  synchronized CompletableFuture<List<Origin>> await(PeerQuorum quorum, TimeLimit deadline) {
    List<Origin> reached = quorum.reached(progress, resolved);
    if (isClosed || reached.size() >= quorum.required()) {
      return CompletableFuture.completedFuture(reached);
    }
    Wait wait = new Wait(quorum, deadline, new CompletableFuture<>());
    waits.add(wait);
    return wait.reached();
  }

  /** Ends the waits for which enough peers have acknowledged the outbox. Called for each entry. */
  void onApplied(SortedMap<Origin, PeerProgress> current) {
    synchronized (this) {
      if (current.equals(progress)) {
        return; // Most entries contain no acknowledgement.
      }
      progress = current;
    }
    endIf(wait -> false);
  }

  /** Ends the waits that have needed a peer's resolved time. */
  void onResolved(Origin peer, HlcTimestamp time) {
    synchronized (this) {
      resolved.merge(peer, time, HlcTimestamp::max);
      if (!awaitsResolved()) {
        return;
      }
    }
    endIf(wait -> false);
  }

  synchronized boolean awaitsResolved() {
    return waits.stream().anyMatch(wait -> wait.quorum().resolved().isAfter(HlcTimestamp.MIN));
  }

  /** Ends the waits whose deadline has passed, or all of them if this node does not lead. */
  void tick(boolean isLeader) {
    endIf(wait -> !isLeader || wait.deadline().isExpired());
  }

  synchronized boolean isEmpty() {
    return waits.isEmpty();
  }

  /** Ends all waits, also later ones. */
  void close() {
    synchronized (this) {
      isClosed = true;
    }
    endIf(wait -> true);
  }

  /** Ends the waits that have what they need or that meet the condition. */
  private void endIf(Predicate<Wait> condition) {
    List<Runnable> ends = new ArrayList<>();
    synchronized (this) {
      SortedMap<Origin, PeerProgress> current = progress;
      Map<Origin, HlcTimestamp> promised = resolved;
      waits.removeIf(wait -> {
        List<Origin> reached = wait.quorum().reached(current, promised);
        boolean isEnd = reached.size() >= wait.quorum().required() || condition.test(wait);
        return isEnd && ends.add(() -> wait.reached().complete(reached));
      });
    }
    ends.forEach(Runnable::run); // Without the lock, because callers continue in here.
  }
}
