package dev.isochrone.zone.sql;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.StoreTable;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Savepoint;
import dev.isochrone.zone.routing.AwayRefusals;
import dev.isochrone.zone.transaction.coordinator.LockRequest;
import dev.isochrone.zone.transaction.coordinator.LockedRows;
import dev.isochrone.zone.transaction.coordinator.Locking;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.coordinator.Waits;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The row locks of a transaction of SQL, and what depends on them: savepoints, undoing a failed
 * attempt of a statement, and a commit that keeps the locks between its attempts. Its calls block.
 * Not thread-safe.
 *
 * <p>A transaction that removes a parent of a foreign key must find all its children. This class
 * remembers each such <b>search</b>, because the commit may learn that a child was added since. A
 * <b>repair</b> is what the commit does between two attempts to remove such a conflict; see {@code
 * commit}.
 *
 * <p>A <b>mark</b> is a position in the sequence of the transaction's locks, back to which locks
 * can be freed.
 */
final class NodeLocks {
  private static final int REPAIRS_MAX = 20;

  private static final Duration MEMORY_PAUSE = Duration.ofMillis(250);

  /**
   * So many repairs skip locked parents. Waiting for the writers of a parent can deadlock, so only
   * later repairs wait.
   */
  private static final int IMPATIENT_REPAIRS = 2;

  private record Search(
      List<PlacedKey> parents, TableSpec children, Predicate<Transaction.View> hasOrphans) {}

  private final Transaction transaction;

  /** The transaction's protocol for row locks. */
  private final Locking locking;

  private final ConnectionTransactions connection;
  private final Waiter waiter;
  private final Supplier<Duration> timeout;

  /** The searches for children that the commit may have to repeat. A rollback removes the last. */
  private final List<Search> searches = new ArrayList<>();

  /** The marks of the open savepoints, the innermost last, without that of {@link #undo}. */
  private final List<Integer> savepoints = new ArrayList<>();

  /** Null unless the running statement can be repeated, and has something to undo. */
  private @Nullable StatementUndo undo;

  /** The size of {@code searches} when the running statement became undoable. */
  private int searchesBeforeAttempt;

  /** Where a large transaction stores its locks. Null while all locks are in memory. */
  private @Nullable LockStorage storage;

  NodeLocks(
      Transaction transaction,
      ConnectionTransactions connection,
      Waiter waiter,
      Supplier<Duration> timeout) {
    this.connection = connection;
    this.transaction = transaction;
    this.locking = transaction.locking();
    this.waiter = waiter;
    this.timeout = timeout;
  }

  /**
   * The mark after which come the locks of a statement that begins now, and of its earlier
   * attempts.
   */
  int statementMark() {
    return undo == null ? locking.mark() : undo.lockMark();
  }

  /** Makes the running statement undoable from here on, unless it already is. */
  void beginAttempts() {
    if (undo == null) {
      undo = new StatementUndo(transaction, waiter);
      searchesBeforeAttempt = searches.size();
    }
  }

  /**
   * Undoes the running statement, so that it can run again after a conflict. Returns false if the
   * transaction can't commit any more.
   */
  boolean undoAttempt() {
    if (undo == null) {
      return true;
    }
    searches.subList(searchesBeforeAttempt, searches.size()).clear();
    return undo.undo();
  }

  void endAttempts() {
    if (undo != null) {
      undo.end();
      undo = null;
    }
  }

  /** A large transaction stores its locks when it has so many in memory. */
  private static int unstoredMax() {
    return TransactionLimits.ROWS_BEFORE_CLOSING_MAX / 4;
  }

  /**
   * Switches to stored locks: writes the present locks to {@code target}, and later ones whenever
   * enough have collected in memory.
   */
  void storeIn(LockStorage target) {
    storage = target;
    store(target);
    searches.forEach(search -> target.protect(search.parents(), search.children()));
  }

