package dev.isochrone.zone.sql;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.Compatibility;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.Snapshot;
import dev.isochrone.sql.store.StoreStatement;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.zone.routing.AwayRefusals;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.transaction.coordinator.DirectSnapshot;
import dev.isochrone.zone.transaction.coordinator.LockedRows;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.coordinator.WriteMark;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A statement of a {@link NodeTransaction}. It chooses the <b>view</b> of each read: the snapshot
 * and the own writes that the read sees. Not thread-safe.
 *
 * <p>The view depends on the read's {@code Guard}, which says what protects the read against other
 * writers. Reads without a guard use the statement's snapshot, if possible directly from this
 * node's replicas. Guarded reads may need a newer one:
 *
 * <pre>
 * guard     the read
 * LOCK      locks its rows, and gets their newest versions
 * PRESENCE  sees the present, and keeps its rows from being removed
 * VALIDATE  fails the commit if its rows have changed
 * CHILDREN  finds the rows that refer to removed rows by a foreign key
 * CLOSED    sees the present of a table that the transaction has closed
 * </pre>
 *
 * <p>The <b>node's transaction</b> is the coordinator's {@code Transaction} behind the owner.
 * Direct reads don't need it, so it may not have begun yet. A transaction is <b>validated</b> if
 * its commit checks all its reads: it is strong, and not at READ COMMITTED.
 *
 * <p>At READ COMMITTED, a statement that meets a conflict is undone, and runs again. Each run is an
 * <b>attempt</b>.
 */
final class NodeStatement implements StoreStatement {
  /** What the attempts of a statement share, also with the statements within it. */
  private static final class Attempts {
    /** Whether an attempt has given up its snapshot because history was being copied. */
    boolean hasMetCopying;
  }

  private final NodeTransaction owner;
  private final Snapshot atLeaders = new LeaderSnapshot();

  /**
   * The statement's snapshot. With READ COMMITTED, it has no view until a read needs the node's
   * transaction.
   */
  private DirectSnapshot direct;

  /**
   * The snapshot of the statement's last search for children, which reads with the guard {@code
   * CHILDREN} use.
   */
  private Optional<Transaction.View> children = Optional.empty();

  /**
   * Present while {@code hideWrites} runs. Reads without a guard then don't see the writes after
   * this mark, so that {@code INSERT INTO t SELECT * FROM t} does not read its own rows.
   */
  private Optional<WriteMark> hidden = Optional.empty();

  /**
   * The locks before this mark are those of earlier statements, so this one can't give them back.
   */
  private int lockMark;

  /**
   * The earliest time at which the statement has seen a row that it skipped, because another
   * transaction had its lock; {@code MAX} if it has skipped none.
   */
  private HlcTimestamp skippedAt = HlcTimestamp.MAX;

  /**
   * Whether gets need only the keys of their rows now, so that updates of these rows are no
   * conflict.
   */
  private boolean readsKeysOnly;

  /** Null unless it or an outer statement may be undone, and run again. */
  private @Nullable Attempts attempts;

  NodeStatement(NodeTransaction owner) {
    this.owner = owner;
    this.direct = newSnapshot();
  }

  NodeStatement newInner() {
    NodeStatement inner = new NodeStatement(owner);
    inner.attempts = attempts;
    inner.onBegun();
    return inner;
  }

  @Override
  public void renew() {
    if (hasRead()) { // The commit depends on these reads, too.
      direct.noteIn(transaction());
    }
    owner.copies.nextStatement();
    owner.forgetIfEnded();
    direct = newSnapshot();
    if (owner.hasBegun()) {
      onBegun();
    }
  }

  private DirectSnapshot newSnapshot() {
    return new DirectSnapshot(
        owner.context.coordinator(), owner.waiter::await, owner.hasLockModes && isLeased());
  }

  private boolean isLeased() {
    return owner.options().level().consistency() == Consistency.LEASED;
  }

  /** Call it once the statement and the node's transaction have both begun. */
  void onBegun() {
    direct.noteIn(transaction());
    transaction().locking().forgetParentsAhead();
    lockMark = locks().statementMark();
    children = Optional.empty();
    skippedAt = HlcTimestamp.MAX;
  }

