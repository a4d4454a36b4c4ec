package dev.isochrone.zone.sql.lock;

import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.store.LockName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The voter in the protocol for table and advisory locks. Each node has one <b>keeper</b>. It
 * stores in memory the claims that reach the node, each of which says what one owner holds and
 * wants of one lock. It answers a request with a {@link Vote} that names the owners in its way. The
 * gateway that asks counts the votes ({@link Claims}).
 *
 * <p><b>Weak</b> modes are those of ordinary reads and writes. They don't conflict with each other,
 * so only their owner's node knows them, usually without a claim. All other modes are
 * <b>strong</b>, and their claims go to other keepers too.
 *
 * <p>The claims of other nodes expire unless their gateways renew them. A keeper that starts has
 * lost all claims, so it <b>collects</b> them from the other nodes before its votes are valid.
 *
 * <p>A keeper also knows the {@link Guests} of tables: the nodes that use a table from outside its
 * homes, and announce that by a <b>visit</b>. A request for a strong lock must ask them too.
 *
 * <p>A strong lock does not wait for a silent node for good, but <b>skips</b> it. That node may go
 * on writing, unaware of the lock. So the keeper remembers such claims as {@link Fences}, and this
 * node's leaders refuse the skipped node's writes. Thread-safe; never blocks.
 */
public final class LockKeeper implements LockPeer {
  /** How long the claim of another node lasts without a renewal. */
  public static final Duration EXPIRY = Duration.ofSeconds(12);

  /** The shorter lifetime of a claim that only waits in the queue. */
  private static final Duration QUEUED_EXPIRY = Duration.ofSeconds(3);

  private record Id(TransactionId owner, LockName name) {}

  /**
   * The latest version of another node's claim, and when it expires. This record outlasts a
   * release, so that a late message can't bring the claim back.
   */
  private record Received(HlcTimestamp version, TimeLimit expiry) {}

  private final LockEnvironment cluster;
  private final Collection<WeakLocks> weakLocks;

  /**
   * The tables with a strong claim, on which a new weak lock needs a claim too. A table enters this
   * set before any vote reads the weak locks, so either the vote sees a weak lock, or its owner
   * sees the table here.
   */
  private final Set<LockName> contended = ConcurrentHashMap.newKeySet();

  @GuardedBy("this") private final Map<LockName, LockClaims> locks = new HashMap<>();

  /** The claims of other nodes, in the order of their expiry. */
  @GuardedBy("this") private final Map<Id, Received> received = new LinkedHashMap<>();

  /** The received claims that only wait in the queue, in the order of their earlier expiry. */
  @GuardedBy("this") private final Map<Id, Received> queued = new LinkedHashMap<>();

  private final Guests guests = new Guests();

  private final Fences fences = new Fences();

  /** The nodes whose claims and visits this one may have forgotten when it restarted. */
  private final Set<NodeId> uncollected = ConcurrentHashMap.newKeySet();

  /** When all claims that this node may have forgotten have expired at the other keepers too. */
  private volatile TimeLimit forgottenExpiry;

  private final CompletableFuture<Boolean> started = new CompletableFuture<>();

  /**
   * The regions that grant advisory locks, and which of them must agree, as {@code followHome} last
   * saw them.
   */
  @GuardedBy("this") private AdvisoryHomes homes;

  /**
   * When the advisory locks have expired that former homes may have granted without the present
   * ones. Until then, votes on advisory locks are not valid.
   */
  @GuardedBy("this") private TimeLimit formerHomeExpiry;

  /** The collection is a live view of the weak locks of all owners at this node. */
  public LockKeeper(LockEnvironment cluster, Collection<WeakLocks> weakLocks) {
    this.weakLocks = weakLocks;
    this.cluster = cluster;
    this.homes = cluster.advisoryHomes();
    this.formerHomeExpiry = TimeLimit.in(Duration.ZERO, cluster.ticker());
    beginCollecting();
  }

  /**
   * Assumes that this keeper lacks claims, without removing any. Its votes are not valid until all
   * nodes have named their claims, or these have expired.
   */
  private void beginCollecting() {
    forgottenExpiry = TimeLimit.in(EXPIRY, cluster.ticker());
    uncollected.addAll(Sets.difference(cluster.nodes(), Set.of(cluster.self())));
  }

  /** Completes when each node that is not failed over has had the chance to name its locks. */
  public CompletableFuture<Boolean> started() {
    return started;
  }

  /**
   * Whether this keeper knows the strong locks on a table. It does once it has collected from a
   * majority of the nodes in one of the table's homes: each strong lock is stored by a majority of
   * every home, and two majorities share a node.
   */
  public boolean hasCollected(Supplier<Set<Region>> tableHomes) {
    if (knowsAllClaims()) {
      return true;
    }
    Set<NodeId> collected = Sets.difference(cluster.nodes(), uncollected);
    Set<Region> homes = Sets.intersection(tableHomes.get(), cluster.regions().keySet());
    return homes.isEmpty() || homes.stream().anyMatch(each -> cluster.isMajority(collected, each));
  }

