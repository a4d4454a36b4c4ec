/** The messages of the gossip, and its driver. */
@NullMarked
package dev.isochrone.zone.gossip.grpc;

import org.jspecify.annotations.NullMarked;
