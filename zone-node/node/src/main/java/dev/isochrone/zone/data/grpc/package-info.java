/** The services that read, write and scan rows: for clients, and for nodes that forward. */
@NullMarked
package dev.isochrone.zone.data.grpc;

import org.jspecify.annotations.NullMarked;
