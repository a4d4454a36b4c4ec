/**
 * Splits and merges: one partition, the <b>giver</b>, gives slots away, and another, the
 * <b>taker</b>, takes them. The child of a split links its parent's files; in a merge, the parent
 * copies the child's rows through its own log. {@code SplitStep} lists the steps of both.
 */
@NullMarked
package dev.isochrone.zone.partition.split;

import org.jspecify.annotations.NullMarked;
