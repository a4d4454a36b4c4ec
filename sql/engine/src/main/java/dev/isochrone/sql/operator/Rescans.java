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
 * Filters a node that runs for each outer row of a join, and switches to a hash table if it keeps
 * rejecting the same rows. It counts the rejected rows, and so needs no estimate.
 *
 * <p>Take {@code b.tenant = a.tenant AND b.code = a.code} with an index on {@code b.tenant} alone.
 * Each outer row reads all rows of its tenant, and rejects most of them. The node's rows for one
 * outer value, here one tenant, are a <b>group</b>. When a group is read again after many of its
 * rows were rejected, it goes into a hash table by the equalities among the conditions. That
 * attempt stops after twice as many rows as were rejected, because the query may need only the
 * first rows of a large group. If an {@code OR} has equalities, each of its branches gets a hash
 * table.
 *
 * <p>The hash tables only find candidates, which must still meet the conditions as written. The
 * candidates come in the order of the input. That matters at a partition: if its page of results
 * ends amid the partners of an outer row, the next page skips the partners that were sent.
 *
 * <p>A range that depends on the outer row, such as {@code b.time > a.time}, does not divide
 * groups. Either the range or the equalities may then be the narrower way, so each outer row takes
 * the way that has rejected fewer rows so far.
 */
final class Rescans {
  /** Rejected rows count in steps of so many, so a narrow group costs nothing. */
  private static final int STEP_ROWS = 16;

  /** Once the counters take this much memory, further groups are not counted. */
  private static final int COUNTERS_BYTES_MAX = 2 << 20;

  /** Once the hash tables take this much memory, further ones go to the statement's file. */
  private static final int TABLES_BYTES_MAX = 4 << 20;

  private static final Comparator<@Nullable Object[]> BY_POSITION =
      Comparator.comparingLong(row -> (Long) requireNonNull(row[row.length - 1]));

  /**
   * One way to hash the rows.
   *
   * @param keys the expressions over the input's row by which it is hashed
   * @param guards the conditions on the outer row alone
   * @param conditions the same conditions, divided into equalities with the outer row and others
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
   * @param wider reads the whole group, if the input reads only a range of it
   * @param branches a search for each branch of an {@code OR}, or none
   * @param whole the search by the equalities outside any {@code OR}, if there are such equalities
   */
  private record Hashing(
      Optional<Node> wider,
      List<Search> branches,
      Optional<Search> whole,
      List<Scalar> groupValues) {}

  /** Each row of the table ends with its position in the group. */
  private record Hashed(Search search, RowIndex table) {}

  private static final class Group {
    /** How many rows of the input the conditions have rejected. */
    long rejected;

    /** How many candidates from the hash tables the conditions have rejected. */
    long rejectedFromTable;

    /** How many rows the last attempt to hash the group was allowed to read. */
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

  /** Whether {@code filter} has been called before, so that the input is now read again. */
  private boolean isRepeated;

  /**
   * Whether computing a row's key for a hash table has failed. Later attempts then prefer the
   * {@code whole} search to those of the branches.
   */
  private boolean hasFailed;

  Rescans(Node input, List<Scalar> conditions, Execution run) {
    this.input = input;
    this.conditions = conditions;
    this.run = run;
    this.counters = Suppliers.memoize(() -> run.memory().open(groups));
  }

  /**
   * The rows for the current outer row, if their group is hashed or is worth hashing now. Empty if
   * the caller must read the input, and pass it to {@code filter}.
   */
  Optional<Cursor> findHashed() {
    if (groups.isEmpty()) {
      return Optional.empty();
    }
    Hashing by = hashing.get().orElseThrow();
    Group group = groups.get(Arrays.asList(run.evaluate(by.groupValues())));
    if (group == null) {
      return Optional.empty();
    }
    // After an attempt that was given up, the next one waits until as many rows were rejected as
    // that attempt was allowed to read. So each attempt may read at least twice as many.
    if (group.tables.isEmpty() && group.rejected >= group.triedRows) {
      group.triedRows = 2 * group.rejected;
      group.tables = build(group, by);
    }
    // With `wider`, the input reads only a range, while the tables have the whole group. The input
    // is then the better way as long as it has rejected fewer rows.
    if (group.tables.isEmpty()
        || (by.wider().isPresent() && group.rejectedFromTable > group.rejected)) {
      return Optional.empty();
    }
    List<Iterator<Bytes>> found = new ArrayList<>();
    try {
      group.tables.forEach(each -> each.search().find(each.table(), found, run));
    } catch (SqlException e) {
      Fallback.rethrowUnlessValueError(
          e); // The conditions as written may not need the value that fails.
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

  /**
   * Returns the input's rows that meet the conditions. From the second call on, it counts the
   * rejected rows.
   */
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
   * Fills all hash tables of a group in one pass. Returns none if a row's key can't be computed, or
   * the group has more rows than this attempt may read. At a partition, which can't spill, the
   * tables must also fit the memory.
   */
  private List<Hashed> build(Group group, Hashing by) {
    // The branches of an OR are preferred. The search by the other equalities, if there is one, is
    // used if there are no branches, or if a key has failed before.
    List<Search> searches =
        by.whole().isPresent() && (hasFailed || by.branches().isEmpty())
            ? List.of(by.whole().get())
            : by.branches();
    long room = (TABLES_BYTES_MAX - tablesBytes) / searches.size();
    boolean canSpill = run.memory().canSpill();
    List<Memory.Account> accounts = new ArrayList<>();
    List<RowIndex.Builder> tables = new ArrayList<>();
    while (tables.size() < searches.size()) {
      // Memory has one account for each owner. So each further table names the account before it as
      // its owner.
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

  /**
   * Adds a row to a table, and returns false if its key can't be computed. That must not fail the
   * query, because an earlier condition may reject the row.
   */
  private boolean tryAdd(RowIndex.Builder table, Search search, Bytes row) {
    try {
      if (run.holds(search.conditions().local())) {
        table.add(HashTable.hash(search.keys(), run.evaluate(search.keys())), row);
      }
      return true;
    } catch (SqlException e) {
      Fallback.rethrowUnlessValueError(e);
      hasFailed = true;
      return false;
    }
  }

  /**
   * Empty if the conditions have no equalities to hash by, or reading the input again is unsafe: a
   * condition is volatile, or the input is not repeatable.
   */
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
    // The values that choose the input's rows: those of a scan's index conditions, those that a
    // Probe looks up, or else all outer slots. Fixed values, such as constants, are the same for
    // all groups, and are left out below.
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

  /**
   * The input's scan without the range that depends on the outer row. Empty if the commit validates
   * all reads, because it would then have to validate the whole group.
   */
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
