package dev.isochrone.sql.optimize;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Multiset;
import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.Fallback;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Shortcut;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Sample;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.Template;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Estimates numbers of rows for the optimizer. It tests conditions on the samples of tables, so it
 * needs no histograms, and knows when conditions are correlated. A <b>slot</b> here is a {@code
 * ValueSlot}, the place of one value of the current row in a plan, and a scalar is an expression.
 */
final class Estimates {
  private static final double UNKNOWN_TABLE_ROWS = 10_000;
  private static final double UNKNOWN_ROWS = 100;
  private static final double UNKNOWN_SELECTIVITY = 1.0 / 3;

  /** A column of a scan. */
  private record Origin(TableScan scan, int position) {}

  private final Context context;

  /** The column of a table from which each slot gets its values. {@code rows} fills it. */
  private final Map<ValueSlot, Origin> origins = new HashMap<>();

  private final Map<Table, Sample> samples = new HashMap<>();
  private final Map<ValueSlot, Double> distinct = new HashMap<>();

  /**
   * For each tested condition, the rows of its table's sample that meet it; empty if it can't be
   * tested.
   */
  private final IdentityHashMap<Scalar, Optional<BitSet>> matches = new IdentityHashMap<>();

  private final IdentityHashMap<Node, Double> rows = new IdentityHashMap<>();

  Estimates(Context context) {
    this.context = context;
  }

  double tableRows(Table table) {
    return Math.max(1, sample(table).rowCount());
  }

  /**
   * The cost of asking the homes of a scan once: a local request, or a round trip to another
   * region. If the scan reads only known homes of a by-row table, such as one tenant's, it expects
   * them to be this region.
   */
  double requestCost(TableScan scan) {
    Store store = context.store();
    return (scan.table().isGlobal()
            || scan.hasKnownRowHomes()
            || store.homes(scan.table().spec(), Optional.empty()).equals(Set.of(store.region())))
        ? Costs.REQUEST
        : Costs.ROUND_TRIP;
  }

  private Sample sample(Table table) {
    return samples.computeIfAbsent(
        table,
        any ->
            Optional.of(table)
                .filter(own -> !own.isPartitioned())
                .flatMap(context::sample)
                .orElse(new Sample(List.of(), UNKNOWN_TABLE_ROWS)));
  }

  /**
   * Estimates the rows that a node returns each time that it is opened. It also notes the columns
   * behind the node's slots, so conditions on these slots can be estimated only afterwards.
   */
  double rows(Node node) {
    Double known = rows.get(node);
    if (known == null) {
      known = compute(node);
      rows.put(node, known);
    }
    return known;
  }

  /**
   * Estimates the rows of one node. A {@code Shortcut} and a {@code Fallback} each have two plans
   * for the same rows, so only one plan counts. The right side of a join is opened once for each
   * row of the left side, so its estimate is the number of partners of one row, and the join
   * multiplies the two sides.
   */
  private double compute(Node node) {
    if (node instanceof Shortcut shortcut) {
      return rows(shortcut.fallback());
    } else if (node instanceof Fallback fallback) {
      return rows(fallback.search());
    }
    List<Double> inputs = node.inputs().stream().map(this::rows).toList();
    if (node instanceof TableScan scan) {
      IntStream.range(0, scan.table().columns().size())
          .forEach(i -> origins.put(scan.outputs().get(i), new Origin(scan, i)));
      return tableRows(scan.table());
    } else if (node instanceof Project project) {
      Streams.forEachPair(
          project.outputs().stream(),
          project.scalars().stream(),
          (slot, value) -> origin(value).ifPresent(found -> origins.put(slot, found)));
    } else if (node instanceof Filter filter) {
      return inputs.get(0) * selectivity(filter.scalars());
    } else if (node instanceof Probe probe) {
      // A Probe is the hash table of a join, and returns the rows of one key. That is its input
      // divided by the number of different keys. There are no more different keys than the largest
      // table behind the keys has rows.
      double tableRows =
          probe.keys().stream()
              .flatMap(key -> origin(key).stream())
              .mapToDouble(each -> tableRows(each.scan().table()))
              .max()
              .orElse(inputs.get(0));
      return inputs.get(0) / Math.max(1, Math.min(tableRows, combinations(probe.keys())));
    } else if (node instanceof Join join) {
      return inputs.get(0) * (join.isOuter() ? Math.max(1, inputs.get(1)) : inputs.get(1));
    } else if (node instanceof Aggregate aggregate) {
      return Math.min(Math.max(1, inputs.get(0)), combinations(aggregate.keys()));
    } else if (node instanceof Limit limit
        && Scalars.withoutRelabels(limit.bounds().limit()) instanceof Scalar.Constant count
        && count.value() instanceof Long most) {
      return Math.min(inputs.get(0), Math.max(0, most.doubleValue()));
    } else if (node instanceof Values values) {
      return values.rows().size();
    }
    return inputs.isEmpty() ? UNKNOWN_ROWS : inputs.stream().mapToDouble(each -> each).sum();
  }