  private Transaction transaction() {
    return owner.begun().transaction();
  }

  private NodeLocks locks() {
    return owner.begun().locks();
  }

  @Override
  public Snapshot snapshot() {
    return owner.options().isStrong() ? atLeaders : owner.copies;
  }

  Transaction.View view() {
    return direct.view(transaction());
  }

  /**
   * Reads a table from this node's replicas. Returns nothing if the caller must use a view.
   *
   * <p>Only reads without a guard qualify, in a transaction that can undo statements, and so is at
   * READ COMMITTED. The transaction must not be measuring its traffic. It also must still be open,
   * and must not have written the table, because the replicas lack those writes.
   *
   * <p>A statement that is its own transaction reads without beginning the node's transaction. Any
   * other read is noted there, so that the commit and later snapshots depend on it.
   */
  <T> Optional<T> readDirectly(
      TableSpec table, Guard guard, Function<DirectSnapshot, Optional<T>> read) {
    if (guard != Guard.NONE || !owner.canUndo() || owner.isMeasuring()) {
      return Optional.empty();
    } else if (owner.options().isSingleStatement() && !owner.hasBegun()) {
      return read.apply(direct);
    } else if (!transaction().isOpen() || transaction().hasWritten(table)) {
      return Optional.empty();
    }
    Optional<T> result = read.apply(direct);
    direct.noteIn(transaction());
    return result;
  }

  boolean hasRead() {
    return direct.hasBegun();
  }

  /** Supplies the view for an unguarded read. It stays usable after this statement ends. */
  Supplier<Transaction.View> viewLater() {
    DirectSnapshot snapshot = direct;
    Optional<WriteMark> mark = hidden;
    return () -> unguarded(snapshot.view(transaction()), mark);
  }

  private Transaction.View unguarded(Transaction.View all, Optional<WriteMark> mark) {
    if (isLeased()) {
      all.trustLeases();
    }
    return mark.map(all::asOf).orElse(all);
  }

  /** The view for a read. A guarded read also makes the commit depend on the table's definition. */
  Transaction.View view(TableSpec table, Guard guard) {
    if (guard != Guard.NONE) {
      owner.held().dependOn(table, Compatibility::keepsReads);
      return withAllWrites(table, guard);
    }
    return unguarded(withAllWrites(table, guard), hidden);
  }

  /**
   * Chooses the view of a read, with all own writes. A <b>renewed</b> view is the transaction's own
   * snapshot, which the read moves to the present, and which the commit validates. At READ
   * COMMITTED, the guard {@code VALIDATE} needs that view, because the statement's snapshot is not
   * validated. At the other levels, only a new index needs it.
   *
   * <p>{@code PRESENCE} gets a new snapshot at READ COMMITTED, and the transaction's snapshot
   * otherwise.
   */
  private Transaction.View withAllWrites(TableSpec table, Guard guard) {
    if (guard == Guard.CLOSED) {
      return transaction().staging().closedView();
    } else if (owner.options().isReadCommitted() ? guard == Guard.VALIDATE : isNewIndex(table)) {
      return transaction().renewedView();
    } else if (guard == Guard.CHILDREN) {
      return children.orElseThrow();
    }
    return guard == Guard.PRESENCE ? transaction().newView() : view();
  }

  /**
   * Whether the table is an index that was created or changed since the transaction began. It lacks
   * entries at moments before it was built, so a read of it needs a newer snapshot.
   */
  private boolean isNewIndex(TableSpec table) {
    return table.attributes().links().kind() == Links.Kind.INDEX
        && owner
            .begun()
            .atBegin()
            .table(table.name())
            .filter(old -> old.id() == table.id() && old.versions().equals(table.versions()))
            .isEmpty();
  }

