package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.Workspace;
import dev.isochrone.sql.write.Batches;
import dev.isochrone.sql.write.IndexWriter;
import dev.isochrone.sql.write.RowChecks;
import dev.isochrone.sql.write.Violations;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Work on rows that makes an index or constraint, a <b>part</b> of a table, valid. The part is
 * first added as not valid. This then checks or indexes the rows of one snapshot, and marks the
 * part as valid.
 *
 * <p>No write may escape both the part and the snapshot. If the part is committed already, as with
 * {@code CREATE INDEX CONCURRENTLY}, writers obey it, and the table stays open. Otherwise the
 * transaction closes the table. The editor has no transaction if its edits take effect at once.
 *
 * <p>A <b>home key</b> is a foreign key that gives rows the homes of their parents. Its validation
 * also moves the rows there.
 *
 * @param notNull if the part is the temporary check of {@code SET NOT NULL}, the column that
 *     becomes {@code NOT NULL} in its place
 */
record Validation(Table table, Part part, Optional<SqlColumn> notNull) {
  private static final int ATTEMPTS_MAX = 10;

  /** Batches are smaller for an inverted index, where a few bytes of a row can make an entry. */
  private static final int INVERTED_BATCH_BYTES_MAX = 256 << 10;

  /** Validates the part. After a failure outside a transaction, it removes the part again. */
  void run(Editor editor) {
    try {
      attempt(editor);
    } catch (RuntimeException e) {
      editor.undo(
          e,
          edit -> find(edit).ifPresent(found -> Removal.remove(edit, edit.current(table), found)));
      throw e;
    }
  }

