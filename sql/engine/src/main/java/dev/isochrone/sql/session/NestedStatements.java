package dev.isochrone.sql.session;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.plan.Variables;
import dev.isochrone.sql.routine.Frame;
import dev.isochrone.sql.routine.FunctionRunner;
import dev.isochrone.sql.routine.Host;
import dev.isochrone.sql.routine.Returned;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.StoreTransaction.Savepoint;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.EmbeddedSql;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.Parsed;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.write.Notifications;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Plans and runs the SQL statements inside functions, procedures and {@code DO} blocks, in the
 * transaction of their caller. The interpreter of functions calls this class through {@code Host}.
 *
 * <p>Each statement runs to its end before the function goes on, so that no loop holds a snapshot
 * across writes, DDL and commits.
 */
final class NestedStatements implements Host {
  /**
   * Limits the cache of plans by the length of their texts. A plan counts as at least {@code
   * PLAN_CHARACTERS_MIN}.
   */
  private static final int CACHED_CHARACTERS_MAX = 256 << 10;

  private static final int PLAN_CHARACTERS_MIN = 512;

  /**
   * The SQLSTATEs that no {@code EXCEPTION} block may catch. After these, the statement must run
   * again, or the state of the transaction or the node is uncertain.
   */
  private static final Pattern NEVER_CAUGHT = Pattern.compile("(08|57|58|XX)...|4000.");

  private static final Set<Class<?>> ONLY_FOR_CLIENTS =
      Set.of(
          Control.Begin.class,
          Control.Savepoint.class,
          Control.Release.class,
          Control.RollbackTo.class,
          Control.CopyIn.class,
          Control.CopyOut.class,
          Control.Declare.class,
          Control.Fetch.class,
          Control.Close.class,
          Control.Execute.class,
          Control.Discard.class);

  private final SessionContext context;
  private final Settings settings;
  private final PreparedStatements statements;
  private final FunctionRunner functions;
  private final Cache<Object, Planned> plans =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .softValues()
          .maximumWeight(CACHED_CHARACTERS_MAX)
          .<Object, Planned>weigher(
              (key, plan) -> Math.max(PLAN_CHARACTERS_MIN, plan.prepared.text().length()))
          .build();

  /**
   * Whether {@code COMMIT} and {@code ROLLBACK} are allowed here. They are if the client's
   * statement is the only one of its transaction, and only procedures and {@code DO} blocks lie
   * between it and here.
   */
  private boolean canCommit;

  /** Whether an {@code ALTER} is running; see {@code alter}. */
  private boolean isAltering;

  NestedStatements(SessionContext context, Settings settings) {
    this.context = context;
    this.settings = settings;
    this.statements = new PreparedStatements(context, new Portals(0));
    this.functions = new FunctionRunner(context.library(), context, this);
  }

  FunctionRunner functions() {
    return functions;
  }

  /** Runs a client's {@code DO} or {@code CALL}. */
  Output start(Prepared prepared, @Nullable Object[] parameters) {
    TransactionBlocks transactions = session().transactions();
    return withCommits(
        transactions.isAlone(),
        () -> {
          announce(transactions);
          if (prepared.parsed().statement() instanceof Control.Do block) {
            functions.runBlock(block.source());
            return Output.of("DO");
          }
          return new Output(prepared.command().run(context, parameters).rows(), returned -> "CALL");
        });
  }

  /**
   * Tells the transaction that a statement begins which may write, and which further statements may
   * follow.
   */
  private static void announce(TransactionBlocks transactions) {
    transactions.onStatement(/* isLast= */ false);
    transactions.onQuery(/* isWrite= */ true, /* isOneRead= */ false);
  }

  /**
   * Runs an {@code ALTER}, and forbids the functions that it calls to write. The rewrite of a table
   * would miss their writes.
   */
  String alter(Supplier<String> statement) {
    isAltering = true;
    try {
      return statement.get();
    } finally {
      isAltering = false;
    }
  }

  private <T> T withCommits(boolean areAllowed, Supplier<T> work) {
    boolean outer = canCommit;
    canCommit = areAllowed;
    try {
      return work.get();
    } finally {
      canCommit = outer;
    }
  }

  private Runner session() {
    return context
        .runner()
        .orElseThrow(() ->
            SqlException.notSupported(
                "this statement in a function that runs outside an SQL session"));
  }

