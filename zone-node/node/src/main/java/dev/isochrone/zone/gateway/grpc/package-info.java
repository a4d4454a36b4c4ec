/** The calls that forward reads and writes to a leader. */
@NullMarked
package dev.isochrone.zone.gateway.grpc;

import org.jspecify.annotations.NullMarked;
