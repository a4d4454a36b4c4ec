package dev.isochrone.sql.bind;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.AggregateCall;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rewrites the expressions of a query with {@code GROUP BY} or aggregates, so that they read only
 * the group keys, the aggregates, and the columns that the keys determine. If a table's primary key
 * is among the keys, it determines all columns of that table.
 *
 * <p>A slot is the place that holds one value of the current row while the plan runs. Pass each
 * expression above the grouping to {@code over}, and then call {@code node}.
 */
final class Grouping {
  private final Binding binding;
  private final Node input;
  private final Set<ValueSlot> inputs;

  /**
   * The slot of each group key. A key that is a plain column stays in that column's slot, where
   * subqueries look for it.
   */
  private final Map<Scalar, ValueSlot> keys = new LinkedHashMap<>();

  /**
   * The columns of the tables whose primary keys are among the keys, with the OIDs of these tables.
   */
  private final Map<ValueSlot, Integer> determined = new HashMap<>();

  /** The determined columns that the query uses. */
  private final Set<ValueSlot> dependents = new LinkedHashSet<>();

  Grouping(Binding binding, Node input, List<Scalar> keyValues, List<Range> ranges) {
    this.binding = binding;
    this.input = input;
    this.inputs = Set.copyOf(input.outputs());
    keyValues.forEach(key ->
        keys.put(
            key,
            key instanceof ValueSlot slot && inputs.contains(slot)
                ? slot
                : binding.slot(key.type(), "key")));
    for (Range range : ranges) {
      range
          .scan()
          .filter(this::hasKeyOf)
          .ifPresent(
              scan -> scan.outputs().forEach(slot -> determined.put(slot, scan.table().oid())));
    }
  }

  private boolean hasKeyOf(TableScan scan) {
    List<Integer> primary = scan.table().primary().columns();
    return !primary.isEmpty()
        && primary.stream().map(scan.outputs()::get).allMatch(keys::containsKey);
  }

  /** Rewrites an expression to read the keys' slots, or throws if it uses an ungrouped column. */
  Scalar over(Scalar scalar) {
    Scalar grouped = Scalars.replace(scalar, keys);
    for (ValueSlot slot : Scalars.slots(grouped)) {
      if (inputs.contains(slot) && !keys.containsKey(slot)) {
        if (!determined.containsKey(slot)) {
          throw SqlState.GROUPING_ERROR.error(
              "column \"%s\" must appear in the GROUP BY clause or be used in an aggregate function",
              slot);
        }
        dependents.add(slot);
        binding.keysOfGroups().add(determined.get(slot));
      }
    }
    return grouped;
  }

  /** The node, once all expressions are rewritten. */
  Node node(Map<AggregateCall, ValueSlot> aggregates) {
    return new Aggregate(
        input,
        List.copyOf(keys.keySet()),
        List.copyOf(dependents),
        List.copyOf(aggregates.keySet()),
        Stream.of(keys.values(), dependents, aggregates.values())
            .flatMap(Collection::stream)
            .toList());
  }
}