  @Override
  public Host.Plan plan(EmbeddedSql sql, Frame frame) {
    Object key = frame.keyOf(sql);
    Planned plan = plans.getIfPresent(key);
    if (plan == null || !statements.isCurrent(plan.prepared)) {
      Parsed parsed = sql.parsed();
      if (parsed.asOf().isPresent() || ONLY_FOR_CLIENTS.contains(parsed.statement().getClass())) {
        throw SqlException.notSupported("this statement in a function: " + parsed.shape());
      }
      plan =
          new Planned(
              context.nest(
                  frame,
                  context.memory(),
                  () -> statements.plan(parsed.text(), Optional.of(parsed), List.of())));
      plan.prepared.fixColumnNames();
      if (!sql.isComputed()) {
        plans.put(key, plan);
      }
    }
    return plan;
  }

  private final class Planned implements Host.Plan {
    private final Prepared prepared;

    Planned(Prepared prepared) {
      this.prepared = prepared;
    }

    @Override
    public Optional<Command> command() {
      return prepared.findCommand();
    }

    @Override
    public Map<Table, Boolean> tables() {
      Map<Table, Boolean> tables = new LinkedHashMap<>();
      Schema schema = prepared.basis().schema();
      for (NamedLock lock : prepared.locks()) {
        Optional.ofNullable(schema.stored().byId().get((int) lock.name().key()))
            .flatMap(spec -> schema.table(spec.name()))
            .ifPresent(table -> tables.put(table, lock.mode() == LockMode.ROW_EXCLUSIVE));
      }
      return tables;
    }

    @Override
    public Returned run(Frame frame, long rowsMax, boolean isVolatile) {
      if (isAltering && prepared.mayLockRows()) {
        throw SqlException.notSupported("a function that writes during ALTER TABLE")
            .withHint("Fill the column with UPDATE.");
      } else if (context.authority().isConfined() && prepared.mayLockRows()) {
        throw SqlState.INSUFFICIENT_PRIVILEGE.error(
            "a function cannot write within a security-restricted operation");
      }
      // A query, write or call takes the function's variables as parameters. CREATE TABLE AS takes
      // them as constants, and other statements see none.
      Variables variables =
          command().isPresent()
              ? frame
              : prepared.parsed().statement() instanceof Definition.CreateTableAs
                  ? frame.asConstants()
                  : Variables.NONE;
      Memory memory = context.memory().sibling();
      Returned returned = null;
      try {
        returned =
            context.nest(
                variables,
                memory,
                () ->
                    command().isPresent()
                        ? runCommand(prepared, frame.values(), rowsMax, isVolatile)
                        : Returned.of(prepared.columns(), runUtility(prepared), rowsMax, memory));
        return returned;
      } finally {
        // After a success, the returned rows still need this memory.
        if (returned == null) {
          memory.release();
        }
      }
    }
  }

