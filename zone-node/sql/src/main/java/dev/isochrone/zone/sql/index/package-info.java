/**
 * The indexes of multi-master tables: docs/adr/0164. Each replica derives their entries from its
 * own rows into temporary files. A lookup is a scan with a filter, which the entries only make
 * faster.
 */
@NullMarked
package dev.isochrone.zone.sql.index;

import org.jspecify.annotations.NullMarked;