  /**
   * Runs {@code VALIDATE CONSTRAINT}: checks the rows of a foreign key or check that is not valid.
   * It also checks a valid key that gives the rows their homes, because a failover or release 0.4.0
   * can have left rows away from their parents.
   */
  static void repeat(Editor editor, Table before, String name) {
    Table table = editor.view().current(before);
    Part part = table.constraint(name).orElseThrow(() -> Constraints.undefined(table, name));
    if (part instanceof Part.Indexed) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "constraint \"%s\" of relation \"%s\" is not a foreign key or check constraint",
          name, table.name());
    } else if (!part.isValid() && table.spec().isMultiMaster()) {
      throw Workspace.notClosable(table);
    } else if (!part.isValid() || isHomeKey(editor.view(), table, part)) {
      fence(editor, table, part);
      new Validation(table, part, Optional.empty()).attempt(editor);
    }
  }

  /**
   * Stops the writers that don't know a part, in case the change that added the part has failed to
   * stop them. It raises the revision of the table, and of a foreign key's parent, in a change that
   * commits by itself.
   *
   * <p>That is impossible if the session's transaction has used these tables: it depends on their
   * definitions, as after a write or a lock, or it has closed them, or its DDL involves them. That
   * transaction then makes the change itself, and so closes the tables.
   */
  static void fence(Editor editor, Table table, Part part) {
    List<Table> tables = new ArrayList<>(List.of(table));
    if (part instanceof Part.ForeignKey key) {
      editor.view().schema().table(key.parent()).ifPresent(tables::add);
    }
    Workspace workspace = editor.context().workspace();
    boolean isUsed =
        editor
            .transaction()
            .filter(open ->
                tables.stream()
                    .anyMatch(each ->
                        open.table(each.spec()).isDependency()
                            || open.table(each.spec()).isClosed()
                            || workspace.definitions().involves(each.object())))
            .isPresent();
    (isUsed ? editor : new Editor(editor.library(), editor.context()))
        .run(edit -> tables.forEach(each -> edit.change(each, TableDefinition::revised)));
  }

  /**
   * Like {@link #run}, but a failure leaves the part enforced and not valid. It takes three steps.
   * If the part is a home key, the table first gets the homes of its parent. Then {@code
   * DomainTasks} runs {@code checkRows} here, and arranges the same in the table's other residency
   * domains. Last, the part is marked as valid.
   */
  void attempt(Editor editor) {
    ChildHomes.followKey(editor, table, get(editor.view()));
    Edit view = editor.view();
    boolean movesRows = isHomeKey(view, table, get(view));
    DomainTasks.validate(editor, new Validation(view.current(table), get(view), notNull));
    editor.run(edit -> {
      // This key was no home key when the rows were checked, so they were not moved. But another
      // session may since have dropped the key that gave the homes. This key then gives them now,
      // and must not become valid with rows away from their parents.
      if (!movesRows && isHomeKey(edit, table, get(edit))) {
        throw gone();
      }
      finish(edit);
    });
  }

  private static boolean isHomeKey(Edit edit, Table table, Part part) {
    return edit.schema().referencesFrom(edit.current(table)).stream()
        .anyMatch(each -> each.key().equals(part) && each.isHomeKey(edit.schema()));
  }

  /** Checks or indexes the rows of this residency domain. */
  void checkRows(Editor editor) {
    Edit view = editor.view();
    Context context = view.context();
    Table current = view.current(table);
    Part stored = get(view);
    // A table that stays empty has no rows to check or index.
    if (!(stored instanceof Part.ForeignKey) && keepEmptyIfNeverWritten(editor, current)) {
      return;
    }
    closeIfPrivate(editor, current, current);
    if (stored instanceof Part.Check check) {
      RowExpression condition = RowChecks.bind(editor.library(), context, current, check);
      forEachBatch(
          editor,
          current,
          (rows, reader) -> {
            if (rows.stream()
                .anyMatch(row -> Boolean.FALSE.equals(condition.evaluate(row, context)))) {
              throw notNull.isPresent()
                  ? Violations.existingNull(current, notNull.get())
                  : Violations.existingRow(current, check);
            }
          });
    } else if (stored instanceof Part.ForeignKey key) {
      closeIfPrivate(editor, current, view.schema().table(key.parent()).orElseThrow(this::gone));
      Reference reference =
          view.schema().referencesFrom(current).stream()
              .filter(each -> each.key().equals(key))
              .findFirst()
              .orElseThrow(this::gone);
      ForeignKeyCheck check = new ForeignKeyCheck(view, reference);
      forEachBatch(editor, current, check::add);
      check.finish();
    } else {
      Index index = index(view);
      editor
          .transaction()
          .ifPresentOrElse(
              open -> fillClosed(context, open, index),
              () ->
                  RowBatches.forEach(
                      context,
                      "index build",
                      current,
                      (rows, reader) -> fillInBatches(editor, index, rows.iterator())));
    }
  }

  /**
   * Fills an index within the session's transaction. It decodes only the columns that the index
   * needs.
   */
  private static void fillClosed(Context context, SqlTransaction transaction, Index index) {
    Table table = index.table();
    transaction.statement().renew();
    var rows =
        new TableReader(transaction, context)
            .scanToEnd(table, table.codec().decoderOf(index.inputs()), Guard.NONE);
    IndexWriter writer = new IndexWriter(index, transaction, context);
    RowBatches.forEach(context, "index build", table, rows, writer::fill, progress -> {});
  }

  private void fillInBatches(Editor editor, Index index, Iterator<@Nullable Object[]> rows) {
    while (rows.hasNext()) {
      var batch =
          index.isInverted() ? Batches.take(rows, INVERTED_BATCH_BYTES_MAX) : Batches.take(rows);
      fill(editor, index, Lists.transform(batch, RowCodec::keyOf));
    }
  }

  /** Whether smaller batches may succeed. */
  private static boolean canDivide(SqlException e, List<Key> batch) {
    return isConflict(e) || (e.state() == SqlState.PROGRAM_LIMIT_EXCEEDED && batch.size() > 1);
  }

  /**
   * Keeps a table that has never had rows empty until the commit, which needs no pass and is
   * cheaper than closing it. Returns whether that has worked. It is only for a statement that is
   * its own transaction, because such a hold ends after seconds. That transaction must not have
   * written or locked rows of the table ({@code isDependency}).
   */
  private static boolean keepEmptyIfNeverWritten(Editor editor, Table table) {
    return editor
            .transaction()
            .filter(open ->
                open.stored().options().isSingleStatement()
                    && !open.table(table.spec()).isDependency())
            .isPresent()
        && editor.context().workspace().keepEmptyIfNeverWritten(table);
  }

  /**
   * Closes the table {@code read} if the transaction has edited {@code owner}. Other writers don't
   * know the uncommitted part, and so would not obey it.
   */
  private static void closeIfPrivate(Editor editor, Table owner, Table read) {
    if (editor.context().workspace().definitions().isEdited(owner.spec())) {
      editor.transaction().orElseThrow().closeTable(read);
    }
  }

  private static void forEachBatch(
      Editor editor, Table table, BiConsumer<List<@Nullable Object[]>, TableReader> action) {
    editor
        .transaction()
        .ifPresentOrElse(
            open -> RowBatches.forEach(editor.context(), "validation", open, table, action),
            () -> RowBatches.forEach(editor.context(), "validation", table, action));
  }

  /**
   * Indexes the newest versions of some rows, while others may write them. The first attempt takes
   * no locks on them; its commit fails if one has changed. After a conflict, smaller batches wait
   * for the locks.
   */
  private void fill(Editor editor, Index index, List<Key> keys) {
    try {
      fill(editor.context(), index, keys, Guard.VALIDATE);
    } catch (SqlException e) {
      // Without locks, a duplicate is not certain: one of its two rows may have been changed since
      // it was read. So it counts only if the attempt with locks meets it again.
      if (!canDivide(e, keys) && !e.state().isDuplicateKey()) {
        throw e;
      }
      fillLocked(editor, keys, 1);
    }
  }

  /**
   * Indexes the rows in two halves, with locks. A half that meets a conflict or is too large is
   * halved again, up to {@code ATTEMPTS_MAX} levels deep.
   */
  private void fillLocked(Editor editor, List<Key> keys, int attempt) {
    for (List<Key> half : Lists.partition(keys, (keys.size() + 1) / 2)) {
      try {
        fill(editor.context(), index(editor.view()), half, Guard.LOCK);
      } catch (SqlException e) {
        if (!canDivide(e, half) || attempt == ATTEMPTS_MAX) {
          throw e;
        }
        fillLocked(editor, half, attempt + 1);
      }
    }
  }

  /**
   * Indexes some rows in a transaction of its own. All regions must have the entries, or a failover
   * could leave a valid index without them.
   */
  private static void fill(Context context, Index index, List<Key> keys, Guard guard) {
    try (var transaction =
        SqlTransaction.beginBounded(context.store(), WriteConcern.ALL, context::checkCancelled)) {
      List<@Nullable Object[]> rows =
          new TableReader(transaction, context)
              .get(index.table(), keys, guard).stream().flatMap(Optional::stream).toList();
      new IndexWriter(index, transaction, context).fill(rows);
      transaction.commit();
    }
  }

  static boolean isConflict(SqlException e) {
    return e.state() == SqlState.SERIALIZATION_FAILURE || e.state() == SqlState.DEADLOCK_DETECTED;
  }

  private void finish(Edit edit) {
    Part stored = get(edit);
    if (notNull.isPresent()) {
      Table current = edit.current(table);
      SqlColumn column = current.columns().get(current.position(notNull.get().number()));
      edit.change(table, each -> each.without(stored).with(column.withNotNull(true)));
      return;
    }
    edit.change(table, each -> each.with(stored.with(stored.name(), /* isValid= */ true)));
    if (stored instanceof Part.Indexed index) {
      // Mark the table of the entries as filled. That is a change of this table, so the store keeps
      // older snapshots from reading it.
      edit.put(
          edit.schema().object(index.entries()).orElseThrow(this::gone),
          Indexes.entriesOf(edit, table, Optional.of(edit.store().now())));
    } else if (Reference.ofHomes(edit.schema(), edit.current(table))
        .filter(homes -> homes.key().number() == stored.number())
        .isPresent()) {
      // The part is the foreign key that ties the rows to the homes of their parents. Record from
      // when on the rows are in those homes.
      edit.change(
          table,
          each -> each.withLocality(each.locality().map(own -> own.withTie(edit.store().now()))));
    }
  }

  private Index index(Edit edit) {
    Part stored = get(edit);
    return edit.current(table).allIndexes().stream()
        .filter(index -> index.definition().equals(stored) && !index.isLost())
        .findFirst()
        .orElseThrow(this::gone);
  }

  private Part get(Edit edit) {
    return find(edit).orElseThrow(this::gone);
  }

  /**
   * Finds the part in the present schema, even if another session has renamed it. Empty if it was
   * dropped. An index is recognised by the id of the hidden table with its entries. Any other part
   * must be equal, apart from its name and its validity.
   */
  private Optional<Part> find(Edit edit) {
    return edit.schema().table(table.id()).stream()
        .flatMap(current -> current.definition().parts().stream())
        .filter(each ->
            (each instanceof Part.Indexed index && part instanceof Part.Indexed own)
                ? index.entries() == own.entries()
                : each.with(part.name(), part.isValid()).equals(part))
        .findFirst();
  }

  private SqlException gone() {
    return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
        "\"%s\" was changed or dropped while it was being validated", part.name());
  }
}
