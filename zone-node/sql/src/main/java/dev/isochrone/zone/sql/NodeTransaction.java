package dev.isochrone.zone.sql;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.fragment.Fragment;
import dev.isochrone.sql.fragment.Outputs;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.store.Computation;
import dev.isochrone.sql.store.IndexFilter;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.MultiMasterStore;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.Traffic;
import dev.isochrone.zone.routing.AwayRefusals;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.sql.fragment.FragmentPages;
import dev.isochrone.zone.sql.fragment.Gather;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.transaction.coordinator.OrderedScan;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.coordinator.WriteMark;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of SQL. It checks grants, and chooses how to reach the rows. Not thread-safe.
 *
 * <pre>
 *   read                                      by
 *   below strong                              plain requests and fragments, on copies
 *   of a table that is not transactional      plain requests, at the table's level
 *   the only row that the transaction reads   a plain strong get
 *   any other, and writes                     a transaction of the node, begun on first use
 * </pre>
 */
final class NodeTransaction implements StoreTransaction {
  /**
   * A transaction of the node.
   *
   * @param atBegin the directory when SQL first used it
   * @param view that of the present statement
   */
  private record Begun(
      Transaction transaction, Directory atBegin, Transaction.View view, NodeLocks locks) {}

  private final StoreContext context;
  private final TableGrants grants;
  private final ConnectionTransactions transactions;
  private final Options options;
  private final Waiter waiter;
  private final AtomicReference<SessionToken> seen;
  private final PlainRows plain;
  private final LocalCopies copies;

  private final OwnerLocks namedLocks;
  private final TableWaits closed;
  private final Set<Key> largeRows = new HashSet<>();
  private final LastResult<Directory, Boolean> hasNewTies =
      new LastResult<>(now -> HomeTies.haveChanged(begun().atBegin(), now));

  /** Fixed at the begin, so that no statement sees it change. */
  private final boolean hasLockModes;

  /** Whether it gives back single locks, and repeats its commit. */
  private boolean isFlexible;

  private Duration lockTimeout = Duration.ZERO;
  private Runnable checkCommitTimeout = () -> {};
  private @Nullable Begun begun;
  private Optional<Traffic> traffic = Optional.empty();

  /** Reads without a guard don't see the writes after this mark. */
  private Optional<WriteMark> hidden = Optional.empty();

  /**
   * Whether {@link #begun} has more than reads of READ COMMITTED. Until then, another may take its
   * place.
   */
  private boolean isHeld;

  /** Whether the running statement may be undone, and run again. */
  private boolean isAttempt;

  /** Whether the running statement has given up a snapshot because history was being copied. */
  private boolean hasMetCopying;

  /** A search that misses its row in the first home goes on in a snapshot. */
  private boolean hasGot;

  private boolean isLocating;

  private Optional<Region> firstHome = Optional.empty();

  NodeTransaction(
      TableGrants grants,
      ConnectionTransactions transactions,
      OwnerLocks namedLocks,
      TableWaits closed,
      Options options,
      Waiter waiter,
      AtomicReference<SessionToken> seen) {
    this.context = grants.context();
    this.grants = grants;
    this.transactions = transactions;
    this.options = options;
    this.waiter = waiter.with(() -> checkCommitTimeout.run());
    this.seen = seen;
    this.namedLocks = namedLocks;
    this.closed = closed;
    this.plain = new PlainRows(context, waiter, seen);
    this.copies = new LocalCopies(context, plain, options);
    this.hasLockModes = FormatFeature.LOCK_MODES.isOn(context.node().formatLevel());
    this.isFlexible = hasLockModes && options.isReadCommitted();
  }

  TableGrants grants() {
    return grants;
  }

  /** The home of the first row that it has written. */
  Optional<Region> firstHome() {
    return firstHome;
  }

  /** Runs work again while a migration refuses it, like a wait for a lock. */
  <T> T afterMigrations(Supplier<T> work) {
    return closed.repeat(List::of, waiter, work);
  }

  StoreContext context() {
    return context;
  }

