/** Rewrites a plan as it was written into one that reads less. It uses rules, not statistics. */
@NullMarked
package dev.isochrone.sql.optimize;

import org.jspecify.annotations.NullMarked;
