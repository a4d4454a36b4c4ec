package dev.isochrone.zone.sql.lock;

import com.google.common.collect.Maps;
import dev.isochrone.model.NodeId;
import dev.isochrone.sql.store.LockName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Which nodes use tables outside their own regions, as far as one keeper knows. Thread-safe. */
final class Guests {
  private final Map<NodeId, Set<LockName>> tables = new ConcurrentHashMap<>();

  void add(NodeId guest, LockName table) {
    tables.computeIfAbsent(guest, any -> ConcurrentHashMap.newKeySet()).add(table);
  }

  Set<NodeId> of(LockName table) {
    return Set.copyOf(Maps.filterValues(tables, visited -> visited.contains(table)).keySet());
  }

  List<LockName> visitedBy(NodeId guest) {
    return List.copyOf(tables.getOrDefault(guest, Set.of()));
  }
}
