package dev.isochrone.sql.session;

import com.google.common.base.Ascii;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.ddl.AccessStatements;
import dev.isochrone.sql.ddl.Databases;
import dev.isochrone.sql.ddl.Definitions;
import dev.isochrone.sql.ddl.TemporaryObjects;
import dev.isochrone.sql.dml.Footprints;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.StoreAccess.CommandState;
import dev.isochrone.sql.syntax.AccessStatement;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Parsed;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.syntax.Write;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.write.CheckRunner;
import dev.isochrone.sql.write.Notifications;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a session's statement of any kind, up to its first row. Queries and writes run their plan,
 * here or at another node ({@code Forwarding}). DDL goes to {@code Definitions}, and is audited.
 * Control statements, such as {@code BEGIN}, {@code SET}, {@code FETCH} and {@code PREPARE}, act on
 * the parts of the session.
 *
 * <p>A statement is <b>alone</b> if it is the only one of its transaction. A <b>tag</b> is the text
 * with which PostgreSQL's protocol reports a completed statement, such as {@code COPY 5}.
 */
record Runner(
    SessionContext context,
    Client client,
    Settings settings,
    TransactionBlocks transactions,
    PreparedStatements statements,
    Portals portals) {

  /**
   * Starts a statement. It computes at most {@code rowsMax} rows of a query before the client takes
   * them.
   */
  Output start(Prepared prepared, @Nullable Object[] parameters, long rowsMax) {
    prepared.parsed().asOf().ifPresent(transactions::readAloneAsOf);
    statements.refresh(prepared);
    Statement statement = prepared.parsed().statement();
    lockTables(prepared);
    if (statement instanceof Definition.Refresh refresh) {
      Settings.Snapshot before = settings.snapshot();
      String tag = audited(prepared, () -> define(refresh));
      settings.restore(before); // The view's owner must not steer the session's later statements.
      return Output.of(tag);
    } else if (statement instanceof Definition definition) {
      Supplier<String> work = () -> define(definition);
      return Output.of(
          audited(
              prepared,
              definition instanceof Definition.Alter ? () -> context.nested().alter(work) : work));
    } else if (statement instanceof Control.Do || statement instanceof Control.Call) {
      return context.nested().start(prepared, parameters);
    } else if (statement instanceof Control.Declare declare) {
      return declare(declare, prepared, parameters);
    } else if (statement instanceof Control.CopyOut copy) {
      CopyOut out =
          new CopyOut(copy.options(), prepared.command().columns().orElseThrow(), context);
      return Output.of("COPY " + out.run(run(prepared, parameters, Long.MAX_VALUE).rows(), client));
    } else if (statement instanceof Control control) {
      return control(control, rowsMax);
    }
    Output output = run(prepared, parameters, rowsMax);
    return statement instanceof Statement.Explain
        ? new Output(output.rows(), returned -> "EXPLAIN")
        : output;
  }

  /** Runs a query or write. */
  private Output run(Prepared prepared, @Nullable Object[] parameters, long rowsMax) {
    Command command = prepared.command();
    if (command.isWrite()) {
      transactions.checkWritable(
          prepared.statement().orElseThrow() instanceof Write write
              ? Ascii.toUpperCase(write.getClass().getSimpleName())
              : "a statement that writes or locks rows");
    }
    boolean nestsWrites = command.callEffect() == CallSite.Effect.WRITE;
    // A statement whose functions may write does not count as alone in its transaction.
    if (nestsWrites) {
      transactions.onStatement(/* isLast= */ false);
    }
    transactions.onQuery(command.isWrite() || nestsWrites, prepared.isOneRead());
    command.tableLevel(context.store()).ifPresent(transactions::allowLevel);
    if (!context.nestedCommands().isEmpty()) {
      context.nestedCommands().clear();
    }
    Output output =
        new Forwarding(context, settings, transactions)
            .run(
                prepared,
                parameters,
                rowsMax,
                () -> Output.of(runHere(prepared, parameters, rowsMax)));
    observe(prepared, parameters);
    return output;
  }

  /**
   * Runs a query or write at this node. With READ COMMITTED, a conflict starts it again, with fresh
   * memory, a current plan and that plan's table locks.
   */
  private Result runHere(Prepared prepared, @Nullable Object[] parameters, long rowsMax) {
    Command command = prepared.command();
    Memory memory = context.memory();
    return transactions.attempt(
        () ->
            EarlyRows.of(
                prepared.command().run(context, parameters),
                // A snapshot is pinned, so that it can't move to a later time, before the client
                // gets the first rows of an unfinished query. A read of rows by their keys runs to
                // its end, so that it needs no pin.
                prepared.isOneRead() ? Long.MAX_VALUE : rowsMax,
                command.isWrite(),
                transactions::pinSnapshot,
                memory),
        () -> {
          memory.release();
          memory.countPages();
          statements.refresh(prepared);
          lockTables(prepared);
        });
  }

  /**
   * Records the statement's footprint (which columns it compares and writes) for the advice on
   * localities.
   */
  private void observe(Prepared prepared, @Nullable Object[] parameters) {
    Command command = prepared.command();
    if (Footprints.canAsk(command, transactions.hasUsedStore())) {
      Prepared.Basis basis = prepared.basis();
      context
          .activity()
          .observe(
              basis.searchPath(),
              basis.schema().stored().version(),
              () ->
                  Footprints.of(
                      command, context.nestedCommands(), new Execution(context, parameters, 0)));
    }
  }

  /**
   * Takes the table locks of the statement's plan. A read of the past, or any other read that is
   * not strong, waits for no lock.
   */
  private void lockTables(Prepared prepared) {
    if (!prepared.locks().isEmpty() && transactions.readsPresent(prepared.command().isWrite())) {
      statements.lockTables(prepared);
    }
  }

  /**
   * Runs DDL, and notes its shape (its text without constants) in the audit log unless it has
   * changed only temporary objects.
   */
  private String audited(Prepared prepared, Supplier<String> work) {
    Definition definition = (Definition) prepared.parsed().statement();
    String detail =
        "as %s in %s: %s"
            .formatted(
                context.authority().user(),
                context.schema().database().name(),
                prepared.parsed().shape());
    boolean isTransactional = Definitions.isTransactional(context.library(), context, definition);
    boolean writesOnlyRows =
        definition instanceof Definition.Truncate || definition instanceof Definition.Refresh;
    String tag;
    try {
      tag = work.get();
    } catch (SqlException e) {
      if (e.state() == SqlState.INSUFFICIENT_PRIVILEGE) {
        context.store().access().recordCommand(detail, CommandState.REFUSED);
      } else if (!isTransactional) { // Its first steps may have taken effect.
        context.store().access().recordCommand(detail, CommandState.UNKNOWN);
      }
      throw e;
    }
    // The outcome of transactional DDL is recorded when its transaction ends. That covers a
    // transaction that needs a staged commit, and a TRUNCATE or REFRESH whose rows are in an open
    // transaction. Other transactional DDL has changed only temporary objects.
    if (context.workspace().needsStages() || (writesOnlyRows && transactions.hasBegun())) {
      context.workspace().commands().add(detail);
    } else if (!isTransactional) {
      context.store().access().recordCommand(detail, CommandState.COMMITTED);
    }
    return tag;
  }

  private String define(Definition definition) {
    beginWrite("a change of the schema");
    if (definition instanceof AccessStatement access) {
      return AccessStatements.run(
          context.library(), context, access, this::checkAlone, LoginSettings::changeOfRole);
    } else if (definition instanceof Definition.OfDatabase statement) {
      return Databases.run(
          context.library(), context, statement, this::checkAlone, LoginSettings::change);
    } else if (definition instanceof Definition.CreateIndex index && index.isConcurrent()) {
      checkAlone("CREATE INDEX CONCURRENTLY");
    } else if (definition instanceof Definition.Reindex reindex && reindex.isConcurrent()) {
      checkAlone("REINDEX CONCURRENTLY");
    } else if (definition instanceof Definition.CreateTableAs create) {
      lockSources(create);
    } else if (definition instanceof Definition.CreateMaterializedView create) {
      lockSources(create.table());
    }
    if (Definitions.isTransactional(context.library(), context, definition)) {
      return Definitions.run(context.library(), context, definition, () -> {});
    }
    long version = context.store().tables().version();
    String tag =
        Definitions.run(context.library(), context, definition, transactions::commitRowsIfAlone);
    // This DDL has taken effect at once, so a later rollback must warn that it stays.
    if (!(definition instanceof Definition.Truncate)
        && context.store().tables().version() != version) {
      transactions.onDefinition(tag);
    }
    return tag;
  }

  /** Locks the tables that the query of {@code CREATE TABLE AS} or of a materialized view reads. */
  private void lockSources(Definition.CreateTableAs create) {
    if (!create.hasData()) {
      return;
    }
    Parsed query = new Parsed(create.query(), "", "", Optional.empty());
    statements.lockTables(statements.plan("", Optional.of(query), List.of()));
  }

  private void beginWrite(String what) {
    transactions.checkWritable(what);
    transactions.onQuery(/* isWrite= */ true, /* isOneRead= */ false);
  }

  private Output control(Control control, long rowsMax) {
    return switch (control) {
      case Control.Show show -> new Output(show(show.name()).iterator(), returned -> "SHOW");
      case Control.Execute execute -> {
        Prepared prepared = statements.get(execute.name());
        yield prepared.statement().isEmpty()
            ? Output.of("EXECUTE")
            : start(prepared, arguments(execute, prepared.parameterTypes()), rowsMax);
      }
      case Control.Fetch fetch -> fetch(fetch);
      case Control.OfChannel statement -> {
        if (statement instanceof Control.Notify) {
          transactions.onQuery(/* isWrite= */ true, /* isOneRead= */ false);
        }
        yield Output.of(Notifications.run(context, statement));
      }
      case Control.Lock lock -> {
        if (transactions.isAlone()) {
          throw TransactionBlocks.outsideBlock("LOCK TABLE");
        }
        // A read-only transaction may lock tables. But a session that is forbidden to write for
        // good must not take a lock that keeps other sessions waiting.
        if (lock.mode().isStrong() && settings.areWritesForbidden()) {
          transactions.checkWritable("LOCK TABLE");
        }
        LockStatements.run(lock, context);
        yield Output.of("LOCK TABLE");
      }
      case Control.CopyIn copy -> {
        beginWrite("COPY FROM");
        LockStatements.lockTarget(copy, context);
        yield Output.of("COPY " + new CopyIn(copy, context).run(client));
      }
      default ->
          Output.of(transact(control).or(() -> set(control)).orElseGet(() -> keepHouse(control)));
    };
  }

  /** Returns the tag if the statement controls the transaction. */
  private Optional<String> transact(Control control) {
    return switch (control) {
      case Control.Begin begin -> {
        transactions.begin(begin.modes());
        yield Optional.of(begin.tag());
      }
      case Control.Commit commit ->
          Optional.of(transactions.end(/* isCommit= */ true, commit.isChained()));
      case Control.Rollback rollback ->
          Optional.of(transactions.end(/* isCommit= */ false, rollback.isChained()));
      case Control.Savepoint savepoint -> {
        transactions.savepoint(savepoint.name());
        yield Optional.of("SAVEPOINT");
      }
      case Control.Release release -> {
        transactions.release(release.name());
        yield Optional.of("RELEASE");
      }
      case Control.RollbackTo rollback -> {
        transactions.rollBackTo(rollback.name());
        yield Optional.of("ROLLBACK");
      }
      default -> Optional.empty();
    };
  }

  /** Returns the tag if the statement changes settings. */
  private Optional<String> set(Control control) {
    return switch (control) {
      case Control.SetModes set -> {
        warnIfAlone(!set.isForSession(), "SET TRANSACTION");
        transactions.setModes(set.modes(), set.isForSession() ? "default_" : "");
        yield Optional.of("SET");
      }
      case Control.Set set -> {
        warnIfAlone(set.isLocal(), "SET LOCAL");
        if (set.values().isEmpty()) {
          settings.reset(set.name(), set.isLocal());
        } else {
          settings.set(set.name(), set.text(), set.isLocal());
        }
        yield Optional.of("SET");
      }
      case Control.SetConstraints set -> {
        warnIfAlone(/* needsBlock= */ true, "SET CONSTRAINTS");
        transactions.onQuery(/* isWrite= */ true, /* isOneRead= */ false);
        CheckRunner.setConstraints(context, set);
        yield Optional.of("SET CONSTRAINTS");
      }
      case Control.Reset reset -> {
        reset
            .name()
            .ifPresentOrElse(
                name -> settings.reset(name, /* isLocal= */ false), settings::resetAll);
        yield Optional.of("RESET");
      }
      default -> Optional.empty();
    };
  }

  private List<@Nullable Object[]> show(Optional<String> name) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    if (name.isPresent()) {
      rows.add(
          new Object[] {context.setting(name.get()).orElseGet(() -> settings.get(name.get()))});
    } else {
      context.settings().forEach((each, value) -> rows.add(new Object[] {each, value, ""}));
    }
    return rows;
  }

  /**
   * Runs {@code PREPARE}, {@code DEALLOCATE}, {@code CLOSE}, {@code DISCARD}, ignored statements,
   * and maintenance such as {@code VACUUM}, and returns the tag. Maintenance only checks its names,
   * and drops the node's samples and cached plans.
   */
  private String keepHouse(Control control) {
    Resolver resolver = new Resolver(context.library(), context);
    if (control instanceof Control.Prepare prepare) {
      List<Type> types =
          prepare.parameterTypes().stream()
              .map(resolver::type)
              .map(type -> type.hasDomains() ? type : type.withoutModifier())
              .toList();
      statements.add(
          prepare.name(),
          prepare.body(),
          statements.plan(
              prepare.text(),
              Optional.of(new Parsed(prepare.statement(), prepare.body(), "", Optional.empty())),
              types));
      return "PREPARE";
    } else if (control instanceof Control.Deallocate deallocate) {
      deallocate.name().ifPresent(statements::requireKnown);
      deallocate.name().ifPresentOrElse(statements::remove, statements::removeNamed);
      return deallocate.name().isPresent() ? "DEALLOCATE" : "DEALLOCATE ALL";
    } else if (control instanceof Control.Close close) {
      // Throws if the cursor does not exist.
      close.cursor().ifPresent(portals::get);
      close.cursor().ifPresentOrElse(portals::close, () -> portals.closeSince(0));
      return close.cursor().isPresent() ? "CLOSE CURSOR" : "CLOSE CURSOR ALL";
    } else if (control instanceof Control.Discard discard) {
      discard(discard.what());
      return "DISCARD " + discard.what();
    } else if (control instanceof Control.Ignored ignored) {
      context.notice(SqlState.SUCCESSFUL_COMPLETION.error("%s", ignored.notice()));
      return ignored.tag();
    }
    Control.Maintain maintain = (Control.Maintain) control;
    if (maintain.tag().equals("VACUUM")) {
      checkAlone("VACUUM");
    }
    maintain.tables().forEach(resolver::relation);
    context.engine().samples().forgetAll();
    context.engine().plans().forgetAll();
    return maintain.tag();
  }

  private void discard(String what) {
    if (what.equals("ALL")) {
      checkAlone("DISCARD ALL");
      portals.closeSince(0);
      statements.removeNamed();
      settings.reset(Authority.SESSION_USER, /* isLocal= */ false);
      settings.reset(Authority.ROLE, /* isLocal= */ false);
      settings.resetAll();
      context.locks().unlockAll();
      Notifications.run(context, new Control.Unlisten(Optional.empty()));
    }
    if (what.equals("PLANS")) {
      statements.forgetPlans();
    }
    if (what.equals("ALL") || what.equals("TEMP")) {
      TemporaryObjects.discard(context.library(), context);
    }
    if (what.equals("ALL") || what.equals("SEQUENCES")) {
      context.currentValues().clear();
    }
  }

  private @Nullable Object[] arguments(Control.Execute execute, List<Type> types) {
    if (!types.isEmpty() && execute.arguments().size() != types.size()) {
      throw SqlState.SYNTAX_ERROR
          .error("wrong number of parameters for prepared statement \"%s\"", execute.name())
          .withDetail(
              "Expected %s parameters but got %s."
                  .formatted(types.size(), execute.arguments().size()));
    }
    @Nullable Object[] values = new Object[types.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] =
          Expressions.over(
                  context.library(),
                  context,
                  "",
                  List.of(),
                  execute.arguments().get(i),
                  types.get(i),
                  "EXECUTE parameter")
              .evaluate(new Object[0], context);
    }
    return values;
  }

  private Output declare(
      Control.Declare declare, Prepared prepared, @Nullable Object[] parameters) {
    if (transactions.isAlone() && !declare.isWithHold()) {
      throw TransactionBlocks.outsideBlock("DECLARE CURSOR");
    }
    Formats formats = declare.isBinary() ? Formats.BINARY : Formats.TEXT;
    Portal cursor = new Portal(prepared, parameters, formats, prepared.command().columns());
    long bytes = prepared.text().length() + Memory.sizeOf(Arrays.asList(parameters));
    // Computes the first row now, because that fixes the cursor's snapshot.
    cursor.start(context.renewMemory(), () -> run(prepared, parameters, 1));
    try {
      portals.add(
          declare.name(),
          new Portals.Open(cursor, transactions.mark(), declare.isWithHold(), bytes));
    } catch (SqlException e) {
      cursor.close();
      throw e;
    }
    return Output.of("DECLARE CURSOR");
  }

  private Output fetch(Control.Fetch fetch) {
    Portal cursor = portals.get(fetch.cursor());
    if (!cursor.isStarted()) {
      throw SqlException.notSupported("FETCH from a portal that has not been executed");
    }
    Iterator<@Nullable Object[]> rows =
        Stream.generate(cursor::next).limit(fetch.count()).takeWhile(Objects::nonNull).iterator();
    if (!fetch.isMove()) {
      return new Output(rows, returned -> "FETCH " + returned);
    }
    long moved = 0;
    for (; rows.hasNext(); rows.next()) {
      context.checkCancelled();
      moved++;
    }
    return Output.of("MOVE " + moved);
  }

  private void warnIfAlone(boolean needsBlock, String what) {
    if (needsBlock && transactions.isAlone()) {
      context.warn(TransactionBlocks.outsideBlock(what));
    }
  }

  private void checkAlone(String what) {
    if (!transactions.isAlone()) {
      throw SqlState.ACTIVE_SQL_TRANSACTION.error("%s cannot run inside a transaction block", what);
    }
  }
}
