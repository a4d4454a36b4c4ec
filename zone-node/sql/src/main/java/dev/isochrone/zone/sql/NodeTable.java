package dev.isochrone.zone.sql;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.fragment.Fragment;
import dev.isochrone.sql.fragment.Outputs;
import dev.isochrone.sql.store.Computation;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.RowScan.Order;
import dev.isochrone.sql.store.StoreTable;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.sql.fragment.FragmentPages;
import dev.isochrone.zone.sql.fragment.Gather;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A table in a {@link NodeTransaction}. This class checks the caller's grants and <b>places</b> the
 * keys, that is, finds their homes and slots. Its subclasses reach the rows. A key that can't be
 * placed is <b>impossible</b>: no row can have it.
 *
 * <p>Each read has a {@code Guard}, which says what protects its result from concurrent writes, for
 * example a lock. A <b>fragment</b> is a part of a query plan that runs at the partitions. The
 * methods of {@code owner.grants} touch no rows, and throw if the caller lacks the right. {@code
 * requireCurrent} throws a serialization failure if DDL has outdated the table meanwhile.
 */
abstract sealed class NodeTable implements StoreTable permits TransactionalTable, PlainTable {
  /** A longer list is divided, because each page routes and checks all ranges that are left. */
  private static final int RANGES_PER_SCAN_MAX = 1_024;

  /** A guess, which only sets the size of pages. */
  private static final int ROWS_PER_RANGE = 16;

  final NodeTransaction owner;
  final TableSpec table;

  NodeTable(NodeTransaction owner, TableSpec table) {
    this.owner = owner;
    this.table = table;
  }

  abstract List<Optional<Document>> read(List<PlacedKey> keys, Guard guard);

  abstract Iterator<Row> read(ScanRange range, Guard guard);

  abstract Iterator<Row> readInOrder(List<ScanRange> ranges, Order order, Guard guard);

  /** Keeps writes until the commit. */
  abstract void buffer(List<Transaction.Write> writes);

  static SqlException mixedWrites() {
    return SqlException.notSupported("writing transactional and other tables in one statement");
  }

  ReadLevel level() {
    return owner.options().level();
  }

  /** Leaves out the keys that no row can have. */
  List<PlacedKey> place(List<Key> keys) {
    List<PlacedKey> placed = new ArrayList<>(keys.size());
    for (Key key : keys) {
      owner.context.place(table, key).toOptional().ifPresent(placed::add);
    }
    return placed;
  }

  /** Reads the keys that a row can have, and answers with {@code absent} for the others. */
  <T> List<T> ifPossible(List<Key> keys, T absent, Function<List<PlacedKey>, List<T>> read) {
    owner.context.requireCurrent(table);
    List<PlacedKey> possible = place(keys);
    List<T> found = possible.isEmpty() ? List.of() : read.apply(possible);
    owner.context.requireCurrent(table);
    if (possible.size() == keys.size()) {
      return found;
    }
    Map<Key, T> byKey = new HashMap<>();
    Streams.forEachPair(possible.stream().map(PlacedKey::key), found.stream(), byKey::put);
    return keys.stream().map(key -> byKey.getOrDefault(key, absent)).toList();
  }

  @Override
  public List<Optional<Document>> get(List<Key> keys, Guard guard) {
    owner.grants.get(table, keys, guard, level());
    if (guard == Guard.LOCK) {
      owner.closed.awaitOpen(table, owner.waiter);
    }
    return ifPossible(keys, Optional.empty(), placed -> read(placed, guard));
  }

  /**
   * Without an order, it uses {@code scanMany} for several ranges, and for a single range if the
   * caller will take all rows and a fragment can read them. With an order, the leaders return the
   * rows sorted. If the format level does not allow that yet, this node reads all rows and sorts
   * them.
   */
  @Override
  public Iterator<Row> scan(RowScan scan, Guard guard) {
    List<ScanRange> ranges = scan.ranges();
    Order order = scan.order().orElse(null);
    if (order == null) {
      return (ranges.size() > 1 || (scan.isToEnd() && canScanAtOnce(guard)))
          ? scanMany(ranges, guard)
          : scanInTurn(ranges, guard);
    } else if (!FormatFeature.ORDERED_READS.isOn(owner.context.node().formatLevel())) {
      return Streams.stream(scanInTurn(ranges, guard)).sorted(order.comparator()).iterator();
    }
    owner.grants.scan(table, ranges, guard, level());
    return readInOrder(owner.context.possible(table, ranges), order, guard);
  }

  /**
   * Scans several ranges with as few calls as possible: by a fragment at the partitions, or else by
   * an ordered scan, or else one range after the other.
   */
  private Iterator<Row> scanMany(List<ScanRange> ranges, Guard guard) {
    if (ranges.size() > RANGES_PER_SCAN_MAX) {
      return Iterators.concat(
          Iterators.transform(
              Lists.partition(ranges, RANGES_PER_SCAN_MAX).iterator(),
              some -> scanMany(some, guard)));
    } else if (canScanAtOnce(guard)) {
      return scanAtOnce(ranges, guard);
    }
    // Fragments see no writes of the transaction. An ordered scan does, and also takes many ranges
    // in one request. It is used here only for that, and not for its order. It needs a
    // transactional table and a format level with ordered reads, and counts as cheap only if each
    // range lies within one partition key.
    boolean isOrderCheap =
        table.attributes().isTransactional()
            && FormatFeature.ORDERED_READS.isOn(owner.context.node().formatLevel())
            && ranges.stream().allMatch(this::isInPartitionKey);
    return isOrderCheap
        ? scan(
            RowScan.of(
                ranges, new Order(0, ScanDirection.ASCENDING, ROWS_PER_RANGE * ranges.size())),
            guard)
        : scanInTurn(ranges, guard);
  }

