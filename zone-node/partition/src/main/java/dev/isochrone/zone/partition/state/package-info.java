/**
 * Applies log entries to a partition. Commands come in families, such as {@code RowCommand}, and
 * {@code PartitionState} hands each command to the handler of its family.
 */
@NullMarked
package dev.isochrone.zone.partition.state;

import org.jspecify.annotations.NullMarked;
