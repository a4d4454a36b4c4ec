package dev.isochrone.zone.transaction.participant;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.StoredLocks;
import java.util.List;

/**
 * Finds the rows of a lock request that a large transaction has locked. Such a transaction keeps
 * its row locks not in memory, but as rows of a hidden table ({@link StoredLocks}). The constructor
 * computes the keys that conflicting locks would have, and {@code findHeld} looks for them in the
 * store.
 */
final class StoredLockSearch {
  private final Routes routes;

  /** The keys of the locks that would be in the way, by their rows. */
  private final ListMultimap<StoredKey, StoredKey> obstacles = LinkedListMultimap.create();

  StoredLockSearch(Routes routes, Call.Acquire call) throws RefusedException {
    this.routes = routes;
    for (StoredKey row : call.keys()) {
      // A table has at most one holder of stored locks. Skip the row if there is none, or if the
      // holder is the transaction that asks.
      if (!StoredLocks.holder(routes.directory(), row.tableId())
          .orElse(call.id())
          .equals(call.id())) {
        StoredLocks.excluding(routes, row, call.mode())
            .forEach(lock -> obstacles.put(row, lock.place().key()));
      }
    }
  }

  /** Whether no lock can be in the way. */
  boolean isEmpty() {
    return obstacles.isEmpty();
  }

  /** The requested rows for which a conflicting lock exists. Blocks on the disk. */
  List<StoredKey> findHeld(PartitionReplica leader) {
    return obstacles.keySet().stream()
        .filter(row ->
            obstacles.get(row).stream().anyMatch(lock -> leader.store().newest(lock).isPresent()))
        .toList();
  }

  TransactionId holderOf(StoredKey row) {
    return StoredLocks.holder(routes.directory(), row.tableId()).orElseThrow();
  }
}
