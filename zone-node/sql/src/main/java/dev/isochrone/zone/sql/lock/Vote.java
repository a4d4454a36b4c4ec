package dev.isochrone.zone.sql.lock;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.row.TransactionId;
import java.util.List;
import java.util.Set;

/**
 * The answer of one {@link LockKeeper} to a request for a table lock or advisory lock, or the
 * combined answer of all. Each node has a keeper, which knows of some of the owners that hold or
 * want the lock. So the gateway asks several nodes, and counts their votes.
 *
 * @param blockers the owners that hold a conflicting mode; if there are none, the owner of the
 *     first request in the way
 * @param areHolders whether the blockers hold the lock, rather than want it
 * @param isValid false if there may be further blockers, for example because the keeper has just
 *     restarted
 * @param guests the nodes outside the homes of a table that use it. They may hold its weak locks,
 *     those of ordinary reads and writes, which only their own keepers may know. So the gateway
 *     must ask them too
 */
public record Vote(
    List<TransactionId> blockers, boolean areHolders, boolean isValid, Set<NodeId> guests) {
  public boolean isFree() {
    return isValid && blockers.isEmpty();
  }
}
