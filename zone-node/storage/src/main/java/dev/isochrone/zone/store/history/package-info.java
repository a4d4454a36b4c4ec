/**
 * The old versions of a replica's rows, for reads of the past: docs/adr/0074. Start with {@code
 * OldVersion}, then {@code RowHistory} for reads and {@code HistoryLog} for writes.
 *
 * <p>History is local to a replica. No digest covers it, and apply never reads it.
 */
@NullMarked
package dev.isochrone.zone.store.history;

import org.jspecify.annotations.NullMarked;
