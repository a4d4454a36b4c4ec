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

/** A claim at its gateway: the present version, and the keepers that have it. Thread-safe. */
public final class OwnClaim {
  /** How long an owner relies on a keeper, from the sending of a message that it has answered. */
  static final Duration LEASE = Duration.ofSeconds(8);

  private final LockEnvironment cluster;
  private final LockKeeper local;
  private final Supplier<HlcTimestamp> versions;

  @GuardedBy("this") private final Map<NodeId, TimeLimit> leases = new HashMap<>();

  @GuardedBy("this") private Claim claim;

  @GuardedBy("this") private boolean isLost;

  /** When the last majority ends. It outlasts a change of the home's nodes. */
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

  /** Adds the nodes to the skipped ones that will soon forget the claim. */
  void skipSilent() {
    List<CompletableFuture<Boolean>> decided;
    synchronized (this) {
      decided = claim.excludesWriters() ? store(claim.held(), claim.request()) : List.of();
    }
    LockKeeper.wake(decided);
  }

  private synchronized List<CompletableFuture<Boolean>> store(
      Set<LockMode> held, Optional<Claim.Request> request) {
    Set<NodeId> skipped = claim.isStrong() ? claim.skipped() : Set.of();
    if (claim.name().isTable() && Iterables.any(held, LockMode::excludesWriters)) {
      Set<NodeId> silent =
          Sets.filter(
              Sets.difference(cluster.nodes(), informed()), node -> !node.equals(cluster.self()));
      skipped = Set.copyOf(Sets.union(skipped, silent));
    }
    boolean isSent = claim.isStrong() || request.isPresent();
    HlcTimestamp version = isSent ? versions.get() : claim.version();

    claim = new Claim(claim.owner(), claim.name(), version, held, request, skipped);
    return local.store(claim);
  }

  /** Notes the keepers that have accepted a bid. Others may have missed it. */
  synchronized void onAccepted(Set<NodeId> keepers, TimeLimit lease) {
    if (!isLost()) {
      validUntilNanos = lease.endNanos();
      leases.clear();
      leases.putAll(Maps.toMap(keepers, keeper -> lease));
    }
  }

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

  /** Whether keepers may have forgotten a strong mode. No later renewal undoes that. */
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

  /** Adds nodes outside the table's homes that may hold weak locks on it. */
  public void addGuests(Set<NodeId> nodes) {
    guests.addAll(nodes);
  }

  /** Whether a keeper's answer counts. The others learn the claim before they use its table. */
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
