package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.row.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What transactions must know of SQL's table and advisory locks. A table lock does not wait for a
 * silent node for good. That node may then go on writing the table, unaware of the lock. So the
 * lock leaves a <b>fence</b>, a note by which the leaders of partitions refuse that node's writes
 * to the table. Thread-safe; never blocks.
 */
public interface NamedLocks {
  /** For a node without SQL. */
  NamedLocks NONE = new NamedLocks() {};

  /**
   * The open transactions of the connection that owns table or advisory locks under this id; empty
   * if this node knows no such owner. An owner counts as waiting for its own transactions.
   */
  default Optional<List<TransactionId>> transactionsOf(TransactionId owner) {
    return Optional.empty();
  }

  /**
   * Whether a fence refuses this transaction's writes to the table, because the transaction has run
   * during a lock that its gateway did not know.
   */
  default boolean isFenced(TransactionId writer, int tableId) {
    return false;
  }

  /** Lets this node learn the fences of its region. False if no majority has answered. */
  default CompletableFuture<Boolean> collectFences() {
    return CompletableFuture.completedFuture(true);
  }
}
