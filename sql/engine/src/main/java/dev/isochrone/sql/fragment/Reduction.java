package dev.isochrone.sql.fragment;

import com.google.common.collect.Sets;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.Distinct;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A node of a plan that can run on parts of its rows, and then once more on their outputs: an
 * aggregate, a top N, {@code DISTINCT} or a limit. So each partition can reduce its own rows, and
 * the gateway combines the partial results. For example, it adds up the partitions' counts.
 */
public record Reduction(Stage node) {
  public static Optional<Reduction> of(Node node) {
    return node instanceof Aggregate
            || node instanceof Sort
            || node instanceof Distinct
            || node instanceof Limit
        ? Optional.of(new Reduction((Stage) node))
        : Optional.empty();
  }

  /** Returns the slots that the partial results must carry, given those that later nodes read. */
  List<ValueSlot> shipped(Set<ValueSlot> needed) {
    Set<ValueSlot> read = Sets.union(needed, node.readSlots());
    return node instanceof Aggregate
        ? node.outputs()
        : node.input().outputs().stream().filter(read::contains).toList();
  }

  /** Returns the node that combines the partial results. */
  Node merging(Node outputs) {
    return node instanceof Aggregate aggregate
        ? aggregate.lastPhase(outputs)
        : node.withInput(outputs);
  }
}
