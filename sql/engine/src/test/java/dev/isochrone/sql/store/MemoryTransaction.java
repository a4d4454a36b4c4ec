package dev.isochrone.sql.store;

import com.google.common.base.Preconditions;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.activity.Notification;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.ObjectDefinition.Entries;
import dev.isochrone.sql.store.MemoryStore.RowId;
import dev.isochrone.sql.store.MemoryStore.Version;
import dev.isochrone.sql.store.RowScan.Order;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A transaction of a {@link MemoryStore}. */
final class MemoryTransaction implements StoreTransaction {
  private static final int ROWS_MAX = 131_072;

  /** Encoded keys from {@code from} up to {@code to}, as they were read at a time. */
  private record Read(int table, Bytes from, Bytes to, long time) {}

  /** Delivers notifications. A staged commit ends this transaction by a rollback. */
  private final List<Runnable> onEnd = new ArrayList<>();

  private final MemoryStore store;
  private final Options options;

  private final Runnable checkCancelled;
  private final Map<Integer, NavigableMap<Bytes, Optional<Row>>> writes = new HashMap<>();
  private final Set<TableSpec> used = Sets.newIdentityHashSet();
  private final List<Read> reads = new ArrayList<>();
  private final List<RowId> needed = new ArrayList<>();
  private final List<RowId> locked = new ArrayList<>();
  private final Deque<Runnable> undo = new ArrayDeque<>();
  private final Deque<Savepoint> savepoints = new ArrayDeque<>();
  private final Statement statement = new Statement();
  private @Nullable RowId awaited;

  /** The writes that unguarded reads see while later ones are hidden. */
  private Map<Integer, NavigableMap<Bytes, Optional<Row>>> visible = writes;

  private final Map<RowId, Long> writeNumbers = new HashMap<>();
  private long writeCount;
  private long lastVisible = Long.MAX_VALUE;
  private long snapshot = -1;
  private boolean isOpen = true;

  MemoryTransaction(MemoryStore store, Options options, Runnable checkCancelled) {
    this.store = store;
    this.options = options;
    this.checkCancelled = checkCancelled;
  }

  @Override
  public Options options() {
    return options;
  }

  @Override
  public StoreTable table(TableSpec table) {
    return new Table(table);
  }

  @Override
  public StoreStatement statement() {
    return statement;
  }

  @Override
  public <T> T nest(Supplier<T> work) {
    long outer = snapshot;
    statement.renew();
    try {
      return seeing(writes, Long.MAX_VALUE, work);
    } finally {
      snapshot = options.isReadCommitted() ? outer : snapshot;
    }
  }

  private <T> T seeing(
      Map<Integer, NavigableMap<Bytes, Optional<Row>>> seen, long lastSeen, Supplier<T> work) {
    var outer = visible;
    long outerLast = lastVisible;
    visible = seen;
    lastVisible = lastSeen;
    try {
      return work.get();
    } finally {
      visible = outer;
      lastVisible = outerLast;
    }
  }

  private List<Optional<Document>> get(TableSpec table, List<Key> keys, Guard guard) {
    synchronized (store) {
      List<Optional<Document>> found = new ArrayList<>();
      for (Key key : keys) {
        Bytes bytes = KeyTuple.encode(key);
        Preconditions.checkArgument(
            bytes.length() <= KeyTuple.BYTES_MAX
                && Chunks.rowOf(table, key).parts().size() == table.key().size());
        if (guard == Guard.LOCK) {
          lock(new RowId(table.id(), bytes));
        }
        Optional<Row> row = read(table, bytes, above(bytes), guard).stream().findFirst();
        if (guard == Guard.PRESENCE && row.isPresent() && !writes(table).containsKey(bytes)) {
          needed.add(new RowId(table.id(), bytes));
        }
        found.add(row.map(Row::document));
        store.rowsRead.incrementAndGet();
      }
      return found;
    }
  }

  private Iterator<Row> scanInOrder(
      TableSpec table, List<ScanRange> ranges, Order order, Guard guard) {
    Preconditions.checkState(store.canScanInOrder);
    List<Iterator<Row>> each = new ArrayList<>();
    for (ScanRange range : ranges) {
      List<Row> rows = List.copyOf(rowsIn(table, range, guard));
      each.add(
          (order.direction() == ScanDirection.ASCENDING ? rows : Lists.reverse(rows)).iterator());
    }
    return counted(Iterators.mergeSorted(each, order.comparator()));
  }

