package dev.isochrone.sql.ddl;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.write.KnownParents;
import dev.isochrone.sql.write.ReferenceReader;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.Violations;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the existing rows against a foreign key, batch by batch. An <b>orphan</b> is a row without
 * a parent, and fails the check.
 *
 * <p>If the key gives the rows their homes, it also moves the <b>strays</b>, the rows whose parents
 * are in another home. They move in the session's transaction, or without one in small transactions
 * of their own.
 */
final class ForeignKeyCheck {
  private final Editor editor;
  private final Context context;
  private final Reference reference;
  private final KnownParents parents;

  /** Moves strays in the session's transaction; null until the first such move. */
  private @Nullable RowWriter writer;

  /** The error for an orphan that was found; null if there was none. */
  private @Nullable SqlException violation;

  ForeignKeyCheck(Edit view, Reference reference) {
    this.editor = view.editor();
    this.context = view.context();
    this.reference = reference;
    this.parents = KnownParents.ofAllChildren(context, reference);
  }

  /**
   * Checks the next batch of the child table's rows, and moves its strays. Call {@code finish}
   * after the last batch.
   */
  void add(List<@Nullable Object[]> rows, TableReader reader) {
    List<Key> strays = new ArrayList<>();
    ReferenceReader.StrayListener onStray = (row, parent) -> strays.add(RowCodec.keyOf(row));
    boolean isHomeKey = reference.isHomeKey(context.schema());
    List<@Nullable Object[]> orphans;
    // A table that refers to itself can't use the known parents, because this check moves them.
    if (isHomeKey && reference.parent().oid() == reference.child().oid()) {
      orphans = new ReferenceReader(reference).orphans(rows, reader, Guard.NONE, onStray);
    } else {
      parents.scanIfCheaper(reader, Guard.NONE);
      orphans = parents.orphans(rows, reader, Guard.NONE, onStray);
    }
    if (!orphans.isEmpty()) {
      violation = Violations.noParent(reference, orphans.get(0), context);
      // Moves outside a transaction stay in effect after the failure. So the check of an undrop
      // goes on to move the other rows, and finish() throws.
      if (!isHomeKey || editor.transaction().isPresent()) {
        throw violation;
      }
    }
    if (isHomeKey && !strays.isEmpty()) {
      editor.transaction().ifPresentOrElse(any -> moveInSession(strays), () -> moveAtOnce(strays));
    }
  }

  void finish() {
    parents.close();
    if (violation != null) {
      throw violation;
    } else if (writer != null) {
      writer.finish();
    }
  }

  private void moveInSession(List<Key> strays) {
    TableSpec table = reference.child().spec();
    // The table has rows in several residency domains, and this transaction has changed its
    // definition. For a commit with DDL, the nodes of other domains upload only whole tables, so
    // the moves of single rows can't be part of it.
    if (Border.divides(table) && context.workspace().definitions().isEdited(table)) {
      throw SqlState.FOREIGN_KEY_VIOLATION
          .error("rows of \"%s\" must move to the homes of their parents", reference.child().name())
          .withHint(
              "Add the key as NOT VALID, commit, and run VALIDATE CONSTRAINT, which moves them.");
    }
    if (writer == null) {
      writer = new RowWriter(editor.library(), context);
    }
    writer.gather(reference, strays);
  }

  private void moveAtOnce(List<Key> strays) {
    int _ =
        new Backfill(editor.library(), context.store(), own -> StoredContext.in(own, context))
            .write(
                context.schema(),
                strays,
                (own, keys) -> {
                  RowWriter ofBatch = new RowWriter(editor.library(), own);
                  ofBatch.gather(reference, keys);
                  ofBatch.finish();
                  return keys.size();
                });
  }
}
