package dev.isochrone.zone.sql;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.activity.Notification;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.MultiMasterStore;
import dev.isochrone.sql.store.StagedCommit;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.Traffic;
import dev.isochrone.zone.transaction.coordinator.Locking;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The store's side of a transaction of SQL. It begins a {@link Transaction} of the node on first
 * use, and gives each table the object that knows how to reach its rows. Not thread-safe.
 *
 * <p>A <b>strong</b> transaction reads the present at the leaders. A <b>weak</b> one has a lower
 * read level, and only reads. A <b>plain request</b> is a get, scan or write outside any
 * transaction of the node. A <b>fragment</b> is a part of a query's plan that runs at the
 * partitions.
 *
 * <pre>
 *   transaction  table              object              reaches the rows by
 *   weak         any                LocalCopy           plain requests and fragments, on copies
 *   strong       not transactional  PlainTable          plain requests, at the table's level
 *   strong       transactional      TransactionalTable  the transaction of the node
 * </pre>
 *
 * <p>The node's transaction is <b>held</b> once it has something that must last until the commit,
 * such as a lock or a write. Until then, another one can replace it if it ends.
 */
final class NodeTransaction implements StoreTransaction {
  /**
   * A transaction of the node.
   *
   * @param atBegin the directory when SQL first used it
   */
  record Begun(Transaction transaction, Directory atBegin, NodeLocks locks) {}

  // Its statements and tables use these, too.
  final StoreContext context;
  final TableGrants grants;
  final Waiter waiter;

  /** Waits for the tables that loads and staged commits have closed. */
  final TableWaits closed;

  final PlainRows plain;
  final LocalCopies copies;

  /**
   * Whether the format level allows the modes of row locks. Fixed at the begin, so that no
   * statement sees it change.
   */
  final boolean hasLockModes;

  private final ConnectionTransactions transactions;
  private final OwnerLocks namedLocks;
  private final NodeNotifications notifications;
  private final Options options;

  /**
   * The connection's session token. Commits add their versions, so that later reads of copies
   * include them.
   */
  private final AtomicReference<SessionToken> seen;

  private final LastResult<Directory, Boolean> hasNewTies =
      new LastResult<>(now -> HomeTies.haveChanged(begun().atBegin(), now));

  private NodeStatement statement;
  private Duration lockTimeout = Duration.ZERO;
  private Runnable checkCommitTimeout = () -> {};
  private Optional<Traffic> traffic = Optional.empty();
  private ObjLongConsumer<Integer> pages = (table, bytes) -> {};

  /** Null before the first use. Unless it {@link #isHeld}, the next statement may replace it. */
  private @Nullable Begun begun;

  /**
   * Whether {@link #begun} has more than reads of READ COMMITTED: a lock, a write, a savepoint, or
   * reads that the commit validates. It never becomes false again.
   */
  private boolean isHeld;

  /** Whether {@link #begun} belongs to a caller of gRPC, who commits it. */
  private boolean isJoined;

  /** Whether {@code takeOnlyGet} has been called. */
  private boolean hasGot;

  /** The home of the first row that it has written. */
  private Optional<Region> firstHome = Optional.empty();

  NodeTransaction(
      NodeNotifications notifications,
      ConnectionTransactions transactions,
      OwnerLocks namedLocks,
      TableWaits closed,
      Options options,
      Waiter waiter,
      AtomicReference<SessionToken> seen) {
    this.notifications = notifications;
    this.grants = notifications.grants();
    this.context = grants.context();
    this.transactions = transactions;
    this.options = options;
    this.waiter = waiter.with(() -> checkCommitTimeout.run());
    this.seen = seen;
    this.namedLocks = namedLocks;
    this.closed = closed;
    this.plain = new PlainRows(context, waiter, seen);
    this.copies = new LocalCopies(context, plain, options);
    this.hasLockModes = FormatFeature.LOCK_MODES.isOn(context.node().formatLevel());
    this.statement = new NodeStatement(this);
  }

  /** Continues a transaction that a caller of gRPC has begun. Returns the view of its reads. */
  Transaction.View join(Transaction transaction) {
    isJoined = true;
    use(transaction);
    return statement.view();
  }

  private void use(Transaction transaction) {
    var locks = new NodeLocks(transaction, transactions, waiter, () -> lockTimeout);
    begun = new Begun(transaction, context.directory(), locks);
    statement.onBegun();
  }

  boolean hasBegun() {
    return begun != null;
  }

  Begun begun() {
    if (begun == null) {
      var wanted =
          new Transaction.Options(
              Optional.empty(),
              /* locksAll= */ false,
              /* waivesStandbys= */ false,
              options.isReadCommitted(),
              /* failsAlone= */ true);
      Transaction transaction = transactions.begin(wanted, waiter);
      use(transaction);
      // Above READ COMMITTED, the commit validates every read. So the first read already has to
      // last until the commit.
      isHeld = options.isValidated();
      transaction.liftAgeLimit();
      transaction.measure(traffic.map(TrafficCounter::new));
    }
    return requireNonNull(begun);
  }

