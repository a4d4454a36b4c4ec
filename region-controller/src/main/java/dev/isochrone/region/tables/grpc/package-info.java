/** The calls of loads. */
@NullMarked
package dev.isochrone.region.tables.grpc;

import org.jspecify.annotations.NullMarked;
