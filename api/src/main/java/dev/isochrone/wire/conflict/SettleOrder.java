package dev.isochrone.wire.conflict;

import dev.isochrone.model.row.Settlement;

/** Asks the leader of a conflict's row to replay or drop the lost version. */
public record SettleOrder(ConflictQuery conflict, Settlement settlement) {}
