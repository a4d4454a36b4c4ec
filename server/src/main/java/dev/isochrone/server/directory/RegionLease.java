package dev.isochrone.server.directory;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.LeasePolicy;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides whether a node may serve writes and strong reads of its region's rows. Its purpose is
 * that a region which is cut off stops before a failover gives its rows to another region. It uses
 * no connection or thread; {@link LeaseRenewer} drives it. Thread-safe.
 *
 * <p>A <b>grant</b> is the answer of the global directory's leader to a request for the lease, and
 * names the region's last failover. With leases, the node serves only if it asked for its last
 * grant less than a lease ago. Without leases, only a node that has just started waits, for a grant
 * or for {@code START_WAIT}. In both cases, the node's directory must have the last failover that
 * the node has heard of.
 */
public final class RegionLease {
  /** How long a node without leases waits after its start for the chance to learn of a failover. */
  static final Duration START_WAIT = Duration.ofSeconds(3);

  /**
   * The node renews after a fifth of the lease, so that the rest outlasts an election of the
   * controllers.
   */
  private static final int RENEWALS_PER_LEASE = 5;

  /**
   * How long a node can lack grants before it sends clients away: two elections of the controllers.
   */
  static final Duration PATIENCE = Duration.ofSeconds(12);

  private static final Optional<Refusal> STARTING =
      refusal("this node has just started, and asks whether its region was failed over");
  private static final Optional<Refusal> FAILED_OVER =
      refusal("this region was failed over, and this node does not know yet where to");
  private static final Optional<Refusal> EXPIRED =
      refusal(
          "this node has no region lease: it reaches no majority of the voting controllers, or its region is being failed over");

  /**
   * What a request is checked against.
   *
   * @param obeyed the policy in force. A newer policy takes over only with the next grant, so that
   *     turning leases on stops no request. Turning them off takes effect at once
   * @param askedNanos when the node asked for its newest grant
   * @param lastFailover the home version of the region's last failover that the node has heard of
   */
  private record State(
      boolean isStarting, LeasePolicy obeyed, OptionalLong askedNanos, int lastFailover) {}

  private final Ticker ticker;
  private volatile State state;
  private volatile LeasePolicy newest;

  /**
   * Begins without a lease.
   *
   * @param policy that of the node's first directory
   * @param mayBeFailedOver whether the node waits for a grant, or for {@link #endStartWait}
   */
  public RegionLease(LeasePolicy policy, boolean mayBeFailedOver, Ticker ticker) {
    this.ticker = ticker;
    this.newest = policy;
    this.state = new State(mayBeFailedOver, policy, OptionalLong.empty(), /* lastFailover= */ 0);
  }

  /**
   * Refuses a request that the node may not answer now. The process can pause at any time, so the
   * last check must follow the request's effect.
   *
   * @param homeVersion that of the directory by which the request was routed
   */
  public Optional<Refusal> check(int homeVersion) {
    State current = state;
    if (homeVersion < current.lastFailover()) {
      return FAILED_OVER;
    } else if (current.obeyed().isOn()) {
      return isYoungerThan(current, length(current)) ? Optional.empty() : EXPIRED;
    }
    return current.isStarting() ? STARTING : Optional.empty();
  }

  /**
   * Says why clients should use another node. Pools keep a connection for as long as it answers, so
   * a node that is cut off must send them away. Without leases, clients always stay. With leases,
   * they are sent away in two cases:
   *
   * <ul>
   *   <li>The node has heard of a failover that its directory lacks.
   *   <li>The node has never had a grant, or its lease has run out and it asked for its last grant
   *       at least {@code PATIENCE} ago. During a shorter lack of grants, requests wait instead.
   * </ul>
   *
   * @param homeVersion that of the node's directory
   */
  public Optional<Refusal> checkInService(int homeVersion) {
    State current = state;
    boolean isPatient =
        homeVersion >= current.lastFailover() && isYoungerThan(current, PATIENCE.toNanos());
    return !current.obeyed().isOn() || isPatient ? Optional.empty() : check(homeVersion);
  }

  /** The version of the policy that this node obeys, also after a restart. */
  public int obeyedVersion() {
    return state.obeyed().version();
  }

  /** Whether the node may need a grant, now or later, with its present directory. */
  public boolean isActive() {
    return state.isStarting() || newest.isOn();
  }

  /**
   * Whether the node should ask the leader of the global directory now. With leases, it asks if a
   * newer policy waits for a grant to take over, or if the lease is due for renewal. Without
   * leases, it asks only during its start.
   */
  public boolean needsGrant() {
    State current = state;
    LeasePolicy policy = newest;
    return policy.isOn()
        ? policy.version() != current.obeyed().version()
            || !isYoungerThan(current, length(current) / RENEWALS_PER_LEASE)
        : current.isStarting();
  }

  /** Takes the policy of a newer directory, after that was saved. */
  public synchronized void onPolicy(LeasePolicy policy) {
    newest = policy;
    if (!policy.isOn()) {
      state = new State(state.isStarting(), policy, state.askedNanos(), state.lastFailover());
    }
  }

  /**
   * Takes the leader's confirmation that the region had no later failover than this one. Grants may
   * arrive in any order, so it keeps the latest time and the latest failover of all.
   *
   * <p>The lease counts from the request, not from the answer. Otherwise an answer that was delayed
   * on its way could let the node serve after the controllers consider its lease over.
   *
   * @param askedNanos the ticker's time before the request was sent
   * @param lastFailover a home version; 0 if there was none
   */
  public synchronized void onGrant(long askedNanos, int lastFailover) {
    long before = state.askedNanos().orElse(askedNanos);
    state =
        new State(
            /* isStarting= */ false,
            newest,
            OptionalLong.of(askedNanos - before > 0 ? askedNanos : before),
            Math.max(lastFailover, state.lastFailover()));
  }

  /**
   * Takes the word of another region's node that this region is failed over. Unlike a grant, it
   * does not end the start, because that node's directory may be outdated too.
   *
   * @param homeVersion that of the failover; 0 for none
   */
  public synchronized void onFailover(int homeVersion) {
    state =
        new State(
            state.isStarting(),
            state.obeyed(),
            state.askedNanos(),
            Math.max(homeVersion, state.lastFailover()));
  }

  /** Whether the node still waits for the chance to learn of a failover. */
  public boolean isStarting() {
    return state.isStarting();
  }

  /** Lets a node without leases serve although its directory was not confirmed. */
  public synchronized void endStartWait() {
    state =
        new State(
            /* isStarting= */ false, state.obeyed(), state.askedNanos(), state.lastFailover());
  }

  private boolean isYoungerThan(State current, long nanos) {
    return current.askedNanos().isPresent()
        && ticker.nanos() - current.askedNanos().getAsLong() < nanos;
  }

  private static long length(State current) {
    return current.obeyed().settings().length().toNanos();
  }

  private static Optional<Refusal> refusal(String why) {
    return Optional.of(Refusal.later(RefusalCode.NOT_CONFIRMED, why, Duration.ofMillis(50)));
  }
}
