/** Calls by which a node joins its cluster, shares the directory, and compares clocks. */
@NullMarked
package dev.isochrone.zone.boot.grpc;

import org.jspecify.annotations.NullMarked;
