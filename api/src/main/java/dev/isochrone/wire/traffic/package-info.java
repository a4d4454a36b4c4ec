/** What nodes have observed of the requests that they serve, and its translation to protobuf. */
@NullMarked
package dev.isochrone.wire.traffic;

import org.jspecify.annotations.NullMarked;