  /** Continues a transaction that a caller of gRPC has begun. Returns the view of its reads. */
  Transaction.View join(Transaction transaction) {
    isFlexible = false;
    use(transaction);
    return begun().view();
  }

  private void use(Transaction transaction) {
    begun =
        new Begun(
            transaction,
            context.directory(),
            transaction.newView(),
            new NodeLocks(transaction, transactions, waiter, () -> lockTimeout));
  }

  private Transaction held() {
    Transaction transaction = begun().transaction();
    isHeld = true;
    if (isAttempt) {
      begun().locks().beginAttempts();
    }
    return transaction;
  }

  private Begun begun() {
    if (begun == null) {
      var wanted =
          new Transaction.Options(
              Optional.empty(),
              /* locksAll= */ false,
              /* waivesStandbys= */ false,
              options.isReadCommitted(),
              /* failsAlone= */ true);
      use(transactions.begin(wanted, waiter));
      isHeld = isValidated();
      requireNonNull(begun).transaction().liftAgeLimit();
      requireNonNull(begun).transaction().measure(traffic.map(TrafficCounter::new));
    }
    return requireNonNull(begun);
  }

  @Override
  public boolean isAsOf() {
    return options.level().moment().isPresent();
  }

  @Override
  public boolean isStrong() {
    return StoreTransaction.isStrong(options.level());
  }

  @Override
  public boolean hasSnapshotOf(TableSpec table) {
    if (!isStrong()) {
      return copies.hasSnapshotOf(table);
    }
    Directory now = context.directory();
    return !isValidated()
        || begun == null
        || begun.atBegin().version() == now.version()
        || !hasNewTies.apply(now);
  }

  @Override
  public void nextStatement() {
    copies.nextStatement();
    if (begun != null && !isHeld && !begun.transaction().isOpen()) {
      begun = null;
    } else if (begun != null) {
      begun =
          new Begun(
              begun.transaction(), begun.atBegin(), begun.transaction().newView(), begun.locks());
      begun.locks().nextStatement();
    }
  }

  @Override
  public void beginAttempts() {
    isAttempt = isFlexible;
    hasMetCopying = false;
  }

  @Override
  public boolean undoAttempt() {
    return isAttempt
        && !plain.hasWrites()
        && isOpen()
        && (begun == null || begun.locks().undoAttempt());
  }

  @Override
  public void endAttempts() {
    isAttempt = false;
    if (begun != null) {
      begun.locks().endAttempts();
      begun.transaction().forgetConflicts();
    }
  }

  @Override
  public <T> T hideWrites(Supplier<T> work) {
    Optional<WriteMark> outer = hidden;
    try (WriteMark mark = held().markWrites()) {
      hidden = Optional.of(mark);
      return work.get();
    } finally {
      hidden = outer;
    }
  }

  @Override
  public <T> T nest(Supplier<T> statement) {
    Transaction transaction = held();
    Begun outer = begun();
    Optional<WriteMark> outerHidden = hidden;
    boolean wasLocating = isLocating;
    begun = new Begun(transaction, outer.atBegin(), transaction.newView(), outer.locks());
    hidden = Optional.empty();
    isLocating = false;
    try {
      return outer.locks().nest(statement);
    } finally {
      begun = outer;
      hidden = outerHidden;
      isLocating = wasLocating;
    }
  }

  @Override
  public <T> T locate(Supplier<T> gets) {
    boolean outer = isLocating;
    isLocating = isValidated();
    try {
      return gets.get();
    } finally {
      isLocating = outer;
    }
  }

  @Override
  public boolean isHidden(TableSpec table, Key key) {
    return hidden.isPresent()
        && place(table, List.of(key)).stream()
            .anyMatch(placed -> begun().transaction().isWrittenSince(hidden.orElseThrow(), placed));
  }

  @Override
  public List<Optional<Document>> get(TableSpec table, List<Key> keys, Guard guard) {
    grants.get(table, keys, guard, options.level());
    if (guard == Guard.LOCK) {
      closed.awaitOpen(table, waiter);
    }
    return ifPossible(table, keys, Optional.empty(), placed -> read(table, placed, guard));
  }

