/** Moves of homes, and their conversion to and from {@code isochrone.v1.Homes}. */
@NullMarked
package dev.isochrone.wire.home;

import org.jspecify.annotations.NullMarked;
