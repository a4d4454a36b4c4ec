package dev.isochrone.zone.sql;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.PeekingIterator;
import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.Compatibility;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.RowScan.Order;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.zone.transaction.coordinator.DirectSnapshot;
import dev.isochrone.zone.transaction.coordinator.OrderedScan;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A transactional table in a strong transaction of SQL, the {@code owner}. Its reads, locks and
 * writes go through the node's {@code Transaction}, which the owner begins on demand. Where that is
 * safe, a read takes a shortcut: a single get goes straight to the leader, and other reads use this
 * node's replicas <b>directly</b>.
 *
 * <p>Each read has a {@code Guard}, which says what protects its result from concurrent writes: for
 * example nothing ({@code NONE}), a lock for writing ({@code LOCK}), or the promise that the row is
 * not removed ({@code PRESENCE}). A <b>view</b> is the snapshot and the own writes that a read
 * sees. To <b>place</b> a key is to find its home and slot.
 */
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

  /**
   * Throws if the transaction has already written a table that is not transactional. One
   * transaction can't write both kinds.
   */
  private void requireWritable() {
    if (owner.plain.hasWrites()) {
      throw mixedWrites();
    }
  }

  /**
   * Reads rows by their keys, in the cheapest way that the guard allows. Every guard but {@code
   * NONE} and {@code CLOSED} protects the rows until the commit, and so counts as a write in {@code
   * requireWritable}.
   *
   * <p>If the get is of one row, and is the transaction's only read, it needs no snapshot, and goes
   * straight to the leader. Other gets try this node's replicas first, and else use the
   * transaction.
   */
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
    return owner
        .statement()
        .readDirectly(table, guard, snapshot -> snapshot.get(keys))
        .orElseGet(() ->
            documents(
                guard == Guard.LOCK ? lockAndRead(keys, RowLockMode.WRITE) : rows(keys, guard)));
  }

  private static List<Optional<Document>> documents(List<Transaction.Row> rows) {
    return Lists.transform(rows, Transaction.Row::document);
  }

  private List<Transaction.Row> rows(List<PlacedKey> keys, Guard guard) {
    NodeStatement statement = owner.statement();
    Transaction.View view = statement.view(table, guard);
    return NodeLocks.inParts(keys, some -> statement.get(table, view, some, guard)).stream()
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Reads rows, and keeps them from being removed: by locks, or by the commit's checks if the
   * format level has no modes of locks. At READ COMMITTED, the locks of keys without a row are
   * given back. At the other levels they stay.
   */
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
    // A key without a row needs no lock, so give back those that were just taken.
    statement.unlock(
        IntStream.range(0, keys.size())
            .filter(i -> rows.get(i).isNew() && rows.get(i).document().isEmpty())
            .mapToObj(keys::get)
            .toList());
    return Lists.transform(rows, LockedRow::document);
  }

  @Override
  Iterator<Row> read(ScanRange range, Guard guard) {
    return scanDirectly(
            range, new Order(0, ScanDirection.ASCENDING, PagedRows.FIRST_PAGE_ROWS), guard)
        .orElseGet(() -> scan(owner.statement().view(table, guard), range));
  }

  /**
   * Reads the first page from this node's replica, and the others in a view if they are needed.
   * Empty if the direct read is not possible. The table's definition is checked before and after
   * the read, so that it can't have changed in between.
   */
  private Optional<Iterator<Row>> scanDirectly(ScanRange range, Order order, Guard guard) {
    NodeStatement statement = owner.statement();
    owner.context.requireCurrent(table);
    int rowsMax = Ints.constrainToRange(order.rowsExpected(), 1, PagedRows.FIRST_PAGE_ROWS);
    DirectSnapshot.Page first =
        statement
            .readDirectly(
                table, guard, snapshot -> snapshot.scan(table, range, order.direction(), rowsMax))
            .orElse(null);
    if (first == null) {
      return Optional.empty();
    }
    owner.context.requireCurrent(table);
    List<Row> rows = Lists.transform(first.rows(), TransactionalTable::toRow);
    if (first.isLast()) {
      return Optional.of(rows.iterator());
    }
    Supplier<Transaction.View> view = statement.viewLater();
    Supplier<Iterator<Row>> rest = () -> scanAfter(rows, view.get(), range, order);
    // Concatenates lazily, so that a caller who stops within the first page causes no further read.
    return Optional.of(
        Iterators.concat(
            Iterators.transform(List.of(rows::iterator, rest).iterator(), Supplier::get)));
  }

  /**
   * Continues a scan after its first page. It reads the range again, and skips that page, because
   * the page may end at a chunk of a large value, which no bound can name.
   */
  private Iterator<Row> scanAfter(
      List<Row> first, Transaction.View view, ScanRange range, Order order) {
    var more =
        new Order(
            order.skipped(), order.direction(), Math.max(order.rowsExpected(), 4 * first.size()));
    PeekingIterator<Row> all = Iterators.peekingIterator(scanInOrder(view, List.of(range), more));
    while (!first.isEmpty()
        && all.hasNext()
        && order.comparator().compare(all.peek(), Iterables.getLast(first)) <= 0) {
      all.next();
    }
    return all;
  }

  private static Row toRow(Transaction.Row row) {
    return new Row(row.key(), row.document().orElseThrow());
  }

  private Iterator<Row> scan(Transaction.View view, ScanRange range) {
    Transaction transaction = transaction();
    return new PagedRows((resume, rowsMax) -> {
      var page =
          PagedRows.Page.of(
              await(view, limit -> transaction.scan(view, table, range, resume, rowsMax, limit)));
      owner.onPage(table, page.bytes());
      return page;
    });
  }

  @Override
  Iterator<Row> readInOrder(List<ScanRange> ranges, Order order, Guard guard) {
    Optional<Iterator<Row>> direct =
        ranges.size() == 1 ? scanDirectly(ranges.get(0), order, guard) : Optional.empty();
    return direct.orElseGet(() -> scanInOrder(owner.statement().view(table, guard), ranges, order));
  }

  private Iterator<Row> scanInOrder(Transaction.View view, List<ScanRange> ranges, Order order) {
    var request =
        new OrderedScan.Request(
            table, ranges, order.skipped(), order.direction(), order.rowsExpected());
    var scan = new OrderedScan(transaction(), view, request);
    var pages =
        new AbstractIterator<Iterator<Row>>() {
          @Override
          protected @Nullable Iterator<Row> computeNext() {
            if (scan.hasEnded()) {
              return endOfData();
            }
            List<Row> rows = Lists.transform(await(view, scan::next), TransactionalTable::toRow);
            owner.onPage(table, 2 * PagedRows.bytesOf(rows)); // The scan has rows that come later.
            return rows.iterator();
          }
        };
    return Iterators.concat(pages);
  }

  /**
   * Reads an index entry from this node's replica, which may be outdated. The caller checks the
   * guess by reading the row that the entry names.
   *
   * <p>A wrong guess must not lead to another region, or to a row that the caller may not read. So
   * the caller must have the right to get the entry, and both the entry and its row must have their
   * home in this region. There is also no guess if the commit validates all reads, if the
   * transaction measures its traffic, or if it has written the table, because the replica lacks
   * those writes.
   */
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
    // The mode NONE only waits for the row's writer, and locks nothing. A transaction that can't
    // give single locks back takes a lock for writing instead.
    RowLockMode taken = mode == RowLockMode.NONE && !canUnlock() ? RowLockMode.WRITE : mode;
    owner.grants.get(table, keys, taken == RowLockMode.NONE ? Guard.PRESENCE : Guard.LOCK, level());
    // Waits while a load or staged commit has closed the table. KEY_SHARE need not wait. After the
    // wait, a changed definition fails the statement; for the modes that no write follows, only if
    // the change concerns reads.
    switch (taken) {
      case KEY_SHARE -> {}
      case SHARE, NO_KEY_UPDATE, UPDATE -> owner.closed.awaitOpenToLock(table, owner.waiter);
      case NONE, WRITE, KEY_WRITE -> owner.closed.awaitOpen(table, owner.waiter);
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

  /**
   * Prepares the search for the <b>children</b> of removed rows: the rows that refer to them by a
   * foreign key. Returns the guard with which the caller must read. Only a transaction that can
   * give locks back uses a special snapshot for that. Any other has the commit validate its reads.
   *
   * @param hasOrphans repeats the search with another guard, if the commit can't rule out a new
   *     child
   */
  @Override
  public Guard searchChildren(List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans) {
    if (!canUnlock()) {
      return Guard.VALIDATE;
    }
    // The commit may repeat this search, so the statement is looked up each time.
    Function<Transaction.View, Guard> guard = view -> owner.statement().readChildrenIn(view);
    NodeLocks locks = owner.begun().locks();
    return guard.apply(
        locks.searchChildren(place(parents), children, view -> hasOrphans.test(guard.apply(view))));
  }

  @Override
  void buffer(List<Transaction.Write> writes) {
    requireWritable();
    Transaction transaction = owner.held();
    transaction.dependOnForWrites(table, Compatibility::keepsWrites);
    owner.onWrite(writes.get(0).key());
    Step.Ok _ =
        SqlErrors.valueOf(owner.begun().locks().run(limit -> transaction.writeAll(writes, limit)));
  }

  @Override
  public void dependOnDefinition() {
    owner.held().dependOnForWrites(table, Compatibility::keepsWrites);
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