  /**
   * Runs a query, write or call. In a volatile function it becomes a nested statement, which sees
   * the writes so far. At READ COMMITTED, that statement runs again after a conflict, with a
   * current plan and its locks. Without a session, it runs only once. In other functions, the
   * command reads at its caller's snapshot.
   */
  private Returned runCommand(
      Prepared prepared, @Nullable Object[] values, long rowsMax, boolean isVolatile) {
    Command command = prepared.command();
    Supplier<Returned> once =
        () ->
            Returned.of(
                prepared.columns(),
                prepared.command().run(context, values, rowsMax),
                rowsMax,
                context.memory());
    // A command without tables and without effects of functions needs no transaction.
    if (prepared.locks().isEmpty() && command.callEffect() == CallSite.Effect.NONE) {
      return once.get();
    }
    context.onNestedCommand(command);
    if (command.isWrite() && settings.get(Setting.READ_ONLY).equals("on")) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot write or lock rows in a read-only transaction");
    } else if (context.transaction().isStrong()) {
      statements.lockTables(prepared);
    }
    Runnable beforeRepeat =
        () -> {
          context.memory().release();
          statements.refresh(prepared);
          statements.lockTables(prepared);
        };
    return isVolatile
        ? nest(() ->
            context
                .runner()
                .map(runner -> runner.transactions().attempt(once, beforeRepeat))
                .orElseGet(once))
        : once.get();
  }

  /** Runs work as a nested statement of the transaction, in which no commit is allowed. */
  private <T> T nest(Supplier<T> statement) {
    SqlTransaction transaction = context.transaction();
    context.runner().ifPresent(any -> transaction.stored().setLockTimeout(settings.lockTimeout()));
    return withCommits(/* areAllowed= */ false, () -> transaction.nest(statement));
  }

  /**
   * Runs a statement that is no query, write or call, such as DDL, {@code SET} or {@code COMMIT}.
   */
  private Result runUtility(Prepared prepared) {
    Statement statement = prepared.parsed().statement();
    Output output = Output.of("");
    switch (statement) {
      case Control.Do block -> functions.runBlock(block.source());
      case Control.Notify notify -> output = Output.of(Notifications.run(context, notify));
      case Control.Set set when !set.values().isEmpty() ->
          context.set(set.name(), set.text(), set.isLocal());
      case Control.Commit commit -> endTransaction(/* isCommit= */ true, commit.isChained());
      case Control.Rollback rollback -> endTransaction(/* isCommit= */ false, rollback.isChained());
      default -> output = nest(() -> runInSession(prepared));
    }
    return new Result(
        output.rows(),
        "",
        prepared.columns().isPresent()
            ? OptionalLong.empty()
            : OptionalLong.of(Session.rowsOf(output.tag().apply(0))));
  }

  private Output runInSession(Prepared prepared) {
    session().transactions().onStatement(/* isLast= */ false);
    try {
      return session().start(prepared, new Object[0], Long.MAX_VALUE);
    } finally {
      // The nested statement has announced that it needs a new snapshot, and the next use of the
      // transaction takes one. If that statement has not used the transaction, this call does.
      // Otherwise the outer statement would make the next use, and its snapshot would change while
      // it runs.
      var _ = context.transaction();
    }
  }

  /** Runs {@code COMMIT} or {@code ROLLBACK} in a procedure, and begins the next transaction. */
  private void endTransaction(boolean isCommit, boolean isChained) {
    if (!canCommit) {
      throw SqlState.INVALID_TRANSACTION_TERMINATION.error("invalid transaction termination");
    } else if (isChained) {
      throw SqlException.notSupported("AND CHAIN in a procedure");
    }
    TransactionBlocks transactions = session().transactions();
    context.keepTimeout(isCommit ? transactions::commit : transactions::rollBack);
    context.onStatementReceived();
    transactions.ensureBegun();
    announce(transactions);
  }

  @Override
  public void runAs(UserFunction function, Runnable body) {
    FunctionDefinition definition = function.definition();
    if (!function.isTrigger()) {
      context.authority().current().require(Guarded.of(function.object()), Privilege.EXECUTE);
    }
    Map<String, String> before = new HashMap<>();
    boolean couldCommit = canCommit;
    // Only a procedure in PL/pgSQL can commit, and only without a role or settings of its own.
    canCommit &=
        definition.isProcedure()
            && !definition.isSql()
            && !definition.isSecurityDefiner()
            && definition.settings().isEmpty();
    try {
      definition
          .settings()
          .forEach((name, value) -> {
            String old = settings.find(name).orElse("");
            context.set(name, value, /* isLocal= */ true);
            before.put(name, old);
          });
      context.authority().call(function, () -> context.runFunction(body));
    } finally {
      canCommit = couldCommit;
      before.forEach((name, value) -> context.set(name, value, /* isLocal= */ true));
    }
  }

  /**
   * Runs the body of a block with an {@code EXCEPTION} clause. After an error that may be caught,
   * it undoes the body's writes, settings and locks, and returns the error. Only a volatile
   * function can write, so only that needs a savepoint.
   */
  @Override
  public Optional<SqlException> tryWork(boolean isVolatile, Runnable work) {
    Optional<SqlTransaction> transaction =
        isVolatile
            ? Optional.of(context.transaction()).filter(SqlTransaction::isOpen)
            : Optional.empty();
    Settings.Snapshot before = settings.snapshot();
    int locks = context.locks().savepoint();
    Optional<Savepoint> savepoint = transaction.map(SqlTransaction::savepoint);
    boolean couldCommit = canCommit;
    canCommit = false;
    try {
      work.run();
      return Optional.empty();
    } catch (SqlException e) {
      // The error passes the block if its SQLSTATE is never caught, if it may be due to running as
      // a forwarded statement (mayCatch), or if it has ended the transaction, so that no savepoint
      // is left.
      if (NEVER_CAUGHT.matcher(e.state().code()).matches()
          || !context.mayCatch(e)
          || !transaction.map(SqlTransaction::isOpen).orElse(true)) {
        throw e;
      }
      savepoint.ifPresent(Savepoint::rollBack);
      settings.restore(before);
      context.locks().rollBackTo(locks);
      return Optional.of(e);
    } finally {
      canCommit = couldCommit;
      savepoint.filter(any -> transaction.orElseThrow().isOpen()).ifPresent(Savepoint::release);
    }
  }
}
