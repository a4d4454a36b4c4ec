package dev.isochrone.sql.dml;

import com.google.common.collect.Iterators;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.write.Batches;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.Triggers;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs an {@code INSERT}: takes the rows from its source, fires the triggers, and writes the rows
 * in batches.
 *
 * @param source its outputs are the slots of a whole row
 * @param isReadingTarget whether the statement also reads the table, so that the source must end
 *     before the first write
 */
record Insert(Node source, Table table, boolean isReadingTarget, Optional<OnConflict> onConflict)
    implements Modification {
  private static final int FEW_ROWS_MAX = 100;

  /**
   * Returns this insert for a statement that also reads the table, and must not see what it writes.
   * It refuses subqueries in {@code ON CONFLICT} and in the {@code RETURNING} after it: that clause
   * writes one row after another, so later subqueries would see the earlier rows.
   */
  Insert readingTarget(List<Scalar> returning) {
    boolean isOneRow = source instanceof Values values && values.rows().size() == 1;
    if (!isOneRow
        && onConflict.isPresent()
        && Stream.concat(onConflict.get().scalars(), returning.stream())
            .anyMatch(Scalars::hasSubquery)) {
      throw SqlException.notSupported(
          "a subquery in or after ON CONFLICT, if the statement inserts several rows and reads their table");
    }
    return new Insert(source, table, /* isReadingTarget= */ true, onConflict);
  }

  @Override
  public Stream<Scalar> computed() {
    return source
        .allNodes()
        .filter(node -> node instanceof Project || node instanceof Values)
        .flatMap(node -> node.scalars().stream());
  }

  /**
   * Whether it lists a few rows, and has no {@code ON CONFLICT}. The writer can then take all its
   * locks in one request.
   */
  boolean isOneBatch() {
    Node given = source instanceof Project project ? project.input() : source;
    return onConflict.isEmpty()
        && given instanceof Values values
        && values.rows().size() <= FEW_ROWS_MAX;
  }

  /** The command tag without its count. The 0 stands where PostgreSQL's tag has an OID. */
  @Override
  public String verb() {
    return "INSERT 0";
  }

  @Override
  public Triggers.Firing begin(RowWriter writer) {
    Triggers.Firing firing = writer.triggers().begin(table, Event.INSERT, List.of());
    onConflict.ifPresent(clause -> clause.begin(writer));
    return firing;
  }

  /**
   * Takes the rows from the source, and writes them. {@code changed.add} counts a row, checks row
   * security and computes {@code RETURNING}. It must come before the row's write, which the
   * subqueries of these expressions must not see.
   *
   * <p>Rows that need not be written one by one take one of three ways:
   *
   * <ul>
   *   <li>With {@code ON CONFLICT}, all rows are collected, and that clause then writes them.
   *   <li>If the statement reads its own table, all rows are collected, and all go through {@code
   *       changed} before the first is written. So neither the source nor a subquery sees a row of
   *       this statement.
   *   <li>Otherwise the rows are written in batches while the source still runs.
   * </ul>
   */
  @Override
  public void apply(Execution run, RowWriter writer, ChangedRows changed) {
    Triggers.Firing firing = begin(writer);
    Consumer<List<@Nullable Object[]>> insert =
        batch -> writer.insert(table, batch).forEach(row -> firing.after(null, row));
    Consumer<List<@Nullable Object[]>> write =
        onConflict
            .map(clause -> clause.open(run, writer, firing, changed))
            .orElse(batch -> {
              batch.forEach(changed::add);
              insert.accept(batch);
            });
    Iterator<@Nullable Object[]> accepted =
        Iterators.filter(Cursors.rows(source, run), row -> firing.before(null, row));
    // If a trigger or function must see the earlier rows, each row is written before the next is
    // computed.
    while (accepted.hasNext() && firing.isStepwise()) {
      inBatches(withHomes(Iterators.singletonIterator(accepted.next()), writer), write);
    }
    Iterator<@Nullable Object[]> rows = withHomes(accepted, writer);
    if (onConflict.isPresent()) {
      inBatches(spool(rows, run).iterator(), write);
    } else if (isReadingTarget) {
      RowSpool all = spool(rows, run);
      all.forEach(changed::add);
      inBatches(all.iterator(), insert);
    } else {
      inBatches(countAhead(rows, run), write);
    }
  }

  /**
   * Gives rows their homes, batch by batch. {@code RETURNING} and {@code ON CONFLICT} need the
   * homes before the rows are written.
   */
  private Iterator<@Nullable Object[]> withHomes(
      Iterator<@Nullable Object[]> rows, RowWriter writer) {
    return table.locality().isEmpty()
        ? rows
        : Iterators.concat(
            new Iterator<Iterator<@Nullable Object[]>>() {
              @Override
              public boolean hasNext() {
                return rows.hasNext();
              }

              @Override
              public Iterator<@Nullable Object[]> next() {
                List<@Nullable Object[]> batch = Batches.take(rows);
                writer.homes().place(table, batch);
                return batch.iterator();
              }
            });
  }

  /**
   * Collects all rows before the first is written, and lifts the transaction's limits if they are
   * too many.
   */
  private RowSpool spool(Iterator<@Nullable Object[]> rows, Execution run) {
    RowSpool all = new RowSpool(run.memory());
    rows.forEachRemaining(all::add);
    closeIfLarge(all, run);
    return all;
  }

  /**
   * Reads ahead until it knows whether the insert makes the transaction large, and then returns all
   * rows. A large transaction may close the table to all other writers. If that happens before the
   * first write, none of the rows needs a lock.
   *
   * <p>It reads only one batch ahead if that has all rows, or if lifting the limits would change
   * nothing ({@code rowsLeft} is empty), for example because the table can't be closed.
   */
  private Iterator<@Nullable Object[]> countAhead(
      Iterator<@Nullable Object[]> rows, Execution run) {
    List<@Nullable Object[]> first = Batches.take(rows);
    if (!rows.hasNext() || run.context().transaction().table(table.spec()).rowsLeft().isEmpty()) {
      return Iterators.concat(first.iterator(), rows);
    }
    RowSpool ahead = new RowSpool(run.memory());
    first.forEach(ahead::add);
    while (!closeIfLarge(ahead, run) && rows.hasNext()) {
      Batches.take(rows).forEach(ahead::add);
    }
    return Iterators.concat(ahead.iterator(), rows);
  }

  /**
   * If these rows and their index entries exceed what the transaction can still take, lifts its
   * limits, which closes the table or stores the locks. Returns whether it has done so.
   */
  @CanIgnoreReturnValue
  private boolean closeIfLarge(RowSpool rows, Execution run) {
    SqlTransaction transaction = run.context().transaction();
    boolean isLarge =
        rows.size() * table.keysPerRow()
            > transaction.table(table.spec()).rowsLeft().orElse(Long.MAX_VALUE);
    if (isLarge) {
      transaction.table(table.spec()).liftLimits();
    }
    return isLarge;
  }

  private static void inBatches(
      Iterator<@Nullable Object[]> rows, Consumer<List<@Nullable Object[]>> write) {
    while (rows.hasNext()) {
      write.accept(Batches.take(rows));
    }
  }
}
