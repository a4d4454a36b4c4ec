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
 * The node-wide state of table and advisory locks. An <b>owner</b> of locks is a connection, or a
 * transaction of gRPC. The weak modes, which ordinary statements take, are usually only noted at
 * the owner's node. For any other mode, that node sends a claim, on which nodes vote.
 *
 * <p>This class holds the {@link OwnerLocks} of this node's owners, the {@link Claims} that it
 * sends for them, and the {@link LockKeeper} that votes on the claims of all nodes.
 *
 * <p>A <b>fence</b> here is unrelated to home versions: if a table lock is granted without the vote
 * of a silent node, a fence refuses that node's writes to the table. Thread-safe; never blocks.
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
   * The tables for which this node has registered with a home, which it must do before it locks a
   * table, so that it learns the table's strong locks. {@code LockedTables.visit} registers, and
   * adds to the set. The set begins empty with each version of the directory.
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
