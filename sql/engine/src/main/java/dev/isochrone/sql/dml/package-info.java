/**
 * The statements that write rows, and {@code EXPLAIN}.
 *
 * <p>{@code WriteBinder} turns an {@code INSERT}, {@code UPDATE} or {@code DELETE} into a {@code
 * PlannedWrite}. {@code RegionNeeds} predicts from a plan which regions a statement asks, for
 * {@code EXPLAIN} and to forward statements.
 *
 * <p>A <b>slot</b> here is a numbered place for one value in a running plan, not a slot of
 * partitions. A table's row has a slot for each column, and a last one for its stored key.
 */
@NullMarked
package dev.isochrone.sql.dml;

import org.jspecify.annotations.NullMarked;
