package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The statements of a transaction that take or give back row locks, as for {@code UPDATE} or {@code
 * SELECT FOR SHARE}. The rules of {@link Transaction} for threads apply.
 *
 * <p>Locks are only in the memory of leaders, and can get lost. So this class also records each
 * locked row in {@link Reads}, as a condition of the commit. The commit then fails if the lock was
 * lost and the row has changed. At READ COMMITTED, giving a lock back also drops its condition.
 *
 * <p><b>Parent</b> and <b>child</b> are the two rows of a foreign key. A new child locks its parent
 * as KEY_SHARE. A transaction that removes a parent locks it as KEY_WRITE, and then searches for
 * its children.
 */
public final class Locking {
  /** What a statement locks, without its keys. */
  public record Wanted(TableSpec table, RowLockMode mode) {}

  private final Transaction transaction;
  private final Coordinator node;
  private final Statements statements;
  private final Reads reads;
  private final HeldLocks locks;
  private final Waits waits;
  private volatile @Nullable Acquisition running;

  /** The answers of the statement's last {@link #lockAhead} for its parents. */
  private List<Reply.Locked> parentsAhead = List.of();

  /**
   * The latest time at which the transaction has read a row under a KEY_WRITE lock. All former
   * holders of such rows have committed by this time, so a search for children must not be earlier.
   */
  private HlcTimestamp lockedAt = HlcTimestamp.MIN;

  Locking(Transaction transaction, Coordinator node, Statements statements, HeldLocks locks) {
    this.transaction = transaction;
    this.node = node;
    this.statements = statements;
    this.reads = statements.reads();
    this.locks = locks;
    this.waits = new Waits(locks.owner(), node.calls());
  }

  public Waits waits() {
    return waits;
  }

  /** Whether the transaction has asked for a lock. Thread-safe. */
  public boolean isUsed() {
    return !locks.isEmpty();
  }

  /** Empty unless a statement is taking locks. Thread-safe. */
  public Optional<Wanted> wanted() {
    return Optional.ofNullable(running).flatMap(Acquisition::wanted);
  }

  /**
   * Makes the commit depend on table or advisory locks, which are leases and can expire. {@code
   * check} returns a refusal if they have. The commit then takes two phases, and runs the check
   * between them. At that point its rows are prepared, so the next holder of those locks would wait
   * for them.
   */
  public void requireLease(Supplier<Optional<Refusal>> check) {
    locks.requireLease(check);
  }

  public RowLockMode modeOf(PlacedKey key) {
    return locks.modeOf(key.stored());
  }

  /** Locks rows, and reads their newest versions. */
  public CompletableFuture<Outcome<LockedRows>> lock(List<PlacedKey> keys, LockRequest request) {
    return transaction.statement(() -> read(keys, request));
  }

  /** Lets a statement that waits for a lock fail soon. Thread-safe. */
  public void cancel() {
    Optional.ofNullable(running).ifPresent(Acquisition::cancel);
  }

  /** Locks rows and reads their newest versions, within a running statement. */
  Step<LockedRows> read(List<PlacedKey> keys, LockRequest request) throws RefusedException {
    SortedMap<StoredKey, PlacedKey> distinct = PlacedKey.sort(keys);
    distinct.keySet().removeIf(key -> isOwn(key, request.mode()));
    // The parents were locked and read by lockAhead, so its replies answer this request too.
    if (request.mode() == RowLockMode.KEY_SHARE && hasLockedAhead(distinct.keySet())) {
      return remember(keys, distinct.keySet(), request, parentsAhead, locks.mark());
    }
    int more = 0;
    for (StoredKey key : distinct.keySet()) {
      more += locks.modeOf(key) == RowLockMode.NONE ? 1 : 0;
    }
    transaction.requireRoom(more, 0, /* willWrite= */ true);
    int mark = locks.mark();
    return acquire(distinct, request)
        .then(replies -> remember(keys, distinct.keySet(), request, replies, mark));
  }

