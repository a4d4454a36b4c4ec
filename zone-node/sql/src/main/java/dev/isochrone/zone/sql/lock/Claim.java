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
 * What one owner, such as a transaction, holds and wants of one table or advisory lock. Only the
 * owner's gateway changes a claim. It sends each version to the lock's <b>keepers</b>, the nodes
 * that store claims and vote on requests.
 *
 * <p><b>Weak</b> modes are those of ordinary reads and writes. They don't conflict with each other,
 * so a claim with only weak modes stays at its gateway. All other modes are <b>strong</b>.
 *
 * @param version the time of the last change; a later version replaces an earlier one
 * @param skipped the silent nodes, which may not know that the claim excludes their writers.
 *     Leaders refuse these nodes' writes to the table instead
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
   * @param since its place in the queue; earlier times come first
   * @param isBid true if the owner takes the mode as soon as the keepers report no conflict,
   *     without another message. False if the request only waits in the queue
   */
  public record Request(LockMode mode, HlcTimestamp since, boolean isBid) {}

  boolean isEmpty() {
    return held.isEmpty() && request.isEmpty();
  }

  public boolean holdsStrong() {
    return Iterables.any(held, LockMode::isStrong);
  }

  /** Whether it holds or wants a strong mode, so that other nodes must know it. */
  boolean isStrong() {
    return holdsStrong() || (request.isPresent() && request.get().mode().isStrong());
  }

  /**
   * Whether it only waits in the queue, with neither a strong mode nor a bid. A keeper that forgets
   * such a claim can't grant conflicting locks because of that.
   */
  boolean isOnlyQueued() {
    return !holdsStrong() && request.isPresent() && !request.get().isBid();
  }

  boolean excludes(LockMode mode) {
    return Iterables.any(held, mode::conflictsWith);
  }

  public boolean excludesWriters() {
    return name.isTable() && excludes(LockMode.ROW_EXCLUSIVE);
  }

  /**
   * The claim as it is sent to other nodes. If only weak modes are left, they get an empty claim,
   * which releases the one that they have.
   */
  Claim forOthers() {
    return isStrong() ? this : new Claim(owner, name, version, Set.of(), Optional.empty(), skipped);
  }
}
