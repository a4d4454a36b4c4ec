package dev.isochrone.zone.sql;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StagedCommit;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.StoredLocks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Copies the row locks of a large transaction from memory into the hidden tables of its staged
 * commit. The number of locks then has no limit, and the locked tables can stay open to other
 * writers.
 */
record LockStorage(StoreContext context, StagedCommit commit, Transaction transaction) {

  /**
   * Stores the transaction's locks. A lock has no key if its row's own key leaves no room for one,
   * and the commit then closes that table instead.
   */
  void storeAll() {
    Routes routes = new Routes(context.directory());
    Map<Integer, List<Optional<Key>>> byId = new TreeMap<>();
    Map<TableSpec, List<Optional<Key>>> byTable = new LinkedHashMap<>();
    try {
      for (Map.Entry<StoredKey, RowLockMode> lock : transaction.locking().toStore().entrySet()) {
        TableSpec table = routes.table(lock.getKey().tableId());
        byId.computeIfAbsent(table.id(), any -> new ArrayList<>())
            .add(StoredLocks.keyOf(table, lock.getKey(), lock.getValue()));
      }
      for (Map.Entry<Integer, List<Optional<Key>>> keys : byId.entrySet()) {
        byTable.put(routes.table(keys.getKey()), keys.getValue());
      }
    } catch (RefusedException e) {
      throw SqlErrors.of(e.refusal());
    }
    commit.storeLocks(transaction.id().write(new ByteWriter()).toBytes(), byTable);
  }

  /**
   * Keeps other transactions from adding a child to a parent row that this transaction removes.
   * Call it when the transaction removes parents, whose locks are stored.
   *
   * <p>A stored lock gives that protection, but a closed table does not. So if the commit closes
   * the parents' table, it then also closes that of the children. All parents are of one table, so
   * the first one stands for all.
   */
  void protect(List<PlacedKey> parents, TableSpec children) {
    parents.stream().limit(1).forEach(parent -> commit.closeWith(parent.table(), children));
  }
}