  /**
   * Whether a request for this row needs no call. That takes three things:
   *
   * <ul>
   *   <li>The transaction holds a write lock on the row.
   *   <li>The wanted mode is a lock that {@code WRITE} covers. So it is not {@code NONE}, and not
   *       one of the stronger modes {@code UPDATE} and {@code KEY_WRITE}.
   *   <li>The transaction knows the stored version. Either it has both read and written the row, or
   *       it wants {@code WRITE} for a key that it has found without any version, as after {@code
   *       lockAhead}.
   * </ul>
   */
  private boolean isOwn(StoredKey key, RowLockMode wanted) {
    RowLockMode held = locks.modeOf(key);
    if (!held.isWrite() || !RowLockMode.WRITE.covers(wanted) || wanted == RowLockMode.NONE) {
      return false;
    }
    return statements.writes().contains(key)
        ? reads.rows().containsKey(key)
        : wanted == RowLockMode.WRITE && reads.wasNeverWritten(key);
  }

  /** Whether the last {@link #lockAhead} has read all these rows, and they are still locked. */
  private boolean hasLockedAhead(Set<StoredKey> keys) {
    return !parentsAhead.isEmpty()
        && keys.stream().allMatch(key -> locks.modeOf(key) != RowLockMode.NONE)
        && parentsAhead.stream()
            .flatMap(reply -> reply.rows().rows().stream())
            .map(KeyedRow::key)
            .collect(Collectors.toSet())
            .containsAll(keys);
  }

  /**
   * Locks the keys of new rows and their parents in one round trip, so that the statement's later
   * requests for these locks need no call. This is only a shortcut: it waits for no lock, and keeps
   * none unless all keys are unused and all parents exist. Otherwise the statement meets each wait
   * and error later, in its usual place.
   *
   * @param fresh the keys of the rows to insert
   */
  public CompletableFuture<Outcome<Step.Ok>> lockAhead(
      List<PlacedKey> fresh, List<PlacedKey> parents, TimeLimit deadline) {
    return transaction.statement(() -> {
      SortedMap<StoredKey, PlacedKey> written = PlacedKey.sort(fresh);
      SortedMap<StoredKey, PlacedKey> shared = PlacedKey.sort(parents);
      written.keySet().removeIf(key -> locks.modeOf(key) != RowLockMode.NONE);
      shared
          .keySet()
          .removeIf(key -> written.containsKey(key) || isOwn(key, RowLockMode.KEY_SHARE));
      statements.admit(fresh);
      statements.admit(parents);
      transaction.requireRoom(written.size() + shared.size(), 0, /* willWrite= */ true);
      return tryAll(written, shared, deadline);
    });
  }

  /**
   * Tries to lock the new keys as {@code WRITE} and the parents as {@code KEY_SHARE}, without
   * waiting, and keeps all these locks or none. A refusal counts as no replies, so it only makes
   * this method give the locks back.
   */
  private Step<Step.Ok> tryAll(
      SortedMap<StoredKey, PlacedKey> written,
      SortedMap<StoredKey, PlacedKey> shared,
      TimeLimit deadline)
      throws RefusedException {
    int mark = locks.mark();
    List<Routes.Batch> ofWritten = node.calls().routes().batches(written);
    List<Routes.Batch> ofShared = node.calls().routes().batches(shared);
    LockRequest write = LockRequest.ifFree(RowLockMode.WRITE, deadline);
    LockRequest share = LockRequest.ifFree(RowLockMode.KEY_SHARE, deadline);
    return locks
        .tryAll(ImmutableMap.of(write, ofWritten, share, ofShared), deadline)
        .orElse(refusal -> Step.done(List.of()))
        .then(replies -> {
          int count = ofWritten.size();
          // The replies for the new keys come first, and then those for the parents. Give all locks
          // back if a row was skipped, a new key is in use, or a parent is missing.
          if (replies.size() < count + ofShared.size()
              || countRows(replies.subList(0, count)) > 0
              || countRows(replies.subList(count, replies.size())) < shared.size()) {
            SortedSet<StoredKey> asked = locks.dropSince(mark);
            asked.addAll(Sets.union(written.keySet(), shared.keySet()));
            return locks.weaken(asked);
          }
          replies.forEach(
              reply -> reads.sources().add(node.calls().origin(), reply.rows().since()));
          parentsAhead = replies.subList(count, replies.size());
          return remember(List.of(), written.keySet(), write, replies.subList(0, count), mark)
              .then(any -> Step.OK);
        });
  }

  private static long countRows(List<Reply.Locked> replies) {
    return replies.stream()
        .flatMap(reply -> reply.rows().rows().stream())
        .filter(each -> !RecordCodec.isTombstone(each.row().record()))
        .count();
  }

