package dev.isochrone.region.homes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.wire.failover.FailoverOrder;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the leader of the global directory knows about region leases in one Raft term: when each
 * region last renewed its lease, and which regions get no more.
 *
 * <p>Before a failover, the leader <b>revokes</b> the region: it grants it no more leases. The
 * region is <b>fenced</b> once 1.1 leases have passed since its last grant, because none of its
 * nodes can have a lease then. With leases of 8 s, that takes 8.8 s. A new leader does not know the
 * grants of its predecessor, so it counts from its own first round.
 *
 * <p>It uses no connection, thread or clock; times are nanoseconds of one monotonic clock. Not
 * thread-safe.
 */
final class LeaseLedger {
  /** The leader waits a tenth longer than a lease, because clocks run at different speeds. */
  private static final int MARGIN_DIVISOR = 10;

  /**
   * The renewals of a region.
   *
   * @param steadySince from then on, no gap between two of them was as long as a lease
   */
  private record Renewals(long last, long steadySince) {}

  private final long beganNanos;
  private final long electionNanos;
  private final Map<Region, Renewals> renewals = new HashMap<>();

  /**
   * For each region, the time from which its silence counts until its first renewal. The times
   * differ, because a region can join during the term.
   */
  private final Map<Region, Long> expectedSince = new HashMap<>();

  /**
   * For each node, the newest version of the lease policy that it obeys. A policy is <b>in
   * force</b>, so that a failover may rely on it, once all nodes obey it.
   */
  private final Map<NodeId, Integer> obeyed = new HashMap<>();

  private final SortedMap<Region, FailoverOrder> revoked = new TreeMap<>();

  /**
   * Begins a term.
   *
   * @param nowNanos after the election; earlier leaders granted only what was asked before that
   * @param electionNanos how long this controller has known no other leader
   */
  LeaseLedger(long nowNanos, long electionNanos) {
    this.beganNanos = nowNanos;
    this.electionNanos = electionNanos;
  }

  /**
   * Grants a region a lease and notes the renewal, unless the region is revoked. Returns whether it
   * has. A majority must have confirmed this term since the request arrived.
   */
  boolean grant(Region region, LeasePolicy policy, long nowNanos) {
    if (revoked.containsKey(region)) {
      return false;
    }
    Renewals before = renewals.get(region);
    // The region has been steady since `since`, unless its silence before this renewal has lasted a
    // whole lease; it is then steady only from now. A first renewal that comes within a lease of
    // this term's beginning continues from before the election.
    long since = before == null ? electionStart(policy) : before.steadySince();
    boolean isSteady = silence(region, nowNanos) < length(policy);
    renewals.put(region, new Renewals(nowNanos, isSteady ? since : nowNanos));
    return true;
  }

  /** Notes the version of the policy that a node obeys. */
  void onObeyed(NodeId node, int version) {
    obeyed.merge(node, version, Math::max);
  }

  /** Those of the nodes that are not known to obey the policy. */
  List<NodeId> unaware(LeasePolicy policy, Collection<NodeId> nodes) {
    return nodes.stream().filter(node -> obeyed.getOrDefault(node, 0) < policy.version()).toList();
  }

  /** Grants the region no more leases, until {@link #release}. The first order counts. */
  void revoke(FailoverOrder order) {
    revoked.putIfAbsent(order.region(), order);
  }

  /** Ends a revocation, once the log has applied or refused the failover. */
  void release(Region region) {
    revoked.remove(region);
  }

  /** Ends the revocation that a refused order has begun. A revocation by another order stays. */
  void withdraw(FailoverOrder order) {
    revoked.remove(order.region(), order);
  }

  /** Whether a failover waits for a lease. The policy must not change meanwhile. */
  boolean isRevoking() {
    return !revoked.isEmpty();
  }

  /** A region that gets no more leases. */
  Optional<Region> findRevoked() {
    return revoked.keySet().stream().findFirst();
  }