  /**
   * Moves the locks from memory into the staged commit. A lock in memory may have been lost, and
   * its row changed. So the rows are validated once more, when no other commit can pass their
   * stored locks.
   */
  private void store(LockStorage target) {
    target.storeAll();
    Step.Ok unused = SqlErrors.valueOf(endAfterConflict(validateRows()));
    unused = SqlErrors.valueOf(waiter.uncancellable().await(locking.forgetStored()));
    if (undo != null) {
      undo.onStored();
    }
  }

  /**
   * Ends the transaction after a conflict, because no further attempt of the statement would make
   * an earlier read valid again.
   */
  private <T> Outcome<T> endAfterConflict(Outcome<T> outcome) {
    if (outcome instanceof Outcome.Refused<?> refused
        && refused.refusal().kind() == RefusalKind.READ_AGAIN) {
      transaction.rollBack();
    }
    return outcome;
  }

  /** Locks any number of rows, in parts that fit into an answer. */
  List<LockedRows> lockParts(List<PlacedKey> keys, RowLockMode mode, LockWait onLocked) {
    LockRequest request = new LockRequest(mode, onLocked, timeout.get(), waiter::deadline);
    return inParts(
        keys,
        some -> {
          if (storage != null && locking.count() >= unstoredMax()) {
            store(storage);
          }
          Outcome<LockedRows> locked = run(any -> locking.lock(some, request));
          if (undo != null) {
            undo.onLocked(some, locked);
          }
          if (locked instanceof Outcome.Refused<?> refused
              && refused.refusal().code() == RefusalCode.LOCKED) {
            throw SqlState.LOCK_NOT_AVAILABLE
                .error("canceling statement due to lock timeout")
                .withDetail(refused.refusal().message());
          }
          return AwayRefusals.naming(some.get(0).table(), locked);
        });
  }

  /** Asks for fewer rows at once if they don't fit into an answer. */
  static <T> List<T> inParts(List<PlacedKey> keys, Function<List<PlacedKey>, Outcome<T>> read) {
    List<T> parts = new ArrayList<>(1);
    for (int done = 0, count = TransactionLimits.ROWS_PER_STATEMENT_MAX; done < keys.size(); ) {
      List<PlacedKey> some = keys.subList(done, Math.min(keys.size(), done + count));
      Outcome<T> part = read.apply(some);
      if (part instanceof Outcome.Refused<?> refused
          && refused.refusal().code() == RefusalCode.TOO_LARGE
          && some.size() > 1) {
        count = Math.max(1, some.size() / 8);
      } else {
        parts.add(SqlErrors.valueOf(part));
        done += some.size();
      }
    }
    return parts;
  }

  /**
   * Locks removed parents as KEY_WRITE, and returns the view of the data in which the caller
   * searches for their children; see {@link StoreTable#searchChildren}.
   *
   * @param table the table of the children
   * @param hasOrphans repeats the search in a later view, if the commit needs that
   */
  Transaction.View searchChildren(
      List<PlacedKey> parents, TableSpec table, Predicate<Transaction.View> hasOrphans) {
    var _ =
        lockParts(
            parents.stream().filter(key -> locking.modeOf(key) != RowLockMode.KEY_WRITE).toList(),
            RowLockMode.KEY_WRITE,
            LockWait.WAIT);
    if (storage != null) {
      store(storage);
      storage.protect(parents, table);
      return searchOnce(parents, table);
    }
    searches.add(new Search(parents, table, hasOrphans));
    return locking.searchChildren(parents, table);
  }

  /**
   * Searches for children in a transaction with stored locks. No child can pass the stored locks of
   * these parents, so the commit need not search again. But the commit of a child may have checked
   * its parent before the lock was stored, and still be under way. Locking the parents once more
   * waits for such commits. These extra locks are released at the end.
   */
  private Transaction.View searchOnce(List<PlacedKey> parents, TableSpec table) {
    int mark = locking.mark();
    var _ = lockParts(parents, RowLockMode.KEY_WRITE, LockWait.WAIT);
    Transaction.View view = locking.searchChildren(parents, table);
    locking.forgetSearches();
    Step.Ok unusedOk = SqlErrors.valueOf(await(locking.unlockSince(mark)));
    return view;
  }