  /**
   * Runs a read. It waits while a staged commit that is about to publish has stopped the reads of
   * its table, or while a partition still copies history after a split.
   *
   * <p>A statement that can run again needs no history if it takes a new snapshot, so it fails with
   * {@code SNAPSHOT_TOO_OLD}, and its next attempt takes one. The first time it fails at once
   * ({@code isImpatient}). Later attempts fail only after the read has used up its own retries. A
   * statement that can't run again stays in the loop until the copy has ended.
   */
  <T> Outcome<T> awaitRead(TableSpec table, Transaction.View in, Waiter.Attempt<T> read) {
    boolean isImpatient = attempts != null && !attempts.hasMetCopying;
    in.giveUpOn(refusal ->
        Refusals.isClosed(refusal) || (isImpatient && Refusals.is(RowHistory.COPYING, refusal)));
    while (true) {
      Outcome<T> outcome =
          owner.closed.read(table, owner.waiter, () -> TableWaits.unlessClosed(locks().run(read)));
      if (!(outcome instanceof Outcome.Refused<T> refused)
          || !Refusals.is(RowHistory.COPYING, refused.refusal())) {
        return AwayRefusals.naming(table, outcome);
      } else if (attempts != null) {
        attempts.hasMetCopying = true;
        return Outcome.refused(Refusals.SNAPSHOT_TOO_OLD);
      }
    }
  }

  /** Reads rows that fit into one answer, without locks. */
  Outcome<List<Transaction.Row>> get(
      TableSpec table, Transaction.View in, List<PlacedKey> keys, Guard guard) {
    Optional<HlcTimestamp> closedAt =
        guard == Guard.CLOSED ? owner.closed.closedAt(table) : Optional.empty();
    return awaitRead(
        table,
        in,
        deadline -> {
          if (readsKeysOnly) {
            return transaction().locate(in, keys, deadline);
          }
          return closedAt.isPresent()
              ? transaction().staging().getClosed(in, keys, closedAt.get(), deadline)
              : transaction().get(in, keys, deadline);
        });
  }

  @Override
  public <T> T readKeysOnly(Supplier<T> gets) {
    boolean before = readsKeysOnly;
    // Only a validated transaction checks what it has read, so the others need no special reads.
    readsKeysOnly = owner.options().isValidated();
    try {
      return gets.get();
    } finally {
      readsKeysOnly = before;
    }
  }

  @Override
  public <T> T hideWrites(Supplier<T> work) {
    Optional<WriteMark> before = hidden;
    try (WriteMark mark = owner.held().markWrites()) {
      hidden = Optional.of(mark);
      return work.get();
    } finally {
      hidden = before;
    }
  }

  boolean isHidden(PlacedKey key) {
    return hidden.isPresent() && transaction().isWrittenSince(hidden.get(), key);
  }

  /**
   * Locks rows of a table that the statement may have read. Each result says whether its row may
   * have moved to another key since the statement saw it, so that a missing row may live on
   * elsewhere.
   *
   * <p>{@code seenAt} is the earliest time at which the statement can have seen a row: at its
   * snapshot, in its search for children, or when it skipped a locked row. A row may have moved if
   * an update has changed one of the keys after that time.
   */
  List<LockedRow> lock(TableSpec table, List<PlacedKey> keys, RowLockMode mode, LockWait onLocked) {
    HlcTimestamp seenAt =
        skippedAt
            .min(view(table, Guard.LOCK).snapshot().orElse(HlcTimestamp.MAX))
            .min(children.flatMap(Transaction.View::snapshot).orElse(HlcTimestamp.MAX));
    List<LockedRow> rows = new ArrayList<>(keys.size());
    for (LockedRows part : locks().lockParts(keys, mode, onLocked)) {
      skippedAt = part.skipped().isEmpty() ? skippedAt : skippedAt.min(part.at());
      for (Transaction.Row row : part.rows()) {
        StoredKey key = keys.get(rows.size()).stored();
        rows.add(
            new LockedRow(
                row.document(),
                part.granted().contains(key),
                part.skipped().contains(key),
                part.keyChangedAt().isAfter(seenAt)));
      }
    }
    return rows;
  }

  void unlock(List<PlacedKey> keys) {
    if (!keys.isEmpty()) {
      var _ = owner.valueOf(transaction().locking().unlock(keys, lockMark));
    }
  }

  /** Notes that a rollback to a savepoint has given back the locks after this mark. */
  void onUnlockedSince(int mark) {
    lockMark = Math.min(lockMark, mark);
  }

