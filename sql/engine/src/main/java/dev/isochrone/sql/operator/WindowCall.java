package dev.isochrone.sql.operator;

import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.syntax.Window;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A call with {@code OVER}: of a window function such as {@code rank}, or of an aggregate such as
 * {@code sum}. Exactly one of {@code function} and {@code aggregate} is present.
 *
 * @param filter the rows that an aggregate counts
 */
public record WindowCall(
    Optional<WindowFunction> function,
    Optional<Routine> aggregate,
    List<Scalar> arguments,
    Scalar filter,
    List<Scalar> partitionBy,
    List<SortKey> order,
    Frame frame) {
  /** The rows of its partition that a row's call sees. */
  public record Frame(Window.Unit unit, Bound start, Bound end, Window.Exclusion exclusion) {}

  /**
   * An end of a frame.
   *
   * @param operands none without an offset. For {@code ROWS} and {@code GROUPS}, the offset. For
   *     {@code RANGE}, three: the offset, the sort key's value at the bound, and the sort key in
   *     the type of that value
   */
  public record Bound(Window.Bound.Kind kind, List<Scalar> operands) {
    Bound map(UnaryOperator<Scalar> change) {
      return new Bound(kind, operands.stream().map(change).toList());
    }
  }

  public List<Scalar> scalars() {
    return Stream.of(
            arguments,
            List.of(filter),
            partitionBy,
            SortKey.values(order),
            frame.start.operands,
            frame.end.operands)
        .flatMap(List::stream)
        .toList();
  }

  public WindowCall map(UnaryOperator<Scalar> change) {
    return new WindowCall(
        function,
        aggregate,
        arguments.stream().map(change).toList(),
        change.apply(filter),
        partitionBy.stream().map(change).toList(),
        order.stream().map(key -> key.with(change.apply(key.value()))).toList(),
        new Frame(frame.unit, frame.start.map(change), frame.end.map(change), frame.exclusion));
  }
}