  /** A wrong guess must not lead to another region, or to a row that the caller may not read. */
  @Override
  public Optional<Row> guessEntry(TableSpec table, TableSpec entries, Key key) {
    if (!isStrong()
        || isValidated()
        || traffic.isPresent()
        || (begun != null && begun.transaction().hasWritten(table))
        || !grants.canGet(entries, key)) {
      return Optional.empty();
    }
    return placeHere(entries, key)
        .flatMap(plain::peek)
        .map(document -> new Row(key, document))
        .filter(entry -> placeHere(table, EntryCodec.rowOf(entry)).isPresent());
  }

  private Optional<PlacedKey> placeHere(TableSpec table, Key key) {
    return context
        .place(table, key)
        .toOptional()
        .filter(placed -> placed.place().home().region().equals(context.gateway().localRegion()));
  }

  /** Reads the keys that a row can have, and answers with {@code absent} for the others. */
  private <T> List<T> ifPossible(
      TableSpec table, List<Key> keys, T absent, Function<List<PlacedKey>, List<T>> read) {
    context.requireCurrent(table);
    List<PlacedKey> possible = place(table, keys);
    List<T> found = possible.isEmpty() ? List.of() : read.apply(possible);
    context.requireCurrent(table);
    if (possible.size() == keys.size()) {
      return found;
    }
    Map<Key, T> byKey = new HashMap<>();
    Streams.forEachPair(possible.stream().map(PlacedKey::key), found.stream(), byKey::put);
    return keys.stream().map(key -> byKey.getOrDefault(key, absent)).toList();
  }

  private List<PlacedKey> place(TableSpec table, List<Key> keys) {
    List<PlacedKey> placed = new ArrayList<>(keys.size());
    for (Key key : keys) {
      context.place(table, key).toOptional().ifPresent(placed::add);
    }
    return placed;
  }

  @Override
  public List<LockedRow> lock(
      TableSpec table, List<Key> keys, RowLockMode mode, LockWait onLocked) {
    if (isPlainWrite(table)) {
      return StoreTransaction.super.lock(table, keys, mode, onLocked);
    } else if (!hasLockModes) {
      return lockWithoutModes(table, keys, onLocked);
    }
    RowLockMode taken = mode == RowLockMode.NONE && !isFlexible ? RowLockMode.WRITE : mode;
    grants.get(
        table, keys, taken == RowLockMode.NONE ? Guard.PRESENCE : Guard.LOCK, options.level());
    if (taken != RowLockMode.KEY_SHARE) {
      closed.awaitOpen(table, waiter);
    }
    return ifPossible(
        table,
        keys,
        LockedRow.held(Optional.empty()),
        placed -> begun().locks().lock(placed, taken, onLocked, view(table, Guard.LOCK)));
  }

  @Override
  public void lockAhead(Map<TableSpec, List<Key>> keys) {
    if (keys.keySet().stream().allMatch(this::canUnlock)) {
      List<PlacedKey> all = new ArrayList<>();
      keys.forEach(
          (table, some) -> {
            grants.get(table, some, Guard.LOCK, options.level());
            closed.awaitOpen(table, waiter);
            context.requireCurrent(table);
            all.addAll(place(table, some));
          });
      begun().locks().lockIfUnused(all);
    }
  }

  private List<LockedRow> lockWithoutModes(TableSpec table, List<Key> keys, LockWait onLocked) {
    if (onLocked.neverWaits()) {
      throw SqlException.notSupported("NOWAIT or SKIP LOCKED during an upgrade")
          .withHint("Run 'isochrone upgrade finalize'.");
    }
    return Lists.transform(get(table, keys, Guard.LOCK), LockedRow::held);
  }

  @Override
  public boolean canUnlock(TableSpec table) {
    return isFlexible && table.attributes().isTransactional();
  }

  @Override
  public void unlock(TableSpec table, List<Key> keys) {
    if (canUnlock(table)) {
      begun().locks().unlock(place(table, keys));
    }
  }

