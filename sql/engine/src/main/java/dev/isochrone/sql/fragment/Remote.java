package dev.isochrone.sql.fragment;

import com.google.common.collect.Iterators;
import com.google.common.collect.Sets;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Given;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.ReadAhead;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.store.Computation;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A node of a plan that runs its input at the partitions of the table that it scans, and merges
 * their outputs. The input is a chain of filters, projections and joins above a {@link TableScan},
 * with at most one {@link Reduction}, such as an aggregate or a limit, on top. A chain
 * <b>travels</b> if it is encoded and sent to the partitions. If the whole chain can't travel at
 * this moment, a shorter one does, and the gateway runs the rest.
 *
 * @param needed the slots, that is, the values of each row, that later nodes read; it leaves the
 *     others unset
 */
public record Remote(Node input, Set<ValueSlot> needed) implements Stage {
  /** The scan at the bottom of a chain. */
  public static TableScan source(Node chain) {
    return chain instanceof TableScan scan ? scan : source(chain.inputs().get(0));
  }

  /** Whether partitions can do any of its work. */
  public boolean canTravel(Execution run) {
    return run.context().transaction().table(source(input).table().spec()).canCompute();
  }

  @Override
  public Cursor open(Execution run) {
    // A narrow scan has found that an index gives it few rows in this run, and reads them through
    // that.
    if (!canTravel(run) || source(input).isNarrow(run)) {
      return input.open(run);
    }
    long rowsMax = input instanceof Limit limit ? limit.bounds().end(run) : Long.MAX_VALUE;
    Optional<Reduction> reduction = Reduction.of(input);
    List<ValueSlot> shipped =
        reduction
            .map(each -> each.shipped(needed))
            .orElseGet(() -> input.outputs().stream().filter(needed::contains).toList());
    Optional<Computation> computation =
        input instanceof ReadAhead
            ? Optional.empty()
            : FragmentWriter.write(input, shipped, rowsMax, run);
    if (computation.isEmpty()) {
      return shorter().open(run);
    }
    Node outputs = new Given(shipped, () -> read(computation.get(), shipped, run));
    return reduction.map(each -> each.merging(outputs)).orElse(outputs).open(run);
  }

  /**
   * Returns a plan in which the gateway runs the top node, and the rest of the chain tries to
   * travel.
   */
  private Node shorter() {
    return input instanceof TableScan
        ? input
        : input.withFirstInput(
            new Remote(input.inputs().get(0), Sets.union(needed, input.readSlots())));
  }

  private Cursor read(Computation computation, List<ValueSlot> shipped, Execution run) {
    Computation.Pages pages =
        run.context().transaction().table(computation.table()).compute(computation);
    run.memory().open(source(input)).onClear(pages::close);
    // A partition leaves a row to the gateway if the chain needs one of the row's large values.
    Iterator<Bytes> all =
        Iterators.concat(
            Iterators.transform(
                pages, page -> DeferredRow.complete(page, computation, run.context())));
    return Cursors.over(Outputs.read(all, shipped.size()), shipped, run);
  }

  @Override
  public List<Scalar> scalars() {
    return List.of();
  }

  @Override
  public Node withInput(Node other) {
    return new Remote(other, needed);
  }

  @Override
  public String describe(ScalarText text) {
    return "At the partitions";
  }
}
