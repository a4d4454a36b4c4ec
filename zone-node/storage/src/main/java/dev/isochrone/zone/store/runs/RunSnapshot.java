package dev.isochrone.zone.store.runs;

import com.google.common.collect.FluentIterable;
import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.RowReader;
import dev.isochrone.zone.store.kv.StoreException;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A snapshot of a {@link RunEngine}: a list of runs, and the records of the same commit in the
 * embedded database Xodus. A store of an earlier release has its rows in Xodus too, until they are
 * <b>converted</b>, that is, copied into runs; the list is complete from then on.
 *
 * <p>The snapshot reads rows and conflict records from the runs once the store is converted, and
 * all else from Xodus. It hides the record in which Xodus has the list, and the dropped tables that
 * the list names as cleared.
 *
 * <p>Runs order rows by slot. A read in the order of primary keys (by tuple) follows the <b>tuple
 * entries</b>: small second entries in that order, each of which leads to its row. Some tables have
 * none.
 */
final class RunSnapshot implements KvSnapshot {
  private final KvSnapshot records;
  private final RunList list;
  private final Runnable onClose;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  RunSnapshot(KvSnapshot records, RunList list, Runnable onClose) {
    this.records = WithoutTables.of(records, list.cleared());
    this.list = list;
    this.onClose = onClose;
  }

  @Override
  public boolean isInRuns(ColumnFamily family) {
    return list.isComplete() && RunKeys.FAMILIES.contains(family);
  }

  @Override
  public Optional<Bytes> get(ColumnFamily family, Bytes key) {
    // Xodus keeps consecutive entries of the outbox together in blocks, so a plain get would miss
    // them.
    if (family == ColumnFamily.OUTBOX) {
      return firstAtOrAfter(family, key)
          .filter(entry -> entry.key().equals(key))
          .map(KvEntry::value);
    } else if (!isInRuns(family)) {
      return isList(family, key) ? Optional.empty() : records.get(family, key);
    }
    // An engine's key of a row ends with a version, and runs have only one version of each row. So
    // find the row, and return it only if it has the version that was asked for.
    return family == ColumnFamily.ROWS
        ? row(RowKey.rowOf(key)).filter(row -> row.key().equals(key)).map(KvEntry::value)
        : list.get(RunKeys.of(family, key));
  }

  @Override
  public Optional<KvEntry> row(StoredKey key) {
    return list.isComplete() ? find(RunKeys.of(ColumnFamily.ROWS, key.bytes())) : records.row(key);
  }

  private Optional<KvEntry> find(Bytes key) {
    return list.get(key).map(value -> RunKeys.toEngine(key, value));
  }

  @Override
  public Optional<KvEntry> firstAtOrAfter(ColumnFamily family, Bytes key) {
    Iterator<KvEntry> entries = from(family, key);
    return entries.hasNext() ? Optional.of(entries.next()) : Optional.empty();
  }

  @Override
  public Iterator<KvEntry> from(ColumnFamily family, Bytes key) {
    if (family == ColumnFamily.OUTBOX) {
      return OutboxBlocks.from(records, key);
    } else if (!isInRuns(family)) {
      return Iterators.filter(records.from(family, key), entry -> !isList(family, entry.key()));
    }
    Bytes start = RunKeys.of(family, key);
    return Iterators.filter(
        scan(
            family == ColumnFamily.ROWS ? rowAround(start) : start,
            RunKeys.endOf(family),
            ScanDirection.ASCENDING),
        entry -> entry.key().compareTo(key) >= 0);
  }

  @Override
  public Iterator<KvEntry> salvage(ColumnFamily family) {
    if (!isInRuns(family)) {
      // Leave out the progress of an unfinished scrub, the background check of all runs. Its sum so
      // far may include entries that are lost.
      return Iterators.filter(
          from(family, Bytes.EMPTY),
          entry -> family != ColumnFamily.DIGESTS || !entry.key().equals(Scrub.KEY));
    }
    // The runs are in stacks, each for a range of keys. From the stack in which the family begins,
    // take the entries of the intact blocks, without deletions and cleared tables.
    return FluentIterable.from(list.stacks())
        .skip(list.positionOf(RunKeys.of(family, Bytes.EMPTY)))
        .<KvEntry>transformAndConcat(stack -> stack::intactEntries)
        .filter(entry -> entry.key().at(0) == family.number() && list.isVisible(entry))
        .transform(entry -> RunKeys.toEngine(entry.key(), entry.value()))
        .iterator();
  }

