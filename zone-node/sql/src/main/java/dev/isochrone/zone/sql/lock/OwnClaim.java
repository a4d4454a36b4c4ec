package dev.isochrone.zone.sql.lock;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.syntax.LockMode;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * One owner's claim on one table or advisory lock, as the owner's gateway keeps it. It has the
 * present version of the {@link Claim}, and tracks which <b>keepers</b>, the nodes that store
 * claims and vote, still have it.
 *
 * <p><b>Weak</b> modes are those of ordinary reads and writes. They don't conflict with each other,
 * so a claim with only weak modes stays at its gateway. All other modes are <b>strong</b>. The
 * owner asks for one with a <b>bid</b>, which the keepers accept if they know of no conflict.
 *
 * <p>Each answer of a keeper starts a <b>lease</b>: a time in which that keeper certainly does not
 * let the claim expire. A strong mode is valid while the leases of a quorum run, and is <b>lost</b>
 * for good afterwards. For a table, a quorum is a majority of the nodes in each of its homes. For
 * an advisory lock, {@link AdvisoryHomes} defines it.
 *
 * <p>If a claim excludes a table's writers, it lists the nodes without a lease as <b>skipped</b>,
 * so that leaders refuse their writes. Thread-safe.
 */
public final class OwnClaim {
  /** How long an owner relies on a keeper, from the sending of a message that it has answered. */
  static final Duration LEASE = Duration.ofSeconds(8);

  private final LockEnvironment cluster;
  private final LockKeeper local;
  private final Supplier<HlcTimestamp> versions;

  @GuardedBy("this") private final Map<NodeId, TimeLimit> leases = new HashMap<>();

  @GuardedBy("this") private Claim claim;

  @GuardedBy("this") private boolean isLost;

  /**
   * When the leases of the last quorum end. It is stored instead of computed from the leases, so
   * that it outlasts a change of the home's nodes.
   */
  @GuardedBy("this") private long validUntilNanos;

  private volatile Set<Region> tableHomes = Set.of();
  private final Set<NodeId> guests = ConcurrentHashMap.newKeySet();

  OwnClaim(
      LockEnvironment cluster,
      LockKeeper local,
      Supplier<HlcTimestamp> versions,
      TransactionId owner,
      LockName name) {
    this.cluster = cluster;
    this.local = local;
    this.versions = versions;
    this.claim = new Claim(owner, name, HlcTimestamp.MIN, Set.of(), Optional.empty(), Set.of());
  }

  public synchronized Claim get() {
    return claim;
  }

  /** Call it before a strong request for a table. */
  public void setTableHomes(Set<Region> homes) {
    tableHomes = Set.copyOf(Sets.intersection(homes, cluster.regions().keySet()));
  }

  synchronized Set<LockMode> heldWith(LockMode mode) {
    Set<LockMode> modes = EnumSet.of(mode);
    modes.addAll(claim.held());
    return modes;
  }

  /** Makes the next version, and gives it to this node's keeper. */
  void change(Set<LockMode> held, Optional<Claim.Request> request) {
    LockKeeper.wake(store(held, request));
  }

  /**
   * If the claim excludes writers, makes a new version that also lists as skipped the nodes whose
   * leases have run out. These nodes will soon forget the claim.
   */
  void skipSilent() {
    List<CompletableFuture<Boolean>> decided;
    synchronized (this) {
      decided = claim.excludesWriters() ? store(claim.held(), claim.request()) : List.of();
    }
    LockKeeper.wake(decided);
  }

  /**
   * Replaces the claim, and gives it to this node's keeper. Returns the requests of other owners
   * that this has decided. The caller wakes them once it no longer holds this monitor.
   *
   * <p>The skipped nodes only grow while the claim is strong, and are forgotten once it was weak.
   * If a held mode excludes a table's writers, every other node without a running lease is added.
   */
  private synchronized List<CompletableFuture<Boolean>> store(
      Set<LockMode> held, Optional<Claim.Request> request) {
    Set<NodeId> skipped = claim.isStrong() ? claim.skipped() : Set.of();
    if (claim.name().isTable() && Iterables.any(held, LockMode::excludesWriters)) {
      Set<NodeId> silent =
          Sets.filter(
              Sets.difference(cluster.nodes(), informed()), node -> !node.equals(cluster.self()));
      skipped = Set.copyOf(Sets.union(skipped, silent));
    }
    // Versions order the messages that other keepers get. So a claim needs a new one only if it was
    // strong until now, or has a request.
    boolean isSent = claim.isStrong() || request.isPresent();
    HlcTimestamp version = isSent ? versions.get() : claim.version();

    claim = new Claim(claim.owner(), claim.name(), version, held, request, skipped);
    return local.store(claim);
  }

