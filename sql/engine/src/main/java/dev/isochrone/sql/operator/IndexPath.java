package dev.isochrone.sql.operator;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * What the conditions of a query say about the columns of an index.
 *
 * @param equalities for its leading columns
 * @param from with {@code to}, the inclusive bounds of the next column
 */
public record IndexPath(
    Index index, List<Equality> equalities, Optional<Scalar> from, Optional<Scalar> to) {
  private static final int KEYS_MAX = 1 << 20;

  /** A column equals a value, or any element of it. */
  public record Equality(Scalar value, boolean isAny) {
    List<Object> values(Execution run) {
      Object result = value.evaluate(run);
      if (!isAny || result == null) {
        return result == null ? List.of() : List.of(result);
      }
      Type type = value.type().element().orElseThrow();
      Map<Object, Object> distinct = new LinkedHashMap<>();
      for (Object element : ((SqlArray) result).elements()) {
        if (element != null) {
          distinct.put(type.hashKey(element), element);
        }
      }
      return List.copyOf(distinct.values());
    }
  }

  /** Whether it has a value for each column. */
  public boolean isWhole() {
    return equalities.size() == index.columns().size();
  }

  /** The lookup for the current row. It has no prefix if a value is null. */
  public Lookup evaluate(Execution run) {
    List<List<Object>> choices = new ArrayList<>();
    long count = 1;
    for (Equality equality : equalities) {
      List<Object> values = equality.values(run);
      choices.add(values);
      count *= values.size();
      if (count > KEYS_MAX) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
            "the lists of the query name more than %s keys of %s", KEYS_MAX, index.name());
      }
    }
    Optional<Object> first = from.map(bound -> bound.evaluate(run));
    Optional<Object> last = to.map(bound -> bound.evaluate(run));
    boolean hasNullBound = first.isEmpty() != from.isEmpty() || last.isEmpty() != to.isEmpty();
    return new Lookup(
        index, hasNullBound ? List.of() : Lists.cartesianProduct(choices), first, last);
  }

  List<Scalar> scalars() {
    return Streams.concat(equalities.stream().map(Equality::value), from.stream(), to.stream())
        .toList();
  }

  String describe(Table table, ScalarText text) {
    IntFunction<String> column =
        position -> table.columns().get(index.columns().get(position)).name();
    List<String> parts = new ArrayList<>();
    for (Equality equality : equalities) {
      parts.add(
          column.apply(parts.size())
              + (equality.isAny() ? " in " : " = ")
              + text.of(equality.value()));
    }
    from.ifPresent(bound -> parts.add(column.apply(equalities.size()) + " from " + text.of(bound)));
    to.ifPresent(bound -> parts.add(column.apply(equalities.size()) + " to " + text.of(bound)));
    return (index.equals(table.primary()) ? "key" : "index " + index.name())
        + " ("
        + String.join(", ", parts)
        + ")";
  }
}
