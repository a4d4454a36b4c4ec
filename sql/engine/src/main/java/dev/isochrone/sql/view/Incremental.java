package dev.isochrone.sql.view;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.hash.Hashing;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.key.Key;
import dev.isochrone.sql.bind.Binding;
import dev.isochrone.sql.bind.Queries;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.fragment.Portable;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.AggregateCall;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Given;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.ValueCodec;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The query of a continuous view, split at its {@code GROUP BY} so that changes of the source table
 * can be applied one by one. A continuous view is a materialized view that follows the changes of
 * its one source table. Rows of the source become <em>shares</em> of groups. Shares can be added
 * and subtracted, and their sum gives the group's row of the view.
 *
 * <p>Take {@code SELECT country, sum(total) FROM sales GROUP BY country}. A French sale of 10 is a
 * share of the group France, with the sum 10 and one row. Inserting the sale adds that share, and
 * deleting it subtracts the share.
 *
 * <p>Without grouping, each row of the source is its own group, and its share is its row of the
 * view.
 */
public final class Incremental {
  private static final Set<String> AGGREGATES = Set.of("count", "sum", "avg");

  /**
   * What some rows contribute to a group.
   *
   * @param group a hash of the keys, which is also the key of the group's row in the view
   * @param values with grouping, the states of the aggregates; the last one counts the rows
   */
  record Share(UUID group, List<@Nullable Object> keys, List<@Nullable Object> values) {}

  /** Refuses to tell the time, because a row must give the same share whenever it is computed. */
  private final Context context;

  /**
   * Like {@code context}, but gives the transaction's start. A scan that runs at the partitions
   * takes that time along.
   */
  private final Context withClock;

  private final Node query;
  private final TableScan scan;
  private final Optional<Aggregate> grouping;

  /**
   * The part of the query that computes shares. Each output row has the keys, and then the values.
   */
  private final Node shares;

  /** The optimized plan of {@code shares}, for reading the whole source. */
  private final Node planned;

  private final int slotCount;

  /** Binds the query, and refuses one that can't be maintained. */
  public static Incremental of(Library library, Context session, Materialization view) {

    Context context = new ViewContext(session, view, /* hasClock= */ false);
    Context withClock = new ViewContext(session, view, /* hasClock= */ true);
    return Binding.bind(
        library, context, List.of(), binding -> new Incremental(context, withClock, binding, view));
  }

  /**
   * Takes the query apart. From the top, it must be a projection, optionally a grouping with a
   * filter for {@code HAVING} above it, an optional filter for {@code WHERE}, and the scan of one
   * table.
   */
  private Incremental(Context context, Context withClock, Binding binding, Materialization view) {
    Project root = (Project) Queries.nodes(binding, view.query());
    Node top = belowFilter(root.input());
    this.context = context;
    this.withClock = withClock;
    this.query = root;
    this.grouping =
        top instanceof Aggregate groups
            ? Optional.of(withCount(groups, binding))
            : Optional.empty();
    if (!(grouping.map(groups -> belowFilter(groups.input())).orElse(top)
        instanceof TableScan source)) {
      throw refusal("more than one table, filters, projections and groups");
    }
    root.allNodes()
        .flatMap(node -> node.scalars().stream())
        .flatMap(Scalars::parts)
        .forEach(Incremental::checkImmutable);
    if (source.table().isPartitioned()) {
      throw refusal("a partitioned table");
    }
    this.scan = source;
    // With grouping, the shares are the first phase of the aggregation, which gives each group's
    // keys and the states of its aggregates. Without grouping, the share's key is the source row's
    // key, the last output of the scan.
    this.shares =
        grouping
            .<Node>map(Aggregate::firstPhase)
            .orElseGet(() ->
                new Project(
                    root.input(),
                    Cursors.concat(List.of(binding.slot(Types.BOOL, "", "")), root.outputs()),
                    Cursors.concat(List.of(Iterables.getLast(source.outputs())), root.scalars())));
    this.planned = binding.planner().plan(shares);
    this.slotCount = binding.slotCount();
  }

  private static Node belowFilter(Node node) {
    return node instanceof Filter filter ? filter.input() : node;
  }

  /**
   * Checks that the aggregates can be subtracted, and appends a {@code count(*)}. That count tells
   * when a group has lost its last row.
   */
  private static Aggregate withCount(Aggregate groups, Binding binding) {
    for (AggregateCall call : groups.calls()) {
      Type result = call.call().type();
      if (!AGGREGATES.contains(call.call().routine().name())
          || !(result.is(Types.INT8) || result.is(Types.NUMERIC))
          || call.isDistinct()
          || !call.order().isEmpty()) {
        throw refusal("other aggregates than count, and sum and avg of integers and numerics");
      }
    }
    if (!groups.dependents().isEmpty()) {
      throw refusal("columns that GROUP BY does not name");
    } else if (!groups.keys().stream().map(Scalar::type).allMatch(KeyValues::canIndex)) {
      throw refusal("grouping by arrays or JSON");
    }
    Routine count = binding.resolver().library().routines().function("count", List.of());
    AggregateCall rows =
        new AggregateCall(
            new Scalar.Call(count, List.of()), false, List.of(), Scalar.Constant.TRUE);
    return new Aggregate(
        groups.input(),
        groups.keys(),
        List.of(),
        Cursors.concat(groups.calls(), List.of(rows)),
        Cursors.concat(groups.outputs(), List.of(binding.slot(Types.INT8, "", ""))));
  }

  private static void checkImmutable(Scalar scalar) {
    if (scalar instanceof Subquery) {
      throw refusal("subqueries");
    } else if (!Portable.isByItself(scalar)
        || (scalar instanceof Scalar.Call call && readsClock(call))) {
      throw refusal("values that depend on the time, the session or the catalog");
    }
  }

