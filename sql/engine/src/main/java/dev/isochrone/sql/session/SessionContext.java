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

/** A session as its statements see it. Only {@link #interrupt} may come from another thread. */
class SessionContext implements Context {

  private static final Duration FUNCTION_RUN_MAX = Duration.ofSeconds(10);
  private static final int NESTED_COMMANDS_MAX = 16;

  private final Store store;
  private final Engine engine;
  private final Settings settings;
  private final SessionActivity activity;
  private final Supplier<SqlTransaction> transaction;
  private final BiConsumer<SqlException, Boolean> notices;
  private final Map<Integer, Long> currentValues = new HashMap<>();
  private final Multiset<Integer> sequenceUses = HashMultiset.create();
  private final AtomicReference<@Nullable SqlException> interruption = new AtomicReference<>();

  private final Budget budget;
  private final SessionLocks locks;
  private final Workspace workspace;
  private final Authority authority;
  private final Map<LockName, LockMode> neededLocks = new LinkedHashMap<>();
  private final ListMultimap<Integer, Long> drawnIds = LinkedListMultimap.create();
  private final Set<Command> nestedCommands = Sets.newIdentityHashSet();
  private Consumer<Region> homeListener = home -> {};
  private boolean hasRunElsewhere;
  private boolean isAlone;
  private Memory memory;
  private Variables variables = Variables.NONE;
  private Optional<Template> template = Optional.empty();
  private Optional<Runner> runner = Optional.empty();
  private @Nullable NestedStatements nested;

  /** A function without a session can't be cancelled. */
  private Supplier<TimeLimit> functionLimit =
      () -> TimeLimit.in(FUNCTION_RUN_MAX, engine().ticker());

  private @Nullable TimeLimit functionDeadline;
  private long sampleUses;
  private long clockUses;
  private Instant statementStart;
  private Instant transactionStart;
  private OptionalLong deadlineNanos = OptionalLong.empty();
  private OptionalLong failedCommitNanos = OptionalLong.empty();

  /**
   * Creates a context.
   *
   * @param scope chooses the database in the cluster's schema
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
    // back.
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

  /** It bypasses {@link #activity}, which a forwarded statement must not use. */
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

  /** Some of the commands that functions have run in the latest statement, for its footprint. */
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

  /** Runs work whose plans have this template, or none. */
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

  /** Runs the body of a function, and limits its time unless a session does. */
  void runFunction(Runnable body) {
    TimeLimit outer = functionDeadline;
    functionDeadline = (outer == null && runner.isEmpty()) ? functionLimit.get() : outer;
    try {
      body.run();
    } finally {
      functionDeadline = outer;
    }
  }

  /** Whether a handler of PL/pgSQL may see an error. */
  boolean mayCatch(SqlException error) {
    return true;
  }

  /** Runs a commit in the middle of a statement. */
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

  /** See {@link TransactionBlocks#isAlone}. False without a session. */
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

  /** When the last commit of this session began, if it has failed. Later calls get nothing. */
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
   * Runs a commit, and passes it the check of the timeout. Nothing times out after a commit, but
   * the deadline returns if that fails, because the request may run again.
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

  /** Keeps a transaction that has committed elsewhere from seeming to fail. */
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

  /** A cancel that arrives between requests has no effect. */
  void forgetCancel() {
    if (interruption.get() != null) {
      interruption.updateAndGet(reason -> isFinal(reason) ? reason : null);
    }
  }

  private static boolean isFinal(@Nullable SqlException reason) {
    return reason != null && reason.state() != SqlState.QUERY_CANCELED;
  }

  @Override
  public void checkCancelled() {
    checkInterrupted();
    if (budget.isLookDue()) {
      budget.giveWay(this::mayBeAwaited, this::checkInterrupted);
    }
  }

  /**
   * Whether it holds locks for which ordinary statements wait. Such a session must not wait for
   * them in turn.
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
    // A sample goes by the stored name, which may be another table's.
    boolean isStored =
        !workspace.hasAllRows(table.spec())
            && workspace.definitions().stored(table.spec()).name().equals(table.spec().name());
    return (isStored && authority.current().seesAllRows(table))
        ? engine.samples().of(table, store)
        : Optional.empty();
  }

  /** How often the session has asked for a sample. */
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

  /** Gives a statement that starts its own memory, and its own count of sequence values. */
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

  /** How often the session has asked for the start of its transaction. */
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
