package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.syntax.Deferral;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The checks of constraints that a session's transaction still owes. They are due at the end of
 * their statement, or at the commit if they are deferred. Their rows form one log, which spills.
 * All else is an immutable {@link State}, so a savepoint costs nothing. Not thread-safe.
 */
final class PendingChecks {
  static final int BATCH_ROWS_MAX = 5_000;
  private static final int ATTEMPTS_MAX = 20;
  private static final String SAVEPOINT = "deferred checks";

  enum Kind {
    NEW_CHILD,
    REMOVED_PARENT,
    /** A parent whose children have not followed it to its new home. */
    MOVED_PARENT,
    DUPLICATE,
    TRIGGER
  }

  /**
   * What to check for some rows.
   *
   * @param table the table of those rows
   * @param columns the positions of the values that the check needs
   */
  record Check(
      Kind kind, ConstraintId constraint, Deferral deferral, Table table, List<Integer> columns) {
    static Check ofChildren(Reference reference) {
      return new Check(
          Kind.NEW_CHILD,
          ConstraintId.of(reference),
          reference.key().deferral(),
          reference.child(),
          reference.childColumns());
    }

    static Check ofParents(Reference reference) {
      return new Check(
          Kind.REMOVED_PARENT,
          ConstraintId.of(reference),
          reference.key().deferral(),
          reference.parent(),
          reference.parentColumns());
    }

    static Check ofStrays(Reference reference) {
      return new Check(
          Kind.MOVED_PARENT,
          ConstraintId.of(reference),
          reference.key().deferral(),
          reference.parent(),
          reference.parentColumns());
    }

    static Check ofDuplicates(Index index) {
      return new Check(
          Kind.DUPLICATE,
          ConstraintId.of(index.table(), index.definition()),
          index.definition().deferral(),
          index.table(),
          List.of());
    }
  }

  /**
   * What a rollback restores.
   *
   * @param size that of the log
   * @param open for each check, the position of its first row that is not checked yet. That is also
   *     the tag of its later rows
   */
  record State(long size, ImmutableMap<Check, Long> open, ConstraintModes modes) {}

  /**
   * Each row has a tag, a key, and the values of its check's columns. For a trigger it is {@link
   * RowEdit#toEntry}.
   */
  private record Log(Library library, Context context, Memory memory, RowSpool rows) {}

  private State state = new State(0, ImmutableMap.of(), ConstraintModes.INITIAL);
  private @Nullable Log log;

  ConstraintModes modes() {
    return state.modes();
  }

  boolean has(Predicate<Check> test) {
    return !state.open().isEmpty() && state.open().keySet().stream().anyMatch(test);
  }

  void add(Library library, Context context, Check check, List<@Nullable Object[]> rows) {
    append(
        library,
        context,
        check,
        rows,
        (row, tag) ->
            new Object[] {tag, RowCodec.keyOf(row), RowCodec.values(row, check.columns())});
  }

  /** Keeps an event for later, if its trigger is deferred. */
  boolean defer(Library library, Context context, BoundTrigger trigger, RowEdit edit) {
    Check check =
        new Check(
            Kind.TRIGGER,
            ConstraintId.of(trigger.table(), trigger.part()),
            trigger.part().deferral(),
            trigger.table(),
            List.of());
    if (isDue(check)) {
      return false;
    }
    append(library, context, check, List.of(edit), RowEdit::toEntry);
    return true;
  }

  private <T> void append(
      Library library,
      Context context,
      Check check,
      List<T> rows,
      BiFunction<T, Long, @Nullable Object[]> toEntry) {
    if (rows.isEmpty()) {
      return;
    }
    if (log == null) {
      Memory memory = context.memory().sibling();
      log = new Log(library, context, memory, new RowSpool(memory));
    }
    ImmutableMap<Check, Long> open =
        state.open().containsKey(check)
            ? state.open()
            : ImmutableMap.<Check, Long>builder()
                .putAll(state.open())
                .put(check, state.size())
                .buildOrThrow();
    Long tag = requireNonNull(open.get(check));
    for (T row : rows) {
      log.rows().add(toEntry.apply(row, tag));
    }
    state = new State(log.rows().size(), open, state.modes());
  }

