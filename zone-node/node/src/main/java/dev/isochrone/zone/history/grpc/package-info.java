/** The calls that list and purge the history of rows. */
@NullMarked
package dev.isochrone.zone.history.grpc;

import org.jspecify.annotations.NullMarked;