  /**
   * Notes the keepers that have accepted a bid, and makes the claim valid for their lease. The
   * other keepers may have missed the bid, so their earlier leases no longer count.
   */
  synchronized void onAccepted(Set<NodeId> keepers, TimeLimit lease) {
    if (!isLost()) {
      validUntilNanos = lease.endNanos();
      leases.clear();
      leases.putAll(Maps.toMap(keepers, keeper -> lease));
    }
  }

  /**
   * Notes a keeper's answer to a renewal, and extends the claim's validity if a quorum now has
   * leases that last as long. For example, with three keepers whose leases end at 10, a first
   * renewal until 12 changes nothing. The second one until 12 makes the claim valid until then.
   *
   * @param isHome whether the keeper may grant advisory locks; if not, it does not count for them
   */
  synchronized void onRenewed(NodeId keeper, TimeLimit lease, boolean isHome) {
    if (!isLost() && (isHome || claim.name().isTable())) {
      leases.put(keeper, lease);
      long end = lease.endNanos();
      if (end - validUntilNanos > 0
          && isQuorum(Maps.filterValues(leases, each -> each.endNanos() - end >= 0).keySet())) {
        validUntilNanos = end;
      }
    }
  }

  /** The keepers that certainly still have the claim. */
  synchronized Set<NodeId> informed() {
    return Set.copyOf(Maps.filterValues(leases, lease -> !lease.isExpired()).keySet());
  }

  /**
   * Whether keepers may have forgotten a strong mode: the leases of the last quorum have run out,
   * or a home of the table was failed over or removed, and so is missing from {@code
   * cluster.regions()}. A cluster of one node needs no leases. No later renewal undoes a loss.
   */
  public synchronized boolean isLost() {
    if (!isLost && claim.holdsStrong()) {
      boolean isExpired = cluster.ticker().nanos() - validUntilNanos >= 0;
      isLost =
          (isExpired && !cluster.nodes().equals(Set.of(cluster.self())))
              || !cluster.regions().keySet().containsAll(tableHomes);
    }
    return isLost;
  }

  Set<NodeId> keepers() {
    if (get().name().isTable()) {
      return cluster.nodes();
    }
    Set<NodeId> nodes = new TreeSet<>();
    cluster.advisoryHomes().all().forEach(home -> nodes.addAll(nodesOf(home)));
    return nodes;
  }

  boolean isQuorum(Set<NodeId> nodes) {
    if (get().name().isTable()) {
      return tableHomes.stream().allMatch(home -> cluster.isMajority(nodes, home));
    }
    return cluster.advisoryHomes().isQuorum(home -> cluster.isMajority(nodes, home));
  }

  /** Adds <b>guests</b>: nodes outside the table's homes that may hold weak locks on it. */
  public void addGuests(Set<NodeId> nodes) {
    guests.addAll(nodes);
  }

  /**
   * Whether a keeper's answer counts. For a table, that is so for this node, the guests, and the
   * nodes of its homes and of regions that are failed over. Any other node learns the claim when it
   * becomes a guest, before it uses the table.
   */
  boolean concerns(NodeId node) {
    return !get().name().isTable()
        || node.equals(cluster.self())
        || guests.contains(node)
        || isInTableHome(node)
        || cluster.isFailedOver(node);
  }

  private boolean isInTableHome(NodeId node) {
    return tableHomes.stream().anyMatch(home -> nodesOf(home).contains(node));
  }

  private Set<NodeId> nodesOf(Region region) {
    return cluster.regions().getOrDefault(region, Set.of());
  }
}
