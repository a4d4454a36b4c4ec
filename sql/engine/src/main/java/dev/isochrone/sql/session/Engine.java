package dev.isochrone.sql.session;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.budget.NodeBudget;
import dev.isochrone.sql.catalog.Catalog;
import dev.isochrone.sql.function.OrderedAggregates;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.function.UtilityFunctions;
import dev.isochrone.sql.lock.SessionLocks;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.Scratch;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.verify.VerifyFunctions;
import dev.isochrone.sql.view.ViewFunctions;
import dev.isochrone.sql.workspace.Workspace;
import dev.isochrone.sql.write.ConflictFunctions;
import dev.isochrone.sql.write.IndexFormulas;
import dev.isochrone.sql.write.Notifications;
import dev.isochrone.sql.write.Sequences;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the SQL sessions of a node share: the library of functions, the current schema, caches of
 * plans and of row samples, and the budget of memory. Work that has no session, such as a write
 * over gRPC or a background task, gets its {@link Context} here. Thread-safe.
 */
public final class Engine {
  private final PhysicalClock clock;
  private final Ticker ticker;
  private final LongSupplier random;
  private final SpillSpace spillSpace;
  private final Samples samples;
  private final PlanCache plans;
  private final Library library =
      Catalog.library(
          Routines.BUILT_IN
              .with(new Sequences()::define)
              .with(ViewFunctions::define)
              .with(VerifyFunctions::define)
              .with(OrderedAggregates::define)
              .with(UtilityFunctions::define)
              .with(ConflictFunctions::define)
              .with(ErasureFunctions::define)
              .with(Notifications::define)
              .with(LockStatements::define));
  private final NodeActivity activity = new NodeActivity();

  private final AtomicLong timeStep = new AtomicLong();

  private final NodeBudget budget;

  private volatile @Nullable Schema schema;

  /**
   * Creates an engine.
   *
   * @param random thread-safe and secure
   */
  public Engine(PhysicalClock clock, Ticker ticker, LongSupplier random, SpillSpace spillSpace) {
    this(
        clock,
        ticker,
        random,
        spillSpace,
        Math.max(Runtime.getRuntime().maxMemory() / 6, Memory.BYTES_MAX));
  }

  /** Creates an engine whose statements share so many bytes of memory. */
  public Engine(
      PhysicalClock clock,
      Ticker ticker,
      LongSupplier random,
      SpillSpace spillSpace,
      long memoryBytes) {
    this.budget = new NodeBudget(memoryBytes, ticker);
    this.spillSpace = spillSpace;
    this.samples = new Samples(ticker);
    this.plans = new PlanCache(ticker);
    this.clock = clock;
    this.ticker = ticker;
    this.random = random;
  }

  public Library library() {
    return library;
  }

  public Ticker ticker() {
    return ticker;
  }

  public LongSupplier random() {
    return random;
  }

  /** A context with the default settings, for a transaction that no session runs. */
  public Context context(Store store, SqlTransaction transaction) {
    return context(store, transaction, StoreLocks.IGNORED, all -> all);
  }

  /**
   * A context for a transaction that no session runs, in the database of a table. The caller
   * releases the locks.
   */
  public Context context(
      Store store, SqlTransaction transaction, StoreLocks locks, TableName table) {
    return context(store, transaction, locks, all -> all.around(table));
  }

  /**
   * A context in the database of a table, for a request whose functions must end by its deadline.
   */
  public Context context(
      Store store,
      SqlTransaction transaction,
      StoreLocks locks,
      TableName table,
      TimeLimit deadline) {
    SessionContext context = context(store, transaction, locks, all -> all.around(table));
    context.setFunctionLimit(() -> deadline);
    return context;
  }

  /**
   * A context in the database of a table, for long work that begins its own transactions.
   *
   * @param check throws if the work is cancelled
   */
  public Context context(Store store, TableName table, Runnable check) {
    // The context gets a transaction that has ended, because the work begins its own ones.
    SqlTransaction ended = SqlTransaction.beginBounded(store, WriteConcern.HOME, check);
    ended.rollBack();
    return new SessionContext(
        store,
        StoreLocks.IGNORED,
        this,
        all -> all.around(table),
        new Settings("", Map.of()),
        0,
        () -> ended,
        (notice, isWarning) -> {}) {
      @Override
      public void checkCancelled() {
        check.run();
        super.checkCancelled();
      }
    };
  }

