package dev.isochrone.zone.sql.lock;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.store.LockName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The last claim that has skipped each node for each table, also after its release. Thread-safe.
 */
final class Fences {
  private static final Duration AGE_MAX = Duration.ofDays(1);

  private record Skipped(NodeId node, LockName table) {}

  private final Map<Skipped, Claim> last = new ConcurrentHashMap<>();

  void add(Claim claim) {
    for (NodeId node : claim.skipped()) {
      last.merge(
          new Skipped(node, claim.name()),
          claim,
          (old, next) -> old.version().isAfter(next.version()) ? old : next);
    }
  }

  boolean isEmpty() {
    return last.isEmpty();
  }

  List<Claim> list() {
    return last.values().stream().distinct().toList();
  }

  /** Whether the writer began before such a lock ended. Without a release, that is its expiry. */
  boolean stops(TransactionId writer, LockName table) {
    Claim claim = last.get(new Skipped(writer.node(), table));
    if (claim == null) {
      return false;
    }
    return claim.excludesWriters()
        ? !isOlder(claim, LockKeeper.EXPIRY, writer.began())
        : claim.version().isAfter(writer.began());
  }

  void expire(HlcTimestamp now) {
    last.values().removeIf(claim -> isOlder(claim, AGE_MAX, now));
  }

  private static boolean isOlder(Claim claim, Duration age, HlcTimestamp at) {
    return at.millis() - claim.version().millis() > age.toMillis();
  }
}
