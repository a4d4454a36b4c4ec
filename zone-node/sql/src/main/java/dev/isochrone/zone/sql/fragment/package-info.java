/**
 * Runs parts of a plan where the rows are. {@code Gather} sends a fragment to each home region,
 * {@code RegionMerge} passes it to the partitions there, and {@code Fragments} runs its pages on
 * their leaders.
 */
@NullMarked
package dev.isochrone.zone.sql.fragment;

import org.jspecify.annotations.NullMarked;
