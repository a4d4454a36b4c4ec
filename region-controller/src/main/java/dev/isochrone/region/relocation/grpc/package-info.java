/** The gRPC end of relocations. */
@NullMarked
package dev.isochrone.region.relocation.grpc;

import org.jspecify.annotations.NullMarked;