  /**
   * Whether a call depends on the present time: {@code age} with one argument, or a function
   * without arguments, such as {@code now()}. {@code count(*)} is the exception.
   */
  private static boolean readsClock(Scalar.Call call) {
    String name = call.routine().name();
    return call.operands().size() == (name.equals("age") ? 1 : 0) && !name.equals("count");
  }

  static SqlException refusal(String what) {
    return SqlException.notSupported(what + " in a continuous view")
        .withHint("Leave the option out, and use REFRESH MATERIALIZED VIEW.");
  }

  public Table source() {
    return scan.table();
  }

  public boolean hasGroupKeys() {
    return grouping.filter(groups -> !groups.keys().isEmpty()).isPresent();
  }

  /** Whether the view must store the sums of shares, which it does if it aggregates. */
  boolean hasState() {
    return grouping.isPresent();
  }

  /** Reads the whole source, and returns one share for each group. */
  Iterator<Share> sharesOfAll() {
    Execution run = new Execution(withClock, new Object[0], slotCount);
    Scans.of(planned).announce(run);
    return shares(planned, run);
  }

  /** Returns one share for each group among these rows of the source. */
  Iterator<Share> sharesOf(Iterator<@Nullable Object[]> rows) {
    Execution run = new Execution(context, new Object[0], slotCount);
    return shares(
        replace(
            shares,
            TableScan.class,
            new Given(scan.outputs(), () -> Cursors.over(rows, scan.outputs(), run))),
        run);
  }

  private Iterator<Share> shares(Node node, Execution run) {
    Node.Cursor cursor = node.open(run);
    int keyCount = grouping.map(groups -> groups.keys().size()).orElse(1);
    return new AbstractIterator<>() {
      @Override
      protected @Nullable Share computeNext() {
        if (!cursor.next()) {
          return endOfData();
        }
        List<@Nullable Object> row = Arrays.asList(run.evaluate(shares.outputs()));
        List<@Nullable Object> keys = row.subList(0, keyCount);
        return new Share(groupOf(keys), keys, row.subList(keyCount, row.size()));
      }
    };
  }

  /**
   * Hashes the keys of a group into its id. It uses their encoding in an index, which is the same
   * for equal keys, even for 1.0 and 1.00.
   */
  private UUID groupOf(List<@Nullable Object> keys) {
    ByteWriter out = new ByteWriter();
    for (int i = 0; i < keys.size(); i++) {
      Object key = keys.get(i);
      ValueCodec.write(
          out,
          key == null || key instanceof Key
              ? key
              : Key.of(KeyValues.encode(shares.outputs().get(i).type(), key)));
    }
    ByteBuffer hash = ByteBuffer.wrap(Hashing.sha256().hashBytes(out.toBytes().shared()).asBytes());
    // The set bit keeps the id from being zero, which is the key of the row that records how far
    // the view has come (Progress).
    return new UUID(hash.getLong() | 1, hash.getLong());
  }

  /** Whether a group with this sum of shares has ended. Without keys, the only group never does. */
  boolean hasEnded(List<?> states) {
    return hasGroupKeys() && Long.valueOf(0).equals(Iterables.getLast(states));
  }

  /**
   * The row of a group with this sum of shares; empty if {@code HAVING} leaves it out. It runs the
   * query with its aggregation replaced by the last phase, which turns the states into values, such
   * as a sum and a count into an average.
   */
  Optional<@Nullable Object[]> rowOf(Share sum) {
    if (grouping.isEmpty()) {
      return Optional.of(sum.values().toArray());
    }
    Execution run = new Execution(context, Memory.withoutFile(), new Object[0], slotCount);
    List<ValueSlot> slots = shares.outputs();
    @Nullable Object[] states = Stream.concat(sum.keys().stream(), sum.values().stream()).toArray();
    Node given =
        new Given(slots, () -> Cursors.over(Iterators.singletonIterator(states), slots, run));
    Node.Cursor rows = replace(query, Aggregate.class, grouping.get().lastPhase(given)).open(run);
    return rows.next() ? Optional.of(run.evaluate(query.outputs())) : Optional.empty();
  }

  /** Returns a chain of operators with its first operator of a kind replaced by another. */
  private static Node replace(Node node, Class<? extends Node> kind, Node other) {
    return kind.isInstance(node)
        ? other
        : node.withFirstInput(replace(node.inputs().get(0), kind, other));
  }

  /**
   * Returns {@code states + sign * others}, for each aggregate. A state is null if it has no values
   * yet, and an empty {@code states} counts as all null.
   */
  static List<@Nullable Object> add(List<?> states, List<?> others, int sign) {
    List<@Nullable Object> sums = new ArrayList<>();
    for (int i = 0; i < others.size(); i++) {
      sums.add(add(states.isEmpty() ? null : states.get(i), others.get(i), sign));
    }
    return sums;
  }

  /**
   * Adds one state. It is a {@code Long}, a {@code BigDecimal}, or a list of a sum and a count,
   * which becomes null again when its count reaches 0.
   */
  private static @Nullable Object add(@Nullable Object state, @Nullable Object other, int sign) {
    if (other instanceof List<?> sumAndCount) {
      List<@Nullable Object> total =
          add(state == null ? List.of() : (List<?>) state, sumAndCount, sign);
      return Long.valueOf(0).equals(total.get(1)) ? null : total;
    } else if (other instanceof BigDecimal number) {
      return (state == null ? BigDecimal.ZERO : (BigDecimal) state)
          .add(sign < 0 ? number.negate() : number);
    }
    return other == null
        ? state
        : Long.valueOf((state == null ? 0 : (Long) state) + sign * (Long) other);
  }
}
