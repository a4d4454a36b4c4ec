/** The gRPC services of transactions: between nodes, and for clients. */
@NullMarked
package dev.isochrone.zone.transaction.grpc;

import org.jspecify.annotations.NullMarked;
