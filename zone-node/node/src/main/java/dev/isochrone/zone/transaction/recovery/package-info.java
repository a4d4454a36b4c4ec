/** Ends the transactions that a failed coordinator or a failed region has left unfinished. */
@NullMarked
package dev.isochrone.zone.transaction.recovery;

import org.jspecify.annotations.NullMarked;