  @Override
  public void setLockTimeout(Duration timeout) {
    lockTimeout = timeout;
    closed.setTimeout(timeout);
  }

  @Override
  public void onKeysChanged(TableSpec table, List<Key> former) {
    if (hasLockModes && !isPlainWrite(table)) {
      held().locking().onKeysChanged(place(table, former));
    }
  }

  @Override
  public Guard searchChildren(
      TableSpec table, List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans) {
    return canUnlock(table)
        ? begun().locks().searchChildren(place(table, parents), children, hasOrphans)
        : Guard.VALIDATE;
  }

  @Override
  public List<Key> lockUnerased(TableSpec table, List<Key> keys) {
    grants.get(table, keys, Guard.LOCK, options.level());
    context.requireCurrent(table);
    List<PlacedKey> placed =
        keys.stream().map(key -> SqlErrors.valueOf(context.place(table, key))).toList();
    return getRows(table, placed, Guard.LOCK).stream()
        .filter(row -> !row.isErased())
        .map(Transaction.Row::key)
        .toList();
  }

  private List<Optional<Document>> read(TableSpec table, List<PlacedKey> placed, Guard guard) {
    List<Key> keys = Lists.transform(placed, PlacedKey::key);
    if (guard != Guard.NONE && guard != Guard.CLOSED) {
      return isPlainWrite(table)
          ? plain.getForWrite(table, keys)
          : getInTransaction(table, placed, guard);
    } else if (isPlainRead(table)) {
      return plain.get(table, keys, chosenLevel(guard));
    }
    boolean isOnly = options.isOneRead() && keys.size() == 1 && begun == null && !hasGot;
    hasGot = true;
    return isOnly
        ? closed.read(
            table, waiter, () -> List.of(plain.getStrongly(table, placed.get(0), options.level())))
        : getInTransaction(table, placed, guard);
  }

  private List<Optional<Document>> getInTransaction(
      TableSpec table, List<PlacedKey> keys, Guard guard) {
    if (guard == Guard.PRESENCE && hasLockModes && options.isReadCommitted()) {
      NodeLocks locks = begun().locks();
      List<LockedRow> rows =
          locks.lock(keys, RowLockMode.KEY_SHARE, LockWait.WAIT, view(table, Guard.LOCK));
      locks.unlock(
          IntStream.range(0, keys.size())
              .filter(i -> rows.get(i).isNew() && rows.get(i).document().isEmpty())
              .mapToObj(keys::get)
              .toList());
      return Lists.transform(rows, LockedRow::document);
    }
    return Lists.transform(getRows(table, keys, guard), Transaction.Row::document);
  }

  private List<Transaction.Row> getRows(TableSpec table, List<PlacedKey> keys, Guard guard) {
    Transaction.View view = view(table, guard);
    Transaction transaction = begun().transaction();
    if (guard == Guard.LOCK || (guard == Guard.PRESENCE && hasLockModes)) {
      RowLockMode mode = guard == Guard.LOCK ? RowLockMode.WRITE : RowLockMode.KEY_SHARE;
      return begun().locks().lockParts(keys, mode, LockWait.WAIT).stream()
          .flatMap(part -> part.rows().stream())
          .toList();
    }
    List<Transaction.Row> rows =
        NodeLocks.inParts(
                keys,
                some ->
                    awaitRead(
                        table,
                        view,
                        deadline ->
                            isLocating
                                ? transaction.locate(view, some, deadline)
                                : transaction.get(view, some, deadline)))
            .stream()
            .flatMap(List::stream)
            .toList();
    if (guard == Guard.PRESENCE) {
      Streams.forEachPair(
          keys.stream(),
          rows.stream(),
          (key, row) ->
              row.document()
                  .flatMap(any -> row.version())
                  .ifPresent(version -> transaction.dependOn(key, version)));
    }
    return rows;
  }

  /**
   * The snapshot for a read. A guarded read also makes the commit depend on the table's definition.
   */
  private Transaction.View view(TableSpec table, Guard guard) {
    Transaction.View view = viewWithAllWrites(table, guard);
    if (guard == Guard.NONE && options.level().consistency() == Consistency.LEASED) {
      view.trustLeases();
    }
    return guard == Guard.NONE ? hidden.map(view::asOf).orElse(view) : view;
  }

