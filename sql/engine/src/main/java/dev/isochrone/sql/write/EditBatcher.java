package dev.isochrone.sql.write;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Table;
import org.jspecify.annotations.Nullable;

/**
 * Collects any number of updates, or of deletions, and then writes them in batches. All rows give
 * up their unique values before any takes new ones, so {@code SET id = id + 1} succeeds. If the
 * edits need several batches, that takes two passes: one removes the old keys and index entries,
 * and one adds the new ones.
 *
 * <p>For each row that it has locked, a statement calls {@code offer}, which fires the BEFORE
 * triggers, and then {@code endRow}. It calls {@code finish} after the last row. {@code update},
 * {@code move} and {@code delete} take an edit without firing the BEFORE triggers.
 */
public final class EditBatcher implements Edits {
  private static final int BATCH_BYTES_MAX = 1 << 20;

  private final RowWriter writer;
  private final Table table;
  private final Context context;
  private final Triggers.Firing firing;
  private EditSpool edits;
  private final RowProgress found;

  /**
   * Whether some update changes a key or a unique value, so that {@code finish} may need two
   * passes.
   */
  private boolean movesUniqueValues;

  EditBatcher(RowWriter writer, Context context, Table table, Triggers.Firing firing) {
    this.context = context;
    this.firing = firing;
    this.writer = writer;
    this.table = table;
    this.edits = new EditSpool(context, BATCH_BYTES_MAX);
    this.found = new RowProgress(context, table, "found");
  }

  @Override
  @CanIgnoreReturnValue
  public boolean offer(@Nullable Object[] lockedRow, @Nullable Object @Nullable [] newRow) {
    if (!firing.before(lockedRow, newRow)) {
      return false;
    } else if (newRow == null) {
      delete(lockedRow);
    } else {
      update(lockedRow, newRow);
    }
    return true;
  }

  public void update(@Nullable Object[] lockedRow, @Nullable Object[] newRow) {
    // A row whose home comes from its parent may get another home with another parent.
    writer.homes().follow(table, lockedRow, newRow);
    addUpdate(writer.replace(table, lockedRow, newRow));
  }

  /** Gives a row this home, unless it is there. */
  void move(@Nullable Object[] lockedRow, String home) {
    if (!home.equals(HomeKeys.homeOf(lockedRow))) {
      addUpdate(writer.move(table, lockedRow, home));
    }
  }

  private void addUpdate(RowEdit edit) {
    // A move that only changes the home frees no value for another row, unless a unique index
    // includes the home. The loop below finds that case.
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
    firing.after(edit.before(), edit.after());
    found.add(1);
  }

  @Override
  public void endRow() {
    // A trigger or function uses tables, so it must see this row before the next one is computed.
    if (firing.isStepwise()) {
      finish();
      edits = new EditSpool(context, BATCH_BYTES_MAX);
    }
  }

  @Override
  public void finish() {
    try {
      if (movesUniqueValues && !edits.isOneBatch()) {
        edits.forEachBatch(batch -> writer.apply(table, batch, RowEdit.Phase.REMOVE));
        edits.forEachBatch(batch -> writer.apply(table, batch, RowEdit.Phase.ADD));
      } else {
        edits.forEachBatch(batch -> writer.apply(table, batch));
      }
    } finally {
      edits.close();
    }
  }
}
