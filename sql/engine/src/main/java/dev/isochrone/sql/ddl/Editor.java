package dev.isochrone.sql.ddl;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.write.IndexFormulas;
import dev.isochrone.sql.write.SessionTransaction;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Runs edits for a session: it stores their drafts, and does the work that they ask for. */
record Editor(Library library, Context context) {
  /** An edit of the newest schema that is only read. */
  Edit view() {
    return new Edit(this, new Draft(Schema.of(context.store().tables(), IndexFormulas::bind)));
  }

  /** Runs one step with its work. If it fails, the schema is as before. */
  @CanIgnoreReturnValue
  Edit run(Consumer<Edit> step) {
    Edit edit = store(step, each -> each.rewrite().isEmpty());
    edit.rewrite().ifPresent(rewrite -> rewrite.run(edit));
    edit.notices().forEach(context::notice);
    edit.validation().ifPresent(validation -> validation.run(this));
    return edit;
  }

  /**
   * Stores several steps as one change, unless one of them needs work on rows. It has then only
   * checked that they are possible.
   */
  boolean tryAtOnce(List<Consumer<Edit>> steps) {
    Edit edit = store(each -> steps.forEach(step -> step.accept(each)), each -> !each.hasWork());
    if (!edit.hasWork()) {
      edit.notices().forEach(context::notice);
    }
    return !edit.hasWork();
  }

  /** Takes back the first part of a statement that has failed or was cancelled. */
  void undo(RuntimeException failure, Consumer<Edit> step) {
    try {
      Draft.apply(context.store(), IndexFormulas::bind, () -> {}, draft -> edit(draft, step));
    } catch (SqlException e) {
      context.notice(
          SqlState.WARNING.error(
              "the failed statement has left an incomplete object, which must be dropped: %s",
              e.getMessage()));
      failure.addSuppressed(e);
    }
  }

  private Edit store(Consumer<Edit> step, Predicate<Edit> isStored) {
    return Draft.apply(
        context.store(),
        IndexFormulas::bind,
        context::checkCancelled,
        draft -> {
          Edit edit = edit(draft, step);
          draft.affected().forEach(spec -> checkUnused(draft.basis(), spec));
          draft.affected().forEach(spec -> context.locks().lockTable(spec, LockMode.ROW_EXCLUSIVE));
          if (!isStored.test(edit)) {
            draft.discard();
          }
          return edit;
        });
  }

  private Edit edit(Draft draft, Consumer<Edit> step) {
    Edit edit = new Edit(this, draft);
    step.accept(edit);
    return edit;
  }

  /** The transaction could not commit afterwards, and a validation would wait for its locks. */
  private void checkUnused(Schema schema, TableSpec spec) {
    if (context.transaction() instanceof SessionTransaction transaction
        && transaction.dependsOn(spec)) {
      String name = schema.object(spec.name()).map(SqlObject::name).orElse(spec.name().table());
      throw SqlException.notSupported(
              "changing table \""
                  + name
                  + "\" in a transaction that has written or locked its rows")
          .withHint("Commit first.");
    }
  }
}