  /**
   * The share of rows that meet all conditions. The conditions on one table are tested together on
   * its sample, and no match there counts as half a row. The shares of other conditions are
   * guessed, and all shares are multiplied.
   */
  double selectivity(List<Scalar> conditions) {
    IdentityHashMap<TableScan, BitSet> matching = new IdentityHashMap<>();
    Map<Set<Table>, Double> joins = new HashMap<>();
    double others = 1;
    for (Scalar condition : conditions) {
      Optional<BitSet> tested = matches.computeIfAbsent(condition, this::test);
      List<Origin> sides =
          isEquality(condition)
              ? condition.operands().stream().flatMap(each -> origin(each).stream()).toList()
              : List.of();
      if (tested.isPresent()) {
        matching
            .computeIfAbsent(scanOf(condition).orElseThrow(), any -> (BitSet) tested.get().clone())
            .and(tested.get());
      } else if (sides.size() == 2) {
        // Several equalities between two tables mostly form a key together, and are not
        // independent. So further ones don't take the share below one row of the smaller table.
        Set<Table> both = ImmutableSet.of(sides.get(0).scan().table(), sides.get(1).scan().table());
        double least = 1 / both.stream().mapToDouble(this::tableRows).min().orElseThrow();
        joins.merge(
            both,
            guess(condition),
            (first, next) -> Math.min(first, Math.max(least, first * next)));
      } else {
        others *= guess(condition);
      }
    }
    // Multiplies the shares of the joins, of each scan's sample, and of the other conditions. They
    // are sorted first, so that the rounding does not depend on the order of the hash maps.
    return Stream.concat(
            joins.values().stream(),
            matching.entrySet().stream()
                .map(each ->
                    Math.max(0.5, each.getValue().cardinality())
                        / Math.max(1, sample(each.getKey().table()).rows().size())))
        .sorted()
        .reduce(others, (first, next) -> first * next);
  }

  /**
   * The share of rows that meet a condition which no sample can test. An equality keeps one of the
   * distinct values of its side that has the most; sides that are fixed for the whole run don't
   * count. {@code x IN (subquery)} keeps one distinct value of {@code x} for each row of the
   * subquery, but no more rows than an unknown condition.
   */
  private double guess(Scalar condition) {
    if (isEquality(condition)) {
      return 1
          / condition.operands().stream()
              .filter(each -> !Scalars.isFixed(each))
              .mapToDouble(this::distinct)
              .max()
              .orElse(1);
    } else if (condition instanceof Quantified each
        && !each.isAll()
        && each.array() instanceof Subquery subquery) {
      return Math.min(UNKNOWN_SELECTIVITY, rows(subquery.plan()) / distinct(each.left()));
    }
    return UNKNOWN_SELECTIVITY;
  }

  static boolean isEquality(Scalar condition) {
    return condition instanceof Scalar.Call call && call.routine().name().equals("=");
  }

  private Optional<Origin> origin(Scalar value) {
    return Optional.ofNullable(origins.get(Scalars.withoutRelabels(value)));
  }

  /** The scan whose slots are all that a condition reads. */
  private Optional<TableScan> scanOf(Scalar condition) {
    Set<ValueSlot> read = Scalars.slots(condition);
    return read.stream()
        .findAny()
        .flatMap(this::origin)
        .map(Origin::scan)
        .filter(scan -> scan.outputs().containsAll(read));
  }

  /**
   * Like {@code scanOf}, but only if the planner can evaluate the scalar for the rows of the
   * table's sample. The sample must have rows, and the scalar must not be volatile, or contain a
   * subquery, a call of a user's function or a {@code Let}. It may have parameters only if they
   * stand for the literals of a {@code Template}, because only those values are known during
   * planning.
   */
  private Optional<TableScan> sampledScanOf(Scalar value) {
    return scanOf(value)
        .filter(scan ->
            !sample(scan.table()).rows().isEmpty()
                && !value.isVolatile()
                && Scalars.parts(value)
                    .noneMatch(part ->
                        part instanceof Subquery
                            || (part instanceof Scalar.Parameter && context.template().isEmpty())
                            || part instanceof UserCall
                            || part instanceof Scalar.Let));
  }

  /**
   * Creates an execution in which the planner evaluates a scalar for sampled rows. It has the
   * template's present literals as parameters, and room for all slots up to the scan's last one.
   */
  private Execution runFor(Scalar value, TableScan scan) {
    return new Execution(
        context,
        Memory.withoutFile(),
        context.template().map(own -> own.parametersOf(value, context)).orElse(new Object[0]),
        1 + scan.outputs().get(scan.outputs().size() - 1).id());
  }

  /** The rows of a sample that meet a condition; empty if that can't be known yet. */
  private Optional<BitSet> test(Scalar condition) {
    TableScan scan = sampledScanOf(condition).orElse(null);
    if (scan == null) {
      return Optional.empty();
    }
    List<@Nullable Object[]> sampled = sample(scan.table()).rows();
    BitSet found = new BitSet();
    try {
      Execution run = runFor(condition, scan);
      for (int i = 0; i < sampled.size(); i++) {
        run.load(scan.outputs(), sampled.get(i));
        found.set(i, Boolean.TRUE.equals(condition.evaluate(run)));
      }
      if (hasParameters(condition)) {
        limitValues(context.template().orElseThrow(), condition, scan, run);
      }
    } catch (SqlException e) {
      context.checkCancelled();
      return Optional.empty();
    }
    return Optional.of(found);
  }

