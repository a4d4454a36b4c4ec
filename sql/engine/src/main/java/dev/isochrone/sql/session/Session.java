package dev.isochrone.sql.session;

import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import dev.isochrone.sql.access.Roles;
import dev.isochrone.sql.activity.LocalStatements;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.budget.Limit;
import dev.isochrone.sql.ddl.Definitions;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Literals;
import dev.isochrone.sql.syntax.Parsed;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Encoding;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.workspace.SessionChannels;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's SQL session. Its methods are the steps of PostgreSQL's extended protocol: {@code
 * prepare} parses and plans a statement, {@code bind} gives it parameters and opens a {@code
 * Portal}, and {@code execute} runs the portal. For a simple query, {@code split} replaces the
 * first two steps.
 *
 * <p>A <b>request</b> is all that the client sends before it waits for {@code ReadyForQuery}. It
 * begins with {@link #beginRequest}, and ends with {@link #sync}, or with {@link #fail} after any
 * call has thrown. After a conflict, {@code prepareRepeat} may allow the whole request to run
 * again. Only {@link #interrupt} may come from another thread.
 */
public final class Session implements AutoCloseable {
  /**
   * Taking table locks before a statement runs counts in the statistics only beyond this time. A
   * free lock takes less, and is not worth a second update of the statistics.
   */
  private static final long COUNTED_WAIT_NANOS_MIN = 1_000_000;

  private final Client client;
  private final Settings settings;
  private final SessionDatabase database;
  private final SessionContext context;
  private final Portals portals;
  private final TransactionBlocks transactions;
  private final PreparedStatements statements;
  private final SharedPlans plans;
  private final Runner runner;

  /** Counts which queries and writes have needed no other region. */
  private final LocalStatements localStatements;

  /** Whether a rollback would undo all that this request has done. */
  private boolean isRepeatable;

  private Repeats repeats;

  /**
   * The state of the session's locks at the start of the request. A repetition of the request
   * returns to it.
   */
  private long lockMark;

  /**
   * The version of the tables from which the session's budget last read its limits. Roles and
   * databases, which have these limits, are stored as tables.
   */
  private @Nullable StoredTables limitedBy;

  /**
   * Opens a session.
   *
   * @param pid the number by which the client knows its connection
   * @param parameters the settings with which the client connects, and the name of its {@code
   *     database}
   */
  public Session(
      Store store,
      Engine engine,
      int pid,
      String user,
      Map<String, String> parameters,
      Client client) {
    this.client = client;
    this.settings =
        new Settings(user, Maps.filterKeys(parameters, name -> !name.equals("database")));
    this.database =
        new SessionDatabase(
            engine.schemaOf(store.tables()),
            parameters.getOrDefault("database", Database.DEFAULT.name()));
    this.context =
        new SessionContext(
            store,
            store.locks(),
            engine,
            database::partOf,
            settings,
            pid,
            this::storeTransaction,
            client::notice);
    this.localStatements = new LocalStatements(engine.activity());
    this.portals = new Portals(Parser.CHARACTERS_MAX);
    this.transactions = new TransactionBlocks(context, settings, portals);
    this.statements = new PreparedStatements(context, portals);
    this.plans = new SharedPlans(context, statements, pid);
    this.repeats = new Repeats(context);
    this.runner = new Runner(context, client, settings, transactions, statements, portals);
    context.budget().count(portals::keptBytes);
    context.budget().count(statements::keptBytes);
    try {
      settings.logIn(context.authority().logIn(), database.database().state().settings());
      database.checkName(settings);
      obeyLimits();
    } catch (SqlException e) {
      close();
      throw e;
    }
    context.setRunner(runner);
    context.activity().setDatabase(database.database().oid());
    context.activity().allowSignals(/* isAllowed= */ true);
    store.locks().onLoss(context.activity()::terminate);
  }

  private SqlTransaction storeTransaction() {
    return transactions.store();
  }

  /**
   * Counts the session as a connection, or throws if its role or database has too many. A superuser
   * is counted, but never refused.
   */
  public void countConnection() {
    if (isSuperuser()) {
      context.budget().add(Limit.CONNECTIONS, 1);
    } else {
      context.authority().auditLogin(() -> context.budget().take(Limit.CONNECTIONS, 1));
    }
  }

  private boolean isSuperuser() {
    return context.authority().actor(context.authority().roles().login()).isSuperuser();
  }

  /**
   * Gives the budget the present limits of the session's role and database, if the tables have
   * changed.
   */
  @SuppressWarnings("ReferenceEquality") // A store returns the same object until a table changes.
  private void obeyLimits() {
    StoredTables tables = context.store().tables();
    if (tables != limitedBy) {
      Schema all = context.engine().schemaOf(tables);
      Database own = all.database(database.database().name()).orElse(database.database());
      context
          .budget()
          .obey(
              List.of(
                  new Budget.Holder(
                      "role \"" + settings.user() + "\"",
                      Roles.definitionIn(all, settings.user()).settings()),
                  new Budget.Holder("database \"" + own.name() + "\"", own.state().settings())));
      limitedBy = tables;
    }
  }

  /** Sends the notices that follow the login. */
  public void greet() {
    database.notice(context.schema()).ifPresent(context::notice);
  }

  private List<Parsed> parse(String text) {
    return Parser.split(text, database.database().name());
  }

  /** The encoding of all text that the client sends and receives. */
  public Encoding encoding() {
    return settings.encoding();
  }

  /** For reading and printing values. */
  public Environment environment() {
    return context;
  }

  /** Makes every later write or signal fail with 25006. No statement undoes that. */
  public void forbidWrites() {
    settings.forbidWrites();
    context.activity().allowSignals(/* isAllowed= */ false);
  }

  /** What other threads see of the session, and how they end it. */
  public SessionActivity activity() {
    return context.activity();
  }

  public SessionChannels channels() {
    return context.workspace().channels();
  }

  /** How long the client may take to begin its next request; zero for no limit. */
  public Duration idleTimeout() {
    return settings.idleTimeout(isInBlock());
  }

  /** The error with which the session ends after that time. */
  public SqlException idleError() {
    return isInBlock()
        ? SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT.error(
            "terminating connection due to idle-in-transaction timeout")
        : SqlState.IDLE_SESSION_TIMEOUT.error("terminating connection due to idle-session timeout");
  }

  private boolean isInBlock() {
    return transactions.state() != TransactionBlocks.State.IDLE;
  }

  public void beginRequest() {
    context.forgetCancel();
    context.onStatementReceived();
    obeyLimits();

    isRepeatable = transactions.state() == TransactionBlocks.State.IDLE;
    repeats = new Repeats(context);
    lockMark = context.locks().mark();
  }

  /**
   * Parses and plans a statement.
   *
   * @param parameterOids 0 for the types to infer
   */
  public void prepare(String name, String text, List<Integer> parameterOids) {
    if (name.isEmpty()) {
      statements.remove(name);
    }
    // Only an unnamed statement has its literals turned into parameters for a shared plan. A named
    // statement is planned once anyway.
    Optional<Literals> literals =
        name.isEmpty() && parameterOids.isEmpty() ? plans.literalsOf(text) : Optional.empty();
    Prepared prepared = prepare(literals.orElseGet(() -> Literals.none(text)), parameterOids);
    if (name.isEmpty()) { // A named statement may run much later, and at another read level.
      lockBeforeDescribing(prepared);
    }
    statements.add(name, text, prepared);
  }

  /**
   * Takes the table locks of a statement that is about to run, before the client learns its
   * columns. A migration that holds the locks may change these columns.
   *
   * <p>It does nothing if the statement returns no columns, needs no locks, or may read the past or
   * a copy: with {@code AS OF}, or at a read level that is not surely strong. A failure or a long
   * wait counts in the statement's statistics, and a failure also counts as a call.
   */
  private void lockBeforeDescribing(Prepared prepared) {
    if (prepared.columns().isEmpty()
        || prepared.locks().isEmpty()
        || prepared.parsed().asOf().isPresent()
        || !transactions.surelyReadsPresent(prepared.command().isWrite())) {
      return;
    }
    String shape = prepared.parsed().shape();
    report("active", Optional.of(context.statementStart()), shape);
    long startNanos = context.engine().ticker().nanos();
    int failures = 1;
    try {
      statements.lockTables(prepared);
      failures = 0;
    } finally {
      long nanos = context.engine().ticker().nanos() - startNanos;
      if (failures > 0 || nanos > COUNTED_WAIT_NANOS_MIN) {
        context
            .activity()
            .count(shape, new NodeActivity.Totals(failures, failures, 0, nanos, nanos, 0));
      }
    }
  }

  private Prepared prepare(Literals literals, List<Integer> parameterOids) {
    transactions.ensureBegun(); // A literal such as 'now' needs its time.
    Prepared prepared =
        plans.get(literals, parameterOids, () -> plan(literals.text(), parameterOids));
    enter(prepared.statement());
    return prepared;
  }

  private Prepared plan(String text, List<Integer> parameterOids) {
    List<Parsed> parsed = parse(text);
    if (parsed.size() > 1) {
      throw SqlState.SYNTAX_ERROR.error(
          "cannot insert multiple commands into a prepared statement");
    }
    Optional<Parsed> statement = parsed.stream().findFirst();
    enter(statement.map(Parsed::statement));
    return statements.plan(text, statement, parameterOids.stream().map(statements::type).toList());
  }

  /** Returns a prepared statement, planned for the current schema. */
  public Prepared statement(String name) {
    context.onStatementReceived();
    transactions.ensureBegun();
    Prepared prepared = statements.get(name);
    enter(prepared.statement());
    statements.refresh(prepared);
    return prepared;
  }

  public void closeStatement(String name) {
    statements.remove(name);
  }

  /**
   * Opens a portal.
   *
   * @param bytes the size of the name and the parameters
   */
  public void bind(
      String name, Prepared statement, @Nullable Object[] parameters, Formats formats, int bytes) {
    Portal portal =
        new Portal(statement, statement.parameters(parameters), formats, statement.columns());
    portals.add(
        name,
        new Portals.Open(
            portal,
            transactions.mark(),
            /* isHeld= */ false,
            (long) bytes + statement.text().length()));
    if (!name.isEmpty()) {
      portals.settle(context.budget());
    }
  }

  /**
   * Parses a simple query, which may have several statements. Each supplier plans one statement,
   * and opens its portal; call it only after the statements before it have run.
   */
  public List<Supplier<Portal>> split(String text) {
    Optional<Literals> literals = plans.literalsOf(text);
    if (literals.isPresent()) {
      return List.of(() -> open(() -> prepare(literals.get(), List.of())));
    }
    return Lists.transform(parse(text), parsed -> () -> open(() -> plan(text, parsed)));
  }

  private Prepared plan(String text, Parsed parsed) {
    enter(Optional.of(parsed.statement()));
    return statements.plan(text, Optional.of(parsed), List.of());
  }

  /** Plans one statement of a simple query, and opens it as the unnamed portal. */
  private Portal open(Supplier<Prepared> planner) {
    portals.close("");
    Prepared prepared = planner.get();
    if (!prepared.parameterTypes().isEmpty()) {
      throw SqlState.UNDEFINED_PARAMETER.error(
          "there is no parameter $%s", prepared.parameterTypes().size());
    }
    lockBeforeDescribing(prepared);
    prepared.fixColumns();
    // As in PostgreSQL, FETCH in a simple query returns rows in the format of its cursor, which can
    // be binary.
    Formats formats =
        prepared.parsed().statement() instanceof Control.Fetch fetch
            ? portals.get(fetch.cursor()).formats()
            : Formats.TEXT;
    Portal portal =
        new Portal(prepared, prepared.parameters(new Object[0]), formats, prepared.columns());
    portals.add("", new Portals.Open(portal, transactions.mark(), /* isHeld= */ false, 0));
    return portal;
  }

  public Portal portal(String name) {
    return portals.get(name);
  }

  public void closePortal(String name) {
    portals.close(name);
  }

  /**
   * Runs a portal, or continues it, and sends its rows.
   *
   * @param isLast whether the request ends after this call. An implicit transaction then commits
   *     before the client gets the tag
   * @return the command tag; empty if the portal stops at {@code rowsMax}
   */
  public Optional<String> execute(Portal portal, long rowsMax, boolean isLast) {
    Parsed parsed = portal.prepared().parsed();
    enter(Optional.of(parsed.statement()));
    transactions.onStatement(isLast);
    // A portal that has begun earlier has already given rows away, so it can't run again.
    isRepeatable &= !portal.isStarted() && isUndoneByRollback(parsed.statement());
    report("active", Optional.of(context.statementStart()), parsed.shape());
    long calls = portal.isStarted() ? 0 : 1;
    long startNanos = context.engine().ticker().nanos();
    long roundTrips = transactions.roundTrips();
    if (!portal.isStarted() && portal.prepared().mayUseRows()) {
      localStatements.begin(roundTrips);
    }
    OptionalLong rows = OptionalLong.empty();
    try {
      // Waits if the role or database is at its limit of running statements. Ending a transaction
      // never waits, nor does a superuser. Neither does a session that holds locks for which the
      // running statements may be waiting, because both sides would then wait for each other.
      if (context.budget().limitsStatements()
          && !isExit(parsed.statement())
          && !context.mayBeAwaited()
          && !isSuperuser()) {
        context.budget().awaitSlot(context::checkCancelled);
      }
      Optional<String> tag = run(portal, rowsMax, isLast);
      repeats.onCompleted();
      rows = OptionalLong.of(tag.map(Session::rowsOf).orElse(rowsMax));
      return tag;
    } finally {
      context.budget().endStatement();
      long nanos = context.engine().ticker().nanos() - startNanos;
      context
          .activity()
          .count(
              parsed.shape(),
              new NodeActivity.Totals(
                  calls,
                  rows.isEmpty() ? 1 : 0,
                  rows.orElse(0),
                  nanos,
                  nanos,
                  transactions.roundTrips() - roundTrips));
    }
  }

  /**
   * The row count at the end of a command tag, such as 3 for {@code INSERT 0 3}; 0 if it has none.
   */
  static long rowsOf(String tag) {
    return requireNonNullElse(Longs.tryParse(tag.substring(tag.lastIndexOf(' ') + 1)), 0L);
  }

  /**
   * Starts or continues a portal, and sends up to {@code rowsMax} rows. {@code portals.settle}
   * counts the memory of the open portals against the session's budget, and throws if there is no
   * room. It is left out after a statement that ends a transaction or returns to a savepoint, so
   * that such a statement can't fail for lack of memory.
   */
  private Optional<String> run(Portal portal, long rowsMax, boolean isLast) {
    if (!portal.isStarted()) {
      portal.start(
          context.renewMemory(),
          () -> runner.start(portal.prepared(), portal.parameters(), rowsMax));
    } else if (portal.columns().isEmpty()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "the portal has ended, and cannot be run");
    }
    long returned = 0;
    for (; returned < rowsMax; returned++) {
      @Nullable Object[] row = portal.next();
      if (row == null) {
        if (!isExit(portal.prepared().parsed().statement())) {
          portals.settle(context.budget());
        }
        if (isLast) {
          sync();
        }
        return Optional.of(portal.tag(returned));
      }
      context.checkCancelled();
      client.row(row, portal.columns().orElseThrow(), portal.formats(), context);
    }
    if (isInBlock() || !isLast) { // Otherwise the portal ends with its request.
      portals.settle(context.budget());
    }
    return Optional.empty();
  }

  /**
   * Whether a rollback undoes all effects of a statement, so that its request can run again. That
   * holds for queries and writes, for {@code TRUNCATE} and transactional DDL, and among the control
   * statements only for {@code SET}, {@code SHOW}, {@code EXECUTE} and those about notification
   * channels.
   */
  private boolean isUndoneByRollback(Statement statement) {
    return statement instanceof Control
        ? statement instanceof Control.Set
            || statement instanceof Control.Show
            || statement instanceof Control.OfChannel
            || statement instanceof Control.Execute
        : statement instanceof Definition.Truncate
            || !(statement instanceof Definition definition)
            || Definitions.isTransactional(context.library(), context, definition);
  }

  /**
   * Begins any step of a statement: opens an implicit transaction, and starts the timeout. In a
   * failed transaction it refuses all statements except those that end the failure.
   */
  private void enter(Optional<Statement> statement) {
    transactions.ensureBegun();
    repeats.onStep();
    if (statement.isEmpty() || isExit(statement.get())) {
      return;
    } else if (transactions.state() == TransactionBlocks.State.FAILED) {
      throw SqlState.IN_FAILED_SQL_TRANSACTION.error(
          "current transaction is aborted, commands ignored until end of transaction block");
    }
    context.checkCancelled();
  }

  /**
   * Whether a statement ends the transaction or returns to a savepoint, and so is allowed in a
   * failed one.
   */
  private static boolean isExit(Statement statement) {
    return statement instanceof Control.Commit
        || statement instanceof Control.Rollback
        || statement instanceof Control.RollbackTo;
  }

  /** Commits an implicit transaction. */
  public void sync() {
    if (transactions.state() == TransactionBlocks.State.IMPLICIT) {
      transactions.commit();
      isRepeatable = false;
    } else if (transactions.state() == TransactionBlocks.State.BLOCK) {
      portals.settle(context.budget());
    }
  }

  /** Rolls an implicit transaction back, or marks a block as failed. */
  public void fail() {
    localStatements.discard();
    transactions.fail();
  }

  /**
   * Undoes the request if it failed by a conflict and can run again. Otherwise does nothing, and
   * returns false. All of this must hold:
   *
   * <ul>
   *   <li>Another run may succeed after this error, and the request has runs left.
   *   <li>The request began outside a transaction, and a rollback undoes all that it has done.
   *   <li>No other node has run and committed a statement of it.
   *   <li>It has released no lock of the session, which another session may have by now. This test
   *       comes last, because it also gives back the session's locks that the request has taken.
   * </ul>
   */
  public boolean prepareRepeat(SqlException error) {
    if (!repeats.mayPass(error)
        || !isRepeatable
        || context.hasRunElsewhere()
        || !context.locks().undoSince(lockMark)) {
      return false;
    }
    repeats.beginNextRun();
    fail();
    statements.undoRequest();
    return true;
  }

  /** Ends a request, and returns the letter of {@code ReadyForQuery}. */
  public char endRequest() {
    statements.endRequest();
    portals.endRequest();
    context.budget().recount();
    if (!isInBlock()) {
      localStatements.end(transactions.roundTrips());
    }
    SessionActivity.Now last = context.activity().now();
    String state =
        switch (transactions.state()) {
          case IDLE, IMPLICIT -> "idle";
          case BLOCK -> "idle in transaction";
          case FAILED -> "idle in transaction (aborted)";
        };
    report(state, last.statementStart(), last.shape());
    return switch (transactions.state()) {
      case IDLE, IMPLICIT -> 'I';
      case BLOCK -> 'T';
      case FAILED -> 'E';
    };
  }

  /**
   * Publishes the session's state to other threads.
   *
   * @param shape the statement's text, with a parameter in the place of each constant
   */
  private void report(String state, Optional<Instant> statementStart, String shape) {
    context
        .activity()
        .report(
            new SessionActivity.Now(
                settings.get("application_name"),
                state,
                context.now(),
                transactions.state() == TransactionBlocks.State.IDLE
                    ? Optional.empty()
                    : Optional.of(context.transactionStart()),
                statementStart,
                shape));
  }

  /** Passes on the settings that the client must know, if they have changed since the last call. */
  public void reportSettings(BiConsumer<String, String> consumer) {
    settings.report(consumer);
  }

  /**
   * Makes the running request fail. A reason other than a cancel (57014) also fails all later ones.
   */
  public void interrupt(SqlException reason) {
    context.interrupt(reason);
  }

  @Override
  public void close() {
    try {
      portals.closeSince(0);
      transactions.rollBack();
    } finally {
      context.workspace().release();
      context.budget().close();
      context.store().locks().close();
      context.activity().close(); // It is listed for as long as it has locks.
    }
  }
}
