package dev.isochrone.zone.sql.lock;

import dev.isochrone.model.NodeId;
import java.util.Set;

/**
 * The answer of a {@link LockKeeper} to published claims.
 *
 * @param isHome whether the keeper's node may grant advisory locks at present
 * @param guests the nodes that use the claims' tables from outside their homes, including those
 * that began after the lock was granted
 */
public record Receipt(boolean isHome, Set<NodeId> guests) {}
