package dev.isochrone.zone.sql.lock;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Lets a leader that learns of a table lock late tell its holder what has passed. Thread-safe. */
final class AdmittedWrites {
  private record Source(NodeId gateway, long table) {}

  private final Map<Source, HlcTimestamp> last = new ConcurrentHashMap<>();
  private final Map<Long, HlcTimestamp> unguarded = new ConcurrentHashMap<>();

  void add(NodeId gateway, long table, HlcTimestamp time) {
    last.merge(new Source(gateway, table), time, HlcTimestamp::max);
  }

  /** Notes that nothing has kept these gateways out until now. */
  void markUnguarded(long table, Set<NodeId> gateways) {
    for (NodeId gateway : gateways) {
      addUnguarded(table, last.getOrDefault(new Source(gateway, table), HlcTimestamp.MIN));
    }
  }

  void addUnguarded(long table, HlcTimestamp time) {
    unguarded.merge(table, time, HlcTimestamp::max);
  }

  /** See {@link Receipt#unguarded}. */
  Map<Long, HlcTimestamp> unguarded(List<Claim> claims) {
    Map<Long, HlcTimestamp> result = new HashMap<>();
    for (Claim claim : claims) {
      HlcTimestamp time = unguarded.get(claim.name().key());
      if (time != null && claim.excludesWriters()) {
        result.put(claim.name().key(), time);
      }
    }
    return result;
  }

  void forgetBefore(long millis) {
    last.values().removeIf(time -> time.millis() < millis);
    unguarded.values().removeIf(time -> time.millis() < millis);
  }
}
