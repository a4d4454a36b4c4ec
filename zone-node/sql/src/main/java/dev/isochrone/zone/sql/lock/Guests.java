package dev.isochrone.zone.sql.lock;

import com.google.common.collect.Maps;
import dev.isochrone.model.NodeId;
import dev.isochrone.sql.store.LockName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The <b>guests</b> of each table, as far as this node knows: the nodes that use the table from
 * outside its home regions. A guest may hold weak locks that no other node knows, so a request for
 * a strong lock must ask it. Thread-safe.
 */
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
