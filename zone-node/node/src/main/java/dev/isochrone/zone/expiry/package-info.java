/** Deletes the rows whose time to live has ended: docs/adr/0081. */
@NullMarked
package dev.isochrone.zone.expiry;

import org.jspecify.annotations.NullMarked;