  private Transaction.View viewWithAllWrites(TableSpec table, Guard guard) {
    if (guard != Guard.NONE) {
      held().dependOn(table);
    }
    Transaction transaction = begun().transaction();
    boolean needsPresent = options.isReadCommitted() ? guard == Guard.VALIDATE : isNewIndex(table);
    if (guard == Guard.CLOSED) {
      return transaction.staging().closedView();
    } else if (needsPresent) {
      return transaction.renewedView();
    } else if (guard == Guard.CHILDREN) {
      return begun().locks().childrenView();
    }
    return guard == Guard.PRESENCE ? transaction.newView() : begun().view();
  }

  /**
   * A writer takes the index and moves its snapshot, since its commit validates its reads anyway.
   */
  @Override
  public boolean isBeforeIndex(TableSpec entries) {
    if (!isStrong()) {
      return !copies.canUse(entries);
    }
    return isValidated()
        && moment().isPresent()
        && begun().transaction().rowCount() == 0
        && context.directory().table(entries.id()).filter(this::isNewIndex).isPresent();
  }

  /** An index lacks entries at moments before it was built. */
  private boolean isNewIndex(TableSpec table) {
    return table.attributes().links().kind() == Links.Kind.INDEX
        && begun()
            .atBegin()
            .table(table.name())
            .filter(old -> old.id() == table.id() && old.versions().equals(table.versions()))
            .isEmpty();
  }

  @Override
  public Iterator<Row> scan(TableSpec table, ScanRange range, Guard guard) {
    grants.scan(table, List.of(range), guard, options.level());
    if (context.homes(table, range).isEmpty()) {
      return Collections.emptyIterator();
    }
    if (isPlainRead(table)) {
      return plain.scan(table, range, chosenLevel(guard));
    }
    Transaction.View view = view(table, guard);
    Transaction transaction = begun().transaction();
    return new PagedRows(
        (resume, rowsMax) ->
            PagedRows.Page.of(
                SqlErrors.valueOf(
                    awaitRead(
                        table,
                        view,
                        deadline ->
                            transaction.scan(view, table, range, resume, rowsMax, deadline)))));
  }

  @Override
  public Iterator<Row> scan(TableSpec table, List<ScanRange> ranges, Guard guard) {
    if (ranges.size() < 2 || (guard != Guard.NONE && guard != Guard.CLOSED) || !canCompute(table)) {
      return StoreTransaction.super.scan(table, ranges, guard);
    }
    var all = new Computation(table, ranges, List.of(), Fragment.ALL_ROWS, Long.MAX_VALUE);
    return Iterators.transform(
        Outputs.read(compute(all, guard), 2),
        row -> decode((Bytes) requireNonNull(row[0]), (Bytes) requireNonNull(row[1])));
  }

  @Override
  public Iterator<Row> scan(TableSpec table, IndexFilter filter, Guard guard) {
    if (!isPlainRead(table)) {
      return scan(table, ScanRange.ALL, guard);
    }
    grants.scan(table, List.of(ScanRange.ALL), guard, options.level());
    return plain.scan(table, filter, chosenLevel(guard));
  }

  @Override
  public boolean canScanInOrder(TableSpec table) {
    return FormatFeature.ORDERED_READS.isOn(context.node().formatLevel());
  }

  @Override
  public Iterator<Row> scanInOrder(
      TableSpec table, List<ScanRange> wanted, Order order, Guard guard) {
    if (!canScanInOrder(table)) {
      return StoreTransaction.super.scanInOrder(table, wanted, order, guard);
    }
    grants.scan(table, wanted, guard, options.level());
    List<ScanRange> ranges = possible(table, wanted);
    if (isPlainRead(table)) {
      return plain.scanInOrder(table, ranges, order, chosenLevel(guard));
    }
    Transaction.View view = view(table, guard);
    var scan =
        new OrderedScan(
            begun().transaction(),
            view,
            new OrderedScan.Request(
                table, ranges, order.skipped(), order.direction(), order.rowsExpected()));
    return new AbstractIterator<>() {
      private Iterator<Transaction.Row> page = Collections.emptyIterator();

      @Override
      protected @Nullable Row computeNext() {
        while (!page.hasNext() && !scan.hasEnded()) {
          page = SqlErrors.valueOf(awaitRead(table, view, scan::next)).iterator();
        }
        return page.hasNext() ? liveRow(page.next()) : endOfData();
      }
    };
  }