  private Iterator<Row> counted(Iterator<Row> rows) {
    return Iterators.transform(
        rows,
        row -> {
          store.rowsRead.incrementAndGet();
          return row;
        });
  }

  private Collection<Row> rowsIn(TableSpec table, ScanRange range, Guard guard) {
    Preconditions.checkArgument(
        guard == Guard.NONE || guard == Guard.VALIDATE || guard == Guard.CLOSED);
    Bytes prefix = range.prefix().map(KeyTuple::encode).orElse(Bytes.EMPTY);
    Bytes from = range.from().map(KeyTuple::encode).orElse(prefix);
    Bytes to = range.to().map(KeyTuple::encode).orElse(above(prefix));
    Preconditions.checkArgument(from.startsWith(prefix) && to.startsWith(prefix));
    synchronized (store) {
      return read(table, from, to, guard);
    }
  }

  @Override
  public void lockAhead(Map<TableSpec, List<Key>> fresh, Map<TableSpec, List<Key>> parents) {}

  @Override
  public void setLockTimeout(Duration timeout) {}

  @Override
  public Optional<MultiMasterStore> multiMaster() {
    return Optional.empty();
  }

  @Override
  public Optional<TableSpec> notify(Collection<Notification> all, Set<DomainName> domains) {
    List<Notification> sent = List.copyOf(all);
    onEnd.add(() -> store.listen().deliver(sent, HlcTimestamp.MAX));
    return Optional.empty();
  }

  @Override
  public void measure(Optional<Traffic> traffic) {}

  private static Bytes above(Bytes prefix) {
    return new ByteWriter().raw(prefix).u8(0xFF).toBytes();
  }

  private Collection<Row> read(TableSpec table, Bytes from, Bytes to, Guard guard) {
    checkUsable(table);
    snapshot =
        snapshot < 0
            ? options.level().moment().map(HlcTimestamp::packed).orElse(store.time)
            : snapshot;
    if (guard == Guard.LOCK
        && !options.isReadCommitted()
        && !isValid(new Read(table.id(), from, to, snapshot))) {
      validateReads();
      snapshot = store.time;
    }
    long time =
        (guard == Guard.CLOSED || (guard != Guard.NONE && options.isReadCommitted()))
            ? store.time
            : snapshot;
    if (guard != Guard.NONE) {
      used.add(table);
    }
    if (guard == Guard.VALIDATE
        || guard == Guard.LOCK
        || (guard != Guard.CLOSED && !options.isReadCommitted())) {
      reads.add(new Read(table.id(), from, to, time));
    }
    NavigableMap<Bytes, Row> rows = new TreeMap<>();
    store
        .rows(table)
        .subMap(from, to)
        .forEach((key, version) -> version.at(time).ifPresent(row -> rows.put(key, row)));
    (guard == Guard.NONE ? visible : writes)
        .getOrDefault(table.id(), new TreeMap<>())
        .subMap(from, to)
        .forEach((key, row) -> rows.compute(key, (same, old) -> row.orElse(null)));
    return rows.values();
  }

  private void lock(RowId row) {
    awaited = row;
    try {
      while (store.locks.getOrDefault(row, this) != this) {
        if (isInCycle()) {
          rollBack();
          throw SqlState.DEADLOCK_DETECTED.error("deadlock detected");
        }
        store.await(checkCancelled);
      }
    } finally {
      awaited = null;
    }
    if (store.locks.put(row, this) == null) {
      locked.add(row);
    }
  }

  private boolean isInCycle() {
    Set<MemoryTransaction> seen = new HashSet<>();
    MemoryTransaction holder = store.locks.get(awaited);
    while (holder != null && holder != this && seen.add(holder)) {
      holder = store.locks.get(holder.awaited);
    }
    return holder == this;
  }

