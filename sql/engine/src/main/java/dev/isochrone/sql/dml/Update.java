package dev.isochrone.sql.dml;

import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.write.EditBatcher;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.SeenKeys;
import java.util.List;
import java.util.Optional;

/**
 * An update, or without new values a delete. It finds and locks all rows before it writes, so it
 * never finds what it has written.
 *
 * @param values one for each slot of the target
 * @param isJoin whether the source can find a row twice
 */
record Update(Node source, TableScan target, Optional<List<Scalar>> values, boolean isJoin)
    implements Modification {
  @Override
  public String verb() {
    return values.isPresent() ? "UPDATE" : "DELETE";
  }

  @Override
  public void apply(Execution run, RowWriter writer, ChangedRows changed) {
    EditBatcher edits = writer.edit(target.table());
    Memory.Account keyMemory = run.memory().open(this);
    SeenKeys keys = new SeenKeys(keyMemory);
    for (Node.Cursor rows = source.open(run); rows.next(); ) {
      Object[] row = run.evaluate(target.outputs());
      if (!isJoin || keys.add(RowCodec.keyOf(row))) {
        Object[] next = values.map(run::evaluate).orElse(row);
        if (values.isPresent()) {
          edits.update(row, next);
        } else {
          edits.delete(row);
        }
        changed.add(next);
      }
    }
    keyMemory.clear();
    edits.finish();
  }
}
