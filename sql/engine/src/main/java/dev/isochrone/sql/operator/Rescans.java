package dev.isochrone.sql.operator;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterators;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.spill.Memory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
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
 *
 * <p>A range that depends on the outer row does not divide groups. Either the range or the
 * equalities may be the narrower way then, so each outer row takes the way that has rejected fewer
 * rows so far.
 */
final class Rescans {
  /** Rejected rows count in steps of so many, so a narrow group costs nothing. */
  private static final int STEP_ROWS = 16;

  /** Further groups are not counted. */
  private static final int COUNTERS_BYTES_MAX = 2 << 20;

  /** Further tables go to the statement's file. */
  private static final int TABLES_BYTES_MAX = 4 << 20;

  /**
   * How to hash the rows, and the outer values that tell their groups apart.
   *
   * @param wider reads the group, if the input reads only a range of it
   * @param list a further key, which must equal any element of an outer array
   */
  private record Hashing(
      Optional<Node> wider,
      JoinConditions conditions,
      Optional<Quantified> list,
      List<Scalar> groupValues) {
    List<Scalar> keys() {
      return Cursors.concat(conditions.keys(), list.stream().map(Quantified::left).toList());
    }

    Cursor find(HashTable table, Execution run) {
      if (list.isEmpty()) {
        return table.find(conditions.values(), run);
      }
      Quantified any = list.get();
      Iterator<List<Scalar>> values =
          Iterators.transform(
              new IndexPath.Equality(any.array(), /* isAny= */ true).values(run).iterator(),
              each ->
                  Cursors.concat(
                      conditions.values(), List.of(new Scalar.Constant(any.left().type(), each))));
      return Cursors.flatten(() -> values.hasNext() ? table.find(values.next(), run) : null);
    }
  }

  private static final class Group {
    long rejected;
    long rejectedFromTable;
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
    if (group.table == null && group.rejected >= group.triedRows) {
      group.triedRows = 2 * group.rejected;
      group.table = build(group, by);
    }
    if (group.table == null
        || (by.wider().isPresent() && group.rejectedFromTable > group.rejected)) {
      return Optional.empty();
    }
    return Optional.of(
        Cursors.where(
            by.find(group.table, run),
            () -> {
              boolean holds = run.holds(by.conditions().rest());
              group.rejectedFromTable += holds ? 0 : 1;
              return holds;
            }));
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

  /**
   * Null if a row fails, or the group has more than this attempt may read or a partition may keep.
   */
  private @Nullable HashTable build(Group group, Hashing by) {
    Memory.Account memory = run.memory().open(group);
    long room = TABLES_BYTES_MAX - tablesBytes;
    boolean canSpill = run.memory().canSpill();
    var table =
        new HashTable.Builder(
            new RowIndex.Builder(memory, canSpill ? room : Long.MAX_VALUE),
            input.outputs(),
            by.keys());
    Cursor rows = by.wider().orElse(input).open(run);
    for (long count = 0; rows.next(); count++) {
      if (count == group.triedRows || (!canSpill && memory.bytes() > room) || !tryAdd(table, by)) {
        memory.clear();
        return null;
      }
    }
    HashTable built = table.build();
    tablesBytes += memory.bytes();
    return built;
  }

  /** A key may fail for a row that an earlier condition rejects. That must not fail the query. */
  private boolean tryAdd(HashTable.Builder table, Hashing by) {
    try {
      if (run.holds(by.conditions().local())) {
        table.add(run);
      }
      return true;
    } catch (SqlException e) {
      if (e.isOfData()) {
        return false;
      }
      throw e;
    }
  }

  private Optional<Hashing> findHashing() {
    JoinConditions divided = JoinConditions.withNullKeys(conditions, input.outputs());
    Optional<Quantified> list =
        divided.rest().stream()
            .filter(each -> JoinConditions.isInOuterArray(each, input.outputs()))
            .map(Quantified.class::cast)
            .findFirst();
    list.ifPresent(divided.rest()::remove);
    if ((divided.keys().isEmpty() && list.isEmpty())
        || conditions.stream().anyMatch(Scalar::isVolatile)
        || !isRepeatable(input)) {
      return Optional.empty();
    }
    Optional<Node> wider = findWider();
    List<Scalar> values =
        wider.orElse(input) instanceof TableScan scan
            ? scan.scalars()
            : List.copyOf(input.outerSlots());
    return Optional.of(
        new Hashing(
            wider,
            divided,
            list,
            values.stream().filter(value -> !Scalars.isFixed(value)).toList()));
  }

  /** A group must not widen what a commit validates. */
  private Optional<Node> findWider() {
    return input instanceof TableScan scan
        ? scan.withoutOuterRange()
            .filter(any -> !run.context().transaction().isValidated())
            .map(Node.class::cast)
        : Optional.empty();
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
