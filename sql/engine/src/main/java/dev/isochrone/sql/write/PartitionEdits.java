package dev.isochrone.sql.write;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Divides the updates or deletions of a partitioned table among its partitions. As in PostgreSQL, a
 * row whose new key belongs to another partition is deleted and inserted, with the row triggers of
 * both.
 */
public final class PartitionEdits implements Edits {
  private static final int LEAVING_ROWS_MAX = 200;

  private final RowWriter writer;
  private final Context context;
  private final Table table;
  private final Triggers.Firing firing;
  private final Map<Table, EditBatcher> batchers = new LinkedHashMap<>();

  /**
   * The old versions of rows that move to another partition, until they are locked as for a
   * deletion.
   */
  private final ListMultimap<Table, @Nullable Object[]> leaving = ArrayListMultimap.create();

  /**
   * The new versions of the moving rows. They are inserted last, so that the statement never finds
   * them again.
   */
  private RowSpool arriving;

  public PartitionEdits(RowWriter writer, Context context, Table planned, Triggers.Firing firing) {
    this.writer = writer;
    this.context = context;
    this.table = writer.writable(planned);
    this.firing = firing;
    this.arriving = new RowSpool(context.memory());
  }

  @Override
  public boolean offer(@Nullable Object[] lockedRow, @Nullable Object @Nullable [] newRow) {
    if (!firing.before(lockedRow, newRow)) {
      return false;
    }
    Table from = table.holderOf(lockedRow);
    EditBatcher batcher = batchers.computeIfAbsent(from, writer::edit);
    if (newRow == null) {
      batcher.delete(lockedRow);
    } else if (writer.destinationOf(table, newRow).equals(from)) {
      batcher.update(lockedRow, newRow);
    } else {
      return move(batcher, lockedRow, newRow);
    }
    firing.after(lockedRow, newRow);
    return true;
  }

  /**
   * Deletes a row from its partition, and queues its insertion into another. Returns false if a
   * trigger skips either step; a skipped insertion leaves the row deleted.
   */
  private boolean move(EditBatcher source, @Nullable Object[] oldRow, @Nullable Object[] newRow) {
    Triggers.Firing deletion = firing.ofRows(Event.DELETE);
    if (!deletion.before(oldRow, null)) {
      return false;
    }
    source.delete(oldRow);
    deletion.after(oldRow, null);
    leaving.put(table.holderOf(oldRow), oldRow);
    if (leaving.size() == LEAVING_ROWS_MAX) {
      lockLeaving();
    }
    Triggers.Firing insertion = firing.ofRows(Event.INSERT);
    if (!insertion.before(null, newRow)) {
      return false;
    }
    writer.generate(table, newRow);
    arriving.add(Arrays.copyOf(newRow, table.columns().size()));
    insertion.after(null, newRow);
    firing.afterInTable(oldRow, newRow);
    return true;
  }

  private void lockLeaving() {
    Multimaps.asMap(leaving).forEach(writer::lockLeaving);
    leaving.clear();
  }

  @Override
  // A trigger or function that uses tables must see the earlier rows, so each row is then written
  // at once.
  public void endRow() {
    if (firing.isStepwise()) {
      finish();
    }
  }

  @Override
  public void finish() {
    lockLeaving();
    batchers.values().forEach(EditBatcher::finish);
    batchers.clear();
    if (arriving.size() > 0) {
      for (Iterator<@Nullable Object[]> rows = arriving.iterator(); rows.hasNext(); ) {
        writer.insert(table, Batches.take(rows));
      }
      arriving = new RowSpool(context.memory());
    }
  }
}
