package dev.isochrone.zone.sql.lock;

import com.google.common.collect.Iterables;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.syntax.LockMode;
import java.util.Optional;
import java.util.Set;

/**
 * What one owner holds and wants of one lock.
 *
 * @param version the time of the last change; a later version replaces an earlier one
 * @param skipped the nodes that may not know that the claim excludes their writers
 */
public record Claim(
    TransactionId owner,
    LockName name,
    HlcTimestamp version,
    Set<LockMode> held,
    Optional<Request> request,
    Set<NodeId> skipped) {
  /**
   * A mode that the owner wants.
   *
   * @param since its place in the queue
   * @param isBid whether the owner may take it without another message
   */
  public record Request(LockMode mode, HlcTimestamp since, boolean isBid) {}

  boolean isEmpty() {
    return held.isEmpty() && request.isEmpty();
  }

  public boolean holdsStrong() {
    return Iterables.any(held, LockMode::isStrong);
  }

  /** Whether other nodes must know it. */
  boolean isStrong() {
    return holdsStrong() || (request.isPresent() && request.get().mode().isStrong());
  }

  /** Whether a keeper can forget it without harm to exclusion. */
  boolean isOnlyQueued() {
    return !holdsStrong() && request.isPresent() && !request.get().isBid();
  }

  boolean excludes(LockMode mode) {
    return Iterables.any(held, mode::conflictsWith);
  }

  public boolean excludesWriters() {
    return name.isTable() && excludes(LockMode.ROW_EXCLUSIVE);
  }

  /** Other nodes forget a claim that has only weak modes left. */
  Claim forOthers() {
    return isStrong() ? this : new Claim(owner, name, version, Set.of(), Optional.empty(), skipped);
  }
}
