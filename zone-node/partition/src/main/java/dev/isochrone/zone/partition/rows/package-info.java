/**
 * Applies local writes and the changes of other regions to a partition's rows and conflict records.
 * Read {@code RowHandler} first, and then {@code RowApplier}. Every change of a row passes {@code
 * PartitionRows}.
 */
@NullMarked
package dev.isochrone.zone.partition.rows;

import org.jspecify.annotations.NullMarked;
