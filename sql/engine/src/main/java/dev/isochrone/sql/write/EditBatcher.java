package dev.isochrone.sql.write;

import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes the updates or deletions of one statement in batches. Edits that a constraint must see
 * together, such as those of {@code SET id = id + 1}, stay in memory until the last batch.
 */
public final class EditBatcher {
  private static final int BATCH_BYTES_MAX = 1 << 20;

  private final RowWriter writer;
  private final Schema schema;
  private final Table table;
  private final Memory.Account memory;
  private final List<RowEdit> batch = new ArrayList<>();
  private final List<RowEdit> last = new ArrayList<>();
  private long batchBytes;

  EditBatcher(RowWriter writer, Schema schema, Table table, Memory memory) {
    this.writer = writer;
    this.schema = schema;
    this.table = table;
    this.memory = memory.open(this);
  }

  public void update(@Nullable Object[] lockedRow, @Nullable Object[] newRow) {
    add(writer.replace(table, lockedRow, newRow));
  }

  public void delete(@Nullable Object[] lockedRow) {
    add(new RowEdit(lockedRow, null));
  }

  public void finish() {
    last.addAll(batch);
    writer.apply(table, last);
  }

  private void add(RowEdit edit) {
    batch.add(edit);
    batchBytes += Math.max(sizeOf(edit.before()), sizeOf(edit.after()));
    if (batchBytes > BATCH_BYTES_MAX) {
      writeBatch();
    }
  }

  private void writeBatch() {
    Predicate<RowEdit> isConstrained = constraints();
    List<RowEdit> free = new ArrayList<>();
    for (RowEdit edit : batch) {
      if (isConstrained.test(edit)) {
        memory.add(sizeOf(edit.after() == null ? edit.before() : edit.after()));
        last.add(edit);
      } else {
        free.add(edit);
      }
    }
    batch.clear();
    batchBytes = 0;
    writer.apply(table, free);
  }

  /** Accepts the edits of unique values, and those that {@link ForeignKeys} keeps until the end. */
  private Predicate<RowEdit> constraints() {
    boolean isParent = !schema.referencesTo(table).isEmpty();
    List<Index> unique = table.allIndexes().stream().filter(Index::isUnique).toList();
    List<Integer> columns = new ArrayList<>();
    schema.referencesFrom(table).forEach(reference -> columns.addAll(reference.childColumns()));
    return edit ->
        edit.after() == null
            ? isParent
            : (edit.affectsKey()
                || edit.affects(columns)
                || unique.stream().anyMatch(index -> writer.takesEntry(index, edit)));
  }

  private static long sizeOf(@Nullable Object @Nullable [] row) {
    return row == null ? 0 : Memory.sizeOf(Arrays.asList(row));
  }
}
