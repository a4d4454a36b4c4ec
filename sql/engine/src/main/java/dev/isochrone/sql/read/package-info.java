/** Reads the rows of tables, by scans, keys and indexes. */
@NullMarked
package dev.isochrone.sql.read;

import org.jspecify.annotations.NullMarked;
