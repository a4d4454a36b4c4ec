/**
 * The indexes of multi-master tables. A write to such a table is merged with concurrent writes, so
 * its writer does not know the resulting row, and can't write the index entries. Instead each
 * replica derives the entries from its own rows, and keeps them in temporary files.
 *
 * <p>A lookup is a scan with a filter on the indexed values. The entries only tell the scan which
 * rows to read, so without them it is slower, but has the same result.
 */
@NullMarked
package dev.isochrone.zone.sql.index;

import org.jspecify.annotations.NullMarked;