  private static Row liveRow(Transaction.Row row) {
    return new Row(row.key(), row.document().orElseThrow());
  }

  private static Row decode(Bytes key, Bytes document) {
    try {
      return new Row(KeyTuple.decode(key), DocumentCodec.fromVerifiedRecord(document));
    } catch (FormatException e) {
      throw SqlErrors.of(Scan.corrupt());
    }
  }

  private List<ScanRange> possible(TableSpec table, List<ScanRange> ranges) {
    context.requireCurrent(table);
    return ranges.stream().filter(range -> !context.homes(table, range).isEmpty()).toList();
  }

  @Override
  public boolean isValidated() {
    return isStrong() && !options.isReadCommitted();
  }

  @Override
  public void announce(Map<TableSpec, List<ScanRange>> reads) {
    if (!isStrong()) {
      boolean unused = announceIf(reads, () -> true);
      return;
    }
    Set<TableSpec> transactional =
        Sets.filter(reads.keySet(), table -> table.attributes().isTransactional());
    if (!transactional.isEmpty()) {
      Map<TableSpec, List<ScanRange>> ranges =
          Maps.toMap(transactional, table -> possible(table, requireNonNull(reads.get(table))));
      Outcome<HlcTimestamp> time =
          await(begun().transaction().prepare(begun().view(), ranges, waiter.deadline()));
      HlcTimestamp unused =
          SqlErrors.valueOf(
              AwayRefusals.naming(
                  () ->
                      "can't reach all rows of "
                          + transactional.stream().map(TableSpec::visibleName).toList(),
                  time));
    }
  }

  @Override
  public boolean announceIf(Map<TableSpec, List<ScanRange>> reads, BooleanSupplier check) {
    return copies.announce(
        Maps.toMap(reads.keySet(), table -> possible(table, requireNonNull(reads.get(table)))),
        check);
  }

  @Override
  public boolean isLagging(TableSpec table, ScanRange range) {
    return copies.isLagging(table, range);
  }

  @Override
  public boolean pinSnapshot(Supplier<Set<Region>> homes) {
    if (!isStrong() || !isAttempt || begun == null) {
      return true;
    }
    pin(Set.of());
    return context.origins(homes.get()).stream().allMatch(begun().view()::isPinned);
  }

  @Override
  public void pinAll(boolean isLocal) {
    if (isStrong()) {
      pin(isLocal ? Set.of(context.gateway().localRegion()) : context.transactionalHomes());
    }
  }

  private void pin(Set<Region> regions) {
    Step.Ok unused =
        valueOf(
            begun().transaction().pin(begun().view(), context.origins(regions), waiter.deadline()));
  }

  @Override
  public boolean canCompute(TableSpec table) {
    return (isStrong() || copies.canCompute(table))
        && table.attributes().isTransactional()
        && (begun == null || !begun.transaction().hasWritten(table));
  }

  @Override
  public Computation.Pages compute(Computation wanted) {
    return compute(wanted, Guard.NONE);
  }

  private Computation.Pages compute(Computation wanted, Guard guard) {
    grants.scan(wanted.table(), wanted.ranges(), guard, options.level());
    List<ScanRange> ranges = possible(wanted.table(), wanted.ranges());
    wanted
        .colocated()
        .forEach(table -> grants.scanBeside(table, wanted.table(), ranges, options.level()));
    var computation =
        new Computation(
            wanted.table(), ranges, wanted.colocated(), wanted.fragment(), wanted.rowsMax());
    try {
      Transaction.View view = view(wanted.table(), guard);
      Gather gather =
          new Gather(
              begun().transaction().beginFragment(view),
              computation,
              isStrong() ? Optional.empty() : Optional.of(copies.readAt()));
      return new FragmentPages(
          gather, () -> SqlErrors.valueOf(awaitRead(wanted.table(), view, gather::next)));
    } catch (RefusedException e) {
      throw SqlErrors.of(e.refusal());
    }
  }