  private void write(TableSpec table, Key key, Optional<Row> row) {
    checkUsable(table);
    used.add(table);
    Bytes bytes = KeyTuple.encode(key);
    Optional<Optional<Row>> before = Optional.ofNullable(writes(table).put(bytes, row));
    writeNumbers.put(new RowId(table.id(), bytes), ++writeCount);
    undo.push(() -> writes(table).compute(bytes, (same, now) -> before.orElse(null)));
    if (writtenRows() > ROWS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "a transaction can write at most %s rows", ROWS_MAX);
    }
  }

  private int writtenRows() {
    return writes.values().stream().mapToInt(Map::size).sum();
  }

  private NavigableMap<Bytes, Optional<Row>> writes(TableSpec table) {
    return writes.computeIfAbsent(table.id(), id -> new TreeMap<>());
  }

  private void checkUsable(TableSpec table) {
    Preconditions.checkState(isOpen, "the transaction has ended");
    if (!table.attributes().isTransactional() && !options.isSingleStatement()) {
      throw SqlException.notSupported("transactions on a table that is not transactional");
    }
  }

  @Override
  public Savepoint savepoint() {
    int size = undo.size();
    Savepoint savepoint =
        new Savepoint() {
          @Override
          public void rollBack() {
            endSavepointsAfter(this);
            while (undo.size() > size) {
              undo.pop().run();
            }
          }

          @Override
          public void release() {
            endSavepointsAfter(this);
            savepoints.pop();
          }
        };
    savepoints.push(savepoint);
    return savepoint;
  }

  private void endSavepointsAfter(Savepoint savepoint) {
    Preconditions.checkState(savepoints.contains(savepoint), "the savepoint has ended");
    while (!savepoints.element().equals(savepoint)) {
      savepoints.pop();
    }
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public int roundTrips() {
    return 0;
  }

  @Override
  public void commit(Runnable checkTimeout) {
    store.onStep();
    synchronized (store) {
      Preconditions.checkState(isOpen, "the transaction has ended");
      try {
        if (writtenRows() > 0) {
          apply();
        }
      } catch (SqlException e) {
        onEnd.clear();
        throw e;
      } finally {
        rollBack();
      }
    }
  }

  private void apply() {
    store.beforeWrite.run();
    writes.forEach((table, rows) -> rows.keySet().forEach(key -> lock(new RowId(table, key))));
    while (writes.entrySet().stream()
        .anyMatch(each -> !each.getValue().isEmpty() && store.closed.contains(each.getKey()))) {
      store.await(checkCancelled);
    }
    validate();
    long time = ++store.time;
    writes.forEach((table, rows) ->
        rows.forEach((key, row) ->
            store.rows(table).compute(key, (same, old) -> new Version(time, row, old))));
  }

  @Override
  public void storeLocksIn(StagedCommit commit) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Size size() {
    return new Size(Math.max(writtenRows(), locked.size()), 0);
  }

  private static Key keyOf(Bytes tuple) {
    try {
      return KeyTuple.decode(tuple);
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  /** This store loses no locks. */
  @Override
  public void validateRemovals() {}

  @Override
  public void validate() {
    synchronized (store) {
      if (!used.stream().allMatch(store::isCurrent)) {
        throw SqlState.SERIALIZATION_FAILURE.error("a table has changed");
      }
      validateReads();
      snapshot = options.isValidated() ? store.time : snapshot;
    }
  }

  private void validateReads() {
    if (!reads.stream().allMatch(this::isValid) || !needed.stream().allMatch(this::exists)) {
      rollBack();
      throw SqlState.SERIALIZATION_FAILURE.error(
          "could not serialize access due to concurrent update");
    }
  }

  private boolean exists(RowId row) {
    Version newest = store.rows(row.table()).get(row.key());
    return newest != null && newest.at(store.time).isPresent();
  }

  private boolean isValid(Read read) {
    return store.rows(read.table()).subMap(read.from(), read.to()).values().stream()
        .allMatch(version -> version.time() <= read.time());
  }

  @Override
  public void rollBack() {
    synchronized (store) {
      isOpen = false;
      onEnd.forEach(Runnable::run);
      onEnd.clear();
      locked.forEach(store.locks::remove);
      locked.clear();
      store.notifyAll();
    }
  }

  /** It serves the nested statements, too, and never runs again. */
  private final class Statement implements StoreStatement, Snapshot {
    @Override
    public void renew() {
      store.beforeStatement.run();
      if (options.isReadCommitted()) {
        snapshot = -1;
      }
    }

    @Override
    public Snapshot snapshot() {
      return this;
    }

    @Override
    public <T> T hideWrites(Supplier<T> work) {
      Map<Integer, NavigableMap<Bytes, Optional<Row>>> copy = new HashMap<>();
      writes.forEach((table, rows) -> copy.put(table, new TreeMap<>(rows)));
      return seeing(copy, writeCount, work);
    }

    @Override
    public <T> T readKeysOnly(Supplier<T> gets) {
      return gets.get();
    }

    @Override
    public void beginAttempts() {}

    @Override
    public boolean undoAttempt() {
      return false;
    }

    @Override
    public void endAttempts() {}

    @Override
    public Optional<HlcTimestamp> moment() {
      return snapshot < 0 ? Optional.empty() : Optional.of(new HlcTimestamp(snapshot));
    }

    @Override
    public boolean announce(Map<TableSpec, List<ScanRange>> ranges, BooleanSupplier isSuitable) {
      return isSuitable.getAsBoolean();
    }

    @Override
    public boolean covers(TableSpec table) {
      return true;
    }

    @Override
    public boolean isBeforeIndex(TableSpec entries) {
      HlcTimestamp filledAt = Entries.fillOf(entries).orElse(HlcTimestamp.MAX);
      return !options.isStrong()
          && filledAt.isAfter(options.level().moment().orElseGet(store::now));
    }

    @Override
    public boolean isLagging(TableSpec table, ScanRange range) {
      return false;
    }

    @Override
    public boolean pin(Supplier<Set<Region>> homes) {
      return true;
    }

    @Override
    public void pinAll(boolean isLocal) {}
  }

  /** Its locks have one mode, and last until the end. */
  private final class Table implements StoreTable {
    private final TableSpec table;

    Table(TableSpec table) {
      this.table = table;
    }

    @Override
    public List<Optional<Document>> get(List<Key> keys, Guard guard) {
      store.calls.incrementAndGet();
      return MemoryTransaction.this.get(table, keys, guard);
    }

    @Override
    public Iterator<Row> scan(RowScan scan, Guard guard) {
      store.calls.incrementAndGet();
      if (scan.order().isPresent()) {
        return scanInOrder(table, scan.ranges(), scan.order().get(), guard);
      }
      return counted(
          Iterators.concat(
              Iterators.transform(
                  scan.ranges().iterator(), range -> rowsIn(table, range, guard).iterator())));
    }

    @Override
    public List<LockedRow> lock(List<Key> keys, RowLockMode mode, LockWait onLocked) {
      return Lists.transform(get(keys, Guard.LOCK), LockedRow::held);
    }

    @Override
    public void write(List<Write> all) {
      store.calls.incrementAndGet();
      for (Write write : all) {
        Optional<Row> row = write.document().map(document -> new Row(write.key(), document));
        row.ifPresent(put -> store.validate(table, put));
        MemoryTransaction.this.write(table, write.key(), row);
      }
    }

    @Override
    public boolean isHidden(Key key) {
      return writeNumbers.getOrDefault(new RowId(table.id(), KeyTuple.encode(key)), 0L)
          > lastVisible;
    }

    @Override
    public Optional<Row> guessEntry(TableSpec entries, Key key) {
      return Optional.empty();
    }

    @Override
    public boolean canCompute() {
      return writes(table).isEmpty();
    }

    @Override
    public Computation.Pages compute(Computation computation) {
      return new MemoryPages(MemoryTransaction.this, computation);
    }

    @Override
    public boolean canUnlock() {
      return false;
    }

    @Override
    public void unlock(List<Key> keys) {
      throw new AssertionError("it can't unlock");
    }

    @Override
    public List<Key> lockUnerased(List<Key> keys) {
      var _ = get(keys, Guard.LOCK);
      return keys;
    }

    @Override
    public void onKeysChanged(List<Key> former) {}

    @Override
    public Guard searchChildren(
        List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans) {
      return Guard.VALIDATE;
    }

    @Override
    public List<Write> written() {
      return writes(table).entrySet().stream()
          .map(each -> new Write(keyOf(each.getKey()), each.getValue().map(Row::document)))
          .toList();
    }
  }
}
