/** Counts what a node stores of tables with residency domains. */
@NullMarked
package dev.isochrone.zone.residency;

import org.jspecify.annotations.NullMarked;
