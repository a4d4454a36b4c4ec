/** A transaction on its caller's node: its snapshot, locks, buffered writes and commit. */
@NullMarked
package dev.isochrone.zone.transaction.coordinator;

import org.jspecify.annotations.NullMarked;
