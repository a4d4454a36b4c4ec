package dev.isochrone.sql.transaction;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.store.StoreTransaction.Savepoint;
import dev.isochrone.sql.syntax.Deferral;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The checks of constraints that a transaction still owes, for example that the parent of a new row
 * exists. They are due at the end of their statement, or at the commit if they are deferred.
 * Deferred triggers wait here, too. Not thread-safe.
 *
 * <p>A {@code Check} names a constraint and what to test, and is <b>open</b> while it has unchecked
 * rows. The rows of all checks form one log, which can spill to disk. Each row begins with the
 * <b>tag</b> of its check, which is the log position of that check's first unchecked row.
 *
 * <p>Everything but the log is an immutable {@link State}. So a savepoint only keeps the state, and
 * a rollback restores it and truncates the log.
 */
public final class PendingChecks {
  private static final int ATTEMPTS_MAX = 20;

  public enum Kind {
    /** The parent that a new or changed child refers to must exist. */
    NEW_CHILD,
    /** No child may still refer to a parent that was deleted, or whose key has changed. */
    REMOVED_PARENT,
    /**
     * A parent has moved to another home, and its children, the <b>strays</b>, have yet to follow.
     * This check moves them.
     */
    MOVED_PARENT,
    /** A value of a deferrable unique constraint was taken twice, and must be unique by then. */
    DUPLICATE,
    /** A deferred trigger has yet to fire. */
    TRIGGER
  }

  /**
   * What to check for some rows.
   *
   * @param table the table of those rows
   * @param columns the positions of the values that the check needs
   */
  public record Check(
      Kind kind, ConstraintId constraint, Deferral deferral, Table table, List<Integer> columns) {
    public static Check ofChildren(Reference reference) {
      return of(Kind.NEW_CHILD, reference, reference.child(), reference.childColumns());
    }

    public static Check ofParents(Reference reference) {
      return of(Kind.REMOVED_PARENT, reference, reference.parent(), reference.parentColumns());
    }

    public static Check ofStrays(Reference reference) {
      return of(Kind.MOVED_PARENT, reference, reference.parent(), reference.parentColumns());
    }

    private static Check of(Kind kind, Reference reference, Table table, List<Integer> columns) {
      return new Check(
          kind, ConstraintId.of(reference), reference.key().deferral(), table, columns);
    }

    /** For a unique constraint or a trigger. */
    public static Check of(Kind kind, Table table, Part part) {
      return new Check(kind, ConstraintId.of(table, part), part.deferral(), table, List.of());
    }

    public static Check ofDuplicates(Index index) {
      return of(Kind.DUPLICATE, index.table(), index.definition());
    }
  }

  /**
   * What a rollback restores.
   *
   * @param size the number of rows in the log
   * @param open the open checks, each with its tag
   */
  record State(long size, ImmutableMap<Check, Long> open, ConstraintModes modes) {}

  /** Runs checks, for which it needs a session. */
  public interface Runner {
    /** The memory for the log. */
    Memory newMemory();

    /** Fires the triggers of these open checks, in the order of their events. */
    void fire(Predicate<Check> isDue);

    /** Runs the open checks that are due, as one statement. */
    void runDue();
  }

  /** The rows to check. Each begins with the tag of its check, and the runner defines the rest. */
  private record Log(Runner runner, Memory memory, RowSpool rows) {}

  private final SqlTransaction transaction;
  private State state = new State(0, ImmutableMap.of(), ConstraintModes.INITIAL);

  /** Null until the first row is added. So it is never null while a check is open. */
  private @Nullable Log log;

  PendingChecks(SqlTransaction transaction) {
    this.transaction = transaction;
  }

  public ConstraintModes modes() {
    return state.modes();
  }

  public boolean has(Predicate<Check> test) {
    return !state.open().isEmpty() && state.open().keySet().stream().anyMatch(test);
  }

  /** Refuses a statement that would invalidate the checks of a table's rows. */
  public void checkNoneFor(Table table, String verb) {
    if (has(check -> check.table().oid() == table.oid())) {
      throw SqlState.OBJECT_IN_USE
          .error(
              "cannot %s \"%s\" because it has pending checks of constraints", verb, table.name())
          .withHint("Run SET CONSTRAINTS ALL IMMEDIATE first.");
    }
  }

  /**
   * Opens a check, and adds rows to it. The runner of the first call runs all checks.
   *
   * @param toEntry makes the log's row from one of {@code rows} and the check's tag
   */
  public <T> void add(
      Runner runner, Check check, List<T> rows, BiFunction<T, Long, @Nullable Object[]> toEntry) {
    if (rows.isEmpty()) {
      return;
    }
    if (log == null) {
      Memory memory = runner.newMemory();
      log = new Log(runner, memory, new RowSpool(memory));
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

  /** The open checks among these, with their tags. */
  public Map<Check, Long> open(Predicate<Check> test) {
    return Maps.filterKeys(state.open(), test::test);
  }

  /**
   * Closes these checks. Their rows stay in the log. A check that is opened again gets a new tag,
   * so those rows are not checked twice.
   */
  public void markDone(Predicate<Check> test) {
    state = new State(state.size(), ImmutableMap.copyOf(open(test.negate())), modes());
  }

  /** The rows of all checks. A tag is a position in it. */
  public RowSpool log() {
    return requireNonNull(log).rows();
  }

  /**
   * Changes which constraints are deferred. It runs the checks and triggers that become due, as
   * statements of their own that are repeated after conflicts.
   */
  public void setModes(ConstraintModes modes) {
    Predicate<Check> isDueTrigger =
        check -> check.kind() == Kind.TRIGGER && !modes.isDeferred(check);
    while (has(isDueTrigger)) { // Triggers can defer further events.
      repeat(() -> requireNonNull(log).runner().fire(isDueTrigger));
    }
    state = new State(state.size(), state.open(), modes);
    if (hasDue()) {
      repeat(this::runDue);
    }
  }

  /**
   * Runs a statement, and repeats it after conflicts. Each attempt has a savepoint, because
   * triggers and moves of children write rows.
   */
  private void repeat(Runnable statement) {
    for (int attempt = 1; ; attempt++) {
      transaction.statement().renew();
      Savepoint savepoint = transaction.savepoint();
      try {
        statement.run();
        savepoint.release();
        return;
      } catch (SqlException e) {
        if (!e.isConflict() || !transaction.isOpen()) {
          throw e;
        }
        savepoint.rollBack();
        savepoint.release();
        if (attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  public boolean hasDue() {
    return has(this::isDue);
  }

  /**
   * Whether a check should run now. Moving the children of a moved parent changes their keys, so
   * that is due as soon as no outer statement still needs these keys, even if the constraint is
   * deferred. An outer statement is one that has started the running statement, for example by a
   * trigger; it would miss a row whose key has changed. Other checks are due unless they are
   * deferred.
   */
  public boolean isDue(Check check) {
    return check.kind() == Kind.MOVED_PARENT
        ? transaction.workspace().nesting().canMoveRows()
        : !modes().isDeferred(check);
  }

  /**
   * Runs the checks that are due. They also move the children that they find outside their parent's
   * home.
   */
  public void runDue() {
    while (hasDue()) { // A move can add checks.
      requireNonNull(log).runner().runDue();
    }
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
