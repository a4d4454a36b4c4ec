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
 * outside its home regions. Thread-safe.
 *
 * <p>Ordinary reads and writes take <b>weak</b> table locks, which don't conflict with each other,
 * and which only their own node knows. A <b>strong</b> lock, as for DDL, can conflict with them, so
 * a request for one must ask the table's guests too.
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