  /** Call it when a statement begins, because that statement must read its parents anew. */
  public void forgetParentsAhead() {
    parentsAhead = List.of();
  }

  Step<List<Reply.Locked>> acquire(SortedMap<StoredKey, PlacedKey> keys, LockRequest request) {
    Acquisition acquisition = new Acquisition(statements, locks, waits, keys, request);
    running = acquisition;
    return acquisition.run().always(() -> running = null);
  }

  /**
   * Turns the leaders' replies into the statement's result and into conditions of the commit. At
   * READ COMMITTED, the commit checks a row's version only for the mode SHARE or a stronger one,
   * because weaker locks let others update the row.
   *
   * @param keys the rows to return
   * @param asked the rows that the replies answer for
   * @param mark the mark of the locks before the request
   */
  private Step<LockedRows> remember(
      List<PlacedKey> keys,
      Set<StoredKey> asked,
      LockRequest request,
      List<Reply.Locked> replies,
      int mark)
      throws RefusedException {
    Set<StoredKey> skipped = new HashSet<>();
    List<Reply.Rows> rows = new ArrayList<>(replies.size());
    // Each reply has the time at which its leader has read. The result gets the earliest of these,
    // and the latest time at which an update may have moved a row away from one of the keys.
    HlcTimestamp earliest = HlcTimestamp.MAX;
    HlcTimestamp lastChange = HlcTimestamp.MIN;
    for (Reply.Locked reply : replies) {
      skipped.addAll(reply.skipped());
      rows.add(reply.rows());
      earliest = earliest.min(reply.rows().at());
      lastChange = lastChange.max(reply.keyChangedAt());
    }
    HlcTimestamp at = earliest;
    HlcTimestamp keyChangedAt = lastChange;
    node.onSeen(keyChangedAt); // A statement that runs again must find the rows at their new keys.
    if (request.mode() == RowLockMode.KEY_WRITE) {
      lockedAt = rows.stream().map(Reply.Rows::at).reduce(lockedAt, HlcTimestamp::max);
    }
    Set<StoredKey> locked = skipped.isEmpty() ? asked : Sets.difference(asked, skipped);
    boolean keepsVersion = request.mode().covers(RowLockMode.SHARE);
    return reads
        .locked(
            keepsVersion || !transaction.isReadCommitted() ? locked : Set.of(),
            rows,
            request.deadline().get())
        .then(found -> {
          if (!keepsVersion) {
            locked.forEach(key -> onWeakLock(key, found.get(key)));
          }
          return statements
              .rows(keys, found)
              .map(read ->
                  new LockedRows(read, locks.grantedSince(mark), skipped, at, keyChangedAt));
        });
  }

  /**
   * Handles a row whose lock lets others update it. Above READ COMMITTED it counts as an unlocked
   * read. At READ COMMITTED, a row that is held as KEY_SHARE must only still exist at the commit.
   */
  private void onWeakLock(StoredKey key, @Nullable StoredRow row) {
    if (!transaction.isReadCommitted()) {
      reads.onUnlocked(key);
    } else if (locks.modeOf(key) == RowLockMode.KEY_SHARE
        && row != null
        && !RecordCodec.isTombstone(row.record())) {
      reads.expectPresent(key, row.version());
    }
  }

  /** Names the present moment for {@link #unlockSince}. */
  public int mark() {
    return locks.mark();
  }

  /**
   * Refuses if another transaction has changed a row that this one has locked as KEY_WRITE after a
   * mark, so that the lock must have been lost. Without such rows, it sends no call.
   */
  public CompletableFuture<Outcome<Step.Ok>> validateKeysSince(int mark, TimeLimit deadline) {
    return transaction.statement(() -> {
      Set<StoredKey> keys = locks.grantedSince(mark);
      keys.removeIf(
          key -> locks.modeOf(key) != RowLockMode.KEY_WRITE || !reads.rows().containsKey(key));
      return keys.isEmpty()
          ? Step.OK
          : node.calls()
              .repeatUnlessAway(
                  Refusals::isTransient, deadline, () -> reads.validateOnly(keys, deadline))
              .then(any -> Step.OK);
    });
  }

  /** Gives back the locks after a mark. The writes since then must be rolled back already. */
  public CompletableFuture<Outcome<Step.Ok>> unlockSince(int mark) {
    return transaction.statement(() -> giveBack(locks.dropSince(mark)));
  }

