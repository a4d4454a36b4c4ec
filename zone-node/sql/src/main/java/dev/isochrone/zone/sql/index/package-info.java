/**
 * The indexes of multi-master tables. No writer knows the row that its write will merge into, so
 * each replica derives the entries from its own rows, into temporary files. A lookup is a scan with
 * a filter, which the entries only make faster.
 */
@NullMarked
package dev.isochrone.zone.sql.index;

import org.jspecify.annotations.NullMarked;
