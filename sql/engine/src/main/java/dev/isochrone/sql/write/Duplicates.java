package dev.isochrone.sql.write;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.transaction.UsedTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the existing row that has a unique value of a new row, for {@code ON CONFLICT} and for
 * checks of unique indexes. That row is the value's <b>holder</b>. The <b>arbiters</b> are, as in
 * PostgreSQL, the unique indexes in which a conflict counts.
 *
 * <p>A transaction that is writing the holder may need the holder's index entries. So this class
 * keeps no entry locked while it waits for a row, which would deadlock. For that it uses the lock
 * mode {@code NONE}, which waits for a row's writer but takes no lock, and it releases single
 * locks. Some transactions can't do either ({@code canUnlock} is false). They keep each lock, so
 * nothing can change behind them, and they never search twice.
 */
record Duplicates(SqlTransaction transaction, Table table) {
  /** A key of the table, or a unique entry of an index. */
  record Value(Index index, Key key) {
    TableSpec spec() {
      return index.isKey() ? index.spec() : index.entries().spec();
    }
  }

  /**
   * Returns the row that conflicts with a new row in one of these indexes, locked in {@code mode}.
   * If there is none, it locks the new row's values.
   */
  Optional<@Nullable Object[]> find(
      @Nullable Object[] row,
      Key key,
      List<Index> indexes,
      RowLockMode mode,
      Runnable checkCancelled) {
    List<Index> arbiters = withClaims(indexes);
    List<Value> values = valuesOf(row, key, arbiters, checkCancelled);
    // With only the primary key, one lock serves both the update and the insert.
    if (mode.isWrite() && arbiters.equals(List.of(table.primary()))) {
      return new RowLocker(transaction, table)
          .decode(key, lock(new Value(table.primary(), key), mode));
    }
    // The search keeps no lock on a value that it finds free. So `claim` locks the values
    // afterwards. If another row has taken one in between, it fails, and the search repeats. A
    // transaction that can't unlock has locked each value during the search already.
    do {
      for (Value value : values) {
        Optional<@Nullable Object[]> holder =
            arbiters.contains(value.index())
                ? findHolder(value.index(), value.key(), mode)
                : Optional.empty();
        if (holder.isPresent()) {
          return holder;
        }
      }
    } while (transaction.table(table.spec()).canUnlock() && !claim(values, arbiters));
    return Optional.empty();
  }

  static List<Index> withClaims(List<Index> indexes) {
    return indexes.stream().flatMap(index -> index.withClaims().stream()).toList();
  }

  /**
   * The unique values of a new row: its primary key, unless that is hidden, and then its unique
   * entries in these indexes.
   */
  List<Value> valuesOf(
      @Nullable Object[] row, Key key, List<Index> indexes, Runnable checkCancelled) {
    List<Value> values = new ArrayList<>();
    if (!table.codec().hasHiddenKey()) {
      values.add(new Value(table.primary(), key));
    }
    for (Index index : indexes) {
      if (!index.isKey()) {
        IndexWriter.newEntry(index, row, checkCancelled)
            .map(Row::key)
            .filter(EntryCodec::isUnique)
            .ifPresent(entry -> values.add(new Value(index, entry)));
      }
    }
    return values;
  }

  /** Prefetches the keys and unique entries of new rows, and the rows that those entries name. */
  void prefetch(List<@Nullable Object[]> rows, List<Index> arbiters, Runnable checkCancelled) {
    List<Key> keys = new ArrayList<>(Lists.transform(rows, RowCodec::keyOf));
    for (Index index : table.allIndexes()) {
      // Computes the entries only for arbiters, and for indexes of plain columns. The expressions
      // of other indexes must not fail for a row that is never inserted.
      if (index.isUnique() && !index.isKey() && (index.isPlain() || arbiters.contains(index))) {
        List<Key> entries =
            rows.stream()
                .flatMap(row ->
                    index.withClaims().stream()
                        .flatMap(each -> each.entry(row, checkCancelled).stream()))
                .map(Row::key)
                .filter(entry -> EntryCodec.isUnique(entry) && KeyValues.fits(entry))
                .toList();
        transaction
            .table(index.entries().spec())
            .prefetch(entries)
            .forEach(entry -> keys.add(EntryCodec.rowOf(entry)));
      }
    }
    var _ =
        transaction.table(table.spec()).prefetch(keys.stream().filter(KeyValues::fits).toList());
  }

