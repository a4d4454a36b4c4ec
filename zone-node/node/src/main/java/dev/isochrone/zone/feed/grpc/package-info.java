/** Serves feeds to clients, and their parts to the other nodes of the region. */
@NullMarked
package dev.isochrone.zone.feed.grpc;

import org.jspecify.annotations.NullMarked;
