package dev.isochrone.zone.sql;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.RowScan.Order;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.zone.transaction.coordinator.OrderedScan;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A table whose reads, locks and writes pass the transaction of the node. */
final class TransactionalTable extends NodeTable {
  TransactionalTable(NodeTransaction owner, TableSpec table) {
    super(owner, table);
  }

  private Transaction transaction() {
    return owner.begun().transaction();
  }

  private boolean isUnwritten() {
    return !owner.hasBegun() || !transaction().hasWritten(table);
  }

  private void requireWritable() {
    if (owner.plain.hasWrites()) {
      throw mixedWrites();
    }
  }

  @Override
  List<Optional<Document>> read(List<PlacedKey> keys, Guard guard) {
    if (guard != Guard.NONE && guard != Guard.CLOSED) {
      requireWritable();
    } else if (owner.takeOnlyGet(keys.size())) {
      return owner.closed.read(
          table, owner.waiter, () -> List.of(owner.plain.getStrongly(table, keys.get(0), level())));
    }
    if (guard == Guard.PRESENCE) {
      return keepPresent(keys);
    }
    return documents(
        guard == Guard.LOCK ? lockAndRead(keys, RowLockMode.WRITE) : rows(keys, guard));
  }

  private static List<Optional<Document>> documents(List<Transaction.Row> rows) {
    return Lists.transform(rows, Transaction.Row::document);
  }

  private List<Transaction.Row> rows(List<PlacedKey> keys, Guard guard) {
    NodeStatement statement = owner.statement();
    Transaction.View view = statement.view(table, guard);
    return NodeLocks.inParts(keys, some -> statement.get(table, view, some)).stream()
        .flatMap(List::stream)
        .toList();
  }

  /** Reads rows, and keeps them from being removed: by locks, or else by the commit's checks. */
  private List<Optional<Document>> keepPresent(List<PlacedKey> keys) {
    if (!owner.hasLockModes) {
      List<Transaction.Row> rows = rows(keys, Guard.PRESENCE);
      Streams.forEachPair(
          keys.stream(),
          rows.stream(),
          (key, row) ->
              row.document()
                  .flatMap(any -> row.version())
                  .ifPresent(version -> transaction().dependOn(key, version)));
      return documents(rows);
    } else if (!owner.options().isReadCommitted()) {
      return documents(lockAndRead(keys, RowLockMode.KEY_SHARE));
    }
    NodeStatement statement = owner.statement();
    List<LockedRow> rows = statement.lock(table, keys, RowLockMode.KEY_SHARE, LockWait.WAIT);
    statement.unlock(
        IntStream.range(0, keys.size())
            .filter(i -> rows.get(i).isNew() && rows.get(i).document().isEmpty())
            .mapToObj(keys::get)
            .toList());
    return Lists.transform(rows, LockedRow::document);
  }

  @Override
  Iterator<Row> read(ScanRange range, Guard guard) {
    Transaction.View view = owner.statement().view(table, guard);
    Transaction transaction = transaction();
    return new PagedRows(
        (resume, rowsMax) ->
            PagedRows.Page.of(
                await(
                    view, limit -> transaction.scan(view, table, range, resume, rowsMax, limit))));
  }

  @Override
  Iterator<Row> readInOrder(List<ScanRange> ranges, Order order, Guard guard) {
    Transaction.View view = owner.statement().view(table, guard);
    var request =
        new OrderedScan.Request(
            table, ranges, order.skipped(), order.direction(), order.rowsExpected());
    var scan = new OrderedScan(transaction(), view, request);
    var pages =
        new AbstractIterator<Iterator<Transaction.Row>>() {
          @Override
          protected @Nullable Iterator<Transaction.Row> computeNext() {
            return scan.hasEnded() ? endOfData() : await(view, scan::next).iterator();
          }
        };
    return Iterators.transform(
        Iterators.concat(pages), row -> new Row(row.key(), row.document().orElseThrow()));
  }

  /** A wrong guess must not lead to another region, or to a row that the caller may not read. */
  @Override
  public Optional<Row> guessEntry(TableSpec entries, Key key) {
    if (owner.options().isValidated()
        || owner.isMeasuring()
        || !isUnwritten()
        || !owner.grants.canGet(entries, key)) {
      return Optional.empty();
    }
    return placeHere(entries, key)
        .flatMap(owner.plain::peek)
        .map(document -> new Row(key, document))
        .filter(entry -> placeHere(table, EntryCodec.rowOf(entry)).isPresent());
  }

  private Optional<PlacedKey> placeHere(TableSpec of, Key key) {
    Region here = owner.context.gateway().localRegion();
    return owner
        .context
        .place(of, key)
        .toOptional()
        .filter(placed -> placed.place().home().region().equals(here));
  }

  @Override
  public boolean canCompute() {
    return isUnwritten();
  }

  @Override
  public List<LockedRow> lock(List<Key> keys, RowLockMode mode, LockWait onLocked) {
    requireWritable();
    if (!owner.hasLockModes) {
      if (onLocked.neverWaits()) {
        throw FormatChecks.notSupported(
            owner.context.node().controllers().hasControllers(), "NOWAIT or SKIP LOCKED");
      }
      return Lists.transform(get(keys, Guard.LOCK), LockedRow::held);
    }
    RowLockMode taken = mode == RowLockMode.NONE && !canUnlock() ? RowLockMode.WRITE : mode;
    owner.grants.get(table, keys, taken == RowLockMode.NONE ? Guard.PRESENCE : Guard.LOCK, level());
    if (taken != RowLockMode.KEY_SHARE) {
      owner.closed.awaitOpen(table, owner.waiter);
    }
    return ifPossible(
        keys,
        LockedRow.held(Optional.empty()),
        placed -> owner.statement().lock(table, placed, taken, onLocked));
  }

  @Override
  public boolean canUnlock() {
    return owner.canUndo();
  }

  @Override
  public void unlock(List<Key> keys) {
    owner.statement().unlock(place(keys));
  }

  @Override
  public void onKeysChanged(List<Key> former) {
    if (owner.hasLockModes) {
      owner.held().locking().onKeysChanged(place(former));
    }
  }

  @Override
  public Guard searchChildren(List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans) {
    if (!canUnlock()) {
      return Guard.VALIDATE;
    }
    // The search of the commit belongs to the statement that is running then.
    Function<Transaction.View, Guard> guard = view -> owner.statement().readChildrenIn(view);
    NodeLocks locks = owner.begun().locks();
    return guard.apply(
        locks.searchChildren(place(parents), children, view -> hasOrphans.test(guard.apply(view))));
  }

  @Override
  void buffer(List<Transaction.Write> writes) {
    requireWritable();
    Transaction transaction = owner.held();
    transaction.dependOn(table);
    owner.onWrite(writes.get(0).key());
    Step.Ok unused =
        SqlErrors.valueOf(owner.begun().locks().run(limit -> transaction.writeAll(writes, limit)));
  }

  @Override
  public boolean isHidden(Key key) {
    return owner
        .context
        .place(table, key)
        .toOptional()
        .filter(owner.statement()::isHidden)
        .isPresent();
  }

  @Override
  public List<Write> written() {
    return owner.isHeld()
        ? Lists.transform(
            owner.valueOf(transaction().staging().written(table)),
            row -> new Write(row.key(), row.document()))
        : List.of();
  }
}