  /** Gives back the locks after a mark, but only those of the rows that match. */
  public CompletableFuture<Outcome<Step.Ok>> unlockSince(
      int mark, Predicate<StoredKey> isUnwanted) {
    return transaction.statement(() -> giveBack(locks.dropSince(mark, isUnwanted)));
  }

  /**
   * Gives back the last lock of each of these rows, if it came after a mark and the row is
   * unwritten.
   */
  public CompletableFuture<Outcome<Step.Ok>> unlock(List<PlacedKey> keys, int mark) {
    SortedSet<StoredKey> unwritten = new TreeSet<>(Lists.transform(keys, PlacedKey::stored));
    unwritten.removeIf(key -> statements.writes().contains(key));
    unwritten.removeIf(key -> !locks.dropLast(key, mark));
    return transaction.statement(() -> giveBack(unwritten));
  }

  /**
   * Adjusts the commit's conditions to locks that were just dropped, and tells the leaders. A row
   * may keep a weaker lock from an earlier statement.
   *
   * <p>Above READ COMMITTED, the row remains a read that the commit validates, but now an unlocked
   * one. At READ COMMITTED, the remaining lock decides. With {@code SHARE} or a stronger mode, the
   * condition stays. With {@code KEY_SHARE}, the row must only still exist. Without a lock, the
   * condition goes.
   */
  private Step<Step.Ok> giveBack(SortedSet<StoredKey> keys) {
    for (StoredKey key : keys) {
      RowLockMode left = locks.modeOf(key);
      reads.parents().remove(key);
      if (!transaction.isReadCommitted()) {
        reads.onUnlocked(key);
      } else if (!left.covers(RowLockMode.SHARE)) {
        reads.forget(key, /* isNeeded= */ left == RowLockMode.KEY_SHARE);
      }
    }
    return locks.weaken(keys);
  }

  /**
   * Returns the view in which to search for the children of rows that a transaction of READ
   * COMMITTED holds as KEY_WRITE. The view has all children that were committed before those locks,
   * because it is not earlier than {@code lockedAt}.
   *
   * <p>A lock can get lost, and another child can then appear. But the commit of each new child
   * checks that its parent exists, and replicas note the times of such checks. The commit fails
   * with {@link Refusals#CHECKED} if a parent was checked after {@code lockedAt}, because it may
   * have got another child since.
   */
  public Transaction.View searchChildren(List<PlacedKey> parents, TableSpec children) {
    parents.forEach(parent -> reads.parents().add(parent.stored(), lockedAt));
    reads.parents().addChildren(children, node.calls().routes());
    Transaction.View view = transaction.newView();
    view.statements.reads().notBefore(lockedAt);
    return view;
  }

  /** The number of the transaction's locks that are in memory, and not stored locks. */
  public long count() {
    return locks.count();
  }

  /** The locks in memory, each with the mode that it needs as a stored lock. */
  public SortedMap<StoredKey, RowLockMode> toStore() throws RefusedException {
    Routes routes = node.calls().routes();
    SortedMap<StoredKey, RowLockMode> modes = locks.modes();
    for (Map.Entry<StoredKey, RowLockMode> lock : modes.entrySet()) {
      lock.setValue(CommitPlan.toStore(routes.table(lock.getKey().tableId()), lock.getValue()));
    }
    return modes;
  }

  /** Frees the memory of the locks and their conditions, once they are stored and validated. */
  public CompletableFuture<Outcome<Step.Ok>> forgetStored() {
    return transaction.statement(() -> giveBack(locks.dropStored()));
  }

  /** Call it before locking all parents and searching their children again. */
  public void forgetSearches() {
    reads.parents().clear();
  }

  /**
   * The rows that must still exist at the commit, such as parents that are held as KEY_SHARE,
   * without index entries. A commit over regions also fails if one of them has been updated.
   */
  public List<PlacedKey> needed() throws RefusedException {
    List<PlacedKey> keys = new ArrayList<>();
    for (StoredKey key : reads.needed().keySet()) {
      keys.add(node.calls().routes().place(key));
    }
    keys.removeIf(key -> CommitPlan.isIndex(key.table()));
    return keys;
  }

  /**
   * Notes keys from which an update has moved rows to other keys. The commit marks these writes, so
   * that the next holder of such a key learns of the move.
   */
  public void onKeysChanged(List<PlacedKey> former) {
    former.forEach(key -> statements.writes().formerKeys().add(key.stored()));
  }
}
