package dev.isochrone.sql.plan;

import com.google.common.base.Suppliers;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.plan.Scalar.Constant;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A comparison with {@code ANY} or {@code ALL} elements of an array. {@code IN} is one, too.
 *
 * @param isFixed whether the array is the same for all rows
 * @param constantKeys the set of a constant array, which all runs and pages share
 */
public record Quantified(
    Routine operator,
    boolean isAll,
    Scalar left,
    Scalar array,
    boolean isFixed,
    Supplier<Optional<Set<@Nullable Object>>> constantKeys)
    implements Scalar {
  public Quantified(Routine operator, boolean isAll, Scalar left, Scalar array) {
    this(
        operator,
        isAll,
        left,
        array,
        Scalars.isFixed(array),
        Suppliers.memoize(() ->
            array instanceof Constant constant
                ? hash(left.type(), constant.value())
                : Optional.empty()));
  }

  @Override
  public Type type() {
    return Types.BOOL;
  }

  @Override
  public @Nullable Object evaluate(Execution run) {
    Object value = left.evaluate(run);
    // IN and NOT IN search a hash set if their array is the same for all rows.
    if (isFixed && operator.name().equals(isAll ? "<>" : "=")) {
      Optional<Set<@Nullable Object>> keys =
          array instanceof Constant
              ? constantKeys.get()
              : run.once(this, () -> hash(left.type(), array.evaluate(run)));
      return keys.isEmpty() ? null : search(value, keys.get());
    }
    if (!(array.evaluate(run) instanceof SqlArray elements)) {
      return null;
    }
    boolean hasNull = false;
    for (Object element : elements.elements()) {
      run.environment().checkCancelled();
      Object[] arguments = {value, element};
      if (Call.isSkipped(operator, arguments)
          || !(((Routine.Scalar) operator.body()).apply(arguments, run.environment())
              instanceof Boolean result)) {
        hasNull = true;
      } else if (result != isAll) {
        return result;
      }
    }
    return hasNull ? null : isAll;
  }

  private static Optional<Set<@Nullable Object>> hash(Type type, @Nullable Object array) {
    if (!(array instanceof SqlArray elements)) {
      return Optional.empty();
    }
    Set<@Nullable Object> keys = new HashSet<>();
    elements
        .elements()
        .forEach(element -> keys.add(element == null ? null : type.hashKey(element)));
    return Optional.of(keys);
  }

  /**
   * The result of {@code IN} or {@code NOT IN}. Without a match, it is null if the value or an
   * element is null, unless the array is empty.
   */
  private @Nullable Boolean search(@Nullable Object value, Set<@Nullable Object> keys) {
    if (value != null && keys.contains(left.type().hashKey(value))) {
      return !isAll;
    }
    boolean isCertain = keys.isEmpty() || (value != null && !keys.contains(null));
    return isCertain ? isAll : null;
  }

  @Override
  public List<Scalar> operands() {
    return List.of(left, array);
  }

  @Override
  public Scalar withOperands(List<Scalar> others) {
    return new Quantified(operator, isAll, others.get(0), others.get(1));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Quantified that
        && operator.name().equals(that.operator.name())
        && isAll == that.isAll
        && operands().equals(that.operands());
  }

  @Override
  public int hashCode() {
    return Objects.hash(operator.name(), isAll, left, array);
  }
}
