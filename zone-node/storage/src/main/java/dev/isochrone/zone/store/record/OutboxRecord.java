package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.row.Change;

/**
 * A change in the outbox, which peers have not acknowledged yet.
 *
 * @param closed the closed timestamp of the log entry that created the change
 * @param resolved at most {@code closed}, and before each transaction that was prepared when that
 *     entry began or ended
 * @param lastOfEntry whether this is the last change of that entry
 * @param isCopy whether it repeats a row for peers that get a copy of all rows; the others have it
 */
public record OutboxRecord(
    Change change,
    HlcTimestamp closed,
    HlcTimestamp resolved,
    boolean lastOfEntry,
    boolean isCopy) {}
