package dev.isochrone.wire.failover;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.table.LeasePolicy;
import java.util.List;

/**
 * The cluster's settings for region leases, and how far the nodes have adopted them. A failover may
 * rely on leases only once every node is known to obey the present settings. The policy is then
 * <b>in force</b>.
 *
 * @param unaware the nodes that are not yet known to obey the policy. Empty if leases are off, or
 *     if the policy is in force
 */
public record LeaseState(LeasePolicy policy, List<NodeId> unaware) {
  public LeaseState {
    unaware = List.copyOf(unaware);
  }
}
