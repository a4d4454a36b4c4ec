package dev.isochrone.sql.ddl;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.lock.SessionLocks;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Compatibility;
import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.Workspace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of DDL for a session. A step is a function that changes definitions through an
 * {@link Edit}. The edit collects these changes in memory, in a <b>draft</b>, and notes the work
 * that existing rows need: a rewrite or a validation. For each step the editor makes an edit,
 * checks the rights, locks the affected tables and stores the draft. Then it does that work on
 * rows.
 *
 * <p>A step can run several times, because it is repeated if the schema has changed meanwhile. So a
 * step should change only its edit.
 *
 * @param online present during a change of locality that leaves its tables open. It then takes over
 *     the rewrites and the locks, and does that work later
 */
record Editor(Library library, Context context, Mode mode, Optional<OnlineRewrites> online) {

  /**
   * How edits take effect, and whom they lock out of their tables. In all modes but {@code
   * AT_ONCE}, the edits belong to the session's transaction, and the locks last until its end.
   * {@code WITHOUT_WRITERS} locks out writers, and {@code WITHOUT_READERS} also readers.
   */
  enum Mode {
    /** Each edit commits by itself, and tables stay open during the work on their rows. */
    AT_ONCE,
    /** Like WITHOUT_WRITERS, but new writers pass while the edit waits for earlier ones. */
    GENTLY,
    /**
     * For comments and privileges, which let writers go on. Like WITHOUT_WRITERS if the edit
     * changes anything else.
     */
    BESIDE_WRITERS,
    /**
     * For a {@code REVOKE} that is its own transaction. Like BESIDE_WRITERS, but it does not wait
     * for its lock, which the role that loses its rights could hold.
     */
    PAST_LOCKS,

    WITHOUT_WRITERS,
    WITHOUT_READERS
  }

  Editor(Library library, Context context, Mode mode) {
    this(library, context, mode, Optional.empty());
  }

  Editor(Library library, Context context) {
    this(library, context, Mode.AT_ONCE);
  }

  /** The transaction to which the edits belong. Empty if they take effect at once. */
  Optional<SqlTransaction> transaction() {
    return mode == Mode.AT_ONCE ? Optional.empty() : Optional.of(context.transaction());
  }

  /** Returns an edit of the newest schema for looking objects up. It is never stored. */
  Edit view() {
    return new Edit(this, new Draft(context.workspace().schema()));
  }

  /** Runs one step, stores its changes, and does the rewrite or validation that it has planned. */
  @CanIgnoreReturnValue
  Edit run(Consumer<Edit> step) {
    // Without a transaction, a draft that needs a rewrite is not stored here. rewriteAtOnce runs
    // the step again, and commits the definition together with the rows.
    Edit edit = store(step, each -> mode != Mode.AT_ONCE || each.rewrite().isEmpty());
    if (edit.rewrite().isPresent() && online.isPresent()) {
      online.get().add(edit);
    } else if (edit.rewrite().isPresent()) {
      transaction()
          .ifPresentOrElse(
              open -> edit.rewrite().orElseThrow().run(edit, open, context.workspace()),
              () -> rewriteAtOnce(step));
    }
    edit.notices().forEach(context::notice);
    edit.validation().ifPresent(validation -> validation.run(this));
    return edit;
  }

  /**
   * Runs work that would keep writers waiting. During an online rewrite, it is put off until the
   * tables are closed. Otherwise it runs now.
   */
  void whenClosed(Consumer<Editor> work) {
    online.ifPresentOrElse(rewrites -> rewrites.whenClosed(work), () -> work.accept(this));
  }

  /**
   * Runs the step again in a transaction of its own, which commits the new definition together with
   * the rewritten rows. The transaction has its own workspace, which keeps uncommitted DDL and
   * rows.
   */
  private void rewriteAtOnce(Consumer<Edit> step) {
    Workspace workspace = context.workspace().sibling();
    try (var own = SqlTransaction.begin(context.store(), workspace, context::checkCancelled)) {
      Edit edit = editLocked(workspace, draft -> edit(draft, step));
      edit.rewrite().ifPresent(rewrite -> rewrite.run(edit, own, workspace));
      own.commit();
    }
  }

