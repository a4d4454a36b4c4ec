package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What a coordinator does so that new leaders can collect its locks ({@code LockRecovery}). A
 * former leader may still grant a lock after that, which the new one would not know. So a lock is
 * asked for again if a collection overtakes its answer, and for a while only from confirmed
 * leaders. Thread-safe.
 */
final class NewLeaders {
  /** A leader without a majority steps down sooner. */
  private static final Duration DOUBT = Duration.ofSeconds(5);

  private static final Duration VISIT_INTERVAL = Duration.ofSeconds(1);

  private final Calls calls;
  private final AtomicLong collections = new AtomicLong();
  private final Map<Origin, TimeLimit> nextVisits = new ConcurrentHashMap<>();
  private volatile TimeLimit doubt;

  NewLeaders(Calls calls) {
    this.calls = calls;
    this.doubt = calls.in(Duration.ZERO);
  }

  /** Call it before reading the locks for the answer. */
  void onCollection() {
    doubt = calls.in(DOUBT);
    collections.incrementAndGet();
  }

  long collections() {
    return collections.get();
  }

  boolean isInDoubt() {
    return !doubt.isExpired();
  }

  /** Reminds the nodes of another region to ask this one. Call it while it has locks there. */
  void visit(Origin region, TransactionId holder) {
    TimeLimit next = nextVisits.get(region);
    if (calls.isLocal(region)
        || (next != null && !next.isExpired())
        || !calls.isOn(FormatFeature.LOCK_MODES)) {
      return;
    }
    nextVisits.put(region, calls.in(VISIT_INTERVAL));
    for (NodeId node :
        calls
            .routes()
            .directory()
            .origin(region)
            .map(entry -> entry.nodes().keySet())
            .orElse(Set.of())) {
      var _ = calls.toNode(region, node, new Call.Visit(holder), calls.in(DOUBT));
    }
  }
}