  private SessionContext context(
      Store store, SqlTransaction transaction, StoreLocks locks, UnaryOperator<Schema> scope) {
    // With the setting LOCAL, the work sees only the rows in this node's residency domain.
    return new SessionContext(
        store,
        locks,
        this,
        scope,
        new Settings("", Map.of(Border.SETTING, Border.LOCAL)),
        0,
        () -> transaction,
        (notice, isWarning) -> {});
  }

  /**
   * Runs work in a transaction that no session has, in the database of a table. Like that of a
   * session, it takes table locks and can be large. It is rolled back unless the work commits it.
   */
  public void transact(
      Store store, TableName table, Runnable check, BiConsumer<Context, SqlTransaction> work) {
    transact(store, store.locks(), table, check, work);
  }

  /**
   * Runs work in a transaction that no session has, and takes its table locks from {@code locks}.
   */
  public void transact(
      Store store,
      StoreLocks locks,
      TableName table,
      Runnable check,
      BiConsumer<Context, SqlTransaction> work) {
    AtomicReference<SqlTransaction> open = new AtomicReference<>();
    Settings settings =
        new Settings("", Map.of("lock_timeout", "1min", Border.SETTING, Border.LOCAL));
    SessionContext context =
        new SessionContext(
            store,
            locks,
            this,
            all -> all.around(table),
            settings,
            0,
            () -> Objects.requireNonNull(open.get()),
            (notice, isWarning) -> {}) {
          @Override
          public void checkCancelled() {
            check.run();
            super.checkCancelled();
          }
        };
    SqlTransaction transaction = SqlTransaction.begin(store, context.workspace(), check);
    open.set(transaction);
    try {
      transaction.stored().setLockTimeout(settings.lockTimeout());
      work.accept(context, transaction);
    } finally {
      context.memory().release();
      transaction.rollBack();
      context.locks().rollBackTo(0);
    }
  }

  /** A workspace for transactions that take no table locks. */
  public Workspace newWorkspace(Store store, Runnable checkCancelled) {
    Budget unlimited = Budget.unlimited();
    return new Workspace(
        store,
        () -> schemaOf(store.tables()),
        () -> newScratch(unlimited),
        unlimited,
        new SessionLocks(StoreLocks.IGNORED, () -> Duration.ZERO, unlimited, checkCancelled),
        checkCancelled,
        notice -> {});
  }

  public NodeBudget budget() {
    return budget;
  }

  Scratch newScratch(Budget own) {
    return new Scratch(() -> new SpillFile(spillSpace, random, own), Scratch.MEMORY_BYTES_MAX, own);
  }

  Memory newMemory(Budget own, long workBytes) {
    return new Memory(own, workBytes, () -> new SpillFile(spillSpace, random, own));
  }

  /** Call it every few seconds. */
  public void tick() {
    samples.forgetExpired();
    plans.forgetExpired();
  }

  public NodeActivity activity() {
    return activity;
  }

  Samples samples() {
    return samples;
  }

  PlanCache plans() {
    return plans;
  }

  /**
   * A time in 4,096ths of a millisecond, which is greater at each call on this node. It makes
   * time-based UUIDs ascend.
   */
  long nextTimeStep() {
    return timeStep.accumulateAndGet(clock.millis() << 12, (last, now) -> Math.max(last + 1, now));
  }

  Instant now() {
    return Instant.ofEpochMilli(clock.millis());
  }

  /**
   * The schema for these stored tables. The last one is cached, and the next is derived from it.
   */
  @SuppressWarnings("ReferenceEquality") // A store returns the same object until a table changes.
  public Schema schemaOf(StoredTables tables) {
    Schema known = schema;
    if (known != null && known.stored() == tables) {
      return known;
    }
    synchronized (this) { // After a change, all sessions arrive here together.
      known = schema;
      if (known == null || known.stored() != tables) {
        known = known == null ? Schema.of(tables, IndexFormulas::bind) : known.with(tables);
        schema = known;
      }
      return known;
    }
  }
}
