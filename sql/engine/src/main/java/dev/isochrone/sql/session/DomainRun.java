package dev.isochrone.sql.session;

import dev.isochrone.model.Region;
import dev.isochrone.sql.ddl.DomainTasks;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.sql.store.DomainWork.Task;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.Workspace;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Does a transaction's work on the rows of this residency domain, for a gateway in another domain.
 * That gateway must not see these rows. So it sends its edits of the schema and its tasks as a
 * {@link DomainWork}, and this node repeats them as its <b>delegate</b>. Errors go back without
 * values of rows.
 */
public final class DomainRun {
  private final SessionContext context;
  private @Nullable SqlTransaction transaction;

  /**
   * The last task of the kind {@code SESSION}. Its arguments are the user, the start of the
   * transaction, and the start of the statement.
   */
  private @Nullable Task session;

  private DomainRun(Store store, Engine engine, String database, Runnable checkCancelled) {
    this.context =
        new SessionContext(
            store,
            StoreLocks.IGNORED,
            engine,
            all -> all.in(all.database(database).orElse(Database.DEFAULT)),
            new Settings("", Map.of()),
            0,
            () -> Objects.requireNonNull(transaction),
            (notice, isWarning) -> {}) {
          @Override
          public void checkCancelled() {
            checkCancelled.run();
          }

          @Override
          public Optional<String> setting(String name) {
            return Optional.of(
                super.setting(name)
                    .orElseThrow(() ->
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                            "the session's custom settings are unknown; use constants")));
          }

          @Override
          public Instant transactionStart() {
            return session == null ? super.transactionStart() : session.argument(1);
          }

          @Override
          public Instant statementStart() {
            return session == null ? super.statementStart() : session.argument(2);
          }
        };
  }

  /**
   * Does the work, and closes the store's locks.
   *
   * @param upload gets the workspace with the resulting rows
   * @return its error, which may leave the domain
   */
  public static Optional<SqlException> run(
      Store store,
      Engine engine,
      DomainWork work,
      Runnable checkCancelled,
      Consumer<Workspace> upload) {
    DomainRun run = new DomainRun(store, engine, work.database(), checkCancelled);
    try {
      run.repeat(work);
      upload.accept(run.context.workspace());
      return Optional.empty();
    } catch (SqlException e) {
      return Optional.of(withoutValues(e, store.region()));
    } finally {
      run.close();
    }
  }

  private void repeat(DomainWork work) {
    Workspace workspace = context.workspace();
    workspace.becomeDelegate();
    transaction = SqlTransaction.begin(context.store(), workspace, context::checkCancelled);
    DomainTasks tasks = new DomainTasks(context.library(), context);
    // A step is a task on the rows of one table, or an edit of the schema. A task also gets the
    // schema from before the last edit.
    Schema former = workspace.schema();
    for (DomainWork.Step step : work.steps()) {
      if (step instanceof Task task) {
        session = task.kind() == DomainWork.Kind.SESSION ? task : session;
        Schema before = former;
        context
            .authority()
            .runAs(
                session == null ? context.authority().user() : session.<String>argument(0),
                () -> tasks.run(task, before));
      } else {
        former = workspace.schema();
        workspace.repeat((DomainWork.Edited) step);
      }
    }
  }

  /**
   * Rewrites an error so that it may leave the domain. The engine's messages of the SQLSTATE
   * classes 23 and 55 have only names, and are kept. All other messages may quote rows.
   */
  private static SqlException withoutValues(SqlException error, Region here) {
    String code = error.state().code();
    String cause =
        error
            .refusal()
            .map(refusal -> "the work on the rows was refused with " + refusal.code())
            .orElse(
                (code.startsWith("23") || code.startsWith("55"))
                    ? String.valueOf(error.getMessage())
                    : "the work on the rows has failed");
    SqlException safe = error.state().error("in the residency domain of %s: %s", here, cause);
    return code.startsWith("55")
        ? safe
        : safe.withHint(
            "The details may have values of rows. To see them, run the statement in " + here + ".");
  }

  private void close() {
    try {
      if (transaction != null) {
        transaction.rollBack();
      }
    } finally {
      context.memory().release();
      context.workspace().release();
      context.store().locks().close();
    }
  }
}
