package dev.isochrone.sql.operator;

import com.google.common.collect.Iterators;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.read.Lookup;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A plan node that reads a table in the order of an index, for a query that needs only its first
 * rows, such as {@code ORDER BY id LIMIT 10}. Each value of an {@code IN} list has a range of its
 * own, and this node merges the ranges.
 *
 * <p>The read is an attempt by a {@link Shortcut}, which also has an ordinary plan that needs no
 * order. The {@link ReadBudget} is <b>spent</b> when that plan has become cheaper, and this node's
 * cursor then ends early. So the caller must ask the budget whether the cursor has returned all
 * rows.
 *
 * @param scan its path need not have the partition key
 * @param order over the slots of the scan
 * @param movesNulls whether the query wants the nulls of the first key without an equality at the
 *     other end than the index has them, so that they need a range of their own. An example is
 *     {@code ORDER BY b NULLS FIRST} if the index has the nulls of {@code b} last
 */
public record OrderedRead(
    TableScan scan, ScanDirection direction, List<SortKey> order, boolean movesNulls)
    implements Node {
  private static final int RANGES_MAX = 100;

  /** The scan with which an ordered plan begins. */
  public static OrderedRead of(Node plan) {
    return (OrderedRead)
        plan.allNodes().filter(OrderedRead.class::isInstance).findFirst().orElseThrow();
  }

  /** Opens an ordered plan, and gives the budget to the read with which it begins. */
  static Cursor openWithin(ReadBudget budget, Node plan, Execution run) {
    of(plan).current(run).set(budget);
    return plan.open(run);
  }

  /**
   * How many rows the query probably takes from a node that is open. {@code Integer.MAX_VALUE}
   * unless the node begins with an ordered read.
   */
  static int rowsExpected(Node node, Execution run) {
    if (node instanceof OrderedRead ordered) {
      return ordered.budget(run).rowsExpected();
    }
    return (node instanceof Stage || node instanceof Join)
        ? rowsExpected(node.inputs().get(0), run)
        : Integer.MAX_VALUE;
  }

  /** Holds the budget that {@code openWithin} has given to this node in this run. */
  private AtomicReference<ReadBudget> current(Execution run) {
    return run.once(this, AtomicReference<ReadBudget>::new);
  }

  private ReadBudget budget(Execution run) {
    return Objects.requireNonNull(current(run).get());
  }

  public IndexPath path() {
    return scan.path().orElseThrow();
  }

  @Override
  public Cursor open(Execution run) {
    ReadBudget budget = budget(run);
    Lookup all = scan.inHomes(path().evaluate(run), run);
    List<Lookup> lookups =
        all.prefixes().stream()
            .map(prefix -> all.with(List.of(prefix)))
            .flatMap(one -> movesNulls ? one.splitAtNulls().stream() : Stream.of(one))
            .limit(RANGES_MAX + 1)
            .toList();
    List<Iterator<@Nullable Object[]>> ranges = new ArrayList<>();
    if (lookups.size() <= RANGES_MAX && budget.begin(path(), extraRows(all, run))) {
      // Each range expects twice its share of the first rows, because the shares are rarely equal.
      int expected = Math.max(2, 2 * budget.rowsExpected() / Math.max(2, all.prefixes().size()));
      for (Lookup lookup : lookups) {
        TableScan.reader(run).findInOrder(lookup, direction, expected).ifPresent(ranges::add);
      }
    }
    // Gives up if the ranges are too many, the budget has refused, or a range can't be read in
    // order.
    if (ranges.size() < lookups.size()) {
      budget.giveUp();
    }
    Cursor rows = budget.isSpent() ? () -> false : Cursors.over(merge(ranges, run), outputs(), run);
    // take() charges each row to the budget. If that spends it, the cursor ends without the row.
    return () -> !budget.isSpent() && rows.next() && budget.take();
  }

  /**
   * The cost of having several ranges, as a number of rows. The ranges are read one after another,
   * so each further range adds the time of a request.
   */
  private int extraRows(Lookup lookup, Execution run) {
    if (lookup.prefixes().size() < 2) {
      return 0;
    }
    boolean isLocal = scan.homes(run).stream().allMatch(run.context().store().region()::equals);
    return (int)
        ((lookup.prefixes().size() - 1) * (isLocal ? Costs.REQUEST : Costs.ROUND_TRIP) / Costs.KEY);
  }

  /**
   * Merges sorted ranges. It appends the values of the sort keys to each row, and compares those.
   */
  private Iterator<@Nullable Object[]> merge(
      List<Iterator<@Nullable Object[]>> ranges, Execution run) {
    if (ranges.size() == 1) {
      return ranges.get(0);
    }
    List<Scalar> columns = Cursors.concat(outputs(), SortKey.values(order));
    List<Iterator<@Nullable Object[]>> extended = new ArrayList<>();
    for (Iterator<@Nullable Object[]> range : ranges) {
      extended.add(
          Iterators.transform(
              range,
              row -> {
                run.load(outputs(), row);
                return run.evaluate(columns);
              }));
    }
    return Iterators.mergeSorted(extended, SortKey.order(order, outputs().size(), run));
  }

  /** The scan for a query that reads only these slots. */
  public OrderedRead reading(Set<ValueSlot> read) {
    return new OrderedRead(scan.reading(read), direction, order, movesNulls);
  }

  @Override
  public List<ValueSlot> outputs() {
    return scan.outputs();
  }

  @Override
  public List<Scalar> scalars() {
    return Cursors.concat(scan.scalars(), SortKey.values(order));
  }

  @Override
  public String describe(ScalarText text) {
    return scan.describe(
        direction == ScanDirection.ASCENDING ? "Read forward " : "Read backward ", text);
  }
}
