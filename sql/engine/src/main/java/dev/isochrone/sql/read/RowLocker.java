package dev.isochrone.sql.read;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.ChunkReader;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.transaction.UsedTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Locks the rows of a table as PostgreSQL does. The store locks keys, also those without a row, so
 * this class gives back the locks that PostgreSQL would not have taken.
 *
 * <p>A request for locks also returns the newest version of each row. A row is <b>skipped</b> if
 * another transaction holds its lock, and the request has not waited. Several methods first try
 * without waiting, and give locks back before they wait. They can do that only if the transaction
 * can release single locks of the table ({@code canUnlock}), and otherwise ask just once.
 *
 * <p>The mode {@code WRITE} is for an insert or an update that keeps all unique columns, and {@code
 * KEY_WRITE} for other writes. {@code NONE} takes no lock, but waits for the row's writer.
 */
public record RowLocker(SqlTransaction transaction, Table table) {
  /**
   * Each further request of {@code lockInOrder} tries so many rows for each row that the round
   * before has locked. That keeps the work linear if other transactions hold many rows of a
   * statement.
   */
  private static final int TRIED_PER_TAKEN = 16;

  /**
   * Locks rows that the statement has read. Returns their newest versions in this order; empty if a
   * row is gone or skipped. Fails with 40001 if one has got another key, so the statement runs
   * again.
   */
  public List<Optional<@Nullable Object[]>> lockFound(
      List<@Nullable Object[]> found, RowLockMode mode, LockWait wait) {
    return lockFound(found, mode, wait, /* isSorted= */ false);
  }

