/**
 * The old versions of a replica's rows, for reads of the past, feeds and the cuts of failovers.
 * History is an undo log in files beside the store, which has only the newest versions. Start with
 * {@code OldVersion}, then {@code RowHistory} for reads and {@code HistoryLog} for writes.
 *
 * <p>History is local to a replica. No digest covers it, and apply never reads it.
 */
@NullMarked
package dev.isochrone.zone.store.history;

import org.jspecify.annotations.NullMarked;
