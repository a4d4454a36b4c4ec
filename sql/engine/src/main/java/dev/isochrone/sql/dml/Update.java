package dev.isochrone.sql.dml;

import dev.isochrone.model.key.Key;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.RowSpool;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.write.EditBatcher;
import dev.isochrone.sql.write.RowWriter;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An update, or without new values a delete. It finds and locks all rows before it writes, so it
 * never finds what it has written.
 *
 * @param values one for each slot of the target
 */
record Update(Node source, TableScan target, Optional<List<Scalar>> values)
    implements Modification {
  @Override
  public String verb() {
    return values.isPresent() ? "UPDATE" : "DELETE";
  }

  @Override
  public void apply(Execution run, RowWriter writer, ChangedRows changed) {
    // Without disk space, each version of the rows may take as much memory as a statement.
    Memory ofOld = run.memory().sibling();
    Memory ofNew = run.memory().sibling();
    try {
      RowSpool oldRows = new RowSpool(ofOld);
      RowSpool newRows = new RowSpool(ofNew);
      find(run, changed, oldRows, newRows);
      write(writer.edit(target.table(), run.memory()), oldRows, newRows);
    } finally {
      ofOld.release();
      ofNew.release();
    }
  }

  private void write(EditBatcher edits, RowSpool oldRows, RowSpool newRows) {
    Iterator<@Nullable Object[]> updated = newRows.iterator();
    for (@Nullable Object[] row : oldRows) {
      if (values.isPresent()) {
        edits.update(row, updated.next());
      } else {
        edits.delete(row);
      }
    }
    edits.finish();
  }

  /** Collects the locked rows, and in an update their new versions. */
  private void find(Execution run, ChangedRows changed, RowSpool oldRows, RowSpool newRows) {
    Memory.Account keyMemory = run.memory().open(this);
    Set<Key> keys = new HashSet<>();
    for (Node.Cursor rows = source.open(run); rows.next(); ) {
      Object[] row = run.evaluate(target.outputs());
      Key key = RowCodec.keyOf(row);
      if (keys.add(key)) { // A join can find a row twice.
        keyMemory.add(Memory.sizeOf(key));
        Object[] next = values.map(run::evaluate).orElse(row);
        oldRows.add(row);
        values.ifPresent(any -> newRows.add(next));
        changed.add(next);
      }
    }
    keyMemory.clear();
  }
}
