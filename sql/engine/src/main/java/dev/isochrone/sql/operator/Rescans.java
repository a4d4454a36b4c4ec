package dev.isochrone.sql.operator;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.ObjectArrays;
import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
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
 * large group. If an {@code OR} has equalities, each of its branches gets a hash table.
 *
 * <p>The tables only find candidates, which must still meet the conditions as written. They come in
 * the order of the input, because a partition that resumes an outer row in its next page skips the
 * partners that it has sent.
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

  private static final Comparator<@Nullable Object[]> BY_POSITION =
      Comparator.comparingLong(row -> (Long) requireNonNull(row[row.length - 1]));

  /**
   * One way to hash the rows.
   *
   * @param guards the conditions on the outer row alone
   * @param list a further key, which must equal any element of an outer array
   */
  private record Search(
      List<Scalar> keys,
      List<Scalar> guards,
      JoinConditions conditions,
      Optional<Quantified> list) {
    static Search of(List<Scalar> conditions, List<ValueSlot> own) {
      JoinConditions divided = JoinConditions.withNullKeys(conditions, own);
      Optional<Quantified> list =
          divided.rest().stream()
              .filter(each -> JoinConditions.isInOuterArray(each, own))
              .map(Quantified.class::cast)
              .findFirst();

      List<Scalar> guards =
          divided.rest().stream().filter(each -> !Scalars.readsAny(each, own)).toList();
      List<Scalar> keys =
          Cursors.concat(divided.keys(), list.stream().map(Quantified::left).toList());
      return new Search(keys, guards, divided, list);
    }

    /** Adds the rows of each hash that the outer row asks for. */
    void find(RowIndex table, List<Iterator<Bytes>> found, Execution run) {
      if (!run.holds(guards)) {
        return;
      }
      @Nullable Object[] values = run.evaluate(conditions.values());
      if (Arrays.asList(values).contains(null)) {
        return;
      } else if (list.isEmpty()) {
        found.add(table.find(HashTable.hash(keys, values)));
        return;
      }
      for (Object each :
          new IndexPath.Equality(list.get().array(), /* isAny= */ true).values(run)) {
        found.add(table.find(HashTable.hash(keys, ObjectArrays.concat(values, each))));
      }
    }
  }

  /**
   * How to hash the rows, and the outer values that tell their groups apart.
   *
   * @param wider reads the group, if the input reads only a range of it
   * @param branches those of an {@code OR}, or none
   * @param whole by the equalities beside the {@code OR}, if there are any
   */
  private record Hashing(
      Optional<Node> wider,
      List<Search> branches,
      Optional<Search> whole,
      List<Scalar> groupValues) {}

  /** Each row of the table ends with its position in the group. */
  private record Hashed(Search search, RowIndex table) {}

  private static final class Group {
    long rejected;
    long rejectedFromTable;
    long triedRows;
    List<Hashed> tables = List.of();
  }

  private final Node input;
  private final List<Scalar> conditions;
  private final Execution run;
  private final Map<List<@Nullable Object>, Group> groups = new HashMap<>();
  private final Supplier<Optional<Hashing>> hashing = Suppliers.memoize(this::findHashing);
  private final Supplier<Memory.Account> counters;
  private long tablesBytes;
  private boolean isRepeated;

  /** Whether a row has failed to enter a table. */
  private boolean hasFailed;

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
    if (group.tables.isEmpty() && group.rejected >= group.triedRows) {
      group.triedRows = 2 * group.rejected;
      group.tables = build(group, by);
    }
    if (group.tables.isEmpty()
        || (by.wider().isPresent() && group.rejectedFromTable > group.rejected)) {
      return Optional.empty();
    }
    List<Iterator<Bytes>> found = new ArrayList<>();
    try {
      group.tables.forEach(each -> each.search().find(each.table(), found, run));
    } catch (SqlException e) {
      Fallback.requireOfValue(e); // The conditions as written may not need the value that fails.
      return Optional.empty();
    }
    return Optional.of(
        Cursors.where(
            merge(found),
            () -> {
              boolean holds = run.holds(conditions);
              group.rejectedFromTable += holds ? 0 : 1;
              return holds;
            }));
  }

  /** Loads each of these rows once, in the order of their positions. */
  private Cursor merge(List<Iterator<Bytes>> found) {
    List<ValueSlot> slots = input.outputs();
    Iterator<@Nullable Object[]> rows =
        Iterators.mergeSorted(
            Lists.transform(
                found,
                some ->
                    Iterators.transform(
                        some, row -> ValueCodec.readRow(new ByteReader(row), slots.size() + 1))),
            BY_POSITION);
    return Cursors.over(Cursors.firsts(rows, BY_POSITION), slots, run);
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
   * Fills all tables in one pass. Empty if a row fails, or the group has more than this attempt may
   * read or a partition may keep.
   */
  private List<Hashed> build(Group group, Hashing by) {
    List<Search> searches =
        by.whole().isPresent() && (hasFailed || by.branches().isEmpty())
            ? List.of(by.whole().get())
            : by.branches();
    long room = (TABLES_BYTES_MAX - tablesBytes) / searches.size();
    boolean canSpill = run.memory().canSpill();
    List<Memory.Account> accounts = new ArrayList<>();
    List<RowIndex.Builder> tables = new ArrayList<>();
    while (tables.size() < searches.size()) {
      Object owner = accounts.isEmpty() ? group : accounts.get(accounts.size() - 1);
      Memory.Account memory = run.memory().open(owner);
      accounts.add(memory);
      tables.add(new RowIndex.Builder(memory, canSpill ? room : Long.MAX_VALUE));
    }
    Cursor rows = by.wider().orElse(input).open(run);
    List<ValueSlot> slots = input.outputs();
    for (long count = 0; rows.next(); count++) {
      Bytes row =
          ValueCodec.write(ValueCodec.writeRow(new ByteWriter(), run.evaluate(slots)), count)
              .toBytes();
      for (int i = 0; i < tables.size(); i++) {
        if (count == group.triedRows
            || (!canSpill && accounts.get(i).bytes() > room)
            || !tryAdd(tables.get(i), searches.get(i), row)) {
          accounts.forEach(Memory.Account::clear);
          return List.of();
        }
      }
    }
    List<Hashed> built =
        Streams.zip(searches.stream(), tables.stream().map(RowIndex.Builder::build), Hashed::new)
            .toList();
    accounts.forEach(memory -> tablesBytes += memory.bytes());
    return built;
  }

  /** A key may fail for a row that an earlier condition rejects. That must not fail the query. */
  private boolean tryAdd(RowIndex.Builder table, Search search, Bytes row) {
    try {
      if (run.holds(search.conditions().local())) {
        table.add(HashTable.hash(search.keys(), run.evaluate(search.keys())), row);
      }
      return true;
    } catch (SqlException e) {
      Fallback.requireOfValue(e);
      hasFailed = true;
      return false;
    }
  }

  private Optional<Hashing> findHashing() {
    List<ValueSlot> own = input.outputs();
    List<Search> branches =
        JoinConditions.branches(conditions, own).stream()
            .map(each -> Search.of(each, own))
            .toList();
    Optional<Search> whole =
        Optional.of(Search.of(conditions, own)).filter(search -> !search.keys().isEmpty());
    if ((branches.isEmpty() && whole.isEmpty())
        || conditions.stream().anyMatch(Scalar::isVolatile)
        || !isRepeatable(input)) {
      return Optional.empty();
    }
    Optional<Node> wider = findWider();
    List<Scalar> values =
        wider.orElse(input) instanceof TableScan scan
            ? scan.scalars()
            : input instanceof Probe probe ? probe.values() : List.copyOf(input.outerSlots());
    return Optional.of(
        new Hashing(
            wider,
            branches,
            whole,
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
    if (input instanceof Probe) {
      return true; // It has kept its rows.
    }
    return !input.isVolatile()
        && input
            .allNodes()
            .noneMatch(node ->
                node instanceof Lock
                    || node instanceof Given
                    || node instanceof OrderedRead
                    || node instanceof Recursion.WorkScan);
  }
}
