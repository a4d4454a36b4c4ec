package dev.isochrone.sql.operator;

import com.google.common.base.Suppliers;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Filters a node that runs for each outer row, and hashes the rows that it would reject again and
 * again. It needs no estimate.
 *
 * <p>The node's rows depend only on some outer values, such as the tenant of a lookup. Its rows for
 * one such value are a <b>group</b>. When a group is read again after many of its rows were
 * rejected, it goes into a hash table by the equalities among the conditions. That attempt stops
 * after twice as many rows as were rejected, because the query may need only the first ones of a
 * large group.
 */
final class Rescans {
  /** Rejected rows count in steps of so many, so a narrow group costs nothing. */
  private static final int STEP_ROWS = 16;

  /** Further groups are not counted. */
  private static final int COUNTERS_BYTES_MAX = 2 << 20;

  /** Further tables go to the statement's file. */
  private static final int TABLES_BYTES_MAX = 4 << 20;

  /** How to hash the rows, and the outer values that tell their groups apart. */
  private record Hashing(JoinConditions conditions, List<Scalar> groupValues) {}

  private static final class Group {
    long rejected;
    long triedRows;
    @Nullable HashTable table;
  }

  private final Node input;
  private final List<Scalar> conditions;
  private final Execution run;
  private final Map<List<@Nullable Object>, Group> groups = new HashMap<>();
  private final Supplier<Optional<Hashing>> hashing = Suppliers.memoize(this::findHashing);
  private final Supplier<Memory.Account> counters;
  private long tablesBytes;
  private boolean isRepeated;

  Rescans(Node input, List<Scalar> conditions, Execution run) {
    this.input = input;
    this.conditions = conditions;
    this.run = run;
    this.counters = Suppliers.memoize(() -> run.memory().open(groups));
  }

  /** The rows for the current outer row, if their group is hashed or is worth it now. */
  Optional<Cursor> findHashed() {
    if (groups.isEmpty()) {
      return Optional.empty();
    }
    Hashing by = hashing.get().orElseThrow();
    Group group = groups.get(Arrays.asList(run.evaluate(by.groupValues())));
    if (group == null) {
      return Optional.empty();
    }
    JoinConditions divided = by.conditions();
    if (group.table == null && group.rejected >= group.triedRows) {
      group.triedRows = 2 * group.rejected;
      group.table = build(group, divided);
    }
    return Optional.ofNullable(group.table)
        .map(
            table ->
                Cursors.where(table.find(divided.values(), run), () -> run.holds(divided.rest())));
  }

  /** Those of the input's rows that meet the conditions. */
  Cursor filter(Cursor rows) {
    if (!isRepeated) {
      isRepeated = true;
      return Cursors.where(rows, () -> run.holds(conditions));
    }
    return new Cursor() {
      private long rejected;

      @Override
      public boolean next() {
        while (rows.next()) {
          if (run.holds(conditions)) {
            return true;
          }
          if (++rejected % STEP_ROWS == 0) {
            hashing.get().ifPresent(Rescans.this::countStep);
          }
        }
        return false;
      }
    };
  }

  private void countStep(Hashing by) {
    @Nullable Object[] values = run.evaluate(by.groupValues());
    Group group = groups.get(Arrays.asList(values));
    if (group == null && counters.get().bytes() < COUNTERS_BYTES_MAX) {
      group = new Group();
      groups.put(Arrays.asList(counters.get().hold(values)), group);
    }
    if (group != null) {
      group.rejected += STEP_ROWS;
    }
  }

  /** Null if the group has more rows than this attempt may read, or than a partition may keep. */
  private @Nullable HashTable build(Group group, JoinConditions divided) {
    Memory.Account memory = run.memory().open(group);
    long room = TABLES_BYTES_MAX - tablesBytes;
    boolean canSpill = run.memory().canSpill();
    var table =
        new HashTable.Builder(
            new RowIndex.Builder(memory, canSpill ? room : Long.MAX_VALUE),
            input.outputs(),
            divided.keys());
    Cursor rows = input.open(run);
    for (long count = 0; rows.next(); count++) {
      if (count == group.triedRows || (!canSpill && memory.bytes() > room)) {
        memory.clear();
        return null;
      } else if (run.holds(divided.local())) {
        table.add(run);
      }
    }
    HashTable built = table.build();
    tablesBytes += memory.bytes();
    return built;
  }

  private Optional<Hashing> findHashing() {
    JoinConditions divided = JoinConditions.of(conditions, input.outputs());
    if (divided.keys().isEmpty()
        || conditions.stream().anyMatch(Scalar::isVolatile)
        || !isRepeatable(input)) {
      return Optional.empty();
    }
    List<Scalar> values =
        input instanceof TableScan scan ? scan.scalars() : List.copyOf(input.outerSlots());
    return Optional.of(
        new Hashing(divided, values.stream().filter(value -> !Scalars.isFixed(value)).toList()));
  }

  /** Whether equal outer values give equal rows, and reading more of them has no effect. */
  private static boolean isRepeatable(Node input) {
    return !input.isVolatile()
        && input
            .allNodes()
            .noneMatch(
                node ->
                    node instanceof Lock
                        || node instanceof Given
                        || node instanceof OrderedRead
                        || node instanceof Recursion.WorkScan);
  }
}
