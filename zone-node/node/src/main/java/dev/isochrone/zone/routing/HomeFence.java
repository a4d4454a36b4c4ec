package dev.isochrone.zone.routing;

import dev.isochrone.model.refusal.Refusal;
import java.util.Optional;

/**
 * Keeps a node from serving rows that a failover may have taken from its region. The node stops
 * when its lease ends, and the heir begins only after that. Thread-safe; never blocks.
 */
@FunctionalInterface
public interface HomeFence {
  /** For clusters without failovers. */
  HomeFence NONE = homeVersion -> Optional.empty();

  /** Refuses writes and strong reads that were routed by this home version, if it must now. */
  Optional<Refusal> check(int homeVersion);
}
