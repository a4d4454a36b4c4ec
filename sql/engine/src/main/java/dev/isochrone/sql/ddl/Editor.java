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
 * Runs edits for a session: it stores their drafts, and does the work that they ask for.
 *
 * @param online if present, it takes the rewrites and the locks, and does that work later
 */
record Editor(Library library, Context context, Mode mode, Optional<OnlineRewrites> online) {

  /** How edits take effect, and what they exclude from their tables until the commit. */
  enum Mode {
    /** Each edit commits by itself, and tables stay open during the work on their rows. */
    AT_ONCE,
    /** Like WITHOUT_WRITERS, but new writers pass while the edit waits for earlier ones. */
    GENTLY,
    /** For comments and privileges. Like WITHOUT_WRITERS if the edit changes anything else. */
    BESIDE_WRITERS,
    /**
     * For a lone {@code REVOKE}. The same, but it waits for no lock, which its target could hold.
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

  /** An edit of the newest schema that is only read. */
  Edit view() {
    return new Edit(this, new Draft(context.workspace().schema()));
  }

  /** Runs one step with its work. */
  @CanIgnoreReturnValue
  Edit run(Consumer<Edit> step) {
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

  /** Runs work that would keep writers waiting, once it is their time to wait. */
  void whenClosed(Consumer<Editor> work) {
    online.ifPresentOrElse(rewrites -> rewrites.whenClosed(work), () -> work.accept(this));
  }

  private void rewriteAtOnce(Consumer<Edit> step) {
    Workspace workspace = context.workspace().sibling();
    try (var own = SqlTransaction.begin(context.store(), workspace, context::checkCancelled)) {
      Edit edit = editLocked(workspace, draft -> edit(draft, step));
      edit.rewrite().ifPresent(rewrite -> rewrite.run(edit, own, workspace));
      own.commit();
    }
  }

  /**
   * Stores several steps as one change, unless one of them needs work on rows. Without a
   * transaction, it has then checked that they are possible.
   */
  boolean tryAtOnce(List<Consumer<Edit>> steps) {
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

  /** Takes back the first part of a failed statement, if the rollback won't. */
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

  /** The same for a statement that has written rows, and so may have closed their table. */
  void undoFilled(RuntimeException failure, Consumer<Edit> step) {
    if (mode == Mode.AT_ONCE) {
      context.transaction().rollBack();
      undo(failure, step);
    }
  }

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

  /** A change would fail the open transactions of its tables' writers, so it waits for them. */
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
              context.store().checkChange(draft.toChange(context.store()));
              tables.forEach(lockerOf(edit, draft));
            }
            return edit;
          });
    } finally {
      context.locks().rollBackTo(lockMark);
    }
  }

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
   * The lock that excludes the transactions whose commits a change would fail. A later write of the
   * table raises it: {@link SessionLocks#excludeRowLocks}.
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