  /**
   * Like {@code lockFound(List, RowLockMode, LockWait)}. If the statement has sorted the rows, it
   * waits for them in that order, and otherwise in the order of their keys.
   */
  public List<Optional<@Nullable Object[]>> lockFound(
      List<@Nullable Object[]> found, RowLockMode mode, LockWait wait, boolean isSorted) {
    List<Key> keys = Lists.transform(found, RowCodec::keyOf);
    List<LockedRow> locked =
        wait == LockWait.WAIT ? lockInOrder(keys, mode, isSorted) : lock(keys, mode, wait);
    List<Optional<@Nullable Object[]>> newest = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      LockedRow row = locked.get(i);
      newest.add(row.isSkipped() ? Optional.empty() : decode(keys.get(i), row));
      // mayHaveMoved says that an update may have changed the key of a row here since the
      // statement's read. If the row is then missing or different, the statement's row may live on
      // under another key, and only a new run finds it.
      if (row.mayHaveMoved()
          && wait != LockWait.SKIP_LOCKED
          && !Arrays.equals(found.get(i), newest.get(i).orElse(null))) {
        throw changed();
      }
    }
    // PostgreSQL holds no lock on a row that is gone.
    giveBack(keys, locked, row -> row.document().isEmpty());
    return newest;
  }

  /**
   * Like {@link #lockFound}, for rows that the transaction has not written since it read them. It
   * takes no lock if the transaction has closed the table, and has read its newest versions.
   */
  public List<Optional<@Nullable Object[]>> lockForEdit(
      List<@Nullable Object[]> found, RowLockMode mode) {
    return rows().readsNewest()
        ? Lists.transform(found, Optional::of)
        : lockFound(found, mode, LockWait.WAIT);
  }

  /**
   * Locks the row with a key without reading it first, which saves a request.
   *
   * <p>It must not wait for a row that turns out to be absent or unwanted, because PostgreSQL would
   * not. So if it can give locks back, the first request waits only if any row is wanted, and then
   * only for a row that exists. That request returns the row even if it skips the lock. If the row
   * is wanted and was skipped, a second request locks it in the caller's way.
   *
   * @param isAnyWanted whether the key is the only condition, so that it can wait for an unread row
   * @return a list with the result of {@link #lockFound} for that row. The list is empty if the
   *     caller must read the row after all, because it may be absent or unwanted
   */
  public List<Optional<@Nullable Object[]>> lockUnread(
      Key key,
      RowLockMode mode,
      LockWait wait,
      Predicate<@Nullable Object[]> isWanted,
      boolean isAnyWanted) {
    boolean canUnlock = rows().canUnlock();
    LockWait first =
        (isAnyWanted && wait == LockWait.WAIT) ? LockWait.WAIT_IF_PRESENT : LockWait.SKIP_LOCKED;
    LockedRow locked = lock(List.of(key), mode, canUnlock ? first : wait).get(0);
    Optional<@Nullable Object[]> row = decode(key, locked).filter(isWanted);
    if (canUnlock ? row.isEmpty() : locked.isSkipped()) {
      giveBack(List.of(key), List.of(locked), any -> true);
      return List.of();
    }
    return List.of(
        row.isPresent() && locked.isSkipped()
            ? lockFound(row.stream().toList(), mode, wait).get(0).filter(isWanted)
            : row);
  }

  /** Waits for the row with a key, and keeps its lock only if it is there and wanted. */
  public Optional<@Nullable Object[]> lockIf(
      Key key, RowLockMode mode, Predicate<@Nullable Object[]> isWanted) {
    List<LockedRow> locked = lock(List.of(key), mode, LockWait.WAIT);
    Optional<@Nullable Object[]> row = decode(key, locked.get(0)).filter(isWanted);
    giveBack(List.of(key), locked, any -> row.isEmpty());
    return row;
  }

  /**
   * Locks the keys of new rows. Returns the position of a key that has a row already, or -1.
   *
   * <p>It first tries all keys without waiting. If another transaction holds one, it gives the
   * locks back, waits for the writers, and locks again only if no key has a row.
   */
  public int claim(List<Key> keys) {
    LockWait first = rows().canUnlock() ? LockWait.SKIP_LOCKED : LockWait.WAIT;
    List<LockedRow> rows = lock(keys, RowLockMode.WRITE, first);
    if (Iterables.any(rows, LockedRow::isSkipped)) {
      giveBack(keys, rows, any -> true); // Waiting with later keys in hand could deadlock.
      rows = lock(keys, RowLockMode.NONE, LockWait.WAIT);
      rows = firstPresent(rows) < 0 ? lock(keys, RowLockMode.WRITE, LockWait.WAIT) : rows;
    }
    return firstPresent(rows);
  }

  private static int firstPresent(List<LockedRow> rows) {
    return Iterables.indexOf(rows, row -> row.document().isPresent());
  }

  /**
   * Strengthens the locks of rows whose unique columns change. The stronger lock must wait for the
   * transactions that have written children of a row, which refer to it by a foreign key. Such a
   * transaction may go on to update the row itself, and would then wait for the weaker lock: a
   * deadlock. So this method gives up the weaker lock before it waits. It fails with 40001 if a row
   * has changed meanwhile.
   */
  public void lockKeys(List<@Nullable Object[]> lockedRows) {
    List<Key> keys = Lists.transform(lockedRows, RowCodec::keyOf);
    if (rows().canUnlock()) {
      List<LockedRow> tried = lock(keys, RowLockMode.KEY_WRITE, LockWait.SKIP_LOCKED);
      if (tried.stream().noneMatch(LockedRow::isSkipped)) {
        return;
      }
      giveBack(keys, tried, any -> true);
      rows().unlock(HomeKeys.replicas(table, keys));
    }
    List<Optional<@Nullable Object[]>> newest =
        lockFound(lockedRows, RowLockMode.KEY_WRITE, LockWait.WAIT);
    for (int i = 0; i < keys.size(); i++) {
      if (!Arrays.equals(lockedRows.get(i), newest.get(i).orElse(null))) {
        throw changed();
      }
    }
  }

  /**
   * Locks rows as if it took them one by one, because applications avoid deadlocks by locking in
   * one order. It tries many rows at once without waiting. At the first row that another
   * transaction holds, it gives back the locks of the later rows, and waits for that row alone.
   */
  private List<LockedRow> lockInOrder(List<Key> keys, RowLockMode mode, boolean isSorted) {
    if (keys.size() < 2 || !rows().canUnlock()) {
      return lock(keys, mode, LockWait.WAIT);
    }
    Map<Key, Bytes> encoded = Maps.toMap(keys, KeyTuple::encode);
    List<Key> order = new ArrayList<>(encoded.keySet());
    if (!isSorted) {
      order.sort(Comparator.comparing(key -> Objects.requireNonNull(encoded.get(key))));
    }
    List<LockedRow> locked = new ArrayList<>(order.size());
    for (int count = order.size(); locked.size() < order.size(); ) {
      List<Key> next = order.subList(locked.size(), Math.min(order.size(), locked.size() + count));
      List<LockedRow> tried = lock(next, mode, LockWait.SKIP_LOCKED);
      int free = (int) tried.stream().takeWhile(row -> !row.isSkipped()).count();
      locked.addAll(tried.subList(0, free));
      if (free < next.size()) {
        giveBack(next.subList(free, next.size()), tried.subList(free, next.size()), any -> true);
        locked.addAll(lock(List.of(next.get(free)), mode, LockWait.WAIT));
      }
      count = TRIED_PER_TAKEN * (free + 1);
    }
    Map<Key, LockedRow> byKey = new HashMap<>();
    Streams.forEachPair(order.stream(), locked.stream(), byKey::put);
    return keys.stream().map(key -> Objects.requireNonNull(byKey.get(key))).toList();
  }

  /**
   * Locks stored keys. A global table stores each row under every home, as keys that this class
   * calls its <b>replicas</b>. An exclusive mode, which is one that waits for itself, locks all
   * these keys. {@code NOWAIT} fails only for a row that exists, because PostgreSQL has no lock on
   * any other key.
   */
  public List<LockedRow> lock(List<Key> keys, RowLockMode mode, LockWait wait) {
    if (keys.isEmpty()) {
      return List.of();
    }
    List<LockedRow> rows =
        (table.isGlobal() && mode.waitsFor(mode))
            ? lockReplicas(keys, mode, wait)
            : rows().lock(keys, mode, wait);
    if (wait == LockWait.NOWAIT
        && rows.stream().anyMatch(row -> row.isSkipped() && row.document().isPresent())) {
      throw SqlState.LOCK_NOT_AVAILABLE.error(
          "could not obtain lock on row in relation \"%s\"", table.name());
    }
    return rows;
  }

  /**
   * Locks each row of a global table in all homes, or in none if it is skipped in one. All writers
   * take the homes in the same order, which prevents deadlocks.
   */
  private List<LockedRow> lockReplicas(List<Key> keys, RowLockMode mode, LockWait wait) {
    List<List<LockedRow>> byHome = new ArrayList<>();
    for (String home : table.homes()) {
      byHome.add(
          rows().lock(keys.stream().map(key -> HomeKeys.withHome(key, home)).toList(), mode, wait));
    }
    List<LockedRow> rows = new ArrayList<>(byHome.get(0));
    List<Key> useless = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      List<Key> taken = new ArrayList<>();
      for (int home = 0; home < byHome.size(); home++) {
        LockedRow replica = byHome.get(home).get(i);
        if (replica.isSkipped()) {
          rows.set(i, replica);
        } else if (replica.isNew()) {
          taken.add(HomeKeys.withHome(keys.get(i), table.homes().get(home)));
        }
      }
      useless.addAll(rows.get(i).isSkipped() ? taken : List.of());
    }
    rows().unlock(useless);
    return rows;
  }

  /** Unlocks the unwanted rows, except those whose locks the transaction held before. */
  private void giveBack(List<Key> keys, List<LockedRow> rows, Predicate<LockedRow> isUnwanted) {
    List<Key> unwanted = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (rows.get(i).isNew() && isUnwanted.test(rows.get(i))) {
        unwanted.add(keys.get(i));
      }
    }
    if (!unwanted.isEmpty()) {
      rows().unlock(HomeKeys.replicas(table, unwanted));
    }
  }

  /** The values of a row that the store has returned for a lock. */
  public Optional<@Nullable Object[]> decode(Key key, LockedRow row) {
    ChunkReader chunks = new ChunkReader(transaction, table.spec(), Guard.LOCK);
    return row.document().map(stored -> table.codec().decode(key, chunks.read(key, stored)));
  }

  private UsedTable rows() {
    return transaction.table(table.spec());
  }

  private SqlException changed() {
    return SqlState.SERIALIZATION_FAILURE.error(
        "a row of \"%s\" has changed while the statement waited for its key", table.name());
  }
}