  @Override
  public Optional<HlcTimestamp> moment() {
    return isStrong()
        ? Optional.ofNullable(begun).map(Begun::view).flatMap(Transaction.View::snapshot)
        : copies.moment();
  }

  @Override
  public void measure(Optional<Traffic> figures) {
    traffic = figures;
    plain.measure(figures);
    if (begun != null) {
      begun.transaction().measure(figures.map(TrafficCounter::new));
    }
  }

  private boolean isPlainRead(TableSpec table) {
    boolean isTransactional = table.attributes().isTransactional();
    if (!isTransactional
        && isStrong()
        && !options.isReadCommitted()
        && !options.isDump()
        && !options.isSingleStatement()) {
      throw PlainRows.notTransactional(table, "a serializable read");
    }
    return !isTransactional || !isStrong();
  }

  private Optional<ReadLevel> chosenLevel(Guard guard) {
    return isStrong() && guard != Guard.CLOSED ? Optional.empty() : Optional.of(options.level());
  }

  /** Each row has its own check of grants, and its own audit record. */
  @Override
  public void write(TableSpec table, List<Write> writes) {
    List<Transaction.Write> placed = new ArrayList<>(writes.size());
    for (Write write : writes) {
      admit(table, write)
          .ifPresent(key -> placed.add(new Transaction.Write(key, write.document())));
    }
    if (placed.isEmpty()) {
      return;
    }
    closed.awaitOpen(table, waiter);
    context.requireCurrent(table);
    if (isPlainWrite(table)) {
      placed.forEach(write -> plain.write(table, write.key().key(), write.document()));
    } else {
      Transaction transaction = held();
      transaction.dependOn(table);
      firstHome = firstHome.or(() -> Optional.of(placed.get(0).key().place().home().region()));
      Step.Ok unused =
          SqlErrors.valueOf(
              begun().locks().run(deadline -> transaction.writeAll(placed, deadline)));
    }
  }

  /** Empty for the deletion of a key that no row can have. */
  private Optional<PlacedKey> admit(TableSpec table, Write write) {
    if (write.document().isEmpty()) {
      grants.delete(table, List.of(write.key()));
      return context.place(table, write.key()).toOptional();
    }
    grants.put(table, List.of(write.key()));
    return Optional.of(SqlErrors.valueOf(context.place(table, write.key())));
  }