  /**
   * Locks all values in the order in which an insert would. If a row has taken the value of an
   * arbiter meanwhile, it releases the new locks, and returns false. Only a new lock is tested:
   * under an older lock, no other transaction can have taken the value, and its entry may be one
   * that the search has found left over. The name has nothing to do with the index entries that are
   * called claims.
   */
  private boolean claim(List<Value> values, List<Index> arbiters) {
    List<Value> claimed = new ArrayList<>();
    for (Value value : values) {
      LockedRow locked = lock(value, RowLockMode.WRITE);
      if (locked.isNew()) {
        claimed.add(value);
        if (locked.document().isPresent() && arbiters.contains(value.index())) {
          claimed.forEach(this::unlock);
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Whether a row has the values of an entry that the transaction has just locked. It releases the
   * entry while it waits for that row. If the result is false, the entry is locked again.
   */
  boolean isTaken(Index index, Key entry) {
    Value value = new Value(index, entry);
    unlock(value);
    while (findHolder(index, entry, RowLockMode.NONE).isEmpty()) {
      if (claim(List.of(value), List.of(index))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Finds and locks the row that has a unique value. It reads the entry without keeping a lock, and
   * then locks the row that the entry names, if that row still has the value.
   *
   * <p>If the row lacks the value, there are two explanations. Another transaction may have changed
   * both in between, and the search then repeats. Or the entry is <b>left over</b>: the result is
   * then empty, and the entry stays locked, to be replaced.
   */
  private Optional<@Nullable Object[]> findHolder(Index index, Key key, RowLockMode mode) {
    RowLocker rows = new RowLocker(transaction, table);
    if (index.isKey()) {
      return rows.lockIf(key, mode, any -> true);
    }
    Value value = new Value(index, key);
    Predicate<@Nullable Object[]> hasEntry = row -> TableReader.hasEntry(index, row, key);
    while (true) {
      Optional<Key> named = rowOf(key, lock(value, RowLockMode.NONE));
      Optional<@Nullable Object[]> holder = named.flatMap(row -> rows.lockIf(row, mode, hasEntry));
      if (named.isEmpty() || holder.isPresent() || isLeftOver(value, hasEntry)) {
        return holder;
      }
    }
  }

  /**
   * Locks an entry whose row seemed to lack its value, and checks that again. If the entry has
   * changed meanwhile, it unlocks the entry and returns false.
   *
   * <p>No second check is needed if the transaction had the entry locked all along: the lock is not
   * new, or the transaction keeps every lock. Otherwise the entry is left over if it still exists,
   * and the row that it names now lacks the value. That row is read without waiting, because the
   * entry is locked.
   */
  private boolean isLeftOver(Value value, Predicate<@Nullable Object[]> hasEntry) {
    LockedRow entry = lock(value, RowLockMode.WRITE);
    boolean isLeftOver =
        !entry.isNew()
            || !transaction.table(table.spec()).canUnlock()
            || rowOf(value.key(), entry)
                .filter(row -> peek(row).filter(hasEntry).isEmpty())
                .isPresent();
    if (!isLeftOver) {
      unlock(value);
    }
    return isLeftOver;
  }

  /**
   * Finds the claims whose rows are gone, and are not being inserted. A claim is the entry that
   * reserves a unique value for all homes. The answer lasts while the claim is locked.
   *
   * <p>A transaction that can unlock asks for each row in the mode {@code NONE}, without waiting. A
   * row that is skipped has a writer, who may be inserting it, so it does not count as gone.
   *
   * @param named the row that each claim names
   */
  <T> Set<T> leftOver(Map<T, Key> named) {
    UsedTable rows = transaction.table(table.spec());
    List<Key> keys = named.values().stream().distinct().toList();
    if (!keys.isEmpty() && !rows.canUnlock()) {
      // The writer of a row may be waiting for its claim, so this locks only rows that seem gone.
      keys = where(keys, rows.get(keys, Guard.NONE), Optional::isEmpty);
      keys = keys.isEmpty() ? keys : where(keys, rows.get(keys, Guard.LOCK), Optional::isEmpty);
    } else if (!keys.isEmpty()) {
      keys =
          where(
              keys,
              rows.lock(keys, RowLockMode.NONE, LockWait.SKIP_LOCKED),
              row -> !row.isSkipped() && row.document().isEmpty());
    }
    return Set.copyOf(Maps.filterValues(named, Set.copyOf(keys)::contains).keySet());
  }

  private static <T> List<Key> where(List<Key> keys, List<T> rows, Predicate<T> test) {
    return IntStream.range(0, keys.size())
        .filter(i -> test.test(rows.get(i)))
        .mapToObj(keys::get)
        .toList();
  }

  /** The newest version of a row, without waiting for a transaction that has locked it. */
  private Optional<@Nullable Object[]> peek(Key row) {
    LockedRow newest =
        transaction
            .table(table.spec())
            .lock(List.of(row), RowLockMode.NONE, LockWait.SKIP_LOCKED)
            .get(0);
    return new RowLocker(transaction, table).decode(row, newest);
  }

  static Optional<Key> rowOf(Key entry, LockedRow found) {
    return found.document().map(document -> EntryCodec.rowOf(new Row(entry, document)));
  }

  private LockedRow lock(Value value, RowLockMode mode) {
    return transaction.table(value.spec()).lock(List.of(value.key()), mode, LockWait.WAIT).get(0);
  }

  private void unlock(Value value) {
    transaction.table(value.spec()).unlock(List.of(value.key()));
  }
}