  /**
   * Tries to store several steps as one change. If one of them needs work on rows, a rewrite or a
   * validation, it stores nothing and returns false. In a transaction, it stops at the first such
   * step. Without a transaction, it still tries all steps, so that an impossible one fails before
   * any takes effect.
   */
  boolean tryAsOneChange(List<Consumer<Edit>> steps) {
    Edit edit =
        store(
            each ->
                steps.stream()
                    .takeWhile(step -> mode == Mode.AT_ONCE || !each.hasWork())
                    .forEach(step -> step.accept(each)),
            each -> !each.hasWork());
    if (!edit.hasWork()) {
      edit.notices().forEach(context::notice);
    }
    return !edit.hasWork();
  }

  /**
   * Runs a step that takes back the first part of a failed statement. It does nothing in a
   * transaction, whose rollback does that.
   */
  void undo(RuntimeException failure, Consumer<Edit> step) {
    if (mode != Mode.AT_ONCE) {
      return;
    }
    try {
      Draft.apply(context.store(), context.schema(), () -> {}, draft -> edit(draft, step));
    } catch (SqlException e) {
      context.notice(
          SqlState.WARNING.error(
              "the failed statement has left an incomplete object, which must be dropped: %s",
              e.getMessage()));
      failure.addSuppressed(e);
    }
  }

  /**
   * Like {@code undo}, for a statement that has written rows. It first rolls those back, because
   * writing them may have closed their table to other writers.
   */
  void undoFilled(RuntimeException failure, Consumer<Edit> step) {
    if (mode == Mode.AT_ONCE) {
      context.transaction().rollBack();
      undo(failure, step);
    }
  }

  /** Runs a step, and stores its draft if the edit passes the test {@code isStored}. */
  private Edit store(Consumer<Edit> step, Predicate<Edit> isStored) {
    SqlTransaction transaction = context.transaction();
    Function<Draft, Edit> attempt =
        draft -> {
          Edit edit = edit(draft, step);
          draft.affected().forEach(spec -> checkUnused(transaction, draft, spec));
          if (!isStored.test(edit)) {
            draft.discard();
          }
          return edit;
        };
    return mode == Mode.AT_ONCE ? storeAtOnce(attempt) : editLocked(context.workspace(), attempt);
  }

  /**
   * Commits an edit by itself. The change would fail the open transactions of its tables' writers,
   * so it waits for them by locking the tables, and releases the locks afterwards.
   */
  private Edit storeAtOnce(Function<Draft, Edit> attempt) {
    int lockMark = context.locks().savepoint();
    try {
      return Draft.apply(
          context.store(),
          context.schema(),
          context::checkCancelled,
          draft -> {
            Edit edit = attempt.apply(draft);
            List<TableSpec> tables =
                draft.affected().stream().filter(context.workspace()::isLockable).toList();
            if (!tables.isEmpty()) {
              // A change that the cluster would refuse, as for a lack of rights, must not make
              // others wait for its locks.
              context.store().checkChange(draft.toChange(context.store()));
              tables.forEach(lockerOf(edit, draft));
            }
            return edit;
          });
    } finally {
      context.locks().rollBackTo(lockMark);
    }
  }

  /**
   * Stores an edit in a workspace. The workspace asks for the locks after each attempt, and their
   * modes depend on what that attempt has changed.
   */
  private Edit editLocked(Workspace workspace, Function<Draft, Edit> attempt) {
    AtomicReference<Consumer<TableSpec>> locker = new AtomicReference<>();
    return workspace.edit(
        table -> requireNonNull(locker.get()).accept(table),
        draft -> {
          Edit edit = attempt.apply(draft);
          locker.set(lockerOf(edit, draft));
          return edit;
        });
  }

