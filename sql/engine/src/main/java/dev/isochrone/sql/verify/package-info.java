/** Checks indexes and foreign keys against their rows, and repairs indexes: docs/adr/0171. */
@NullMarked
package dev.isochrone.sql.verify;

import org.jspecify.annotations.NullMarked;
