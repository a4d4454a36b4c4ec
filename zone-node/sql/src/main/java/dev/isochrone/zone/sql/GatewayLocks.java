package dev.isochrone.zone.sql;

import com.google.common.collect.Maps;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.zone.sql.lock.Claims;
import dev.isochrone.zone.sql.lock.LockEnvironment;
import dev.isochrone.zone.sql.lock.LockKeeper;
import dev.isochrone.zone.transaction.protocol.NamedLocks;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * The node-wide state of table and advisory locks: the {@link OwnerLocks} of its connections and
 * transactions, the {@link Claims} that it sends for them, and the {@link LockKeeper} that votes on
 * the claims of all nodes. Thread-safe; never blocks.
 */
public final class GatewayLocks implements NamedLocks {
  /**
   * How many requests of gRPC may wait for locks at once. It is half of a pool of {@link
   * DefinedTables}, so that writes to other tables find a thread.
   */
  private static final int POOLED_WAITERS_MAX = DefinedTables.THREADS_MAX / 2;

  private final Semaphore pooledWaiters = new Semaphore(POOLED_WAITERS_MAX);
  private final LockEnvironment cluster;
  private final LockKeeper keeper;
  private final Claims claims;
  private final Map<TransactionId, OwnerLocks> owners = new ConcurrentHashMap<>();

  private volatile Ready ready = new Ready(-1, Set.of());

  private record Ready(long directoryVersion, Set<LockName> tables) {}

  public GatewayLocks(LockEnvironment cluster) {
    this.cluster = cluster;
    this.keeper = new LockKeeper(cluster, Maps.transformValues(owners, OwnerLocks::weak).values());
    this.claims = new Claims(cluster, keeper);
  }

  public LockKeeper keeper() {
    return keeper;
  }

  Semaphore pooledWaiters() {
    return pooledWaiters;
  }

  LockEnvironment cluster() {
    return cluster;
  }

  /**
   * The tables that this node may lock without a further {@code LockedTables.visit}. Callers add to
   * the set, and it begins empty with each version of the directory.
   */
  Set<LockName> readyAt(long directoryVersion) {
    Ready known = ready;
    if (known.directoryVersion() != directoryVersion) {
      known = new Ready(directoryVersion, ConcurrentHashMap.newKeySet());
      ready = known;
    }
    return known.tables();
  }

  Claims claims() {
    return claims;
  }

  void add(TransactionId id, OwnerLocks owner) {
    owners.put(id, owner);
  }

  void remove(TransactionId id) {
    owners.remove(id);
  }

  Optional<OwnerLocks> find(TransactionId id) {
    return Optional.ofNullable(owners.get(id));
  }

  @Override
  public CompletableFuture<Boolean> collectFences() {
    return claims.collectFences();
  }

  @Override
  public boolean isFenced(TransactionId writer, int tableId) {
    return keeper.isFenced(writer, tableId);
  }

  @Override
  public Optional<List<TransactionId>> transactionsOf(TransactionId owner) {
    return find(owner).map(OwnerLocks::transactionIds);
  }

  /** Renews the locks, and ends the sessions that have lost one. Call it once a second. */
  public void renew() {
    claims.renew();
    owners.values().forEach(OwnerLocks::supervise);
  }
}
