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
 * Remembers which nodes may have missed a table lock, so that leaders can refuse their writes.
 *
 * <p>A <b>claim</b> says which modes of a lock one owner holds and wants. Its version is the time
 * of its last change. Each node has a <b>keeper</b>, which stores the claims that reach it, and
 * lets them expire unless they are renewed.
 *
 * <p>A strong lock, one with a mode beyond those of ordinary reads and writes, does not wait for a
 * silent node for good, but <b>skips</b> it. That node may go on writing the table, unaware of the
 * lock. A claim that names skipped nodes is a <b>fence</b>. For each node and table, this class
 * keeps the last such claim for a day. It keeps released claims too, because a transaction that
 * began during the lock may try to commit afterwards. Thread-safe.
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

  /**
   * Whether the writer must be refused, because it began before the end of a lock that has skipped
   * its node. If the last known claim still excludes writers, the lock ends when keepers let that
   * claim expire. Otherwise the claim is the release, and its version is the time of the end.
   */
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