  /**
   * The key at which a scan of the runs must begin to find all engine keys from a bound on. An
   * engine key ends with a version, which the keys of runs lack. So a bound that ends within a
   * version lies above its row's key in the runs, and a scan from the bound would miss that row.
   *
   * <p>Such a row's key is a prefix of the bound, at most one version shorter. This returns the
   * greatest key from that shortest prefix to below the bound, or the bound itself if there is
   * none. The caller drops a row that turns out to be below the bound.
   */
  private Bytes rowAround(Bytes bound) {
    Bytes shortest = bound.slice(0, Math.max(1, bound.length() - RowKey.VERSION_BYTES));
    Iterator<KvEntry> below = list.scan(shortest, bound, ScanDirection.DESCENDING);
    return below.hasNext() ? below.next().key() : bound;
  }

  private Iterator<KvEntry> scan(Bytes from, Bytes to, ScanDirection direction) {
    return Iterators.transform(
        list.scan(from, to, direction), entry -> RunKeys.toEngine(entry.key(), entry.value()));
  }

  @Override
  public Iterator<KvEntry> rowsBySlot(StoredKeyRange range) {
    return list.isComplete() ? scanRows(range, ScanDirection.ASCENDING) : records.rowsBySlot(range);
  }

  @Override
  public Iterator<KvEntry> descendingBySlot(StoredKeyRange range) {
    return list.isComplete()
        ? scanRows(range, ScanDirection.DESCENDING)
        : records.descendingBySlot(range);
  }

  @Override
  public <T> Optional<Iterator<T>> rowsInPlace(
      StoredKeyRange range, ScanDirection direction, boolean fillsCache, RowReader<T> reader) {
    // Blocks can be read directly only in the order of slots, once the store is converted. The
    // direct read does not hide cleared tables, so the range must lie in one table that is not
    // cleared.
    if (!list.isComplete()
        || range.isByTuple()
        || !range.isInOneTable()
        || list.cleared().contains(range.tableId())) {
      return Optional.empty();
    }
    Bytes from = RunKeys.of(ColumnFamily.ROWS, range.from());
    Bytes to = RunKeys.of(ColumnFamily.ROWS, range.to());
    Block.Reader<T> rows = (block, position) -> block.row(position, reader);
    return Optional.of(
        list.scan(new Run.Walk<>(from, to, direction, fillsCache, rows), reader::keyOf));
  }

  private Iterator<KvEntry> scanRows(StoredKeyRange range, ScanDirection direction) {
    return scan(
        RunKeys.of(ColumnFamily.ROWS, range.from()),
        RunKeys.of(ColumnFamily.ROWS, range.to()),
        direction);
  }

  @Override
  public Iterator<KvEntry> rowsByTuple(StoredKeyRange range, ScanDirection direction) {
    // A table without tuple entries is read by merging its slots.
    if (list.withoutTuples().contains(range.tableId())) {
      return KvSnapshot.super.rowsByTuple(range, direction);
    }
    return list.isComplete()
        ? Iterators.transform(
            list.scan(RunKeys.ofTuple(range.from()), RunKeys.ofTuple(range.to()), direction),
            this::rowOf)
        : records.rowsByTuple(range, direction);
  }

  private KvEntry rowOf(KvEntry tuple) {
    return find(RunKeys.rowOf(tuple))
        .orElseThrow(() -> StoreException.damaged(ColumnFamily.ROWS, "a tuple entry has no row"));
  }

  private static boolean isList(ColumnFamily family, Bytes key) {
    return family == ColumnFamily.META && key.equals(RunList.KEY);
  }

  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      onClose.run();
      records.close();
    }
  }
}