  /**
   * Sets a savepoint. A rollback to it tells the listener the mark after which it frees the locks.
   */
  Savepoint savepoint(IntConsumer onRollBack) {
    int depth = savepoints.size();
    String name = "level " + depth;
    SqlErrors.throwIfRefused(transaction.savepoint(name));
    int lockMark = locking.mark();
    savepoints.add(lockMark);
    int searchCount = searches.size();
    return new Savepoint() {
      @Override
      public void rollBack() {
        SqlErrors.throwIfRefused(transaction.rollBackTo(name));
        savepoints.subList(depth + 1, savepoints.size()).clear();
        onRollBack.accept(lockMark);
        searches.subList(searchCount, searches.size()).clear();
        var _ = waiter.uncancellable().await(locking.unlockSince(lockMark));
      }

      @Override
      public void release() {
        SqlErrors.throwIfRefused(transaction.release(name));
        savepoints.subList(depth, savepoints.size()).clear();
      }
    };
  }

  /**
   * Commits at READ COMMITTED. After a conflict without effect, it tries again:
   *
   * <pre>
   *   conflict                                   before the next attempt
   *   a parent in another region was updated     read the parents again, and lock them as SHARE
   *   a removed parent may have a new child      search again
   *   an election, a split, another commit       pause
   * </pre>
   */
  Outcome<Transaction.Committed> commit(WriteConcern concern) {
    for (int attempt = 0; ; attempt++) {
      // Repeats the commit after transient refusals, except those that need a repair below, and
      // that of a closed table, which is left to the caller.
      Outcome<Transaction.Committed> outcome =
          waiter.repeatBlocking(
              waiter.deadline(transaction.commitRows()),
              refusal ->
                  transaction.isOpen() && !needsRepair(refusal) && !Refusals.isClosed(refusal),
              () -> awaitCommit(deadline -> transaction.tryCommit(concern, deadline)));
      if (!(outcome instanceof Outcome.Refused<?> refused)
          || !transaction.isOpen()
          || !needsRepair(refused.refusal())
          || attempt == REPAIRS_MAX) {
        return outcome;
      }
      waiter.checkCancelled().run();
      // CHANGED says that a row which the commit depends on, such as a parent, was updated. The
      // other repairable refusal, CHECKED, says that a removed parent may have a new child.
      if (Refusals.is(Refusals.CHANGED, refused.refusal())) {
        shareParents(/* waits= */ attempt >= IMPATIENT_REPAIRS);
      } else if (findsOrphans()) {
        return outcome;
      }
    }
  }

  /**
   * Commits without repairs, which would need a newer snapshot. DDL on any table can overtake an
   * attempt; the next one validates the same reads.
   */
  Outcome<Transaction.Committed> commitSnapshot(WriteConcern concern) {
    return waiter.repeatBlocking(
        waiter.deadline(transaction.commitRows()),
        refusal -> transaction.isOpen() && Refusals.isOfOtherVersion(refusal),
        () -> awaitCommit(deadline -> transaction.tryCommit(concern, deadline)));
  }

  /** Commits in one attempt. A conflict ends the transaction. */
  Outcome<Transaction.Committed> commitOnce(WriteConcern concern) {
    return awaitCommit(deadline -> transaction.commit(concern, deadline));
  }

  /**
   * Makes one attempt to commit. A running attempt may take effect, so a cancellation or timeout
   * waits for its outcome, and only prevents the next attempt. The cancellation is thrown only if
   * the attempt had no effect and just needed more time. Any other outcome, such as a success, is
   * returned.
   */
  private Outcome<Transaction.Committed> awaitCommit(Waiter.Attempt<Transaction.Committed> commit) {
    var outcome = waiter.start(commit, waiter.deadline(transaction.commitRows()));
    try {
      return waiter.await(outcome);
    } catch (SqlException cancelled) {
      transaction.stopRepeats();
      Outcome<Transaction.Committed> last = waiter.uncancellable().await(outcome);
      if (last instanceof Outcome.Refused<?> refused && Refusals.isOutage(refused.refusal())) {
        throw cancelled;
      }
      return last;
    }
  }