  private boolean knowsAllClaims() {
    return uncollected.isEmpty() || forgottenExpiry.isExpired();
  }

  @Override
  public CompletableFuture<Optional<Vote>> ask(Claim claim, Duration patience) {
    if (!isOwn(claim)) {
      put(claim);
    }
    return await(claim)
        .completeOnTimeout(false, patience.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(any -> Optional.of(vote(claim)));
  }

  private synchronized CompletableFuture<Boolean> await(Claim claim) {
    return find(claim.name()).await(claim);
  }

  /**
   * The keeper's answer to a request. It is valid only if the keeper knows all claims. For an
   * advisory lock, this node's region must also be among those that grant such locks and have its
   * region lease, and the locks of former such regions must have expired.
   */
  private synchronized Vote vote(Claim claim) {
    followHome();
    boolean isValid =
        knowsAllClaims()
            && (claim.name().isTable()
                || (cluster.servesAdvisoryHome() && formerHomeExpiry.isExpired()));
    // A node from which this keeper has not collected yet may be a guest, however long ago the
    // restart was: unlike a claim, the visit that makes a guest does not expire.
    Set<NodeId> possibleGuests =
        Set.copyOf(Sets.union(guests.of(claim.name()), Set.copyOf(uncollected)));
    return find(claim.name()).vote(claim, isValid, possibleGuests);
  }

  private synchronized LockClaims find(LockName name) {
    return Objects.requireNonNullElseGet(locks.get(name), () -> new LockClaims(weakLocks));
  }

  @Override
  public CompletableFuture<Optional<Receipt>> publish(List<Claim> claims) {
    List<Claim> foreign = claims.stream().filter(claim -> !isOwn(claim)).toList();
    foreign.forEach(this::put);
    cluster.neighbors().forEach(neighbor -> relay(foreign, neighbor));
    Set<NodeId> theirGuests = new HashSet<>();
    claims.forEach(claim -> theirGuests.addAll(guests.of(claim.name())));
    return CompletableFuture.completedFuture(
        Optional.of(new Receipt(cluster.servesAdvisoryHome(), theirGuests)));
  }

  /**
   * Passes claims on to a node of this region that they have skipped. That node may lead a
   * partition although the claim's gateway can't reach it, and must learn of the lock to refuse
   * writes. A leader is still in touch with a majority of its region, so a neighbor can reach it. A
   * keeper that was skipped itself passes nothing on, so that two skipped nodes don't send a claim
   * back and forth.
   */
  private void relay(List<Claim> claims, NodeId neighbor) {
    List<Claim> missed =
        claims.stream()
            .filter(claim -> claim.skipped().contains(neighbor))
            .filter(claim -> !claim.skipped().contains(cluster.self()))
            .toList();
    if (!missed.isEmpty()) {
      var _ = cluster.peer(neighbor).publish(missed);
    }
  }

  /**
   * What another keeper collects from this one: all strong claims on tables, but of the claims on
   * advisory locks only those of this node's own owners. It also names the tables that this node
   * has visited.
   */
  @Override
  public synchronized CompletableFuture<Optional<Collected>> collect() {
    return CompletableFuture.completedFuture(
        Optional.of(
            new Collected(
                locks.values().stream()
                    .flatMap(lock -> lock.strong().stream())
                    .filter(claim -> isOwn(claim) || claim.name().isTable())
                    .toList(),
                guests.visitedBy(cluster.self()))));
  }

  @Override
  public synchronized CompletableFuture<Optional<List<Claim>>> visit(NodeId guest, LockName table) {
    guests.add(guest, table);
    return CompletableFuture.completedFuture(Optional.of(List.copyOf(find(table).strong())));
  }

  @Override
  public CompletableFuture<Optional<List<Claim>>> fences() {
    return CompletableFuture.completedFuture(Optional.of(fences.list()));
  }

  /** Stores the fences of another keeper, and returns its answer. */
  CompletableFuture<Optional<List<Claim>>> copyFences(LockPeer from) {
    return from.fences()
        .thenApply(answer -> {
          answer.ifPresent(claims -> claims.forEach(fences::add));
          return answer;
        });
  }

  /** Stores the claims that another keeper has listed. */
  void learn(List<Claim> claims) {
    claims.stream().filter(claim -> !isOwn(claim)).forEach(this::put);
  }

  boolean isContended(LockName name) {
    return !contended.isEmpty() && contended.contains(name);
  }

  /** Answers the requests that were waiting for a weak lock which had no claim. */
  void onWeakRelease(LockName name) {
    wake(change(name, lock -> {}));
  }

  private void put(Claim claim) {
    wake(store(claim));
  }

  static void wake(List<CompletableFuture<Boolean>> decided) {
    decided.forEach(question -> question.complete(true));
  }

  /**
   * Stores a claim, and returns the futures of the requests that this has decided. The caller
   * passes them to {@link #wake} once it holds no monitor. The claims of this node must come in the
   * order of their versions.
   */
  synchronized List<CompletableFuture<Boolean>> store(Claim claim) {
    fences.add(claim);
    if (!isOwn(claim) && !renew(claim)) {
      return List.of();
    }

    return change(claim.name(), lock -> lock.put(claim));
  }

  /**
   * Restarts the expiry of another node's claim. Returns false if a later version has arrived
   * before.
   */
  private synchronized boolean renew(Claim claim) {
    Id id = new Id(claim.owner(), claim.name());
    Received next = receive(claim, EXPIRY);
    Received old = Objects.requireNonNullElse(received.remove(id), next);
    received.put(id, later(old, next));
    if (old.version().isAfter(claim.version())) {
      return false;
    }
    queued.remove(id);
    if (claim.isOnlyQueued()) {
      queued.put(id, receive(claim, QUEUED_EXPIRY));
    }
    return true;
  }

  private Received receive(Claim claim, Duration lifetime) {
    return new Received(claim.version(), TimeLimit.in(lifetime, cluster.ticker()));
  }

  private static Received later(Received old, Received next) {
    return new Received(old.version().max(next.version()), next.expiry());
  }

  private synchronized List<CompletableFuture<Boolean>> change(
      LockName name, Consumer<LockClaims> change) {
    LockClaims lock = locks.computeIfAbsent(name, any -> new LockClaims(weakLocks));
    change.accept(lock);
    if (name.isTable() && !lock.strong().isEmpty()) {
      contended.add(name);
    } else {
      contended.remove(name);
    }
    if (lock.isEmpty()) {
      locks.remove(name);
    }
    return lock.takeDecided();
  }

  private boolean isOwn(Claim claim) {
    return claim.owner().node().equals(cluster.self());
  }

  /**
   * Whether a transaction's writes to a table must be refused, because it has run during a lock on
   * that table which has skipped its gateway. {@code fences} remembers such locks by their times,
   * also after their end. The second test finds a lock that excludes writers and is held right now.
   */
  public boolean isFenced(TransactionId writer, int tableId) {
    if (fences.isEmpty()) {
      return false;
    }
    LockName table = LockName.ofTable(tableId);
    return fences.stops(writer, table) || (isContended(table) && isSkipped(writer.node(), table));
  }

  private synchronized boolean isSkipped(NodeId node, LockName table) {
    return find(table).strong().stream()
        .anyMatch(claim -> claim.excludesWriters() && claim.skipped().contains(node));
  }

  /**
   * Expires claims and fences, and collects from the nodes that have not answered yet. Call it
   * several times a second.
   */
  public void tick() {
    followHome();
    wake(expire());
    fences.expire(cluster.now());
    uncollected.retainAll(cluster.nodes());
    List<CompletableFuture<?>> awaited = new ArrayList<>();
    for (NodeId other : uncollected) {
      CompletableFuture<?> call = collectFrom(other);
      if (!cluster.isFailedOver(other)) {
        awaited.add(call);
      }
    }
    var _ =
        CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> started.complete(true));
  }

