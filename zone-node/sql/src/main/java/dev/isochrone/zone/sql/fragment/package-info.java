/**
 * Runs parts of a query's plan where the rows are.
 *
 * <p>A <b>fragment</b> is a chain of operators above one scan, such as a filter and a partial sum.
 * A <b>piece</b> is a range of keys in one partition that it has yet to read, and the <b>rest</b>
 * is the list of these pieces. A <b>page</b> is one short run at a partition, which returns an
 * output and the remaining pieces.
 *
 * <p>{@code Gather} sends a fragment to each home region, {@code RegionMerge} passes it to the
 * partitions there, and {@code Fragments} runs its pages on their leaders.
 */
@NullMarked
package dev.isochrone.zone.sql.fragment;

import org.jspecify.annotations.NullMarked;
