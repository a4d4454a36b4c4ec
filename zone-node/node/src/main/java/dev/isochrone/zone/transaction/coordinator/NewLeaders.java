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
 * The coordinator's side of {@code LockRecovery}. A leader keeps row locks only in memory. So a new
 * leader asks the coordinators which locks they hold in its slots, which is a <b>collection</b>.
 * Thread-safe.
 *
 * <p>A former leader that has not noticed its replacement may still grant a lock after the
 * collection, and the new leader would not know that lock. Two rules prevent this. A lock is asked
 * for again if a collection happens between the request and its answer. And for five seconds after
 * a collection, the time of <b>doubt</b>, this node's lock requests demand that the leader confirms
 * that it still leads before it answers.
 */
final class NewLeaders {
  /** Longer than a leader without a majority takes to step down. */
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

  /** Notes a collection. Call it before reading the locks for the new leader's answer. */
  void onCollection() {
    doubt = calls.in(DOUBT);
    collections.incrementAndGet();
  }

  /**
   * The number of collections so far. The caller compares it before and after a lock request, to
   * notice a collection in between.
   */
  long collections() {
    return collections.get();
  }

  boolean isInDoubt() {
    return !doubt.isExpired();
  }

  /**
   * Tells all nodes of another region that this node has locks there, so that their new leaders
   * collect from it. Call it regularly while such locks exist; it sends at most once a second.
   */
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
