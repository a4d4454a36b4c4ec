/** Copies the history of rows between replicas. */
@NullMarked
package dev.isochrone.zone.history;

import org.jspecify.annotations.NullMarked;
