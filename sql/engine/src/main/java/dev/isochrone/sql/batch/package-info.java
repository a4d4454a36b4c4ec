/** Evaluates scalars for many scanned rows at once: docs/adr/0189. */
@NullMarked
package dev.isochrone.sql.batch;

import org.jspecify.annotations.NullMarked;