  /** Checks the conditions of a commit without committing. */
  Outcome<Step.Ok> validate() {
    Outcome<Step.Ok> outcome = validateRows();
    return outcome instanceof Outcome.Done && findsOrphans()
        ? Outcome.refused(Refusals.CHECKED)
        : outcome;
  }

  /**
   * See {@link StoreTransaction#validateRemovals}. A rollback to the innermost savepoint leaves the
   * earlier locks to the commit, so a loop that catches many errors checks each row only once.
   */
  Outcome<Step.Ok> validateRemovals() {
    int mark = savepoints.isEmpty() ? 0 : savepoints.getLast();
    return endAfterConflict(
        await(locking.validateKeysSince(mark, waiter.deadline(transaction.rowCount()))));
  }

  private Outcome<Step.Ok> validateRows() {
    return await(transaction.staging().validate(waiter.deadline(transaction.rowCount())));
  }

  private static boolean needsRepair(Refusal refusal) {
    return Refusals.is(Refusals.CHANGED, refusal) || Refusals.is(Refusals.CHECKED, refusal);
  }

  /**
   * Reads the parents that the commit depends on again, and locks them against updates. Those that
   * it skips because they are locked still get KEY_SHARE.
   */
  private void shareParents(boolean waits) {
    try {
      var unused =
          lockParts(
              locking.needed(), RowLockMode.SHARE, waits ? LockWait.WAIT : LockWait.SKIP_LOCKED);
      unused = lockParts(locking.needed(), RowLockMode.KEY_SHARE, LockWait.WAIT);
    } catch (RefusedException e) {
      throw SqlErrors.of(e.refusal());
    }
  }

  /** Repeats all searches, and returns whether a removed parent has children now. */
  private boolean findsOrphans() {
    locking.forgetSearches();
    for (Search search : searches) {
      var _ = lockParts(search.parents(), RowLockMode.KEY_WRITE, LockWait.WAIT);
      if (findsOrphans(search)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Repeats one search, and tries again after a conflict. The next snapshot is then pinned in more
   * regions.
   */
  private boolean findsOrphans(Search search) {
    for (int attempt = 1; ; attempt++) {
      Transaction.View view = locking.searchChildren(search.parents(), search.children());
      try {
        return search.hasOrphans().test(view);
      } catch (SqlException e) {
        if (!e.isConflict() || attempt == REPAIRS_MAX) {
          throw e;
        }
      }
    }
  }

  /**
   * Runs a statement, and repeats it while the node lacks the memory for it. That is registered as
   * a wait for the largest other transaction, so it shows as a wait, and a deadlock is found.
   */
  <T> Outcome<T> run(Waiter.Attempt<T> statement) {
    Outcome<T> outcome = await(waiter.start(statement, waiter.deadline()));
    if (!lacksMemory(outcome)) {
      return outcome;
    }
    // Others wait for the session's transaction, even if one for DDL or a sequence is running.
    Waits waits = connection.open().stream().findFirst().orElse(transaction).locking().waits();
    try {
      while (lacksMemory(outcome)) {
        List<TransactionId> holder = transaction.largestOther().stream().toList();
        var _ = SqlErrors.valueOf(waiter.await(waits.await(holder, waiter.deadline()).future()));
        waiter.pause(MEMORY_PAUSE);
        outcome = await(waiter.start(statement, waiter.deadline()));
      }
      return outcome;
    } finally {
      waits.end();
    }
  }

  private boolean lacksMemory(Outcome<?> outcome) {
    return outcome instanceof Outcome.Refused<?> refused
        && transaction.waitsForMemory(refused.refusal());
  }

  /**
   * Waits for a statement. If the wait is cancelled, the statement still runs, and no other may
   * follow it. So the transaction is rolled back, unless it has a savepoint and the statement ends
   * soon.
   */
  <T> Outcome<T> await(CompletableFuture<Outcome<T>> statement) {
    try {
      return waiter.await(statement);
    } catch (SqlException e) {
      locking.cancel();
      if (savepoints.isEmpty() || !Waiter.endsSoon(statement)) {
        transaction.rollBack();
      }
      throw e;
    }
  }
}
