package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.row.Change;

/**
 * A change in the outbox, which peers have not acknowledged yet.
 *
 * @param closed the closed timestamp of the log entry that created the change
 * @param resolved that entry's resolved timestamp. It is at most {@code closed}, and before the
 *     time of each transaction that was in the prepared state when the entry began or ended
 * @param lastOfEntry whether this is the last change of that entry
 * @param isCopy whether it is no new write, but repeats an existing row for the peers that get a
 *     copy of all rows. The other peers have that row already
 */
public record OutboxRecord(
    Change change,
    HlcTimestamp closed,
    HlcTimestamp resolved,
    boolean lastOfEntry,
    boolean isCopy) {}