  private void requireStrong() {
    if (!isStrong()) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "a transaction that reads with consistency %s can't write or lock rows",
          options.level().label());
    }
  }

  private boolean isPlainWrite(TableSpec table) {
    requireStrong();
    boolean isTransactional = table.attributes().isTransactional();
    if (!isTransactional && !options.isSingleStatement()) {
      throw PlainRows.notTransactional(table, "writing in a transaction of several statements");
    } else if (isTransactional
        ? plain.hasWrites()
        : begun != null && begun.transaction().rowCount() > 0) {
      throw SqlException.notSupported("writing transactional and other tables in one statement");
    }
    return !isTransactional;
  }

  @Override
  public Optional<MultiMasterStore> multiMaster() {
    return FormatFeature.MULTI_MASTER_SQL.isOn(context.node().formatLevel())
        ? Optional.of(
            new NodeMultiMaster(grants, plain, options, this::requireStrong, waiter, seen))
        : Optional.empty();
  }

  @Override
  public Set<Key> largeRows() {
    return largeRows;
  }

  @Override
  public void savepoint(String name) {
    SqlErrors.throwIfRefused(held().savepoint(name));
    begun().locks().savepoint(name);
  }

  @Override
  public void rollBackTo(String savepoint) {
    SqlErrors.throwIfRefused(begun().transaction().rollBackTo(savepoint));
    begun().locks().rollBackTo(savepoint);
  }

  @Override
  public void release(String savepoint) {
    SqlErrors.throwIfRefused(begun().transaction().release(savepoint));
    begun().locks().release(savepoint);
  }

  @Override
  public boolean isOpen() {
    return begun == null || !isHeld || begun.transaction().isOpen();
  }

  @Override
  public int roundTrips() {
    return plain.roundTrips() + (begun == null ? 0 : begun.transaction().roundTrips());
  }

  /** The engine asks often while it writes private rows, which shows that it is not idle. */
  @Override
  public Size size() {
    waiter.onUse();
    return begun == null
        ? new Size(0, 0)
        : new Size(begun.transaction().limitedRows(), begun.transaction().writtenBytes());
  }

  @Override
  public List<Write> written(TableSpec table) {
    return begun == null || !isHeld
        ? List.of()
        : Lists.transform(
            valueOf(begun.transaction().staging().written(table)),
            row -> new Write(row.key(), row.document()));
  }

  @Override
  public void validate() {
    if (plain.hasWrites()) {
      throw SqlException.notSupported(
          "DDL together with writes to a table that is not transactional");
    } else if (begun != null && isHeld) {
      closed.repeat(List::of, waiter, () -> SqlErrors.valueOf(begun().locks().validate()));
    }
    if (options.isReadCommitted()) { // Other levels close all tables that they read.
      awaitStandbys();
    }
  }

  /** Protects the reads of a transaction whose writes take another way than its commit. */
  private void awaitStandbys() {
    if (begun != null) {
      Step.Ok unused = valueOf(begun.transaction().staging().awaitStandbys(waiter.deadline()));
    }
  }

  @Override
  public void commit(Runnable checkTimeout) {
    checkCommitTimeout = checkTimeout;
    try {
      if (plain.hasWrites()) {
        awaitStandbys();
      }
      plain.commit(options.concern());
      if (begun != null && isHeld && !plain.hasWrites()) {
        namedLocks.guard(begun.transaction());
        Transaction.Committed committed =
            closed.repeat(begun.transaction()::closedTables, waiter, this::tryCommit);
        committed.versions().forEach(version -> seen.updateAndGet(token -> token.with(version)));
      }
    } finally {
      rollBack();
    }
  }

  private Transaction.Committed tryCommit() {
    NodeLocks locks = begun().locks();
    return SqlErrors.valueOf(
        isFlexible ? locks.commit(options.concern()) : locks.commitOnce(options.concern()));
  }

  @Override
  public void rollBack() {
    if (begun != null) {
      begun.transaction().rollBack();
      // A NOWAIT that follows the answer must not meet these locks.
      boolean unused = Waiter.endsSoon(begun.transaction().unlocked());
    }
  }

  private <T> T valueOf(CompletableFuture<Outcome<T>> statement) {
    return SqlErrors.valueOf(await(statement));
  }

  /**
   * Outwaits the copying of history after a split, unless a new snapshot would do. A statement
   * takes its first new snapshot at once, and later ones after a wait.
   */
  private <T> Outcome<T> awaitRead(TableSpec table, Transaction.View view, Waiter.Attempt<T> read) {
    boolean isImpatient = isAttempt && !hasMetCopying;
    view.giveUpOn(
        refusal ->
            Refusals.isClosed(refusal)
                || (isImpatient && Refusals.is(RowHistory.COPYING, refusal)));
    while (true) {
      Outcome<T> outcome =
          closed.read(table, waiter, () -> TableWaits.unlessClosed(begun().locks().run(read)));
      if (!(outcome instanceof Outcome.Refused<T> refused)
          || !Refusals.is(RowHistory.COPYING, refused.refusal())) {
        return AwayRefusals.naming(table, outcome);
      } else if (isAttempt) {
        hasMetCopying = true;
        return Outcome.refused(Refusals.SNAPSHOT_TOO_OLD);
      }
    }
  }

  private <T> Outcome<T> await(CompletableFuture<Outcome<T>> statement) {
    return begun().locks().await(statement);
  }
}
