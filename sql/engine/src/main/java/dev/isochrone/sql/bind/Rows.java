package dev.isochrone.sql.bind;

import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A query whose names and types are resolved: a plan node, and the result columns as expressions
 * over that node's outputs. Only {@code project} computes the columns into slots, the places that
 * hold the values of a row while a plan runs. Until then a literal among them can still take the
 * type that the enclosing statement wants, as the {@code '1'} in {@code INSERT INTO t SELECT '1'}
 * does.
 */
public record Rows(Node node, List<NamedValue> columns) {
  public List<Scalar> values() {
    return NamedValue.values(columns);
  }

  Rows withValues(List<Scalar> values) {
    return new Rows(
        node, Streams.zip(columns.stream(), values.stream(), NamedValue::with).toList());
  }

  /** Computes the columns into new slots, which are the only outputs. */
  Rows project(Binding binding, String relation) {
    List<Scalar> values = values().stream().map(binding.coercions()::typed).toList();
    List<ValueSlot> slots =
        Streams.zip(
                columns.stream(),
                values.stream(),
                (column, value) -> binding.slot(value.type(), relation, column.name()))
            .toList();
    return new Rows(new Project(node, slots, values), columns).withValues(List.copyOf(slots));
  }

  /** Returns rows with the same columns in new slots, which the node from {@code other} fills. */
  public Rows alike(Binding binding, Function<List<ValueSlot>, Node> other) {
    List<ValueSlot> slots =
        columns.stream().map(column -> binding.slot(column.value().type(), column.name())).toList();
    return new Rows(other.apply(slots), columns).withValues(List.copyOf(slots));
  }

  /** Renames the first columns. */
  public Rows rename(String owner, List<String> names) {
    if (names.size() > columns.size()) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "table \"%s\" has %s columns available but %s columns specified",
          owner, columns.size(), names.size());
    }
    List<NamedValue> renamed = new ArrayList<>(columns);
    for (int i = 0; i < names.size(); i++) {
      renamed.set(i, columns.get(i).named(names.get(i)));
    }
    return new Rows(node, renamed);
  }
}
