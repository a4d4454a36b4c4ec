/** Fills materialized views, and keeps continuous ones current: docs/adr/0095. */
@NullMarked
package dev.isochrone.sql.view;

import org.jspecify.annotations.NullMarked;
