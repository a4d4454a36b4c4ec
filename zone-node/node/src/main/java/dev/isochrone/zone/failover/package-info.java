/** Counts the writes that a failover would lose or revert, for its preview. */
@NullMarked
package dev.isochrone.zone.failover;

import org.jspecify.annotations.NullMarked;