  /**
   * The node's transaction, for anything that must last until the commit. If the running statement
   * is an attempt, which may have to be undone and run again, its effects are undoable from here
   * on.
   */
  Transaction held() {
    Transaction transaction = begun().transaction();
    isHeld = true;
    if (statement.isAttempt()) {
      begun().locks().beginAttempts();
    }
    return transaction;
  }

  boolean isHeld() {
    return isHeld;
  }

  /** Lets a later read begin another transaction of the node, if nothing is lost by that. */
  void forgetIfEnded() {
    if (begun != null && !isHeld && !begun.transaction().isOpen()) {
      begun = null;
    }
  }

  /** Whether it can undo a statement, give back single locks, and try its commit again. */
  boolean canUndo() {
    return hasLockModes && options.isReadCommitted() && !isJoined;
  }

  /**
   * Notes a get, and returns whether it can do without a snapshot. A snapshot only serves to make
   * several rows agree, so the get must be of one row, and be the transaction's only read: the
   * engine has announced that the transaction gets rows just once ({@code isOneRead}), and nothing
   * has been read so far, by the node's transaction, an earlier get, or this statement. A search
   * may go on after that get in spite of the announcement, so later gets return false.
   */
  boolean takeOnlyGet(int keyCount) {
    boolean isOnly =
        options.isOneRead() && keyCount == 1 && begun == null && !hasGot && !statement.hasRead();
    hasGot = true;
    return isOnly;
  }

  /**
   * Whether a foreign key for {@code home_of} has become valid since the begin. With such a key, a
   * query looks for children only in their parent's home, which is wrong for a snapshot from before
   * the validation; see {@link HomeTies}.
   */
  boolean hasNewTies() {
    Directory now = context.directory();
    return begun != null && begun.atBegin().version() != now.version() && hasNewTies.apply(now);
  }

  boolean isMeasuring() {
    return traffic.isPresent();
  }

  void onWrite(PlacedKey key) {
    firstHome = firstHome.or(() -> Optional.of(key.place().home().region()));
  }

  @Override
  public void countPagesBy(ObjLongConsumer<Integer> counter) {
    pages = counter;
    plain.countPagesBy(counter);
  }

  void onPage(TableSpec table, long bytes) {
    pages.accept(table.id(), bytes);
  }

  @Override
  public Options options() {
    return options;
  }

  @Override
  public NodeTable table(TableSpec table) {
    if (!options.isStrong()) {
      return new PlainTable.LocalCopy(this, table);
    }
    return table.attributes().isTransactional()
        ? new TransactionalTable(this, table)
        : new PlainTable(this, table);
  }

  @Override
  public NodeStatement statement() {
    return statement;
  }

  @Override
  public <T> T nest(Supplier<T> work) {
    var _ = held();
    NodeStatement outer = statement;
    statement = outer.newInner();
    try {
      return work.get();
    } finally {
      statement = outer;
    }
  }

  /**
   * Locks the keys that are about to be inserted, and those of their parents, in one request. That
   * only saves the statement its later requests for these locks.
   */
  @Override
  public void lockAhead(Map<TableSpec, List<Key>> fresh, Map<TableSpec, List<Key>> parents) {
    if (Iterables.all(Sets.union(fresh.keySet(), parents.keySet()), this::canLockAhead)) {
      List<PlacedKey> written = placeHere(fresh);
      List<PlacedKey> shared = placeHere(parents);
      Locking locking = held().locking();
      Step.Ok _ =
          SqlErrors.valueOf(
              begun().locks().run(limit -> locking.lockAhead(written, shared, limit)));
    }
  }

  private boolean canLockAhead(TableSpec table) {
    return table(table).canUnlock() && closed.isOpen(table);
  }

  /** Leaves out the keys in other regions, and those that the caller may not read. */
  private List<PlacedKey> placeHere(Map<TableSpec, List<Key>> keys) {
    List<PlacedKey> placed = new ArrayList<>();
    keys.forEach((table, some) -> {
      context.requireCurrent(table);
      placed.addAll(table(table).place(some));
    });
    placed.removeIf(key ->
        !key.place().home().region().equals(context.gateway().localRegion())
            || !grants.canGet(key.table(), key.key()));
    return placed;
  }

  @Override
  public void setLockTimeout(Duration timeout) {
    lockTimeout = timeout;
    closed.setTimeout(timeout);
  }

