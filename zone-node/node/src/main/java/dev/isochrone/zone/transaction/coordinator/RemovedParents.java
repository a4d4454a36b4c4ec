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
 * The rows that a transaction removes after it has looked for their children. The commit of a new
 * child checks its parent, so this commit only asks whether a parent was checked after the search.
 * The children of other parents may come and go. Not thread-safe.
 */
final class RemovedParents {
  /** The state of a table of children. A patch adds children without a check of their parents. */
  private record Searched(HomesVersion homes, HlcTimestamp lastPatch) {}

  private final Map<StoredKey, HlcTimestamp> searchedAt = new HashMap<>();
  private final Map<Integer, Searched> childTables = new HashMap<>();

  /** The earliest search counts, because each foreign key has its own. */
  void add(StoredKey parent, HlcTimestamp at) {
    searchedAt.putIfAbsent(parent, at);
  }

  void remove(StoredKey parent) {
    searchedAt.remove(parent);
  }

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
