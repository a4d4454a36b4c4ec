package dev.isochrone.zone.sql.lock;

import dev.isochrone.model.NodeId;
import java.util.Set;

/**
 * The answer of a keeper to published claims.
 *
 * @param isHome whether it serves the home of advisory locks
 * @param guests those of the claims' tables, also if they came after the grant
 */
public record Receipt(boolean isHome, Set<NodeId> guests) {}
