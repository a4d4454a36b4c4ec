/**
 * Decides from the requests that nodes report which rows get another home, and how a region evens
 * out its load: docs/adr/0039. Pure: time and reports are passed in.
 */
@NullMarked
package dev.isochrone.region.load;

import org.jspecify.annotations.NullMarked;
