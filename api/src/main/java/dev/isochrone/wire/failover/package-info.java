/** Failovers of regions, and their translation to protobuf. */
@NullMarked
package dev.isochrone.wire.failover;

import org.jspecify.annotations.NullMarked;
