/** The gRPC services for DDL, staged commits and loads, and the calls that check their fences. */
@NullMarked
package dev.isochrone.region.tables.grpc;

import org.jspecify.annotations.NullMarked;
