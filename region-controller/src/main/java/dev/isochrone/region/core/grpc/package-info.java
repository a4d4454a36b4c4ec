/** The calls to nodes and the fields of messages that several features share. */
@NullMarked
package dev.isochrone.region.core.grpc;

import org.jspecify.annotations.NullMarked;