  /** Runs the checks that become due, as a statement of their own that repeats after conflicts. */
  void setModes(ConstraintModes modes) {
    Predicate<Check> isDueTrigger =
        check -> check.kind() == Kind.TRIGGER && !modes.isDeferred(check);
    while (has(isDueTrigger)) { // Triggers can defer further events.
      repeat(() -> fire(Map.copyOf(Maps.filterKeys(state.open(), isDueTrigger::test))));
    }
    state = new State(state.size(), state.open(), modes);
    if (hasDue()) {
      repeat(this::runDue);
    }
  }

  /** Triggers and moves write rows, so each attempt has a savepoint. */
  private void repeat(Runnable statement) {
    StoreTransaction transaction = requireNonNull(log).context().transaction();
    for (int attempt = 1; ; attempt++) {
      transaction.nextStatement();
      transaction.savepoint(SAVEPOINT);
      try {
        statement.run();
        transaction.release(SAVEPOINT);
        return;
      } catch (SqlException e) {
        if (!e.isConflict() || !transaction.isOpen()) {
          throw e;
        }
        transaction.rollBackTo(SAVEPOINT);
        transaction.release(SAVEPOINT);
        if (attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  /** Fires deferred triggers in the order of their events. */
  private void fire(Map<Check, Long> due) {
    Log written = requireNonNull(log);
    Context context = written.context();
    Map<Object, BoundTrigger> byTag = new HashMap<>();
    due.forEach(
        (check, tag) ->
            context
                .schema()
                .table(check.constraint().table())
                .ifPresent(
                    table -> {
                      if (table.definition().part(check.constraint().number()).orElse(null)
                          instanceof Part.Trigger part) {
                        byTag.put(tag, BoundTrigger.of(written.library(), context, table, part));
                      }
                    }));

    long end = state.size();
    state =
        new State(
            end,
            ImmutableMap.copyOf(Maps.filterKeys(state.open(), check -> !due.containsKey(check))),
            modes());
    for (long next = Collections.min(due.values()); next < end; ) {
      // The triggers add to the log, so each batch is a copy.
      for (var entry :
          Batches.take(
              Iterators.limit(written.rows().from(next), Ints.saturatedCast(end - next)))) {
        BoundTrigger trigger = byTag.get(entry[0]);
        if (trigger != null) {
          RowEdit edit = RowEdit.ofEntry(entry);
          trigger.fire(context, edit.event(), edit, Map.of());
        }
        next++;
      }
    }
  }

  boolean hasDue() {
    return has(this::isDue);
  }

  private boolean isDue(Check check) {
    return check.kind() == Kind.MOVED_PARENT
        ? requireNonNull(log).context().workspace().nesting().canMoveRows()
        : !modes().isDeferred(check);
  }

  /** Runs the checks that are not deferred, and moves the strays that they find. */
  void runDue() {
    while (hasDue()) { // A move can add checks.
      runOnce();
    }
  }

  private void runOnce() {
    Log written = requireNonNull(log);
    RowWriter writer = new RowWriter(written.library(), written.context());
    Map<Check, Long> due = Maps.filterKeys(state.open(), this::isDue);
    for (Iterator<@Nullable Object[]> rest = written.rows().from(Collections.min(due.values()));
        rest.hasNext(); ) {
      ListMultimap<Object, @Nullable Object[]> byTag =
          Multimaps.index(Iterators.limit(rest, BATCH_ROWS_MAX), entry -> requireNonNull(entry[0]));
      due.forEach(
          (check, tag) -> {
            if (byTag.containsKey(tag)) {
              writer.check(
                  check, byTag.get(tag).stream().map(entry -> rowOf(check, entry)).toList());
            }
          });
    }
    state =
        new State(
            state.size(),
            ImmutableMap.copyOf(Maps.filterKeys(state.open(), check -> !isDue(check))),
            modes());
    writer.finish();
  }

  /** A row of the check's table, whose other columns are null. */
  private static @Nullable Object[] rowOf(Check check, @Nullable Object[] entry) {
    @Nullable Object[] row = new Object[check.table().columns().size() + 1];
    row[row.length - 1] = entry[1];
    List<?> values = (List<?>) requireNonNull(entry[2]);
    for (int i = 0; i < values.size(); i++) {
      row[check.columns().get(i)] = values.get(i);
    }
    return row;
  }

  State state() {
    return state;
  }

  void restore(State earlier) {
    state = earlier;

    if (log != null) {
      log.rows().truncate(earlier.size());
    }
  }

  /** Frees the memory and the file when the transaction has ended. */
  void close() {
    if (log != null) {
      log.memory().release();
    }
  }
}
