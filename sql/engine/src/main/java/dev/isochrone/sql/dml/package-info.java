/** The statements that write rows, and {@code EXPLAIN}. */
@NullMarked
package dev.isochrone.sql.dml;

import org.jspecify.annotations.NullMarked;
