package dev.isochrone.zone.transaction.coordinator;

import static dev.isochrone.model.request.TransactionLimits.AGE_MAX;
import static dev.isochrone.model.request.TransactionLimits.BYTES_MAX;
import static dev.isochrone.model.request.TransactionLimits.ROWS_MAX;
import static dev.isochrone.model.request.TransactionLimits.ROWS_PER_STATEMENT_MAX;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.SharedMemory;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An interactive transaction, on its coordinator. It keeps its writes until the commit, which
 * validates its reads.
 *
 * <pre>
 *   state       entered by  left by
 *   open        begin       commit; a rollback, a conflict, a deadlock, its age limit
 *   committing  commit      its outcome
 *   ended
 * </pre>
 *
 * <p>{@link Reads} remembers what the transaction has read, {@link WriteBuffer} keeps its writes,
 * {@link Locking} takes its row locks, and {@link Commit} commits it. Reads without locks go
 * through a {@link View}, which stands for a snapshot. At READ COMMITTED each new view has a
 * snapshot of its own; otherwise all views share the transaction's. A <b>statement</b> here is one
 * call, such as a get or a write, so a statement of SQL makes many.
 *
 * <p>A snapshot can <b>move</b>. If a read finds a version that is newer than the snapshot, the
 * snapshot advances to it, provided that the rows read so far are unchanged by then. Otherwise the
 * read fails with a conflict. A snapshot is <b>pinned</b> in a region once it covers the times of
 * all partitions there, so that reads in that region no longer move it.
 *
 * <p>Start a statement when the one before has ended. Only {@link #rollBack} and the getters may be
 * called at any time. Nothing blocks; futures complete on any thread. A statement that is refused
 * for another reason than a conflict or deadlock has no effect, and the transaction stays open.
 */
public final class Transaction {

  public static final Refusal TOO_OLD =
      Refusal.of(
          RefusalCode.TRANSACTION_ENDED,
          "the transaction was rolled back after " + AGE_MAX.toMinutes() + " minutes");

  /**
   * How a transaction behaves.
   *
   * @param callerRegion fills empty region columns; by default the coordinator's
   * @param locksAll whether every get and write locks its row
   * @param waivesStandbys whether a failover may tear a commit over regions, which is then faster
   * @param isReadCommitted whether each get or scan without locks has a snapshot of its own, which
   *     the commit does not validate
   * @param failsAlone whether a statement can fail without ending the transaction, as in SQL. The
   *     transaction then stays open after a deadlock, after a commit that meets a closed table, and
   *     with READ COMMITTED also after a conflict
   */
  public record Options(
      Optional<Region> callerRegion,
      boolean locksAll,
      boolean waivesStandbys,
      boolean isReadCommitted,
      boolean failsAlone) {
    public Options(
        Optional<Region> callerRegion,
        boolean locksAll,
        boolean waivesStandbys,
        boolean isReadCommitted) {
      this(callerRegion, locksAll, waivesStandbys, isReadCommitted, /* failsAlone= */ false);
    }

    public Options(Optional<Region> callerRegion, boolean locksAll) {
      this(callerRegion, locksAll, /* waivesStandbys= */ false, /* isReadCommitted= */ false);
    }
  }

  /** A row as a request of gRPC names it. SQL knows its tables, and passes a {@link PlacedKey}. */
  public record RowName(TableName table, KeyForm key) {}

  /** The next version of a row. Without a document, it deletes the row. */
  public record Write(PlacedKey key, Optional<Document> document) {}

  /**
   * A row that was read.
   *
   * @param version empty if the row was never written, or is the transaction's own write
   * @param isErased whether that version is an erasure
   */
  public record Row(
      Key key, Optional<Document> document, Optional<Version> version, boolean isErased) {}

  /**
   * A page of a scan.
   *
   * @param resume continues the scan; empty at its end
   */
  public record Page(List<Row> rows, Bytes resume) {}

  /**
   * A commit.
   *
   * @param time reads as of this time see all its writes; the snapshot, if it only read
   * @param versions one for each participant, for a session token
   */
  public record Committed(HlcTimestamp time, List<Version> versions) {}

  /** A snapshot that several reads of a transaction share. */
  public static final class View {
    final Statements statements;

    View(Statements statements) {
      this.statements = statements;
    }

    /** The same snapshot, without the transaction's writes after a mark that is still open. */
    public View asOf(WriteMark mark) {
      return new View(statements.asOf(mark));
    }

    /** Lets its reads return these refusals at once, even if they are transient. */
    public void giveUpOn(Predicate<Refusal> test) {
      statements.reads().giveUpOn(test);
    }

    /**
     * Lets leaders serve its reads by their leases, without asking a majority. If a read first has
     * to ask several logs for their times, these still ask majorities.
     */
    public void trustLeases() {
      statements.reads().trustLeases();
    }

    /** Whether no further read in this region will move the view's snapshot. */
    public boolean isPinned(Origin region) {
      return statements.reads().isPinned(region);
    }

    /** The time of its reads so far; empty before the first. */
    public Optional<HlcTimestamp> snapshot() {
      return Optional.of(statements.reads().snapshot())
          .filter(any -> statements.reads().count() > 0);
    }
  }

  private enum State {
    OPEN,
    COMMITTING,
    ENDED
  }

  private final Coordinator node;
  private final TransactionId id;
  private final boolean locksAll;
  private final boolean isReadCommitted;
  private final boolean waivesStandbys;
  private final boolean failsAlone;
  private final RoundTrips trips;
  private final HeldLocks locks;
  private final Locking locking;
  private final Reads reads;
  private final WriteBuffer writes;
  private final Savepoints savepoints;
  private final SharedMemory.Share memory;
  private final Statements statements;
  private final TimeLimit ageLimit;
  private final long begunNanos;

  /**
   * The regions in which a snapshot has met a conflict when it had to move. Later snapshots are
   * pinned there before they read.
   */
  private final Set<Origin> contended = new TreeSet<>();

  private final AtomicReference<State> state = new AtomicReference<>(State.OPEN);

  /** The view of the last scan, or of the last get that was given a view. */
  private View lastView;

  private int fragmentCount;

  /**
   * When it is rolled back for its age: {@code ageLimit} if it has writes or locks, and otherwise a
   * limit that each statement renews.
   */
  private volatile TimeLimit expiry;

  private volatile boolean canExpire = true;
  private volatile boolean canRepeatCommit = true;

  /** The refusal for calls after the transaction has ended. */
  private volatile Refusal ended = Refusals.ENDED;

  /**
   * The ending that a rollback reports to the coordinator: the failure of the last statement, if
   * that had one.
   */
  private volatile Ending rollback = Ending.ROLLED_BACK;

  private volatile Step<?> unlocked = Step.OK;
  private final CompletableFuture<Ending> end = new CompletableFuture<>();

  Transaction(Coordinator node, TransactionId id, Options options) {
    this.node = node;
    this.id = id;
    this.locksAll = options.locksAll();
    this.isReadCommitted = options.isReadCommitted();
    this.waivesStandbys = options.waivesStandbys();
    this.failsAlone = options.failsAlone();
    this.trips = new RoundTrips(node.calls());
    this.locks = new HeldLocks(id, node.calls(), trips, node.newLeaders());
    this.reads =
        new Reads(node.calls(), trips, node.newReadSources(trips), node.latestSeen(), contended);
    this.writes = node.newWriteBuffer();
    this.savepoints = new Savepoints(writes);
    this.memory = node.memory().newShare();
    this.statements =
        new Statements(
            node.gateway(),
            node.sealer(),
            options.callerRegion().orElse(node.gateway().localRegion()),
            node.calls(),
            reads,
            writes,
            WriteBuffer.NEWEST);
    this.locking = new Locking(this, node, statements, locks);
    this.lastView = newView();
    this.ageLimit = node.calls().in(AGE_MAX);
    this.expiry = ageLimit;
    this.begunNanos = ageLimit.ticker().nanos();
  }

  public TransactionId id() {
    return id;
  }

  public boolean isOpen() {
    return state.get() == State.OPEN;
  }

  /** The round trips between regions that the transaction has waited for. */
  public int roundTrips() {
    return trips.count();
  }

  /**
   * Reads rows, and returns them in this order.
   *
   * @param lock whether to wait for each row's lock, and then read its newest version
   */
  public CompletableFuture<Outcome<List<Row>>> get(
      List<RowName> rows, boolean lock, TimeLimit deadline) {
    return statement(() ->
        lock || locksAll
            ? readNamed(statements, rows, /* lock= */ true, deadline)
            : readNamed(newView().statements, rows, /* lock= */ false, deadline));
  }

  /** Reads rows without locks, even if the transaction locks all others. */
  public CompletableFuture<Outcome<List<Row>>> getUnlocked(List<RowName> rows, TimeLimit deadline) {
    return statement(() -> readNamed(newView().statements, rows, /* lock= */ false, deadline));
  }

  /** Reads rows in a view, without locks. */
  public CompletableFuture<Outcome<List<Row>>> get(
      View view, List<PlacedKey> keys, TimeLimit deadline) {
    lastView = view;
    return statement(() -> readPlaced(view.statements, keys, /* lock= */ false, deadline));
  }

  /**
   * Reads rows in a view, without locks. Of the rows that it finds, the commit checks only that
   * they still exist, unless the transaction has read them before.
   */
  public CompletableFuture<Outcome<List<Row>>> locate(
      View view, List<PlacedKey> keys, TimeLimit deadline) {
    lastView = view;
    return statement(() ->
        reads.locate(keys, () -> readPlaced(view.statements, keys, /* lock= */ false, deadline)));
  }

  /** Waits for the locks of rows, and reads their newest versions. */
  public CompletableFuture<Outcome<List<Row>>> lock(List<PlacedKey> keys, TimeLimit deadline) {
    return statement(() -> readPlaced(statements, keys, /* lock= */ true, deadline));
  }

  private Step<List<Row>> readNamed(
      Statements get, List<RowName> rows, boolean lock, TimeLimit deadline)
      throws RefusedException {
    List<PlacedKey> keys = new ArrayList<>(rows.size());
    for (RowName row : rows) {
      keys.add(get.place(row));
    }
    return read(get, keys, lock, deadline);
  }

  private Step<List<Row>> readPlaced(
      Statements get, List<PlacedKey> keys, boolean lock, TimeLimit deadline)
      throws RefusedException {
    get.admit(keys);
    return read(get, keys, lock, deadline);
  }

  private Step<List<Row>> read(
      Statements get, List<PlacedKey> keys, boolean lock, TimeLimit deadline)
      throws RefusedException {
    if (keys.size() > ROWS_PER_STATEMENT_MAX) {
      throw Refusals.tooLarge(ROWS_PER_STATEMENT_MAX + " rows in one get").asException();
    }
    if (lock) {
      return locking.read(keys, LockRequest.toWrite(deadline)).map(LockedRows::rows);
    }
    SortedMap<StoredKey, PlacedKey> distinct = PlacedKey.sort(keys);
    requireRoomToRead(get, distinct.size());
    // Rows that the transaction has written are answered from its buffer.
    distinct.keySet().removeIf(key -> get.findOwn(key) != null);
    Step<Map<StoredKey, StoredRow>> found =
        distinct.isEmpty()
            ? Step.done(Map.of())
            : get.reads().get(distinct, deadline).map(byKey -> seen(get, byKey));
    return found.then(byKey -> get.rows(keys, byKey));
  }

  /**
   * With READ COMMITTED, a new snapshot whose reads the commit does not validate. Otherwise the
   * transaction's.
   */
  public View newView() {
    return new View(
        isReadCommitted
            ? statements.with(
                new Reads(node.calls(), trips, reads.sources(), node.latestSeen(), contended))
            : statements);
  }

  /**
   * The transaction's snapshot, which its next reads move to the present. The commit validates them
   * at any isolation level.
   */
  public View renewedView() {
    reads.renew();
    return new View(statements);
  }

  /**
   * Keeps later snapshots from being earlier than what a view has read, and passes the result on.
   */
  private <T> T seen(Statements read, T result) {
    reads.notBefore(read.reads().latest());
    return result;
  }

  /**
   * Reads a page of a range. The commit fails if any row in the range has changed or appeared.
   *
   * @param resume of the page before; empty for the first
   * @param rowsMax 0: as many as a statement may have
   */
  public CompletableFuture<Outcome<Page>> scan(
      TableName table, ScanRange range, Bytes resume, int rowsMax, TimeLimit deadline) {
    View view = viewOfPage(resume);
    Statements scan = view.statements;
    return readPage(
        view,
        deadline,
        () -> scan.scan(scan.scannedWhole(table, range), range, resume, rowsMax, deadline));
  }

  /** Reads a page of a range in a given view, so that the pages of several scans can alternate. */
  public CompletableFuture<Outcome<Page>> scan(
      View view, TableSpec table, ScanRange range, Bytes resume, int rowsMax, TimeLimit deadline) {
    Statements scan = view.statements;
    return readPage(
        view, deadline, () -> scan.scan(scan.current(table), range, resume, rowsMax, deadline));
  }

  /** The pages of a scan share their view. */
  View viewOfPage(Bytes resume) {
    return resume.isEmpty() ? newView() : lastView;
  }

  private CompletableFuture<Outcome<Page>> readPage(
      View view, TimeLimit deadline, Step.Start<Page> attempt) {
    return readRanges(
        view,
        () ->
            node.calls()
                .repeatUnlessAway(view.statements.reads()::isWorthRepeating, deadline, attempt));
  }

  /**
   * Asks the partitions of all these ranges at once for the time of a view that has yet to read.
   */
  public CompletableFuture<Outcome<HlcTimestamp>> prepare(
      View view, Map<TableSpec, List<ScanRange>> ranges, TimeLimit deadline) {
    return statement(() ->
        node.calls()
            .repeatUnlessAway(
                refusal -> Refusals.isTransient(refusal) && !Refusals.isForOtherDomain(refusal),
                deadline,
                () -> view.statements.prepare(ranges, deadline)));
  }

  /**
   * Pins a view's snapshot in these regions and in those that it has read, so that later reads
   * there don't move it. Regions that don't answer soon are left out.
   */
  public CompletableFuture<Outcome<Step.Ok>> pin(
      View view, Set<Origin> regions, TimeLimit deadline) {
    Reads pinned = view.statements.reads();
    return statement(() ->
        pinned
            .pin(new TreeSet<>(Sets.union(regions, pinned.regions())), deadline)
            .then(any -> Step.OK));
  }

  /**
   * After a conflict, each new view first pins its snapshot in the regions that the failed view had
   * read. This call ends that.
   */
  public void forgetConflicts() {
    contended.clear();
  }

  /** Begins the calls of a fragment over rows that the transaction has not written. */
  public FragmentCalls beginFragment(View view) {
    return new FragmentCalls(this, view, trips, new Call.FragmentId(id, ++fragmentCount));
  }

  /** Runs a statement that reads ranges in a view. */
  <T> CompletableFuture<Outcome<T>> readRanges(View view, Step.Start<T> read) {
    lastView = view;
    return statement(() -> {
      requireRoomToRead(view.statements, 1);
      return read.run().map(result -> seen(view.statements, result));
    });
  }

  public boolean hasWritten(TableSpec table) {
    return writes.hasWrites(table.id());
  }

  /** Reports the replies from now on to this listener, or to none. */
  public void measure(Optional<ReplyListener> listener) {
    trips.measure(listener);
  }

  /** Puts a row, or deletes it if there is no document. Returns its complete key. */
  public CompletableFuture<Outcome<Key>> write(
      RowName row, Optional<Document> document, TimeLimit deadline) {
    return statement(
        () -> writes.makeRoom().then(any -> buffer(statements.place(row), document, deadline)));
  }

  /**
   * Writes rows in this order. Unlike other statements, it keeps the writes before a refused one,
   * so the caller must roll back, at least to a savepoint.
   */
  public CompletableFuture<Outcome<Step.Ok>> writeAll(List<Write> rows, TimeLimit deadline) {
    return statement(() -> {
      statements.admit(Lists.transform(rows, Write::key));
      Step<?> previous = writes.makeRoom();
      for (Write row : rows) {
        previous = previous.then(any -> buffer(row.key(), row.document(), deadline));
      }
      return previous.then(any -> Step.OK);
    });
  }

  /** Makes the commit fail if the definition of the table is no longer this one. */
  public void dependOn(TableSpec table) {
    writes.schemas().add(table);
  }

  /**
   * Makes the commit fail if the definition of a written table has changed, unless the test accepts
   * this version and the present one.
   */
  public void dependOnForWrites(TableSpec table, BiPredicate<TableSpec, TableSpec> keepsWrites) {
    writes.schemas().add(table, keepsWrites);
  }

  /**
   * Makes the commit fail if the definition of a table that was read has changed, unless the test
   * accepts this version and the present one.
   */
  public void dependOn(TableSpec table, BiPredicate<TableSpec, TableSpec> keepsReads) {
    writes.schemas().addRead(table, keepsReads);
  }

  /** Makes the commit fail if a row that a view has found no longer exists. */
  public void dependOn(PlacedKey key, Version found) {
    reads.expectPresent(key.stored(), found);
  }

  /** The number of tables on whose definitions it depends. */
  public int tableCount() {
    return writes.schemas().count();
  }

  /**
   * Keeps the dependencies on the first {@code count} tables, and drops the later ones, whose
   * writes were rolled back. The count comes from {@code tableCount}.
   */
  public void keepTables(int count) {
    writes.schemas().keepFirst(count);
  }

  /** The rows that its commit must write or validate. */
  public long rowCount() {
    return Math.max(writes.size(), isReadOnly() ? 0 : reads.count());
  }

  /** The work of its commit, in rows. Each KiB of its writes counts as a further row. */
  public long commitRows() {
    return rowCount() + (writes.bytes() >> 10);
  }

  /** The rows that count against its limit. */
  public long limitedRows() {
    return Longs.max(reads.count(), writes.size(), locks.count());
  }

  public long writtenBytes() {
    return writes.bytes();
  }

  /** The tables of loads and staged commits for which its commit must wait. */
  public List<TableSpec> closedTables() {
    return writes.closedTables(node.gateway().directory());
  }

  public Region callerRegion() {
    return statements.caller();
  }

  public boolean isReadCommitted() {
    return isReadCommitted;
  }

  public boolean waivesStandbys() {
    return waivesStandbys;
  }

  /**
   * Adds a write to the buffer, after checking the limits. With {@code locksAll}, it first locks a
   * row that the transaction has neither read nor written.
   *
   * <p>Once a transaction has many writes, the entries of its indexes go into packed <b>blocks</b>.
   * These skip the search for an earlier write of the key, so each counts as a new row.
   */
  private Step<Key> buffer(PlacedKey placed, Optional<Document> document, TimeLimit deadline)
      throws RefusedException {
    WriteBuffer.Write write = statements.write(placed, document);
    StoredKey key = placed.stored();
    if (!locksAll && CommitPlan.isIndex(placed.table()) && writes.takesBlock(key.tableId())) {
      requireRoom(1, write.bytes(), /* willWrite= */ true);
      writes.putInBlock(write, placed.directory());
      return Step.done(placed.key());
    }
    BufferedWrite replaced = statements.findOwn(key);
    boolean isNew = replaced == null && !reads.rows().containsKey(key);
    requireRoom(
        isNew ? 1 : 0,
        write.bytes() - (replaced == null ? 0 : replaced.bytes()),
        /* willWrite= */ true);
    Step<?> locked =
        locksAll && isNew
            ? locking.acquire(PlacedKey.sort(List.of(placed)), LockRequest.toWrite(deadline))
            : Step.OK;
    return locked.then(any -> {
      writes.put(write.withKey(locks.share(key)), placed.directory());
      return Step.done(placed.key());
    });
  }

  /**
   * Marks the present point in the transaction's writes, so that {@link View#asOf} can read without
   * the later ones. The transaction keeps the overwritten values until the mark is closed. Marks
   * may be closed in any order.
   */
  public WriteMark markWrites() {
    return writes.mark();
  }

  public boolean isWrittenSince(WriteMark mark, PlacedKey key) {
    BufferedWrite last = statements.findOwn(key.stored());
    return last != null && last.number >= mark.number();
  }

  public Optional<Refusal> savepoint(String name) {
    // SQL (failsAlone) gets its savepoint even if the memory is used up, because savepoints can't
    // wait for memory, and their number is limited.
    return isOpen()
        ? reserve(HeapSizes.MARK).filter(any -> !failsAlone).or(() -> savepoints.add(name))
        : Optional.of(ended);
  }

  /**
   * Undoes the writes after a savepoint. The reads and locks since then stay, because the caller
   * has seen those rows.
   */
  public Optional<Refusal> rollBackTo(String name) {
    return isOpen() ? savepoints.rollBackTo(name) : Optional.of(ended);
  }

  public Optional<Refusal> release(String name) {
    return isOpen() ? savepoints.release(name) : Optional.of(ended);
  }

  /** Commits and ends the transaction. Unless a refusal has the kind UNKNOWN, it had no effect. */
  public CompletableFuture<Outcome<Committed>> commit(WriteConcern concern, TimeLimit deadline) {
    if (!state.compareAndSet(State.OPEN, State.COMMITTING)) {
      return CompletableFuture.completedFuture(Outcome.refused(ended));
    }
    return Step.run(() -> startCommit(id, concern, deadline))
        .future()
        .whenComplete((outcome, failure) -> afterCommit(outcome));
  }

  /**
   * Like {@link #commit}, but it tries again if DDL on other tables has overtaken it, with the same
   * reads.
   */
  public CompletableFuture<Outcome<Committed>> commitBesideDdl(
      WriteConcern concern, TimeLimit deadline) {
    if (!node.calls().isOn(FormatFeature.LOCK_MODES)) {
      return commit(concern, deadline);
    }
    return node.calls()
        .repeat(
            refusal -> isOpen() && Refusals.isOfOtherVersion(refusal),
            deadline,
            () -> new Step<>(tryCommit(concern, deadline)))
        .always(this::rollBack)
        .future();
  }

  /**
   * Like {@link #commit}, but a conflict leaves the transaction open, with its locks, if another
   * attempt may succeed. It needs {@code LOCK_MODES}.
   */
  public CompletableFuture<Outcome<Committed>> tryCommit(WriteConcern concern, TimeLimit deadline) {
    if (!state.compareAndSet(State.OPEN, State.COMMITTING)) {
      return CompletableFuture.completedFuture(Outcome.refused(ended));
    }
    return node.attempt(deadline, attempt -> startCommit(attempt, concern, deadline))
        .future()
        .whenComplete((outcome, failure) -> {
          if (outcome instanceof Outcome.Refused<?> refused && mayPass(refused.refusal())) {
            rollback = Ending.CONFLICT;
            state.set(State.OPEN);
          } else {
            afterCommit(outcome);
          }
        });
  }

  /** Lets a running commit end with its present attempt. Thread-safe. */
  public void stopRepeats() {
    canRepeatCommit = false;
  }

  /**
   * Whether another attempt may succeed after this refusal of the commit.
   *
   * <ul>
   *   <li>A changed row qualifies only if it may be one that must merely still exist (see {@code
   *       locate}), and there are no reads without locks.
   *   <li>A scanned range that has moved qualifies only if a split has divided it.
   *   <li>Other conflicts qualify unless their cause lasts: a table lock that may have been lost
   *       ({@code SKIPPED}), a dropped or changed table, or reads that a failover may have
   *       reverted.
   * </ul>
   */
  private boolean mayPass(Refusal refusal) {
    if (Refusals.is(Refusals.CHANGED, refusal)) {
      return !reads.needed().isEmpty() && !reads.isFixed();
    } else if (Refusals.is(Refusals.RANGE_MOVED, refusal)) {
      return reads.hasSplitRanges();
    }
    return refusal.code() == RefusalCode.TRANSACTION_CONFLICT
        && Stream.of(
                Refusals.SKIPPED, Refusals.TABLE_GONE, Refusals.REVERTED, SchemaVersions.CHANGED)
            .noneMatch(lasting -> Refusals.is(lasting, refusal));
  }

  private Step<Committed> startCommit(
      TransactionId attempt, WriteConcern concern, TimeLimit deadline) throws RefusedException {
    // Without writes, a commit has work only if the transaction has both locks and reads.
    if (isReadOnly() || (writes.isEmpty() && reads.count() == 0)) {
      return Step.done(new Committed(reads.snapshot(), List.of()));
    }
    requireLimits(0, 0);
    return reads
        .followSplits(deadline)
        .then(any ->
            new Commit(
                    attempt,
                    node.calls(),
                    trips,
                    locks,
                    node.sessions(),
                    survival(deadline),
                    waivesStandbys,
                    this::isWorthRepeating,
                    deadline)
                .run(reads, writes, node.memory(), concern));
  }

  /**
   * Creates the commit's wait for the standbys, which tables with {@code survive = 'region'} need.
   * A session of SQL ({@code failsAlone}) sets no deadline of its own, but can stop the wait.
   */
  private Survival survival(TimeLimit deadline) {
    Calls calls = node.calls();
    return new Survival(
        calls,
        trips,
        () -> failsAlone ? calls.in(Survival.WAIT_MAX) : deadline,
        () -> canRepeatCommit);
  }

  /**
   * Whether the commit should try again. With {@code failsAlone}, the caller waits for closed
   * tables.
   */
  private boolean isWorthRepeating(Refusal ofCommit) {
    return canRepeatCommit
        && Refusals.isTransient(ofCommit)
        && !(failsAlone && Refusals.isClosed(ofCommit));
  }

  /** The outcome is null after an exception. */
  private void afterCommit(@Nullable Outcome<Committed> outcome) {
    Ending ending = Ending.UNKNOWN;
    if (outcome instanceof Outcome.Refused<Committed> refused) {
      // The caller waits until the table is open again, and repeats the commit.
      if (failsAlone && Refusals.isClosed(refused.refusal())) {
        state.set(State.OPEN);
        return;
      }
      ending = Ending.of(refused.refusal());
    } else if (outcome instanceof Outcome.Done<Committed> done) {
      ending = Ending.COMMITTED;
      // Later snapshots of this node must not be earlier than what this commit wrote or read.
      node.onSeen(done.value().versions().isEmpty() ? reads.latest() : done.value().time());
    }
    end(State.COMMITTING, ending);
  }

  /** Ends the transaction without effect, unless it is committing or has ended. */
  public void rollBack() {
    end(State.OPEN, rollback);
  }

  /** After the end, completes once the leaders of this region have freed its locks. */
  public CompletableFuture<?> unlocked() {
    return unlocked.future();
  }

  /** Lets it last for any time. */
  public void liftAgeLimit() {
    canExpire = false;
  }

  void rollBackIfExpired() {
    if (canExpire && isOpen() && expiry.isExpired()) {
      ended = TOO_OLD;
      end(State.OPEN, Ending.EXPIRED);
    }
  }

  /** Runs an action when the transaction has ended, on any thread. It must not block. */
  public void onEnd(Runnable action) {
    var _ = end.thenRun(action);
  }

  public Locking locking() {
    return locking;
  }

  public Staging staging() {
    return new Staging(this, statements, trips, node.ownReplicas());
  }

  Reads reads() {
    return reads;
  }

  HeldLocks locks() {
    return locks;
  }

  Duration age() {
    return Duration.ofNanos(ageLimit.ticker().nanos() - begunNanos);
  }

  private boolean isReadOnly() {
    return writes.isEmpty() && locks.isEmpty();
  }

  <T> CompletableFuture<Outcome<T>> statement(Step.Start<T> statement) {
    if (!isOpen()) {
      return CompletableFuture.completedFuture(Outcome.refused(ended));
    }
    return Step.run(statement).future().whenComplete((outcome, failure) -> afterStatement(outcome));
  }

  /**
   * Updates the expiry and the memory, and rolls back if the statement's failure ends the
   * transaction. The outcome is null after an exception, which always ends it.
   *
   * <p>Of the refusals, only conflicts and deadlocks ({@code READ_AGAIN}) end it. With {@code
   * failsAlone} it survives a deadlock, and at READ COMMITTED also a conflict, because the
   * statement can run again with a new snapshot.
   */
  private void afterStatement(@Nullable Outcome<?> outcome) {
    // A transaction without writes and locks expires only after it has been idle for that long.
    expiry = isReadOnly() ? node.calls().in(AGE_MAX) : ageLimit;
    node.onSeen(reads.latest());
    memory.resize(heapBytes());
    rollback = Ending.ROLLED_BACK;
    if (outcome == null) {
      rollBack();
    } else if (outcome instanceof Outcome.Refused<?> refused
        && refused.refusal().kind() == RefusalKind.READ_AGAIN) {
      rollback = Ending.of(refused.refusal());
      if (!failsAlone || !(isReadCommitted || rollback == Ending.DEADLOCK)) {
        rollBack();
      }
    }
    if (!isOpen()) { // Another thread may have ended it during the statement.
      letGo();
    }
  }

  /** Reads need room only if they are remembered. */
  private void requireRoomToRead(Statements read, int rows) throws RefusedException {
    if (read.reads().isTracked()) {
      requireRoom(rows, 0, /* willWrite= */ false);
    }
  }

  /**
   * Refuses unless the transaction may have this many more rows and bytes. The memory is always
   * checked. The limits of rows and bytes apply only to a transaction that writes or locks, because
   * the commit of any other one has nothing to do.
   */
  void requireRoom(int rows, long bytes, boolean willWrite) throws RefusedException {
    if (willWrite || !isReadOnly()) {
      requireLimits(rows, bytes);
    }
    Checks.require(reserve(rows * (Reads.ROW_BYTES + HeapSizes.LOCK) + bytes));
  }

  private Optional<Refusal> reserve(long moreBytes) {
    return memory.tryResize(heapBytes() + moreBytes)
        ? Optional.empty()
        : Optional.of(TransactionMemory.USED_UP);
  }

  /** Whether its caller should wait for {@link #largestOther}, and repeat the refused statement. */
  public boolean waitsForMemory(Refusal refusal) {
    return failsAlone && Refusals.is(TransactionMemory.USED_UP, refusal);
  }

  /**
   * The other transaction with the most memory at this node. The largest transaction is never
   * refused memory, so it can go on.
   */
  public Optional<TransactionId> largestOther() {
    return node.open().values().stream()
        .filter(other -> !other.id.equals(id))
        .max(Comparator.comparingLong(other -> other.memory.bytes()))
        .map(Transaction::id);
  }

  /** An estimate of what the transaction keeps on this node's heap. */
  public long heapBytes() {
    // At READ COMMITTED, the last view has reads of its own.
    Reads viewed = lastView.statements.reads();
    return reads.bytes()
        + (viewed == reads ? 0 : viewed.bytes())
        + writes.heapBytes()
        + locks.count() * HeapSizes.LOCK;
  }

  void requireLimits(int moreRows, long moreBytes) throws RefusedException {
    if (limitedRows() + moreRows > ROWS_MAX) {
      throw Refusals.tooLarge(ROWS_MAX + " rows that it reads, and as many that it writes")
          .asException();
    } else if (writes.bytes() + moreBytes > BYTES_MAX) {
      throw Refusals.tooLarge((BYTES_MAX >> 20) + " MiB of writes").asException();
    }
  }

  private void end(State from, Ending ending) {
    if (state.compareAndSet(from, State.ENDED)) {
      node.onEnd(id, ending);
      letGo();
      end.complete(ending);
    }
  }

  private void letGo() {
    memory.close();
    writes.payloads().close();
    unlocked = locks.release();
  }
}
