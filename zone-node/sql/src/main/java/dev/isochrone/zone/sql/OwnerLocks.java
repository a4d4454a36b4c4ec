package dev.isochrone.zone.sql;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.lock.Claim;
import dev.isochrone.zone.sql.lock.Claims;
import dev.isochrone.zone.sql.lock.LockKeeper;
import dev.isochrone.zone.sql.lock.OwnClaim;
import dev.isochrone.zone.sql.lock.WeakLocks;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.coordinator.Waits;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The table and advisory locks of one <b>owner</b>: a connection, or a transaction of gRPC.
 *
 * <p><b>Weak</b> modes, which ordinary statements take, don't conflict with each other. They are
 * only noted at this node, unless a lock in another mode, a <b>strong</b> one, is in the way. Every
 * other request needs a <b>claim</b>, on which other nodes vote ({@link LockAttempt}). A claim is a
 * lease, so it can be lost if this node is cut off. The session then ends.
 *
 * <p>Before its first lock of a table, this node <b>visits</b> one of the table's homes. So it
 * learns the table's strong locks, and later strong requests learn that this node may have weak
 * ones. After a fault a write can still get past a lock, so the owner <b>watches</b> the tables
 * from which it excludes writers. Such a write counts as a loss of the lock.
 */
final class OwnerLocks implements StoreLocks {
  private static final Refusal LOST =
      Refusal.of(
          RefusalCode.TRANSACTION_ENDED,
          "terminating connection because it has lost a table or advisory lock");

  private static final Refusal CROWDED =
      Refusal.later(
          RefusalCode.LOCKED,
          "the table is locked, and too many writes wait on this node",
          Duration.ofMillis(100));

  /** Spares a session with many locks a look at each of them in each statement. */
  private static final Duration CHECK_AGE_MAX = Duration.ofMillis(100);

  private final StoreContext context;
  private final Claims claims;
  private final WeakLocks weak;
  private final LockedTables tables;
  private final Waiter waiter;
  private final Map<LockName, OwnClaim> byName = new ConcurrentHashMap<>();

  /**
   * The locks for writing that were taken although {@code LockedTables.visit} had failed. The homes
   * don't know of this node, so a strong request would not look for these locks.
   */
  private final Set<NamedLock> unannounced = ConcurrentHashMap.newKeySet();

  private final ConnectionTransactions transactions;
  private final TransactionId id;

  private volatile boolean isRegistered;
  private volatile Consumer<SqlException> onLoss = error -> {};
  private volatile TimeLimit nextCheck;

  private volatile boolean isLost;
  private volatile boolean isClosed;

  private OwnerLocks(
      StoreContext context, TransactionId id, ConnectionTransactions transactions, Waiter waiter) {
    this.id = id;
    this.transactions = transactions;
    this.context = context;
    this.claims = context.locks().claims();
    this.weak = new WeakLocks(id, context.locks().keeper());
    this.waiter = waiter;
    this.tables = new LockedTables(context);
    this.nextCheck = TimeLimit.in(Duration.ZERO, waiter.ticker());
  }

  /**
   * The locks of a connection. In a deadlock, the youngest member gives up, by the time in its id.
   * Only a transaction can give up, and a connection can't. So the id of these locks' owner has a
   * random time long ago, and is never the youngest.
   */
  static OwnerLocks ofConnection(
      StoreContext context, ConnectionTransactions transactions, Waiter waiter) {
    NodeParts node = context.node();
    HlcTimestamp longAgo = LockState.timeOfConnection(node.random().getAsLong());
    return new OwnerLocks(
        context,
        new TransactionId(longAgo, node.region().origin(), node.self().id()),
        transactions,
        waiter);
  }

  /** The locks of a transaction of gRPC. They end with it. */
  static StoreLocks ofTransaction(StoreContext context, Transaction transaction, Waiter waiter) {
    OwnerLocks locks =
        context
            .locks()
            .find(transaction.id())
            .orElseGet(() ->
                new OwnerLocks(
                    context,
                    transaction.id(),
                    new ConnectionTransactions(context.coordinator()),
                    waiter));
    if (!locks.isRegistered) {
      locks.register();
      locks.transactions.add(transaction);
      transaction.onEnd(locks::close);
    }
    return (lock, patience, ignored) -> {
      if (lock.mode().isStrong()) {
        throw SqlException.notSupported("an advisory lock in a write through gRPC");
      }
      boolean isGranted = locks.acquireInPool(lock, patience, waiter.checkCancelled());
      locks.guard(transaction);
      return isGranted;
    };
  }

  /** Acquires a lock on a thread of a shared pool, of which only a limited number may wait. */
  private boolean acquireInPool(NamedLock lock, Patience patience, Runnable checkCancelled) {
    if (acquire(lock, new Patience(/* waits= */ false, patience.timeout()), checkCancelled)) {
      return true;
    } else if (!context.locks().pooledWaiters().tryAcquire()) {
      throw SqlErrors.of(CROWDED);
    }
    try {
      return acquire(lock, patience, checkCancelled);
    } finally {
      context.locks().pooledWaiters().release();
    }
  }