  /**
   * Restricts which other statements may share this plan. The plan is a {@code Template} with
   * parameters in the places of literals, and a condition with such parameters was just tested on
   * the sample with the present values. For an equality, other statements' values must be about as
   * frequent as the present one. For any other condition, they need the same literals.
   */
  private void limitValues(Template template, Scalar condition, TableScan scan, Execution run) {
    // Finds the form `own = other`, where `own` reads the table and has no parameters, as in
    // `country = $1`. Only then are the sample's values of `own` the same for all statements.
    Comparison equality =
        Comparison.of(condition, scan.outputs())
            .filter(found -> found.symbol().equals("=") && !hasParameters(found.own()))
            .orElse(null);
    if (equality == null) {
      template.pin(condition);
      return;
    }
    List<@Nullable Object> values = new ArrayList<>();
    for (@Nullable Object[] row : sample(scan.table()).rows()) {
      run.load(scan.outputs(), row);
      values.add(equality.own().evaluate(run));
    }
    template.assume(Frequency.of(equality, values).likeIn(run));
  }

  private static boolean hasParameters(Scalar scalar) {
    return Scalars.parts(scalar).anyMatch(Scalar.Parameter.class::isInstance);
  }

  /** The number of different rows of these values. */
  double combinations(List<Scalar> values) {
    return values.stream().mapToDouble(this::distinct).reduce(1, (first, next) -> first * next);
  }

  /**
   * Tells how nearly unique a column of a node is, or an expression of its columns: how many rows
   * of the table's sample have the same value as an average row. A null counts as 0, because it
   * equals nothing. The result is infinite without a sample, and for a type without an order. It
   * does not depend on the estimated size of the table.
   */
  double repeats(Node node, Scalar column) {
    var _ = rows(node);
    Multiset<Optional<Object>> values =
        column.type().isOrdered()
            ? origin(column).map(this::sampledValues).orElseGet(() -> computedValues(column))
            : HashMultiset.create();
    return values.stream()
        .mapToInt(value -> value.isPresent() ? values.count(value) : 0)
        .average()
        .orElse(Double.POSITIVE_INFINITY);
  }

  /** The values of an expression in the sample of its table; none if they can't be known. */
  private Multiset<Optional<Object>> computedValues(Scalar value) {
    Multiset<Optional<Object>> values = HashMultiset.create();
    try {
      for (TableScan scan : sampledScanOf(value).stream().toList()) {
        Execution run = runFor(value, scan);
        for (@Nullable Object[] row : sample(scan.table()).rows()) {
          run.load(scan.outputs(), row);
          values.add(Optional.ofNullable(value.evaluate(run)).map(value.type()::hashKey));
        }
      }
    } catch (SqlException e) {
      context.checkCancelled();
      values.clear();
    }
    return values;
  }

  private Multiset<Optional<Object>> sampledValues(Origin origin) {
    Table table = origin.scan().table();
    Type type = table.columns().get(origin.position()).type();
    Multiset<Optional<Object>> values = HashMultiset.create();
    for (@Nullable Object[] row : sample(table).rows()) {
      values.add(Optional.ofNullable(row[origin.position()]).map(type::hashKey));
    }
    return values;
  }

  private double distinct(Scalar value) {
    return origin(value)
        .map(origin ->
            distinct.computeIfAbsent(
                origin.scan().outputs().get(origin.position()), any -> count(origin)))
        .orElse(UNKNOWN_ROWS);
  }

  /**
   * The number of a column's values, by the estimator Duj1 of Haas and Stokes, as in PostgreSQL.
   */
  private double count(Origin origin) {
    Table table = origin.scan().table();
    List<@Nullable Object[]> sampled = sample(table).rows();
    Type type = table.columns().get(origin.position()).type();
    if (table.uniqueIndex(List.of(table.columns().get(origin.position()).number())).isPresent()) {
      return tableRows(table);
    } else if (sampled.isEmpty() || !type.isOrdered()) {
      return Math.min(tableRows(table), UNKNOWN_ROWS);
    }
    Multiset<Optional<Object>> values = sampledValues(origin);
    double seen = values.elementSet().size();
    double share = Math.min(1, sampled.size() / tableRows(table));
    // A sample has all rows of each of its partition keys. If this column is the last one of the
    // partition key, the sample therefore has all rows of each of its values. It then has the same
    // share of the values as of the rows.
    if (table.primary().columns().indexOf(origin.position()) == table.primary().prefixMin() - 1) {
      return seen / share;
    }
    double once = values.entrySet().stream().filter(each -> each.getCount() == 1).count();
    return seen / (1 - (1 - share) * once / sampled.size());
  }
}
