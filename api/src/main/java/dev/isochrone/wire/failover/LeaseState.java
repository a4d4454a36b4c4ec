package dev.isochrone.wire.failover;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.table.LeasePolicy;
import java.util.List;

/**
 * The state of region leases.
 *
 * @param unaware while they are on and not in force: the nodes that are not known to obey them
 */
public record LeaseState(LeasePolicy policy, List<NodeId> unaware) {
  public LeaseState {
    unaware = List.copyOf(unaware);
  }
}
