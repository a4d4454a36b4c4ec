package dev.isochrone.zone.sql;

import com.google.common.collect.Lists;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.RowScan.Order;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Options;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A table that is not transactional, as a transaction of SQL uses it. It is read by plain gets and
 * scans, outside any transaction of the node. It has no locks, so only a transaction of a single
 * statement may write it. {@link PlainRows} collects the rows for a single write at the commit,
 * whose conditions are the versions that were read.
 *
 * <p>Each read has a {@code Guard}, which says what must protect it from other writers. {@code
 * NONE} asks for nothing, and {@code CLOSED} says that the transaction has closed the table to
 * other writers. A get with any other guard, such as a lock, counts as a read for that write.
 */
sealed class PlainTable extends NodeTable {
  /**
   * Any table in a weak transaction: a transaction whose read level is below strong. It only reads,
   * and uses its own level instead of the table's default.
   */
  static final class LocalCopy extends PlainTable {
    LocalCopy(NodeTransaction owner, TableSpec table) {
      super(owner, table);
    }

    @Override
    Optional<ReadLevel> levelFor(Guard guard) {
      return Optional.of(level());
    }

    /** Whether a part of a query's plan may run at the partitions of this table. */
    @Override
    public boolean canCompute() {
      return owner.copies.canCompute(table) && table.attributes().isTransactional();
    }
  }

  PlainTable(NodeTransaction owner, TableSpec table) {
    super(owner, table);
  }

  /**
   * The read level for a guard; empty for the table's default. A read of a closed table must see
   * the present, so it uses the transaction's level.
   *
   * <p>Throws in a serializable transaction ({@code isValidated}), whose commit must check that
   * nothing it has read has changed, and can't check that for this table. Two kinds of such
   * transactions may read all the same: one of a single statement, and the read-only one of {@code
   * pg_dump}, which then reads this table outside its snapshot.
   */
  Optional<ReadLevel> levelFor(Guard guard) {
    Options options = owner.options();
    if (options.isValidated() && !options.isDump() && !options.isSingleStatement()) {
      throw PlainRows.notTransactional(table, "a serializable read");
    }
    return guard == Guard.CLOSED ? Optional.of(level()) : Optional.empty();
  }

  /**
   * Throws unless the transaction is strong, has a single statement, and has written no rows of
   * transactional tables. The commit sends the rows of this table in a plain write, which would not
   * be atomic with such rows.
   */
  private void requireWritable() {
    owner.requireStrong();
    if (!owner.options().isSingleStatement()) {
      throw PlainRows.notTransactional(table, "writing in a transaction of several statements");
    } else if (owner.hasBegun() && owner.begun().transaction().rowCount() > 0) {
      throw mixedWrites();
    }
  }

  @Override
  List<Optional<Document>> read(List<PlacedKey> placed, Guard guard) {
    List<Key> keys = Lists.transform(placed, PlacedKey::key);
    if (guard == Guard.NONE || guard == Guard.CLOSED) {
      return owner.plain.get(table, keys, levelFor(guard));
    }
    requireWritable();
    return owner.plain.getForWrite(table, keys);
  }

  @Override
  public Iterator<Row> scan(RowScan scan, Guard guard) {
    if (scan.filter().isEmpty()) {
      return super.scan(scan, guard);
    }
    Optional<ReadLevel> chosen = levelFor(guard);
    owner.grants.scan(table, scan.ranges(), guard, level());
    return owner.plain.scan(table, scan.filter().get(), chosen);
  }

  @Override
  Iterator<Row> read(ScanRange range, Guard guard) {
    return owner.plain.scan(table, range, levelFor(guard));
  }

  @Override
  Iterator<Row> readInOrder(List<ScanRange> ranges, Order order, Guard guard) {
    return owner.plain.scanInOrder(table, ranges, order, levelFor(guard));
  }

  @Override
  public List<LockedRow> lock(List<Key> keys, RowLockMode mode, LockWait onLocked) {
    requireWritable();
    return Lists.transform(get(keys, Guard.LOCK), LockedRow::held);
  }

  @Override
  void buffer(List<Transaction.Write> writes) {
    requireWritable();
    writes.forEach(write -> owner.plain.write(table, write.key().key(), write.document()));
  }

  // The remaining features need a transaction of the node, so they are absent here.

  @Override
  public boolean isHidden(Key key) {
    return false;
  }

  @Override
  public Optional<Row> guessEntry(TableSpec entries, Key key) {
    return Optional.empty();
  }

  @Override
  public boolean canCompute() {
    return false;
  }

  @Override
  public boolean canUnlock() {
    return false;
  }

  @Override
  public void unlock(List<Key> keys) {}

  @Override
  public void onKeysChanged(List<Key> former) {}

  @Override
  public Guard searchChildren(List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans) {
    return Guard.VALIDATE;
  }

  @Override
  public List<Write> written() {
    return List.of();
  }
}
