package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import java.util.List;
import java.util.Set;

/**
 * The answer to a {@link LockRequest}.
 *
 * @param rows their newest versions, in the order of the keys
 * @param granted the rows that the transaction did not hold in that mode before
 * @param at the rows were read at this time or later
 * @param keyChangedAt no update has moved a row away from one of the keys after this time
 */
public record LockedRows(
    List<Transaction.Row> rows,
    Set<StoredKey> granted,
    Set<StoredKey> skipped,
    HlcTimestamp at,
    HlcTimestamp keyChangedAt) {}
