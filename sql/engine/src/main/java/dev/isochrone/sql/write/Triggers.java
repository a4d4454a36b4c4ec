package dev.isochrone.sql.write;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.access.Action;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.syntax.TriggerShape;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Fires the triggers of one statement. A writer fires none unless its caller uses {@link #begin}.
 * SQL and gRPC do that; restores, replays, erasures and expiry don't. In this class, a partition is
 * one of {@code PARTITION BY}.
 *
 * <pre>
 * begin           BEFORE STATEMENT, once for each table and event
 * Firing.before   BEFORE ROW; then come homes, generated columns and checks
 * Firing.after    tests the conditions of AFTER ROW, and spools the row or defers it
 * finish          after the foreign keys, for each table: AFTER ROW, then AFTER STATEMENT
 * </pre>
 */
public final class Triggers {
  public static final String ROLE = "session_replication_role";

  private static final RowEdit NO_ROW = new RowEdit(null, null);

  private final Library library;
  private final Context context;
  private final RowWriter writer;
  private final Map<Table, Backlog> backlogs = new LinkedHashMap<>();

  /** The OIDs of the tables for which {@code stepThrough} was called. */
  private final Set<Integer> stepwise = new HashSet<>();

  /** Whether the statement fires triggers, which is so from its first {@code begin} on. */
  private boolean isOn;

  /**
   * The {@code AFTER} triggers that are left to fire for a table.
   *
   * @param rows the changed rows as {@code RowEdit.toEntry} encodes them. Element 0 of each lists
   *     the numbers of the triggers that fire for it
   * @param ofRows the row triggers, by their numbers
   * @param ofStatement the {@code AFTER STATEMENT} triggers of each event that has begun
   */
  private record Backlog(
      RowSpool rows, Map<Long, BoundTrigger> ofRows, Map<Event, List<BoundTrigger>> ofStatement) {}

  Triggers(Library library, Context context, RowWriter writer) {
    this.library = library;
    this.context = context;
    this.writer = writer;
  }

  /**
   * Whether a trigger, default or check of a table uses tables. A write must then hide its own
   * effects from its reads.
   */
  public static boolean runsStatements(Context context, Table table) {
    record Answer(boolean isTrue) {}
    return table
        .derived(
            Answer.class,
            () ->
                new Answer(
                    table.withPartitions().stream()
                        .flatMap(each -> context.schema().dependencies().of(each.object()).stream())
                        .flatMap(edge -> UserFunction.of(edge.target()).stream())
                        .anyMatch(context.functions()::usesTables)))
        .isTrue();
  }

  /**
   * Begins one kind of change of a table, and fires its {@code BEFORE STATEMENT} triggers unless
   * they have fired already. Returns the row triggers.
   *
   * @param assigned the positions of the columns that an update sets
   */
  @CanIgnoreReturnValue
  public Firing begin(Table planned, Event event, Collection<Integer> assigned) {
    isOn = true;
    // The statement may lock or write rows by the keys in its snapshot. Until it finishes, children
    // must not follow a moved parent, because that would change their keys.
    context.workspace().nesting().setNeedsKeys(true);
    if (planned.withPartitions().stream().allMatch(each -> each.triggers().isEmpty())) {
      return none(planned);
    }
    Table table = writer.writable(planned);
    // The partitions come first among the backlogs, so their rows fire before the statement.
    Map<Table, Firing> partitions = beginInPartitions(table, event, assigned);
    // The row triggers of a partitioned table fire as its partitions' copies, so leave them out.
    List<BoundTrigger> all =
        select(bind(table, event, assigned), shape -> !(table.isPartitioned() && shape.isForRow()));
    Backlog backlog = backlogOf(table);
    // Only the first begin of an event fires BEFORE STATEMENT, and queues AFTER STATEMENT.
    if (backlog
            .ofStatement()
            .putIfAbsent(event, select(all, shape -> !shape.isBefore() && !shape.isForRow()))
        == null) {
      fireAll(select(all, shape -> shape.isBefore() && !shape.isForRow()), event, backlog);
    }
    return new Firing(table, all, partitions);
  }

  /** Each partition has a copy of its parent's row triggers. Its statement triggers don't fire. */
  private Map<Table, Firing> beginInPartitions(
      Table table, Event event, Collection<Integer> assigned) {
    Map<Table, Firing> firings = new HashMap<>();
    for (Table partition : table.partitions()) {
      if (!partition.triggers().isEmpty()) {
        backlogOf(partition);
        firings.put(
            partition,
            new Firing(
                partition,
                select(bind(partition, event, assigned), TriggerShape::isForRow),
                Map.of()));
      }
    }
    return firings;
  }

  /**
   * The table's triggers for an event, without those that are switched off for the session's
   * replication role. A trigger with {@code UPDATE OF} columns counts for an update only if that
   * sets one of these columns, or a column from which one of them is generated.
   */
  private List<BoundTrigger> bind(Table table, Event event, Collection<Integer> assigned) {
    boolean isReplica = isReplica(table);
    return table.triggers().stream()
        .filter(part -> part.mode().fires(isReplica) && part.shape().events().contains(event))
        .filter(part ->
            event != Event.UPDATE
                || part.updated().isEmpty()
                || table.positions(part.updated()).stream()
                    .anyMatch(at -> RowChecks.of(library, context, table).isSetBy(at, assigned)))
        .map(part -> BoundTrigger.of(library, context, table, part))
        .toList();
  }

  @CanIgnoreReturnValue
  private Backlog backlogOf(Table table) {
    return backlogs.computeIfAbsent(
        table,
        any -> new Backlog(new RowSpool(context.memory()), new HashMap<>(), new LinkedHashMap<>()));
  }

  /**
   * Like {@code begin}, for the action of a foreign key. It fires nothing unless the statement
   * itself fires triggers.
   */
  Firing beginCascade(Table table, Event event, Collection<Integer> assigned) {
    return isOn ? begin(table, event, assigned) : none(table);
  }

  /**
   * Makes the statement write each row of a table before it computes the next; see {@link
   * Firing#isStepwise}.
   */
  public void stepThrough(Table table) {
    stepwise.add(table.oid());
  }

  Firing none(Table table) {
    return new Firing(table, List.of(), Map.of());
  }

  /**
   * Whether writes of a table skip a foreign key. PostgreSQL enforces foreign keys by triggers, so
   * {@code session_replication_role} and {@code DISABLE TRIGGER} switch them off, too.
   */
  boolean ignores(Table table, Reference reference) {
    return isOn
        && (isReplica(table)
            || Iterables.any(
                table.definition().parts(),
                part ->
                    part instanceof Part.DisabledKeys disabled
                        && disabled.keys().contains(reference.key().name())));
  }

  /**
   * Whether {@code session_replication_role} is {@code replica}. That switches triggers and foreign
   * keys off, so it then throws unless the user may change the table's definition. The table's
   * owner may. The grant {@code SCHEMA} also suffices, unless the table has row security.
   */
  private boolean isReplica(Table table) {
    boolean isReplica = context.setting(ROLE).orElse("").equals("replica");
    if (isReplica) {
      // Any user can change that setting. So the check is for the session's user, and not for the
      // owner of a running function.
      Actor actor = context.authority().actor(context.authority().outerUser());
      if (table.spec().attributes().hasRowSecurity()
          || !actor.isGranted(table.object(), Action.SCHEMA)) {
        actor.requireOwner(Guarded.of(table.object()));
      }
    }
    return isReplica;
  }

  /** Fires all queued {@code AFTER} triggers, at the end of the statement. */
  void finish() {
    for (Backlog backlog : backlogs.values()) {
      for (@Nullable Object[] entry : backlog.rows()) {
        RowEdit edit = RowEdit.ofEntry(entry);
        for (Object number : (List<?>) Objects.requireNonNull(entry[0])) {
          fire(Objects.requireNonNull(backlog.ofRows().get(number)), edit.event(), edit, backlog);
        }
      }
      // The order is reversed, because the update of an upsert begins last, and its triggers fire
      // first.
      Lists.reverse(List.copyOf(backlog.ofStatement().entrySet()))
          .forEach(each -> fireAll(each.getValue(), each.getKey(), backlog));
    }
    backlogs.clear();
  }

  private void fireAll(List<BoundTrigger> ofStatement, Event event, Backlog backlog) {
    for (BoundTrigger trigger : ofStatement) {
      if (trigger.appliesTo(NO_ROW, context)) {
        fire(trigger, event, NO_ROW, backlog);
      }
    }
  }

  /**
   * Fires a trigger that is no {@code BEFORE} row trigger. Its transition tables, if it has any,
   * show the old or new versions of all rows in the backlog that this kind of event has changed.
   */
  private void fire(BoundTrigger trigger, Event event, RowEdit edit, Backlog backlog) {
    var edits =
        Iterables.filter(
            Iterables.transform(backlog.rows(), RowEdit::ofEntry), each -> each.event() == event);
    Map<String, Iterable<@Nullable Object[]>> transitions = new HashMap<>();
    trigger
        .shape()
        .oldTable()
        .ifPresent(name ->
            transitions.put(
                name, Iterables.transform(edits, each -> Objects.requireNonNull(each.before()))));
    trigger
        .shape()
        .newTable()
        .ifPresent(name ->
            transitions.put(
                name, Iterables.transform(edits, each -> Objects.requireNonNull(each.after()))));
    trigger.fire(context, event, edit, transitions);
  }

  private static List<BoundTrigger> select(List<BoundTrigger> all, Predicate<TriggerShape> test) {
    return all.isEmpty()
        ? all
        : all.stream().filter(trigger -> test.test(trigger.shape())).toList();
  }

  /** The row triggers of one kind of change. */
  public final class Firing {
    private final Table table;
    private final List<BoundTrigger> before;
    private final List<BoundTrigger> after;

    /** Whether a trigger has transition tables, which need all changed rows. */
    private final boolean keepsAllRows;

    private final boolean usesTables;

    /** How often functions had used the table when this change began. */
    private final long usesAtBegin;

    /** The row triggers of each partition that has triggers. */
    private final Map<Table, Firing> partitions;

    private Firing(Table table, List<BoundTrigger> all, Map<Table, Firing> partitions) {
      this.table = table;
      this.partitions = partitions;
      this.before = select(all, shape -> shape.isForRow() && shape.isBefore());
      this.after = select(all, shape -> shape.isForRow() && !shape.isBefore());
      this.keepsAllRows = !select(all, TriggerShape::hasTransitions).isEmpty();
      this.usesTables =
          stepwise.contains(table.oid())
              || Iterables.any(before, BoundTrigger::usesTables)
              || Iterables.any(partitions.values(), each -> each.usesTables);
      this.usesAtBegin = useCount();
    }

    private long useCount() {
      return table.isPartitioned()
          ? table.withPartitions().stream().mapToLong(context.functions()::useCount).sum()
          : context.functions().useCount(table);
    }

    /**
     * The row triggers of the partitions for another event. An update that moves a row to another
     * partition needs them, because it fires as a deletion and an insert.
     */
    Firing ofRows(Event event) {
      return new Firing(table, List.of(), beginInPartitions(table, event, List.of()));
    }

    /**
     * The triggers of the row's partition: of the one that has the old row, or else will have the
     * new one.
     */
    private Optional<Firing> partitionOf(
        @Nullable Object @Nullable [] oldRow, @Nullable Object @Nullable [] newRow) {
      return partitions.isEmpty()
          ? Optional.empty()
          : Optional.ofNullable(
              partitions.get(
                  writer.destinationOf(
                      table, oldRow == null ? Objects.requireNonNull(newRow) : oldRow)));
    }

    /**
     * Fires the {@code BEFORE} triggers of a partition, and returns false if one skips the row.
     * Throws if they change an inserted row so that it no longer belongs in this partition.
     */
    private boolean beforeIn(
        Firing partition,
        @Nullable Object @Nullable [] oldRow,
        @Nullable Object @Nullable [] newRow) {
      boolean isKept = partition.before(oldRow, newRow);
      if (isKept
          && oldRow == null
          && !table
              .partitionMap()
              .ofRow(Objects.requireNonNull(newRow))
              .equals(Optional.of(partition.table))) {
        throw SqlException.notSupported("moving a new row to another partition in a BEFORE trigger")
            .withHint("Give the key its value in the statement.");
      }
      return isKept;
    }

    /**
     * Whether each row must be written before the next is computed, because a trigger or function
     * could otherwise miss the earlier rows. That is so from the start if a {@code BEFORE} row
     * trigger uses tables, or {@code stepThrough} was called. It becomes so once a function has
     * used this table since the change began.
     */
    public boolean isStepwise() {
      return usesTables || useCount() != usesAtBegin;
    }

    /** Lets the triggers change the new row in place. Returns false if one skips the row. */
    public boolean before(
        @Nullable Object @Nullable [] oldRow, @Nullable Object @Nullable [] newRow) {
      for (BoundTrigger trigger : before) {
        RowEdit edit = new RowEdit(oldRow, newRow);
        if (trigger.appliesTo(edit, context)) {
          @Nullable Object[] result = trigger.fire(context, edit.event(), edit, Map.of());
          if (result == null) {
            return false;
          } else if (newRow != null) {
            System.arraycopy(result, 0, newRow, 0, table.columns().size());
          }
        }
      }
      return partitionOf(oldRow, newRow)
          .map(partition -> beforeIn(partition, oldRow, newRow))
          .orElse(true);
    }

    /** Queues the {@code AFTER} row triggers for a row, given its final versions. */
    public void after(@Nullable Object @Nullable [] oldRow, @Nullable Object @Nullable [] newRow) {
      partitionOf(oldRow, newRow).ifPresent(partition -> partition.after(oldRow, newRow));
      afterInTable(oldRow, newRow);
    }

    /** Like {@code after}, but without the triggers of the row's partition. */
    void afterInTable(@Nullable Object @Nullable [] oldRow, @Nullable Object @Nullable [] newRow) {
      if (after.isEmpty() && !keepsAllRows) {
        return;
      }
      Backlog backlog = Objects.requireNonNull(backlogs.get(table));
      RowEdit edit = new RowEdit(oldRow, newRow);
      List<Long> numbers = new ArrayList<>();
      for (BoundTrigger trigger : after) {
        // A trigger whose condition holds is queued here, unless it is deferred: `defer` then keeps
        // the event among the transaction's pending checks, and returns true.
        if (trigger.appliesTo(edit, context)
            && !writer
                .pending()
                .map(all -> new CheckRunner(library, context, all).defer(trigger, edit))
                .orElse(false)) {
          long number = trigger.part().number();
          numbers.add(number);
          backlog.ofRows().put(number, trigger);
        }
      }
      if (keepsAllRows || !numbers.isEmpty()) {
        backlog.rows().add(edit.toEntry(numbers));
      }
    }
  }
}
