package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.transaction.ConstraintId;
import dev.isochrone.sql.transaction.ConstraintModes;
import dev.isochrone.sql.transaction.PendingChecks;
import dev.isochrone.sql.transaction.PendingChecks.Check;
import dev.isochrone.sql.transaction.PendingChecks.Kind;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds to the {@link PendingChecks} of a transaction, and runs them. These are the checks of
 * constraints and the triggers that wait for the end of the statement, or for the commit if they
 * are deferred. A check is <b>due</b> when it should run, and <b>open</b> while it has unchecked
 * rows.
 *
 * <p>The rows of all checks form one log, and this class defines its rows. Each begins with the
 * <b>tag</b> that identifies its check, which is the log position of the check's first unchecked
 * row. For a constraint, the checked row's key and the values of the check's columns follow. For a
 * deferred trigger, the row is {@link RowEdit#toEntry}.
 */
public record CheckRunner(Library library, Context context, PendingChecks pending)
    implements PendingChecks.Runner {
  static final int BATCH_ROWS_MAX = 5_000;

  void add(Check check, List<@Nullable Object[]> rows) {
    pending.add(
        this,
        check,
        rows,
        (row, tag) ->
            new Object[] {tag, RowCodec.keyOf(row), RowCodec.values(row, check.columns())});
  }

  /** Keeps an event for later if its trigger is deferred, and returns whether it has. */
  boolean defer(BoundTrigger trigger, RowEdit edit) {
    Check check = Check.of(Kind.TRIGGER, trigger.table(), trigger.part());
    if (pending.isDue(check)) {
      return false;
    }
    pending.add(this, check, List.of(edit), RowEdit::toEntry);
    return true;
  }

  @Override
  public Memory newMemory() {
    return context.memory().sibling();
  }

  /**
   * Fires the deferred triggers of these checks, in the order of their events. It skips the events
   * of a trigger or table that was dropped meanwhile.
   *
   * <p>It notes the end of the log, and closes the checks before any trigger runs. An event that a
   * trigger defers therefore opens its check again with a new tag, behind that end, and the next
   * call fires it.
   */
  @Override
  public void fire(Predicate<Check> isDue) {
    Map<Check, Long> due = pending.open(isDue);
    Map<Object, BoundTrigger> byTag = new HashMap<>();
    due.forEach((check, tag) -> {
      Table table = context.schema().table(check.constraint().table()).orElse(null);
      if (table != null
          && table.definition().part(check.constraint().number()).orElse(null)
              instanceof Part.Trigger part) {
        byTag.put(tag, BoundTrigger.of(library, context, table, part));
      }
    });
    long end = pending.log().size();
    pending.markDone(isDue);
    for (long next = Collections.min(due.values()); next < end; ) {
      // The triggers add to the log, so each batch is a copy.
      for (var entry :
          Batches.take(Iterators.limit(pending.log().from(next), Ints.saturatedCast(end - next)))) {
        BoundTrigger trigger = byTag.get(entry[0]);
        if (trigger != null) {
          RowEdit edit = RowEdit.ofEntry(entry);
          trigger.fire(context, edit.event(), edit, Map.of());
        }
        next++;
      }
    }
  }

  /**
   * Runs the due checks in one pass over the log, from the lowest of their tags on. The pass also
   * meets the rows of checks that are deferred or done, and skips them by their tags.
   */
  @Override
  public void runDue() {
    RowWriter writer = new RowWriter(library, context);
    Map<Check, Long> due = pending.open(pending::isDue);
    long first = Collections.min(due.values());
    long rowsPerCheck = (pending.log().size() - first) / due.size();
    // With more than one batch, the writer learns of all rows first. A foreign key can then lift
    // the transaction's limits at once, if locking all parents would exceed them.
    if (pending.log().size() - first > BATCH_ROWS_MAX) {
      due.forEach((check, tag) -> writer.expect(check, rowsOf(check, tag), rowsPerCheck));
    }
    for (var rest = pending.log().from(first); rest.hasNext(); ) {
      ListMultimap<Object, @Nullable Object[]> byTag =
          Multimaps.index(Iterators.limit(rest, BATCH_ROWS_MAX), entry -> requireNonNull(entry[0]));
      due.forEach((check, tag) -> {
        if (byTag.containsKey(tag)) {
          writer.check(check, byTag.get(tag).stream().map(entry -> rowOf(check, entry)).toList());
        }
      });
    }
    pending.markDone(pending::isDue);
    writer.finish();
  }

  /** The logged rows of one check. Its tag is also the log position of its first row. */
  private Iterable<@Nullable Object[]> rowsOf(Check check, Long tag) {
    return () ->
        Streams.stream(pending.log().from(tag))
            .filter(entry -> tag.equals(entry[0]))
            .map(entry -> rowOf(check, entry))
            .iterator();
  }

  /**
   * Rebuilds a row of the check's table from a log entry. It has only its key and the check's
   * columns; the others are null.
   */
  private static @Nullable Object[] rowOf(Check check, @Nullable Object[] entry) {
    @Nullable Object[] row = new Object[check.table().columns().size() + 1];
    row[row.length - 1] = entry[1];
    List<?> values = (List<?>) requireNonNull(entry[2]);
    for (int i = 0; i < values.size(); i++) {
      row[check.columns().get(i)] = values.get(i);
    }
    return row;
  }

  /** Runs {@code SET CONSTRAINTS} in a session, with the checks that it makes due. */
  public static void setConstraints(Context context, Control.SetConstraints set) {
    PendingChecks pending = context.transaction().checks().orElseThrow();
    ConstraintModes modes =
        set.names().isEmpty() ? ConstraintModes.all(set.isDeferred()) : pending.modes();
    for (QualifiedName name : set.names()) {
      for (var each : find(context, name).entrySet()) {
        if (set.isDeferred() && !each.getValue().deferral().isDeferrable()) {
          throw SqlState.WRONG_OBJECT_TYPE.error(
              "constraint \"%s\" is not deferrable", each.getValue().name());
        }
        modes = modes.with(each.getKey(), set.isDeferred());
      }
    }
    pending.setModes(modes);
  }

  /** All constraints with a name, in the first schema that has any. */
  private static Map<ConstraintId, Part> find(Context context, QualifiedName name) {
    Map<ConstraintId, Part> found = new HashMap<>();
    for (String schema : name.schema().map(List::of).orElse(context.searchPath())) {
      for (Table table : context.schema().tables()) {
        table
            .constraint(name.name())
            .filter(
                any -> table.schema().equals(schema) && context.authority().canSee(table.spec()))
            .ifPresent(part -> found.put(ConstraintId.of(table, part), part));
      }
      if (!found.isEmpty()) {
        return found;
      }
    }
    throw SqlState.UNDEFINED_OBJECT.error("constraint \"%s\" does not exist", name.name());
  }
}
