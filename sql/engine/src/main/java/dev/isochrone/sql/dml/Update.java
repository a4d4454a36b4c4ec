package dev.isochrone.sql.dml;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.workspace.Nesting;
import dev.isochrone.sql.write.Batches;
import dev.isochrone.sql.write.Edits;
import dev.isochrone.sql.write.PartitionEdits;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.SeenKeys;
import dev.isochrone.sql.write.Triggers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An update, or without new values a delete. It finds and locks all rows before it writes, so it
 * never finds what it has written.
 *
 * <p>Triggers and functions can run <b>nested</b> statements while the update runs. If such a
 * statement has changed a row that the update was going to change, the update fails, as in
 * PostgreSQL.
 *
 * @param source the plan that finds and locks the rows
 * @param target the scan of the changed table within {@code source}; its outputs are the old row
 * @param values the new row, with one value for each output of the target; empty for a delete
 * @param assigned the positions of the columns that {@code SET} names
 * @param isJoin whether the source can find a row twice. Such a row is changed only the first time
 */
record Update(
    Node source,
    TableScan target,
    Optional<List<Scalar>> values,
    Set<Integer> assigned,
    boolean isJoin)
    implements Modification {
  @Override
  public Stream<Scalar> computed() {
    return values.orElse(List.of()).stream();
  }

  @Override
  public String verb() {
    return values.isPresent() ? "UPDATE" : "DELETE";
  }

  @Override
  public Triggers.Firing begin(RowWriter writer) {
    return writer
        .triggers()
        .begin(target.table(), values.isPresent() ? Event.UPDATE : Event.DELETE, assigned);
  }

  @Override
  public void apply(Execution run, RowWriter writer, ChangedRows changed) {
    Triggers.Firing firing = begin(writer);
    Table table = target.table();
    Edits edits =
        table.isPartitioned()
            ? new PartitionEdits(writer, run.context(), table, firing)
            : writer.edit(table, firing);
    Memory.Account keyMemory = run.memory().open(this);
    Map<Table, SeenKeys> keys = new HashMap<>();
    Nesting nesting = run.context().workspace().nesting();
    long skips = nesting.skips();
    for (Node.Cursor rows = open(run, firing, writer); rows.next(); ) {
      Object[] row = run.evaluate(target.outputs());
      // A join can find a row twice, and only the first time counts. The keys are kept for each
      // partition of a table with PARTITION BY separately.
      if (!isJoin
          || keys.computeIfAbsent(table.holderOf(row), any -> new SeenKeys(keyMemory))
              .add(RowCodec.keyOf(row))) {
        Object[] next = values.map(run::evaluate).orElse(row);
        if (edits.offer(row, values.isPresent() ? next : null)) {
          changed.add(next);
          edits.endRow();
        }
      }
    }
    // The source skips rows that were changed after this statement began, and does not know who has
    // changed them. If it has skipped a row, and a nested statement has updated or deleted rows of
    // this table or its partitions, the change counts as that statement's. The update then fails,
    // instead of silently leaving the row out.
    if (nesting.skips() != skips
        && table.withPartitions().stream().anyMatch(writer::isEditedWithin)) {
      throw RowWriter.alreadyModified(target.table());
    }
    keyMemory.clear();
    edits.finish();
  }

  /**
   * Opens the rows to change. If a function or trigger can run between rows, all rows are locked
   * first. Otherwise a function could change a later row, which the source would then skip without
   * an error.
   *
   * <p>In some tables, a row has the home of its parent, to which a foreign key refers. If {@code
   * SET} names that column, the rows are also collected first, so that the new parents can be read
   * in batches.
   */
  private Node.Cursor open(Execution run, Triggers.Firing firing, RowWriter writer) {
    boolean callsFunctions =
        firing.isStepwise() || Iterables.any(values.orElse(List.of()), Scalar::isVolatile);
    if (!callsFunctions && target.table().parentPosition().stream().noneMatch(assigned::contains)) {
      return source.open(run);
    }
    RowSpool locked = new RowSpool(run.memory());
    Cursors.rows(source, run).forEachRemaining(locked::add);
    Iterator<@Nullable Object[]> rows = locked.iterator();
    return Cursors.over(
        callsFunctions ? rows : Batches.peek(rows, batch -> readNewParents(batch, run, writer)),
        source.outputs(),
        run);
  }

  /**
   * Reads the new parents of a batch of rows in one request, which finds the homes of all these
   * rows.
   */
  private void readNewParents(List<@Nullable Object[]> batch, Execution run, RowWriter writer) {
    if (batch.size() > 1) {
      int parent = target.table().parentPosition().orElseThrow();
      List<@Nullable Object[]> adopted = new ArrayList<>();
      for (Node.Cursor rows = Cursors.over(batch.iterator(), source.outputs(), run);
          rows.next(); ) {
        Object[] next = run.evaluate(values.orElseThrow());
        if (!Objects.equals(next[parent], run.evaluate(target.outputs())[parent])) {
          adopted.add(next);
        }
      }
      writer.homes().readParents(target.table(), adopted);
    }
  }
}
