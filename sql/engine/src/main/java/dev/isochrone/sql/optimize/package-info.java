/** Rewrites a plan as it was written into one that reads and moves less. */
@NullMarked
package dev.isochrone.sql.optimize;

import org.jspecify.annotations.NullMarked;
