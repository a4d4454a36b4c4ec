/** Erases the rows of a prefix: docs/adr/0087. */
@NullMarked
package dev.isochrone.zone.erasure;

import org.jspecify.annotations.NullMarked;
