package dev.isochrone.sql.dml;

import com.google.common.collect.Lists;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.write.BatchConflicts;
import dev.isochrone.sql.write.IndexWriter;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.SeenKeys;
import dev.isochrone.sql.write.Triggers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One run of an {@code INSERT} with {@link OnConflict} in its table, or in one partition of {@code
 * PARTITION BY}. The result is as if each row were inserted or updated before the next.
 *
 * <p>Where it can, {@link BatchConflicts} finds the conflicts of a whole batch at once. The writes
 * then wait until the end of the batch, and are sent together. If a row would have to wait for a
 * lock, would fail, or depends on an earlier row, the batch is divided, in the end into single
 * rows.
 */
final class Upserts {
  /**
   * A batch with fewer rows than this is written row by row. A batch whose conflicts can't be found
   * at once is divided into about this many parts.
   */
  private static final int BATCH_ROWS_MIN = 8;

  private static final int WAITING_BYTES_MAX = 2 << 20;

  /**
   * The clause. Its {@code values()} are present for {@code DO UPDATE}, and empty for {@code DO
   * NOTHING}.
   */
  private final OnConflict clause;

  private final Table table;

  /** The unique indexes in which conflicts count, as in PostgreSQL. */
  private final List<Index> arbiters;

  private final Execution run;
  private final RowWriter writer;
  private final Triggers.Firing inserts;
  private final ChangedRows changed;
  private final RowLockMode mode;
  private final BatchConflicts conflicts;

  /** The keys of the rows that the statement has written. */
  private final SeenKeys written;

  /**
   * The existing row, or none, for each of the batch's next rows. It has no elements while rows go
   * one by one.
   */
  private Iterator<Optional<@Nullable Object[]>> known = Collections.emptyIterator();

  // The writes that wait for the end of their batch.
  private final List<@Nullable Object[]> newRows = new ArrayList<>();
  private final List<@Nullable Object[]> oldVersions = new ArrayList<>();
  private final List<@Nullable Object[]> newVersions = new ArrayList<>();
  private long updatedBytes;

  Upserts(
      OnConflict clause,
      Table table,
      Execution run,
      RowWriter writer,
      Triggers.Firing inserts,
      ChangedRows changed) {
    this.clause = clause;
    this.table = table;
    this.arbiters = clause.arbitersIn(table);
    this.run = run;
    this.writer = writer;
    this.inserts = inserts;
    this.changed = changed;
    this.mode = clause.values().isPresent() ? RowLockMode.WRITE : RowLockMode.NONE;
    this.conflicts =
        new BatchConflicts(run.context(), writer, changed.checks(), table, arbiters, mode);
    this.written = new SeenKeys(run.memory().open(clause));
  }

  void writeBatch(List<@Nullable Object[]> rows) {
    writer.prefetchConflicts(table, rows, arbiters);
    write(rows);
  }

  /**
   * Writes a batch, or a part of one. If {@code tryFind} can't find all conflicts at once, it
   * returns an empty list and holds no new locks, and the parts are tried separately. While {@code
   * known} has further rows, writes wait; otherwise each is sent at once.
   */
  private void write(List<@Nullable Object[]> rows) {
    if (rows.size() >= BATCH_ROWS_MIN && canBatch()) {
      known = conflicts.tryFind(rows).iterator();
      if (!known.hasNext()) {
        Lists.partition(rows, rows.size() / BATCH_ROWS_MIN).forEach(this::write);
        return;
      }
    }
    for (@Nullable Object[] row : rows) {
      run.context().checkCancelled();
      Optional<@Nullable Object[]> existing =
          known.hasNext() ? known.next() : writer.findConflict(table, row, arbiters, mode);
      existing.ifPresent(found -> changed.onConflict(row, found));
      if (existing.isEmpty()) {
        insert(row);
      } else if (clause.values().isPresent()) {
        update(existing.get(), row);
      }
    }
    flush();
  }

  /**
   * Whether the writes of a batch may wait. They may not if a trigger or function could miss them:
   * the triggers of the inserts or of the updates are <b>stepwise</b>, that is, must see each
   * earlier row written, or an expression of the clause may use tables.
   */
  private boolean canBatch() {
    return conflicts.canFind()
        && !inserts.isStepwise()
        && clause.scalars().noneMatch(this::mayUseTables)
        && clause.begin(writer).filter(Triggers.Firing::isStepwise).isEmpty();
  }