  /** Returns what locks a table for this edit, as the mode demands. */
  private Consumer<TableSpec> lockerOf(Edit edit, Draft draft) {
    if (online.isPresent()) {
      return online.get()::reserve;
    }
    Supplier<Map<Integer, TableSpec>> changed =
        Suppliers.memoize(
            () -> Maps.uniqueIndex(draft.toChange(context.store()).changed(), TableSpec::id));
    return table -> {
      if (mode == Mode.WITHOUT_READERS) {
        context.locks().lockTable(table, LockMode.ACCESS_EXCLUSIVE);
        return;
      }
      LockMode needed = weakestLock(edit, table, changed.get().get(table.id()));
      // Takes the lock if it is free, and goes on without it otherwise.
      if (mode == Mode.PAST_LOCKS && needed == LockMode.SHARE_UPDATE_EXCLUSIVE) {
        var _ =
            context
                .locks()
                .lockForTransaction(
                    new NamedLock(LockName.ofTable(table.id()), needed), /* waits= */ false);
      } else if (mode == Mode.AT_ONCE || mode == Mode.GENTLY) {
        context.locks().lockGently(table, needed);
      } else {
        context.locks().lockTable(table, needed);
      }
    };
  }

  /**
   * Returns the weakest lock that keeps out the transactions whose commits this change would fail.
   * If the transaction later writes the table, {@link SessionLocks#excludeRowLocks} takes a
   * stronger one.
   *
   * <p>{@code SHARE_UPDATE_EXCLUSIVE} lets writers go on, and suffices if they can ignore the
   * change ({@code keepsWrites}). {@code SHARE_ROW_EXCLUSIVE} keeps writers out. It suffices if
   * transactions that only read or lock rows can ignore the change ({@code keepsReads}), and this
   * transaction has not written or locked rows of the table ({@code isHeld}). {@code EXCLUSIVE}
   * also keeps out those that lock rows.
   *
   * @param after null if the table is dropped
   */
  private LockMode weakestLock(Edit edit, TableSpec before, @Nullable TableSpec after) {
    if (after == null
        || edit.rewrite().isPresent()
        || !context.store().isOn(FormatFeature.COMPATIBLE_CHANGES)) {
      return LockMode.EXCLUSIVE;
    } else if ((mode == Mode.BESIDE_WRITERS || mode == Mode.PAST_LOCKS)
        && Compatibility.keepsWrites(before, after)) {
      return LockMode.SHARE_UPDATE_EXCLUSIVE;
    }
    return Compatibility.keepsReads(before, after) && !context.transaction().table(before).isHeld()
        ? LockMode.SHARE_ROW_EXCLUSIVE
        : LockMode.EXCLUSIVE;
  }

  private Edit edit(Draft draft, Consumer<Edit> step) {
    Edit edit = new Edit(this, draft);
    step.accept(edit);
    EditRights.check(edit);
    Policies.follow(edit);
    return edit;
  }

  /**
   * Refuses to change a table that the session's transaction relies on. An edit that commits by
   * itself can't change a table whose rows the transaction has written or locked. And while
   * deferred checks of a table are pending, no edit may drop it, change its columns, or add or
   * change a part, such as an index, constraint or trigger.
   */
  private void checkUnused(SqlTransaction transaction, Draft draft, TableSpec spec) {
    if (mode == Mode.AT_ONCE && transaction.table(spec).isDependency()) {
      String name =
          draft.basis().object(spec.name()).map(SqlObject::name).orElse(spec.name().table());
      throw SqlException.notSupported(
              "changing table \""
                  + name
                  + "\" in a transaction that has written or locked its rows")
          .withHint("Commit first, or run 'isochrone upgrade finalize'.");
    }
    // The filter passes the table if the draft drops it, changes its columns, or gives it a part
    // that it did not have in this form. Only removing parts is allowed with pending checks.
    draft
        .basis()
        .table(spec.name())
        .filter(table ->
            !(draft.schema().relation(table.oid()).orElse(null) instanceof Table next
                && next.columns().equals(table.columns())
                && table.definition().parts().containsAll(next.definition().parts())))
        .ifPresent(
            table -> transaction.checks().ifPresent(all -> all.checkNoneFor(table, "change")));
  }
}
