/** The calls to controllers and other nodes that the store of SQL needs. */
@NullMarked
package dev.isochrone.zone.sql.grpc;

import org.jspecify.annotations.NullMarked;