  /** Whether it has a volatile function that may read or write tables. */
  private boolean mayUseTables(Scalar value) {
    return Scalars.parts(DefaultValue.resolve(value, run.context()))
        .anyMatch(part ->
            part instanceof Subquery query
                ? query.plan().isVolatile()
                : part instanceof UserCall call
                    && call.isVolatile()
                    && run.context().functions().usesTables(call.function()));
  }

  private void insert(@Nullable Object[] row) {
    // The row has a unique value that a waiting update gives up or takes, so that update must be
    // written first.
    if (conflicts.dependsOnUpdates(row)) {
      flush();
    }
    changed.add(row);
    newRows.add(row);
    if (!known.hasNext()) {
      flush();
    }
    inserts.after(null, row);
  }

  private void update(@Nullable Object[] existing, @Nullable Object[] row) {
    Key key = RowCodec.keyOf(existing);
    // The statement has written this row already: either this object has, or the statement hides an
    // own write of the row from its reads.
    if (written.contains(key) || run.context().transaction().table(table.spec()).isHidden(key)) {
      throw SqlState.CARDINALITY_VIOLATION
          .error("ON CONFLICT DO UPDATE command cannot affect row a second time")
          .withHint(
              "Ensure that no rows proposed for insertion within the same command have duplicate constrained values.");
    }
    run.load(clause.target().outputs(), existing);
    ChangedRows.load(clause.excluded(), row, run);
    if (!run.holds(clause.conditions())) {
      return;
    }
    Object[] updated = run.evaluate(clause.values().orElseThrow());
    Triggers.Firing updates = clause.begin(writer).orElseThrow();
    if (!updates.before(existing, updated)) {
      return;
    }
    if (clause.target().table().isPartitioned()
        && !writer.destinationOf(clause.target().table(), updated).equals(table)) {
      throw SqlException.notSupported("moving a row to another partition in ON CONFLICT")
          .withHint("Use UPDATE.");
    }
    writer.homes().follow(table, existing, updated);
    changed.add(updated, /* isConflict= */ true);
    boolean isAlone = !known.hasNext() && newVersions.isEmpty();
    // `beforeUpdate` flushes first if this update shares a unique value with a waiting one. It
    // returns false if the update takes a value for which the batch has searched. The conflicts of
    // the later rows may then differ, and must be looked up one by one.
    if (!isAlone && !conflicts.beforeUpdate(existing, updated, this::flush)) {
      known = Collections.emptyIterator();
    }
    oldVersions.add(existing);
    newVersions.add(updated);
    updatedBytes += Memory.sizeOf(Arrays.asList(updated));
    if (!known.hasNext() || updatedBytes > WAITING_BYTES_MAX) {
      flush();
    }
    updates.after(existing, updated);
  }

  /**
   * Sends the writes that wait. No waiting insert depends on a waiting update, so the inserts come
   * first.
   */
  private void flush() {
    if (!newRows.isEmpty()) {
      insertNewRows();
      newRows.clear();
    }
    if (!newVersions.isEmpty()) {
      remember(writer.update(table, oldVersions, newVersions));
      oldVersions.clear();
      newVersions.clear();
      updatedBytes = 0;
      conflicts.onFlush();
    }
  }

  /**
   * Inserts the waiting rows, and turns one kind of duplicate key into a serialization failure. A
   * claim reserves a unique value for one row. A deletion may have left a claim behind, which names
   * an absent row, so the search for conflicts finds no row. Another transaction can insert that
   * row, and take the claim, after that search. The insert here then meets a duplicate key,
   * although {@code ON CONFLICT} should have handled it. After the serialization failure, the
   * statement runs again and finds the row.
   */
  private void insertNewRows() {
    try {
      remember(writer.insert(table, newRows));
    } catch (SqlException e) {
      if (e.state().isDuplicateKey()
          && arbiters.stream()
              .filter(index -> index.claims().filter(IndexWriter::mayLeaveBehind).isPresent())
              .anyMatch(
                  index -> index.name().equals(e.fields().get(SqlException.Field.CONSTRAINT)))) {
        throw SqlState.SERIALIZATION_FAILURE.error(
            "another transaction has inserted a key of \"%s\" meanwhile", table.name());
      }
      throw e;
    }
  }

  private void remember(List<@Nullable Object[]> stored) {
    clause.values().ifPresent(any -> stored.forEach(row -> written.add(RowCodec.keyOf(row))));
  }
}
