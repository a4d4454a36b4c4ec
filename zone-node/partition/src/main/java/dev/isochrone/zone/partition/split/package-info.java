/**
 * Splits and merges: one partition gives slots away, and another takes them. The child of a split
 * links its parent's files; in a merge, the parent copies the child's rows through its own log.
 */
@NullMarked
package dev.isochrone.zone.partition.split;

import org.jspecify.annotations.NullMarked;