  void requireStrong() {
    if (!options.isStrong()) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "a transaction that reads with consistency %s can't write or lock rows",
          options.level().label());
    }
  }

  @Override
  public Optional<MultiMasterStore> multiMaster() {
    return FormatFeature.MULTI_MASTER_SQL.isOn(context.node().formatLevel())
        ? Optional.of(
            new NodeMultiMaster(grants, plain, options, this::requireStrong, waiter, seen))
        : Optional.empty();
  }

  @Override
  public Optional<TableSpec> notify(Collection<Notification> all, Set<DomainName> domains) {
    return Optional.of(notifications.write(this, firstHome, all, domains));
  }

  @Override
  public Savepoint savepoint() {
    var _ = held();
    return begun().locks().savepoint(lockMark -> statement.onUnlockedSince(lockMark));
  }

  @Override
  public void storeLocksIn(StagedCommit commit) {
    var _ = held();
    begun().locks().storeIn(new LockStorage(context, commit, begun().transaction()));
  }

  /**
   * The engine calls this often while it writes the rows of a staged commit, so the call also notes
   * that the connection is not idle.
   */
  @Override
  public Size size() {
    waiter.onUse();
    return begun == null
        ? new Size(0, 0)
        : new Size(begun.transaction().limitedRows(), begun.transaction().writtenBytes());
  }

  @Override
  public int roundTrips() {
    return plain.roundTrips() + (begun == null ? 0 : begun.transaction().roundTrips());
  }

  @Override
  public void measure(Optional<Traffic> figures) {
    traffic = figures;
    plain.measure(figures);
    if (begun != null) {
      begun.transaction().measure(figures.map(TrafficCounter::new));
    }
  }

  /**
   * False only if the node's transaction has ended while it was held. Otherwise nothing is lost,
   * because a later read begins another one.
   */
  @Override
  public boolean isOpen() {
    return begun == null || !isHeld || begun.transaction().isOpen();
  }

  @Override
  public void validateRemovals() {
    if (isHeld) {
      Step.Ok _ = SqlErrors.valueOf(begun().locks().validateRemovals());
    }
  }

  /**
   * Fails where a commit would, because something that the transaction has read has changed, but
   * commits nothing.
   */
  @Override
  public void validate() {
    if (plain.hasWrites()) {
      throw SqlException.notSupported(
          "DDL together with writes to a table that is not transactional");
    } else if (isHeld) {
      // No table is awaited beforehand. The validation is only repeated while a closed table
      // refuses it.
      closed.repeat(List::of, waiter, () -> SqlErrors.valueOf(begun().locks().validate()));
    }
    if (options.isReadCommitted()) { // Other levels close all tables that they read.
      awaitStandbys();
    }
  }

  /**
   * Waits until the standbys have what the transaction has read, so that no failover takes it back.
   * The commit of the node's transaction does that itself. So this is needed if the writes take
   * another way: a plain write, or a staged commit.
   */
  private void awaitStandbys() {
    if (begun != null || statement.hasRead()) {
      var _ = valueOf(begun().transaction().staging().awaitStandbys(waiter.deadline()));
    }
  }

  @Override
  public void commit(Runnable checkTimeout) {
    checkCommitTimeout = checkTimeout;
    try {
      if (plain.hasWrites()) {
        awaitStandbys();
      }
      plain.commit(options.concern());
      // A transaction never writes both kinds of tables. After a plain write, or if nothing is
      // held, the node's transaction has no writes to commit, and is rolled back below.
      if (isHeld && !plain.hasWrites()) {
        Transaction transaction = begun().transaction();
        // Makes the commit fail if the connection's table or advisory locks no longer protect it.
        namedLocks.guard(transaction);
        Transaction.Committed committed =
            closed.repeat(transaction::closedTables, waiter, this::tryCommit);
        committed.versions().forEach(version -> seen.updateAndGet(token -> token.with(version)));
      }
    } finally {
      rollBack();
    }
  }

  /**
   * Commits the node's transaction. {@code commitOnce} makes a single attempt. {@code commit}
   * repairs some conflicts by reading again, which needs READ COMMITTED. {@code commitSnapshot}
   * only repeats an attempt that DDL has overtaken.
   */
  private Transaction.Committed tryCommit() {
    NodeLocks locks = begun().locks();
    if (!hasLockModes || isJoined) {
      return SqlErrors.valueOf(locks.commitOnce(options.concern()));
    }
    return SqlErrors.valueOf(
        canUndo() ? locks.commit(options.concern()) : locks.commitSnapshot(options.concern()));
  }

  @Override
  public void rollBack() {
    if (begun != null) {
      begun.transaction().rollBack();
      // A NOWAIT that follows the answer must not meet these locks.
      var _ = Waiter.endsSoon(begun.transaction().unlocked());
    }
  }

  <T> T valueOf(CompletableFuture<Outcome<T>> request) {
    return SqlErrors.valueOf(begun().locks().await(request));
  }
}