  /** Gives reads with the guard CHILDREN this snapshot. */
  Guard readChildrenIn(Transaction.View search) {
    children = Optional.of(search);
    return Guard.CHILDREN;
  }

  boolean isAttempt() {
    return attempts != null;
  }

  @Override
  public void beginAttempts() {
    attempts = owner.canUndo() ? new Attempts() : null;
  }

  /**
   * Undoes the attempt's writes. The statement can run again only if its attempts have begun, the
   * transaction is still open, and it has written no table that is not transactional ({@code
   * plain}). If the node's transaction has not begun, there is nothing to undo.
   */
  @Override
  public boolean undoAttempt() {
    return attempts != null
        && !owner.plain.hasWrites()
        && owner.isOpen()
        && (!owner.hasBegun() || locks().undoAttempt());
  }

  @Override
  public void endAttempts() {
    attempts = null;
    if (owner.hasBegun()) {
      locks().endAttempts();
      transaction().forgetConflicts();
    }
  }

  /**
   * The snapshot of a strong statement, which reads at the leaders. A read at a further leader can
   * move it to a later time, unless it is <b>pinned</b> in that region. {@link LocalCopies} is the
   * snapshot of a weak statement, which reads this region's copies.
   */
  private final class LeaderSnapshot implements Snapshot {
    @Override
    public Optional<HlcTimestamp> moment() {
      return hasView() ? view().snapshot() : Optional.empty();
    }

    @Override
    public boolean announce(Map<TableSpec, List<ScanRange>> reads, BooleanSupplier isSuitable) {
      Map<TableSpec, List<ScanRange>> ranges =
          owner.context.possible(
              Maps.filterKeys(reads, table -> table.attributes().isTransactional()));
      if (!ranges.isEmpty()) {
        Outcome<HlcTimestamp> time =
            locks().await(transaction().prepare(view(), ranges, owner.waiter.deadline()));
        Supplier<String> message =
            () ->
                "can't reach all rows of "
                    + ranges.keySet().stream().map(TableSpec::visibleName).toList();
        var _ = SqlErrors.valueOf(AwayRefusals.naming(message, time));
      }
      return isSuitable.getAsBoolean();
    }

    @Override
    public boolean covers(TableSpec table) {
      // Ties are foreign keys that keep children in their parent's home. If one has become valid
      // since the begin, the snapshot may be too old for a query that relies on it.
      return !(owner.options().isValidated() && owner.hasNewTies());
    }

    /**
     * Only a validated transaction without writes avoids a new index. A writer uses the index and
     * moves its snapshot, since its commit validates the snapshot anyway.
     */
    @Override
    public boolean isBeforeIndex(TableSpec entries) {
      return owner.options().isValidated()
          && moment().isPresent()
          && transaction().rowCount() == 0
          && owner
              .context
              .directory()
              .table(entries.id())
              .filter(now -> isNewIndex(now))
              .isPresent();
    }

    @Override
    public boolean isLagging(TableSpec table, ScanRange range) {
      return false;
    }

    /**
     * Pins the snapshot in the regions that the statement has read, and asks no others. Returns
     * whether that covers all these homes, so that the rest of the statement can read there without
     * a conflict. It does nothing, and returns true, if the statement can't run again anyway, or
     * has no snapshot yet.
     */
    @Override
    public boolean pin(Supplier<Set<Region>> homes) {
      if (attempts == null || !hasView()) {
        return true;
      }
      pinIn(Set.of());
      return owner.context.origins(homes.get()).stream().allMatch(view()::isPinned);
    }

    @Override
    public void pinAll(boolean isLocal) {
      StoreContext context = owner.context;
      pinIn(isLocal ? Set.of(context.gateway().localRegion()) : context.transactionalHomes());
    }

    private boolean hasView() {
      return owner.hasBegun() || hasRead();
    }

    private void pinIn(Set<Region> regions) {
      var origins = owner.context.origins(regions);
      var _ = owner.valueOf(transaction().pin(view(), origins, owner.waiter.deadline()));
    }
  }
}
