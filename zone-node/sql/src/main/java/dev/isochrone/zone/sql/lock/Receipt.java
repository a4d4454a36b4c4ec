package dev.isochrone.zone.sql.lock;

import dev.isochrone.model.NodeId;
import java.util.Set;

/**
 * The answer of a {@link LockKeeper}, a node's voter on table and advisory locks, to claims that a
 * gateway has sent it. The gateway sends them again and again to renew its locks.
 *
 * @param isHome whether the keeper's node may grant advisory locks at present
 * @param guests the nodes that use the claims' tables from outside their homes, including those
 *     that began after the lock was granted
 */
public record Receipt(boolean isHome, Set<NodeId> guests) {}