  /**
   * Whether a fragment can do the scan. The partitions must have the rows as the transaction sees
   * them ({@code canCompute}), which is not so once it has written the table. And the guard must
   * need no more than a read of the right snapshot: {@code NONE}, {@code CLOSED} for a table that
   * the transaction has closed to other writers, or {@code CHILDREN} for the search for rows that
   * refer to removed rows. The other guards lock the rows, or make the commit check them.
   */
  private boolean canScanAtOnce(Guard guard) {
    return (guard == Guard.NONE || guard == Guard.CLOSED || guard == Guard.CHILDREN)
        && canCompute();
  }

  private Iterator<Row> scanInTurn(List<ScanRange> ranges, Guard guard) {
    return Iterators.concat(
        Iterators.transform(
            ranges.iterator(),
            range -> {
              owner.grants.scan(table, List.of(range), guard, level());
              return owner.context.homes(table, range).isEmpty()
                  ? Collections.emptyIterator()
                  : read(range, guard);
            }));
  }

  /** Scans ranges by a fragment that returns all rows. */
  private Iterator<Row> scanAtOnce(List<ScanRange> ranges, Guard guard) {
    var all = new Computation(table, ranges, List.of(), Fragment.ALL_ROWS, Long.MAX_VALUE);
    Iterator<Row> rows =
        Iterators.transform(
            Outputs.read(compute(all, guard), 2),
            row -> decode((Bytes) requireNonNull(row[0]), (Bytes) requireNonNull(row[1])));
    // The fragment applies a range exactly only if it lies within one partition key. Any other
    // range only selects the regions that run the fragment, and these return all their rows. An
    // heir, for example, also has the rows that it has inherited from other regions. So the rows
    // are filtered here, unless the whole table is wanted.
    return ranges.contains(ScanRange.ALL) || ranges.stream().allMatch(this::isInPartitionKey)
        ? rows
        : Iterators.filter(rows, row -> ranges.stream().anyMatch(each -> each.contains(row.key())));
  }

  private boolean isInPartitionKey(ScanRange range) {
    return range
        .prefix()
        .filter(key -> key.parts().size() >= table.partitionKeyColumns())
        .isPresent();
  }

  private static Row decode(Bytes key, Bytes document) {
    try {
      return new Row(KeyTuple.decode(key), DocumentCodec.fromVerifiedRecord(document));
    } catch (FormatException e) {
      throw SqlErrors.of(Scan.corrupt());
    }
  }

  @Override
  public Computation.Pages compute(Computation wanted) {
    return compute(wanted, Guard.NONE);
  }

  private Computation.Pages compute(Computation wanted, Guard guard) {
    owner.grants.scan(table, wanted.ranges(), guard, level());
    List<ScanRange> ranges = owner.context.possible(table, wanted.ranges());
    wanted.colocated().forEach(other -> owner.grants.scanBeside(other, table, ranges, level()));
    try {
      Transaction.View view = owner.statement().view(table, guard);
      Gather gather =
          new Gather(
              owner.begun().transaction().beginFragment(view),
              new Computation(
                  table, ranges, wanted.colocated(), wanted.fragment(), wanted.rowsMax()),
              owner.options().isStrong() ? Optional.empty() : Optional.of(owner.copies.readAt()));
      return new FragmentPages(
          gather,
          () -> {
            List<Bytes> outputs = await(view, gather::next);
            // Each home may be sending its next outputs already.
            owner.onPage(
                table,
                (1L + gather.callsUnderWay()) * outputs.stream().mapToLong(Bytes::length).sum());
            return outputs;
          });
    } catch (RefusedException e) {
      throw SqlErrors.of(e.refusal());
    }
  }

  <T> T await(Transaction.View view, Waiter.Attempt<T> read) {
    return SqlErrors.valueOf(owner.statement().awaitRead(table, view, read));
  }

  @Override
  public List<Key> lockUnerased(List<Key> keys) {
    owner.grants.get(table, keys, Guard.LOCK, level());
    owner.context.requireCurrent(table);
    List<PlacedKey> placed =
        keys.stream().map(key -> SqlErrors.valueOf(owner.context.place(table, key))).toList();
    return lockAndRead(placed, RowLockMode.WRITE).stream()
        .filter(row -> !row.isErased())
        .map(Transaction.Row::key)
        .toList();
  }

  List<Transaction.Row> lockAndRead(List<PlacedKey> keys, RowLockMode mode) {
    // The view itself is not needed. Asking for it makes the commit depend on the table's
    // definition.
    var _ = owner.statement().view(table, Guard.LOCK);
    return owner.begun().locks().lockParts(keys, mode, LockWait.WAIT).stream()
        .flatMap(part -> part.rows().stream())
        .toList();
  }

  /** Each row has its own check of grants, and its own audit record. */
  @Override
  public void write(List<Write> writes) {
    List<Transaction.Write> placed = new ArrayList<>(writes.size());
    for (Write write : writes) {
      admit(write).ifPresent(key -> placed.add(new Transaction.Write(key, write.document())));
    }
    if (!placed.isEmpty()) {
      owner.closed.awaitOpen(table, owner.waiter);
      owner.context.requireCurrent(table);
      buffer(placed);
    }
  }

  /** Empty for the deletion of a key that no row can have. */
  private Optional<PlacedKey> admit(Write write) {
    if (write.document().isEmpty()) {
      owner.grants.delete(table, List.of(write.key()));
      return owner.context.place(table, write.key()).toOptional();
    }
    owner.grants.put(table, List.of(write.key()));
    return Optional.of(SqlErrors.valueOf(owner.context.place(table, write.key())));
  }
}
