package dev.isochrone.sql.session;

import com.google.common.collect.Comparators;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.catalog.Catalog;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.lock.SessionLocks;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Functions;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Sample;
import dev.isochrone.sql.plan.Template;
import dev.isochrone.sql.plan.Variables;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Encoding;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.workspace.Workspace;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@code Context} of a session: what planning and execution can reach, such as the store,
 * schema, settings, locks and memory. It also tracks the running statement's timeout and
 * cancellation.
 *
 * <p>Work without a client's session uses this class, too, for example a statement that another
 * node has forwarded. Such a context has no {@code Runner}, the part of a session that runs its
 * statements. Only {@link #interrupt} may come from another thread.
 */
class SessionContext implements Context {

  private static final Duration FUNCTION_RUN_MAX = Duration.ofSeconds(10);
  private static final int NESTED_COMMANDS_MAX = 16;

  private final Store store;
  private final Engine engine;
  private final Settings settings;
  private final SessionActivity activity;
  private final Supplier<SqlTransaction> transaction;
  private final BiConsumer<SqlException, Boolean> notices;

  /** The result of {@code currval}, by the OIDs of sequences. */
  private final Map<Integer, Long> currentValues = new HashMap<>();

  private final Multiset<Integer> sequenceUses = HashMultiset.create();

  /** The cancel or termination that the next check throws; null if there is none. */
  private final AtomicReference<@Nullable SqlException> interruption = new AtomicReference<>();

  private final Budget budget;
  private final SessionLocks locks;
  private final Workspace workspace;
  private final Authority authority;
  private final Map<LockName, LockMode> neededLocks = new LinkedHashMap<>();

  /**
   * Sequence values that were drawn ahead for a forwarded statement, by the OIDs of their
   * sequences.
   */
  private final ListMultimap<Integer, Long> drawnIds = LinkedListMultimap.create();

  private final Set<Command> nestedCommands = Sets.newIdentityHashSet();

  /**
   * Is told when a search for the statement's rows points to another region; see {@code
   * Forwarding}.
   */
  private Consumer<Region> homeListener = home -> {};

  private boolean hasRunElsewhere;
  private boolean isAlone;
  private Memory memory;
  private Variables variables = Variables.NONE;
  private Optional<Template> template = Optional.empty();
  private Optional<Runner> runner = Optional.empty();
  private @Nullable NestedStatements nested;

  /** Limits the time of a function that runs without a session, because no client can cancel it. */
  private Supplier<TimeLimit> functionLimit =
      () -> TimeLimit.in(FUNCTION_RUN_MAX, engine().ticker());

  private @Nullable TimeLimit functionDeadline;
  private long sampleUses;
  private long clockUses;
  private Instant statementStart;
  private Instant transactionStart;

  /** When the running statement times out, by the ticker; empty if it has no timeout. */
  private OptionalLong deadlineNanos = OptionalLong.empty();

  private OptionalLong failedCommitNanos = OptionalLong.empty();

  /**
   * Creates a context.
   *
   * @param scope chooses the database in the cluster's schema
   * @param pid the session's process id; 0 for work without a session
   * @param notices gets each notice, and whether it is a warning
   */
  SessionContext(
      Store store,
      StoreLocks locks,
      Engine engine,
      UnaryOperator<Schema> scope,
      Settings settings,
      int pid,
      Supplier<SqlTransaction> transaction,
      BiConsumer<SqlException, Boolean> notices) {
    this.store = store;
    // Work without a session limits its own size, and has no end at which it could give memory
    // back. So it gets a budget that needs no close: what the work keeps does not count.
    this.budget = pid == 0 ? engine.budget().newOfNode() : new Budget(engine.budget());
    this.locks = new SessionLocks(locks, settings::lockTimeout, budget, this::checkCancelled);
    this.workspace =
        new Workspace(
            store,
            () -> scope.apply(engine.schemaOf(store.tables())),
            () -> engine.newScratch(budget),
            budget,
            this.locks,
            this::checkCancelled,
            this::notice);
    this.engine = engine;
    this.settings = settings;
    this.authority = new Authority(store, workspace::schema, settings.user(), settings::get);
    settings.checkRolesBy(authority::onSet);
    settings.countIn(budget);
    budget.count(this.locks::keptBytes);
    budget.count(workspace::keptBytes);
    this.transaction = transaction;
    this.notices = notices;
    this.memory = engine.newMemory(budget, settings.workBytes());
    this.statementStart = engine.now();
    this.transactionStart = statementStart;
    this.activity =
        new SessionActivity(
            engine.activity(),
            pid,
            settings.user(),
            statementStart,
            store::lockState,
            this::interrupt);
  }

  /**
   * Counts the end of a transaction. It uses the field and not {@link #activity}, because that
   * method throws for a forwarded statement.
   */
  void onTransactionEnd(boolean isCommitted) {
    activity.onTransactionEnd(isCommitted);
  }

  Budget budget() {
    return budget;
  }

  Encoding encoding() {
    return settings.encoding();
  }

  Library library() {
    return engine.library();
  }

  void setRunner(Runner ofSession) {
    runner = Optional.of(ofSession);
  }

  /** Empty without a client's session. */
  Optional<Runner> runner() {
    return runner;
  }

  /**
   * Some of the commands that functions have run in the latest statement. They count for its
   * footprint, the record of how it finds and writes rows.
   */
  Set<Command> nestedCommands() {
    return nestedCommands;
  }

  void onNestedCommand(Command command) {
    if (nestedCommands.size() < NESTED_COMMANDS_MAX) {
      nestedCommands.add(command);
    }
  }

  NestedStatements nested() {
    if (nested == null) {
      nested = new NestedStatements(this, settings);
    }
    return nested;
  }

  @Override
  public Functions functions() {
    return nested().functions();
  }

  @Override
  public Variables variables() {
    return variables;
  }

  @Override
  public Optional<Template> template() {
    return template;
  }

  /**
   * Runs work that plans with this {@code Template}, or without one. A template records what a
   * shared plan assumes about the literals that it has as parameters.
   */
  <T> T planning(Optional<Template> own, Supplier<T> work) {
    Optional<Template> outer = template;
    template = own;
    try {
      return work.get();
    } finally {
      template = outer;
    }
  }

  /** Plans or runs a statement of a function. */
  <T> T nest(Variables ownVariables, Memory ownMemory, Supplier<T> work) {
    Variables outerVariables = variables;
    Memory outerMemory = memory;
    variables = ownVariables;
    memory = ownMemory;
    try {
      return planning(Optional.empty(), work);
    } finally {
      variables = outerVariables;
      memory = outerMemory;
    }
  }

  void setFunctionLimit(Supplier<TimeLimit> limit) {
    functionLimit = limit;
  }

  /**
   * Runs the body of a function, and limits its time unless a session does. Only the outermost
   * function starts a limit, which the functions that it calls share.
   */
  void runFunction(Runnable body) {
    TimeLimit outer = functionDeadline;
    functionDeadline = (outer == null && runner.isEmpty()) ? functionLimit.get() : outer;
    try {
      body.run();
    } finally {
      functionDeadline = outer;
    }
  }

  /**
   * Whether a handler of PL/pgSQL may see an error. The context of a forwarded statement overrides
   * this, because errors that may come from running on another node must send the statement back.
   */
  boolean mayCatch(SqlException error) {
    return true;
  }

  /**
   * Runs a commit in the middle of a statement, as in a procedure, and then restores the
   * statement's deadline, which a commit clears.
   */
  void keepTimeout(Runnable commit) {
    OptionalLong deadline = deadlineNanos;
    commit.run();
    deadlineNanos = deadline;
  }

  void onStatementReceived() {
    statementStart = engine.now();
  }

  void setAlone(boolean isOnlyStatement) {
    isAlone = isOnlyStatement;
  }

  /** Whether the running statement is its transaction's only one. False without a session. */
  boolean isAlone() {
    return isAlone;
  }

  void onTransactionBegun() {
    hasRunElsewhere = false;
    transactionStart = statementStart;
  }

  /** What the running statement has left of its timeout. */
  Optional<Duration> timeLeft() {
    return deadlineNanos.isEmpty()
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(deadlineNanos.getAsLong() - engine.ticker().nanos()));
  }

  /** Continues the timeout of a statement that runs again. */
  void resumeTimeout(Duration left) {
    deadlineNanos = OptionalLong.of(engine.ticker().nanos() + left.toNanos());
  }

  /**
   * Returns when the session's last commit began, if that commit has failed, and forgets the time.
   */
  OptionalLong takeFailedCommit() {
    OptionalLong began = failedCommitNanos;
    failedCommitNanos = OptionalLong.empty();
    return began;
  }

  void startTimeout() {
    Duration timeout = settings.statementTimeout();
    deadlineNanos =
        timeout.isZero()
            ? OptionalLong.empty()
            : OptionalLong.of(engine.ticker().nanos() + timeout.toNanos());
  }

  /**
   * Runs a commit, and passes it a check of the statement's timeout. It clears the deadline, so
   * that nothing times out after a successful commit. A failed commit restores the deadline,
   * because the request may run again.
   */
  void commit(Consumer<Runnable> commit) {
    OptionalLong deadline = deadlineNanos;
    long began = engine.ticker().nanos();
    deadlineNanos = OptionalLong.empty();
    try {
      commit.accept(() -> checkTimeout(deadline));
    } catch (SqlException e) {
      deadlineNanos = deadline;
      failedCommitNanos = OptionalLong.of(began);
      throw e;
    }
  }

  /**
   * Notes that another node has run and committed the statement. From then on timeouts and
   * interruptions are ignored, so that the committed transaction does not seem to fail.
   */
  void onRunElsewhere() {
    hasRunElsewhere = true;
    deadlineNanos = OptionalLong.empty();
  }

  boolean hasRunElsewhere() {
    return hasRunElsewhere;
  }

  void interrupt(SqlException reason) {
    interruption.updateAndGet(earlier -> isFinal(earlier) ? earlier : reason);
  }

  /**
   * Forgets a cancel, so that one which arrives between requests has no effect. A termination
   * stays.
   */
  void forgetCancel() {
    if (interruption.get() != null) {
      interruption.updateAndGet(reason -> isFinal(reason) ? reason : null);
    }
  }

  /** Whether an interruption ends the whole session. Only a cancel does not. */
  private static boolean isFinal(@Nullable SqlException reason) {
    return reason != null && reason.state() != SqlState.QUERY_CANCELED;
  }

  /**
   * Throws if the statement is cancelled or has timed out. A long statement may also pause here, to
   * give the processor to short ones.
   */
  @Override
  public void checkCancelled() {
    checkInterrupted();
    if (budget.isLookDue()) {
      budget.giveWay(this::mayBeAwaited, this::checkInterrupted);
    }
  }

  /**
   * Whether the session holds locks for which other sessions' statements may be waiting. Such a
   * session must not pause for those statements in turn.
   */
  boolean mayBeAwaited() {
    return workspace.needsStages()
        || locks.excludesWriters()
        || locks.hasAdvisoryLocks()
        || (runner.isPresent() && runner.get().transactions().holdsRows());
  }

  private void checkInterrupted() {
    SqlException reason = interruption.get();
    if (reason != null && !hasRunElsewhere) {
      throw reason;
    }
    checkTimeout(deadlineNanos);
    if (functionDeadline != null && functionDeadline.isExpired()) {
      throw SqlState.QUERY_CANCELED.error("a function has run for too long");
    }
  }

  private void checkTimeout(OptionalLong deadline) {
    if (deadline.isPresent() && engine.ticker().nanos() - deadline.getAsLong() > 0) {
      throw SqlState.QUERY_CANCELED.error("canceling statement due to statement timeout");
    }
  }

  @Override
  public Store store() {
    return store;
  }

  @Override
  public Schema schema() {
    return workspace.schema();
  }

  @Override
  public Workspace workspace() {
    return workspace;
  }

  @Override
  public SqlTransaction transaction() {
    return transaction.get();
  }

  /**
   * The schemas to search. As in PostgreSQL, the temporary schema comes first, unless the setting
   * gives it a place.
   */
  @Override
  public List<String> searchPath() {
    List<String> explicit = explicitSearchPath();
    return (explicit.contains(QualifiedName.TEMPORARY) || Temporary.namespaceIn(schema()).isEmpty())
        ? explicit
        : Stream.concat(Stream.of(QualifiedName.TEMPORARY), explicit.stream()).toList();
  }

  @Override
  public List<String> explicitSearchPath() {
    return settings.searchPath();
  }

  @Override
  public SessionActivity activity() {
    return activity;
  }

  @Override
  public SessionLocks locks() {
    return locks;
  }

  @Override
  public void needLock(Table table, LockMode mode) {
    table.checkRestored();
    neededLocks.merge(LockName.ofTable(table.spec().id()), mode, Comparators::max);
  }

  /** The locks that plans have asked for since the last call. */
  List<NamedLock> takeNeededLocks() {
    List<NamedLock> needed = new ArrayList<>(neededLocks.size());
    neededLocks.forEach((name, mode) -> needed.add(new NamedLock(name, mode)));
    neededLocks.clear();
    return needed;
  }

  @Override
  public Authority authority() {
    return authority;
  }

  @Override
  public String user() {
    return settings.user();
  }

  @Override
  public Optional<String> setting(String name) {
    return isLocale(name)
        ? Optional.of(collation().orElse(Collation.C).libcLocale())
        : settings.find(name);
  }

  @Override
  public Map<String, String> settings() {
    Map<String, String> all = settings.all();
    all.replaceAll((name, value) -> isLocale(name) ? setting(name).orElseThrow() : value);
    return all;
  }

  /** These settings show the default collation of the database. */
  private static boolean isLocale(String setting) {
    return setting.equals("lc_collate") || setting.equals("lc_ctype");
  }

  @Override
  public void set(String name, @Nullable String value, boolean isLocal) {
    if (value == null) {
      settings.reset(name, isLocal);
    } else {
      settings.set(name, value, isLocal);
    }
  }

  @Override
  public void notice(SqlException notice) {
    send(notice, /* isWarning= */ notice.state() == SqlState.WARNING);
  }

  void warn(SqlException warning) {
    send(warning, /* isWarning= */ true);
  }

  /**
   * Passes a notice on, unless {@code client_min_messages} hides it. The level "error" hides all,
   * and "warning" hides those that are no warnings.
   */
  private void send(SqlException notice, boolean isWarning) {
    String level = settings.get("client_min_messages");
    if (!level.equals("error") && (isWarning || !level.equals("warning"))) {
      notices.accept(notice, isWarning);
    }
  }

  @Override
  public Multiset<Integer> sequenceUses() {
    return sequenceUses;
  }

  @Override
  public Map<Integer, Long> currentValues() {
    return currentValues;
  }

  ListMultimap<Integer, Long> drawnIds() {
    return drawnIds;
  }

  @Override
  public Optional<Long> takeDrawnId(Sequence sequence) {
    return drawnIds.containsKey(sequence.oid())
        ? Optional.of(drawnIds.get(sequence.oid()).remove(0))
        : Optional.empty();
  }

  void setHomeListener(Consumer<Region> listener) {
    homeListener = listener;
  }

  @Override
  public Consumer<Region> takeHomeListener() {
    Consumer<Region> first = homeListener;
    homeListener = home -> {};
    return first;
  }

  @Override
  public Optional<Sample> sample(Table table) {
    sampleUses++;
    // The store samples a table by its stored name. If this transaction has created, replaced or
    // renamed the table, the rows under that name may be another table's.
    boolean isStored =
        !workspace.hasAllRows(table.spec())
            && workspace.definitions().stored(table.spec()).name().equals(table.spec().name());
    // A sample can tell about any row, so a user who may see only some rows gets none.
    return (isStored && authority.current().seesAllRows(table))
        ? engine.samples().of(table, store)
        : Optional.empty();
  }

  /**
   * How often the session has asked for a sample of a table's rows. If planning raises this count,
   * the plan depends on a sample, and expires.
   */
  long sampleUses() {
    return sampleUses;
  }

  Engine engine() {
    return engine;
  }

  @Override
  public Memory memory() {
    return memory;
  }

  /** Creates the memory for a statement that starts, and resets its count of sequence values. */
  Memory renewMemory() {
    sequenceUses.clear();
    if (nested != null) {
      nested.functions().onStatement();
    }
    memory = engine.newMemory(budget, settings.workBytes());
    return memory;
  }

  @Override
  public Styles styles() {
    return settings.styles();
  }

  @Override
  public ZoneId timeZone() {
    return settings.timeZone();
  }

  @Override
  public Instant transactionStart() {
    clockUses++;
    return transactionStart;
  }

  /**
   * How often the session has asked for the start of its transaction. If planning raises this
   * count, the plan may contain that time, and must not be shared.
   */
  long clockUses() {
    return clockUses;
  }

  @Override
  public Instant statementStart() {
    return statementStart;
  }

  @Override
  public Instant now() {
    return engine.now();
  }

  @Override
  public long nextTimeStep() {
    return engine.nextTimeStep();
  }

  @Override
  public long random() {
    return engine.random().getAsLong();
  }

  @Override
  public long oidOf(int regTypeOid, String name) {
    return Catalog.oidOf(this, regTypeOid, name);
  }

  @Override
  public String nameOf(int regTypeOid, long oid) {
    return Catalog.nameOf(this, regTypeOid, oid);
  }
}
