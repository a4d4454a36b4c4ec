package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.row.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What transactions must know of SQL's table and advisory locks. If a table lock is granted without
 * the consent of a silent node, a <b>fence</b> refuses that node's writes to the table.
 * Thread-safe; never blocks.
 */
public interface NamedLocks {
  /** For a node without SQL. */
  NamedLocks NONE = new NamedLocks() {};

  /** The open transactions of a connection that owns locks under this id. */
  default Optional<List<TransactionId>> transactionsOf(TransactionId owner) {
    return Optional.empty();
  }

  /** Whether a transaction has run beside a lock on this table that its gateway did not know. */
  default boolean isFenced(TransactionId writer, int tableId) {
    return false;
  }

  /** Lets this node learn the fences of its region. False if no majority has answered. */
  default CompletableFuture<Boolean> collectFences() {
    return CompletableFuture.completedFuture(true);
  }
}
