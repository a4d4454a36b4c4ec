/** Writes rows under their constraints, keeps their indexes, and hands out values of sequences. */
@NullMarked
package dev.isochrone.sql.write;

import org.jspecify.annotations.NullMarked;
