package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.transaction.protocol.HomesVersion;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.HashMap;
import java.util.Map;

/**
 * The parent rows of foreign keys that a transaction removes, each with the time at which the
 * transaction has searched for its children. Not thread-safe.
 *
 * <p>A child that appears after the search would be an orphan. But the commit of every new child
 * checks that its parent exists, and replicas note the times of such checks. So the removing commit
 * only asks whether one of its parents was checked after the search. It validates no range, and the
 * children of other parents may come and go.
 */
final class RemovedParents {
  /**
   * The state of a table of children at the search: its homes and its last patch. A patch adds
   * children without a check of their parents.
   */
  private record Searched(HomesVersion homes, HlcTimestamp lastPatch) {}

  private final Map<StoredKey, HlcTimestamp> searchedAt = new HashMap<>();
  private final Map<Integer, Searched> childTables = new HashMap<>();

  /** Notes a search. Each foreign key has its own search, and the earliest one counts. */
  void add(StoredKey parent, HlcTimestamp at) {
    searchedAt.putIfAbsent(parent, at);
  }

  void remove(StoredKey parent) {
    searchedAt.remove(parent);
  }

  /**
   * Notes that a table of children is searched, with its present state. The first search counts.
   */
  void addChildren(TableSpec table, Routes routes) {
    TableSpec current = routes.directory().table(table.id()).orElse(table);
    childTables.putIfAbsent(table.id(), new Searched(routes.homes(), Routes.lastPatch(current)));
  }

  Map<StoredKey, HlcTimestamp> searchedAt() {
    return searchedAt;
  }

  /** Forgets all searches, which the caller must repeat. */
  void clear() {
    searchedAt.clear();
    childTables.clear();
  }

  /** Refuses the commit if a table of children has moved or got a patch since the search. */
  void checkChildren(Routes routes) throws RefusedException {
    for (Map.Entry<Integer, Searched> searched : childTables.entrySet()) {
      TableSpec table = routes.table(searched.getKey());
      if (routes.hasMoved(table, searched.getValue().homes())
          || Routes.lastPatch(table).isAfter(searched.getValue().lastPatch())) {
        throw Refusals.CHECKED.asException();
      }
    }
  }
}
