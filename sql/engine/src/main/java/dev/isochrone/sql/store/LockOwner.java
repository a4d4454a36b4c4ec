package dev.isochrone.sql.store;

import dev.isochrone.model.row.TransactionId;
import java.util.List;

/**
 * A transaction as the holder of locks.
 *
 * @param blockers empty unless it waits
 */
public record LockOwner(TransactionId id, List<TransactionId> blockers) {}