  /** A revoked region of which no node has a lease any more. */
  Optional<FailoverOrder> findFenced(LeasePolicy policy, long nowNanos) {
    return revoked.values().stream()
        .filter(order -> policy.isInForce() && !mayHoldLease(order.region(), policy, nowNanos))
        .findFirst();
  }

  /** Whether a node of the region may still have a lease of this or an earlier leader. */
  boolean mayHoldLease(Region region, LeasePolicy policy, long nowNanos) {
    return silence(region, nowNanos) < length(policy) + length(policy) / MARGIN_DIVISOR;
  }

  /**
   * The region to fail over automatically: it has not renewed for the configured time, while all
   * others did so throughout. If they did not, the fault may be this leader's. So exactly one
   * region must be unsteady, and that region must have been silent for the whole time.
   *
   * <p>There is none if the policy is not in force, if automatic failovers are off (their time is
   * 0), if a failover is already under way, or if there is only one region.
   *
   * @param regions all that have rows
   */
  Optional<Region> findSilent(LeasePolicy policy, Collection<Region> regions, long nowNanos) {
    // The regions of the first call are expected since the election. A region that appears in a
    // later call has just joined, and is expected from now.
    long since = expectedSince.isEmpty() ? electionStart(policy) : nowNanos;
    regions.forEach(region -> expectedSince.putIfAbsent(region, since));
    long after = policy.settings().automaticAfter().toNanos();
    if (!policy.isInForce() || after == 0 || isRevoking() || regions.size() < 2) {
      return Optional.empty();
    }
    List<Region> unsteady =
        regions.stream().filter(region -> !isSteady(region, policy, after, nowNanos)).toList();
    return Optional.of(unsteady)
        .filter(all -> all.size() == 1)
        .map(all -> all.get(0))
        .filter(region ->
            nowNanos - lastRenewal(region, expectedSince.getOrDefault(region, nowNanos)) >= after);
  }

  /**
   * Whether this leader should resign: only its own region renews, and the leases of all others
   * have run out. Their nodes may be unable to connect to this leader, although its own connections
   * work. That needs two other regions or more, because a single silent region is more likely dead.
   *
   * <p>The lead does not keep moving. A successor in one of the silent regions either finds its own
   * region silent too, and so stays, or has solved the problem.
   *
   * @param regions all that have rows
   */
  boolean isUnreachable(LeasePolicy policy, Region own, Collection<Region> regions, long nowNanos) {
    // The last test says that the own region has renewed within a lease, and that no other has.
    return policy.isInForce()
        && !isRevoking()
        && regions.stream().filter(region -> !region.equals(own)).count() >= 2
        && regions.stream()
            .allMatch(region -> region.equals(own) == (silence(region, nowNanos) < length(policy)));
  }

  /**
   * The time from which this leader counts silence for automatic failovers. If the former leader's
   * region has failed, its failover must not take longer than any other. So the election counts as
   * silence, unless a region renews soon after it.
   *
   * <p>If there was no leader for longer than a lease, the outage was wider, and silence counts
   * only from the first round. The wait for a revoked region's lease never uses this time.
   */
  private long electionStart(LeasePolicy policy) {
    return electionNanos <= length(policy) ? beganNanos - electionNanos : beganNanos;
  }

  /** Whether a region has a lease now, and has renewed it without a gap for the given duration. */
  private boolean isSteady(Region region, LeasePolicy policy, long duration, long nowNanos) {
    Renewals known = renewals.get(region);
    return known != null
        && nowNanos - known.last() < length(policy)
        && known.last() - known.steadySince() >= duration;
  }

  private long silence(Region region, long nowNanos) {
    return nowNanos - lastRenewal(region, beganNanos);
  }

  private long lastRenewal(Region region, long ifNone) {
    Renewals known = renewals.get(region);
    return known == null ? ifNone : known.last();
  }

  private static long length(LeasePolicy policy) {
    return policy.settings().length().toNanos();
  }
}
