package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The versions of the tables on which a transaction's writes depend. SQL enforces a definition on
 * the coordinator, so no commit may use one that has changed. Not thread-safe.
 */
final class SchemaVersions {
  static final Refusal CHANGED =
      Refusals.conflict("the definition of a table has changed during the transaction");

  private final Map<Integer, Integer> byTable = new LinkedHashMap<>();

  /** The earliest version of a table counts. */
  void add(TableSpec table) {
    byTable.merge(table.id(), table.versions().schema(), Math::min);
  }

  Set<Integer> tableIds() {
    return byTable.keySet();
  }

  int count() {
    return byTable.size();
  }

  /** Forgets the tables that were added after the first ones. */
  void keepFirst(int count) {
    byTable.keySet().stream().skip(count).toList().forEach(byTable::remove);
  }

  /** A table without a definition only gains columns, which earlier writes need not know. */
  void check(Routes routes) throws RefusedException {
    for (Map.Entry<Integer, Integer> used : byTable.entrySet()) {
      TableSpec table = routes.table(used.getKey());
      if (table.attributes().hasDefinition() && table.versions().schema() != used.getValue()) {
        throw CHANGED.asException();
      }
    }
  }
}