  private void register() {
    if (!isRegistered) {
      isRegistered = true;
      context.locks().add(id, this);
    }
  }

  TransactionId id() {
    return id;
  }

  WeakLocks weak() {
    return weak;
  }

  List<TransactionId> transactionIds() {
    return transactions.open().stream().map(Transaction::id).toList();
  }

  @Override
  public boolean acquire(NamedLock lock, Patience patience, Runnable checkCancelled) {
    Waiter cancellable = new Waiter(waiter.ticker(), checkCancelled, waiter.usedNanos());
    if (FormatFeature.NAMED_LOCKS.isOn(context.node().formatLevel())) {
      awaitCollected(lock, cancellable);
      // A failed visit does not fail the statement, which may not need the homes. But a lock for
      // writing (ROW_EXCLUSIVE) is then noted as unannounced, and guard makes its commit fail.
      if (lock.name().isTable()
          && !tables.visit(lock.name(), cancellable)
          && lock.mode() == LockMode.ROW_EXCLUSIVE) {
        unannounced.add(lock);
      }
    } else if (lock.mode().isStrong()) {
      return true; // Only TRUNCATE comes here, and its commit validates what it has deleted.
    }
    register();
    return weak.tryTake(lock) || claim(lock, patience, cancellable);
  }

  /**
   * Requests a lock through the owner's claim, and withdraws the request unless it is granted. The
   * owner's weak locks on that name first move into the claim, so that the request can pass the
   * queued requests that wait for them. If the owner is closed meanwhile, the whole claim is given
   * up, because {@code close} may have missed it.
   */
  private boolean claim(NamedLock lock, Patience patience, Waiter cancellable) {
    OwnClaim own = byName.computeIfAbsent(lock.name(), name -> claims.create(id, name));
    weak.moveTo(own);
    boolean isGranted = false;
    try {
      Claim before = own.get();
      boolean isTaken =
          before.held().contains(lock.mode()) || request(own, lock, patience, cancellable);
      if (own.get().excludesWriters() && !before.excludesWriters()) {
        tables.watch(own, cancellable);
      }
      isGranted = isTaken;
      if (own.isLost()) {
        lose();
        throw lossError();
      }
      return isGranted;
    } finally {
      if (isClosed) {
        keepOnly(Map.of(own, Set.of()));
      } else if (!isGranted) {
        release(List.of(lock));
      }
    }
  }

  /**
   * A node that has just started must first learn the locks that it has forgotten. Before a lock
   * for writing, it waits until it has collected the table's strong locks from other nodes.
   */
  private void awaitCollected(NamedLock lock, Waiter cancellable) {
    LockKeeper keeper = context.locks().keeper();
    if (!keeper.started().isDone()) {
      var _ = waiter.await(keeper.started());
    }
    Supplier<Set<Region>> homes = () -> tables.homesOf(lock.name());
    if (lock.mode() == LockMode.ROW_EXCLUSIVE && !keeper.hasCollected(homes)) {
      Waiter.Attempt<Boolean> attempt =
          deadline ->
              CompletableFuture.completedFuture(
                  keeper.hasCollected(homes)
                      ? Outcome.done(true)
                      : Outcome.refused(LockAttempt.NO_QUORUM));
      boolean _ = SqlErrors.valueOf(cancellable.repeat(waiter.deadline(), any -> true, attempt));
    }
  }

  private boolean request(OwnClaim own, NamedLock lock, Patience patience, Waiter cancellable) {
    if (lock.name().isTable() && lock.mode().isStrong()) {
      tables.address(own, cancellable);
    }
    var next = new LockAttempt(claims, own, lock.mode(), cancellable, patience.timeout());

    boolean isGranted = next.bid();
    if (isGranted || !patience.waits()) {
      return isGranted;
    }
    whileWaiting(next::await);
    return true;
  }

  /**
   * Runs a wait that takes part in the search for deadlocks. Afterwards the open transactions no
   * longer count as waiting, and a transaction that {@code waits()} has begun only for this wait is
   * rolled back.
   */
  void whileWaiting(Consumer<Supplier<Waits>> wait) {
    List<Transaction> before = transactions.open();
    try {
      wait.accept(this::waits);
    } finally {
      before.forEach(transaction -> transaction.locking().waits().end());
      transactions.open().stream()
          .filter(each -> !before.contains(each))
          .forEach(Transaction::rollBack);
    }
  }

  /** Only a transaction can wait, so a connection without one begins one for the wait. */
  private Waits waits() {
    var options = new Transaction.Options(Optional.empty(), /* locksAll= */ false);
    return transactions.open().stream()
        .findFirst()
        .orElseGet(() -> transactions.begin(options, waiter))
        .locking()
        .waits();
  }

