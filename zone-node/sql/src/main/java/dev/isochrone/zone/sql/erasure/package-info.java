/** Erases rows with all that depends on them: docs/adr/0167. */
@NullMarked
package dev.isochrone.zone.sql.erasure;

import org.jspecify.annotations.NullMarked;
