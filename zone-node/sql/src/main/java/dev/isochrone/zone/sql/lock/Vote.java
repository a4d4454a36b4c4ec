package dev.isochrone.zone.sql.lock;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.row.TransactionId;
import java.util.List;
import java.util.Set;

/**
 * The answer of one keeper to a request, or that of all.
 *
 * @param blockers the holders in the request's way; if there are none, the first request in its way
 * @param isValid false if there may be further blockers
 * @param guests the nodes outside the homes of a table that may hold weak locks on it
 */
public record Vote(
    List<TransactionId> blockers, boolean areHolders, boolean isValid, Set<NodeId> guests) {
  public boolean isFree() {
    return isValid && blockers.isEmpty();
  }
}
