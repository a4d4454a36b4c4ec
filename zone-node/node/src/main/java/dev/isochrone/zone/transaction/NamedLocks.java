package dev.isochrone.zone.transaction;

import dev.isochrone.model.row.TransactionId;
import java.util.List;
import java.util.Optional;

/** What transactions must know of SQL's table and advisory locks. Thread-safe; never blocks. */
public interface NamedLocks {
  /** The open transactions of a connection that owns locks under this id. */
  Optional<List<TransactionId>> transactionsOf(TransactionId owner);

  /** Whether a transaction has run beside a lock on this table that its gateway did not know. */
  boolean isFenced(TransactionId writer, int tableId);
}