  @Override
  public void release(List<NamedLock> locks) {
    locks.forEach(weak::release);
    if (!unannounced.isEmpty()) {
      locks.forEach(unannounced::remove);
    }
    if (byName.isEmpty()) {
      return;
    }
    Map<OwnClaim, Set<LockMode>> kept = new HashMap<>();
    for (NamedLock lock : locks) {
      OwnClaim own = byName.get(lock.name());
      if (own != null) {
        kept.computeIfAbsent(own, any -> Sets.newEnumSet(own.get().held(), LockMode.class))
            .remove(lock.mode());
      }
    }
    keepOnly(kept);
  }

  /** Reduces each claim to these modes, and forgets the claims that keep none. */
  private void keepOnly(Map<OwnClaim, Set<LockMode>> kept) {
    kept.forEach((own, modes) -> {
      if (own.isLost()) {
        lose();
      }
      if (modes.isEmpty()) {
        byName.remove(own.get().name());
      }
    });
    var _ = Waiter.endsSoon(claims.keepOnly(kept));
    kept.keySet().forEach(tables::onReleased);
  }

  /**
   * Makes a transaction's commit fail if the owner has an {@code unannounced} lock, or loses a
   * strong lock before the rows are prepared.
   */
  void guard(Transaction transaction) {
    if (!unannounced.isEmpty()) {
      transaction.locking().requireLease(() -> Optional.of(Refusals.SKIPPED));
    } else if (Iterables.any(byName.values(), own -> own.get().holdsStrong())) {
      transaction.locking().requireLease(this::findLoss);
    }
  }

  /** Ends the session if it has lost a lock, or keeps a table locked while idle. Thread-safe. */
  void supervise() {
    if (findLoss().isEmpty()
        && waiter.idleFor().compareTo(TransactionLimits.AGE_MAX) >= 0
        && Iterables.any(byName.values(), own -> own.get().excludesWriters())) {
      onLoss.accept(
          SqlState.ADMIN_SHUTDOWN.error(
              "terminating connection after %s minutes in which it was idle and kept a table locked",
              TransactionLimits.AGE_MAX.toMinutes()));
    }
  }

  private Optional<Refusal> findLoss() {
    if (nextCheck.isExpired()) {
      TimeLimit next = TimeLimit.in(CHECK_AGE_MAX, waiter.ticker());
      if (Iterables.any(byName.values(), OwnClaim::isLost)) {
        lose();
      }
      nextCheck = next;
    }
    return isLost ? Optional.of(LOST) : Optional.empty();
  }

  private void lose() {
    isLost = true;
    onLoss.accept(lossError());
  }

  /**
   * Throws if the owner has lost a lock: a claim's lease has run out, or a write has got past the
   * lock of a table that the owner watches.
   */
  @Override
  public void checkHeld() {
    if (!isLost && byName.isEmpty()) {
      return;
    }
    if (findLoss().isEmpty() && tables.isAnyWritten(waiter)) {
      lose();
    }
    if (findLoss().isPresent()) {
      throw lossError();
    }
  }

  private static SqlException lossError() {
    return SqlState.ADMIN_SHUTDOWN
        .error("%s", LOST.message())
        .withHint("Connect again. Another session may have the lock now.");
  }

  @Override
  public void onLoss(Consumer<SqlException> listener) {
    onLoss = listener;
  }

  /** With only weak locks it does not block, and any thread may call it. */
  @Override
  public void close() {
    isClosed = true;
    weak.list().forEach(weak::release);
    keepOnly(Maps.toMap(byName.values(), own -> Set.of()));
    context.locks().remove(id);
  }

  /**
   * The held and awaited locks. It has no blockers, because these are in the state of the
   * transaction that waits. Thread-safe.
   */
  LockState state() {
    List<LockState.Lock> locks = new ArrayList<>();
    weak.list()
        .forEach(lock -> locks.add(describe(lock.name(), lock.mode(), /* isGranted= */ true)));
    for (OwnClaim own : byName.values()) {
      Claim claim = own.get();
      claim.held().forEach(mode -> locks.add(describe(claim.name(), mode, /* isGranted= */ true)));
      claim
          .request()
          .ifPresent(
              request -> locks.add(describe(claim.name(), request.mode(), /* isGranted= */ false)));
    }
    return locks.isEmpty() ? LockState.NONE : new LockState(List.of(id), List.of(), locks);
  }

  private static LockState.Lock describe(LockName name, LockMode mode, boolean isGranted) {
    LockState.Kind kind =
        switch (name.kind()) {
          case TABLE -> LockState.Kind.TABLE;
          case ADVISORY -> LockState.Kind.ADVISORY;
          case ADVISORY_PAIR -> LockState.Kind.ADVISORY_PAIR;
        };
    return new LockState.Lock(kind, name.key(), mode.label(), isGranted);
  }
}
