/**
 * Connects the SQL engine to the node. The engine knows only an abstract {@code Store}, which this
 * package implements with the node's transactions and gateway. Read {@code NodeStore} first, and
 * {@code DefinedTables} for the other direction: requests of gRPC that run through the engine.
 */
@NullMarked
package dev.isochrone.zone.sql;

import org.jspecify.annotations.NullMarked;
