package dev.isochrone.sql.write;

import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Table;
import org.jspecify.annotations.Nullable;

/**
 * Collects any number of updates, or of deletions, and then writes them in batches. All rows give
 * up their unique values before any takes new ones, so {@code SET id = id + 1} succeeds.
 */
public final class EditBatcher {
  private static final int BATCH_BYTES_MAX = 1 << 20;

  private final RowWriter writer;
  private final Table table;
  private final EditSpool edits;
  private final RowProgress found;
  private boolean movesUniqueValues;

  EditBatcher(RowWriter writer, Context context, Table table) {
    this.writer = writer;
    this.table = table;
    this.edits = new EditSpool(context, BATCH_BYTES_MAX);
    this.found = new RowProgress(context, table, "found");
  }

  public void update(@Nullable Object[] lockedRow, @Nullable Object[] newRow) {
    writer.homes().follow(table, lockedRow, newRow);
    replace(lockedRow, newRow);
  }

  /** Updates a row whose new home is settled. */
  void replace(@Nullable Object[] lockedRow, @Nullable Object[] newRow) {
    RowEdit edit = writer.replace(table, lockedRow, newRow);
    // A new home frees no value for another row, unless one of the indexes says so.
    movesUniqueValues |= edit.affectsKey() && !(table.isByRow() && edit.isMove());
    for (Index index : table.allIndexes()) {
      movesUniqueValues |= index.isUnique() && edit.affects(index.inputs());
    }
    add(edit);
  }

  public void delete(@Nullable Object[] lockedRow) {
    add(new RowEdit(lockedRow, null));
  }

  private void add(RowEdit edit) {
    edits.add(edit);
    found.add(1);
  }

  public void finish() {
    try (edits) {
      if (movesUniqueValues && !edits.isOneBatch()) {
        edits.forEachBatch(batch -> writer.apply(table, batch, RowEdit.Phase.REMOVE));
        edits.forEachBatch(batch -> writer.apply(table, batch, RowEdit.Phase.ADD));
      } else {
        edits.forEachBatch(batch -> writer.apply(table, batch));
      }
    }
  }
}
