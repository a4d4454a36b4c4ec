package dev.isochrone.sql.dml;

import dev.isochrone.model.key.Key;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.write.RowWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    Memory.Account memory = run.memory().open(this);
    Map<Key, @Nullable Object[]> oldRows = new LinkedHashMap<>();
    List<@Nullable Object[]> newRows = new ArrayList<>();
    for (Node.Cursor rows = source.open(run); rows.next(); ) {
      Object[] row = run.evaluate(target.outputs());
      if (oldRows.putIfAbsent(RowCodec.keyOf(row), row) == null) { // A join can find a row twice.
        Object[] next = values.map(run::evaluate).orElse(row);
        newRows.add(memory.hold(next));
        changed.add(next);
      }
    }
    if (values.isPresent()) {
      writer.update(target.table(), List.copyOf(oldRows.values()), newRows);
    } else {
      writer.delete(target.table(), newRows);
    }
  }
}