  private CompletableFuture<?> collectFrom(NodeId other) {
    return cluster
        .peer(other)
        .collect()
        .thenAccept(answer ->
            answer.ifPresent(its -> {
              learn(its.claims());
              its.visited().forEach(table -> guests.add(other, table));
              uncollected.remove(other);
              var _ = copyFences(cluster.peer(other));
            }));
  }

  /**
   * Notices a change of the regions that grant advisory locks. A new quorum could miss a lock that
   * an old quorum has granted, in two cases:
   *
   * <ul>
   *   <li>An old and a new quorum need not share a region ({@code meets} is false). Votes are then
   *       not valid until the old locks have expired.
   *   <li>The quorum no longer needs the required region. Votes are then not valid until the old
   *       locks have been collected, or have expired.
   * </ul>
   *
   * <p>Without automatic failover, one <i>required</i> region grants the locks; with it, any
   * majority of the regions does. While that setting changes, a lock needs both, which is a
   * <i>joint quorum</i>.
   */
  private synchronized void followHome() {
    AdvisoryHomes present = cluster.advisoryHomes();
    if (!present.meets(homes)) {
      formerHomeExpiry = TimeLimit.in(EXPIRY, cluster.ticker());
    } else if (present.required().isEmpty() && homes.required().isPresent()) {
      beginCollecting(); // Locks from before the joint quorum may be in its required region alone.
    }
    homes = present;
  }

  private synchronized List<CompletableFuture<Boolean>> expire() {
    List<CompletableFuture<Boolean>> decided = new ArrayList<>();
    for (Map<Id, Received> inOrder : List.of(queued, received)) {
      List<Id> expired =
          inOrder.entrySet().stream()
              .takeWhile(each -> each.getValue().expiry().isExpired())
              .map(Map.Entry::getKey)
              .toList();
      for (Id id : expired) {
        inOrder.remove(id);
        decided.addAll(change(id.name(), lock -> lock.remove(id.owner())));
      }
    }
    return decided;
  }
}
