package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import java.util.List;
import java.util.Set;

/**
 * The result of locking rows by a {@link LockRequest}.
 *
 * @param rows their newest versions, in the order of the keys
 * @param granted the rows that the transaction did not hold in that mode before
 * @param skipped the rows that another transaction has locked, and for which the request did not
 *     wait, as with {@code SKIP LOCKED}
 * @param at the rows were read at this time or later
 * @param keyChangedAt after this time, no update has changed the key of a row that had one of these
 *     keys. If it is later than a statement's read, a row that the statement saw may now have
 *     another key
 */
public record LockedRows(
    List<Transaction.Row> rows,
    Set<StoredKey> granted,
    Set<StoredKey> skipped,
    HlcTimestamp at,
    HlcTimestamp keyChangedAt) {}
