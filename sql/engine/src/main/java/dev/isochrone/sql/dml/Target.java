package dev.isochrone.sql.dml;

import com.google.common.collect.Iterables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.bind.Binding;
import dev.isochrone.sql.bind.ExprBinder;
import dev.isochrone.sql.bind.FromBinder;
import dev.isochrone.sql.bind.Scope;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.From;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.Write;
import dev.isochrone.sql.write.RowWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The table of a write, and the rules for the values of its columns. */
record Target(Binding binding, FromBinder.Source source) {
  static Target bind(Binding binding, From.Named named) {
    QualifiedName name = named.name();
    Relation relation = binding.resolver().relation(name);
    if (!(relation instanceof Table table)) {
      throw (relation instanceof View
              ? SqlException.notSupported("writing through a view")
              : SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is not a table", name))
          .at(name.at());
    }
    RowWriter.checkNoView(table);
    return of(
        binding, table, named.alias().orElse(new From.Alias(name.at(), name.name(), List.of())));
  }

  static Target of(Binding binding, Table table, From.Alias alias) {
    return new Target(
        binding, new FromBinder(binding, Scope.EMPTY).table(table, table.columns().size(), alias));
  }

  TableScan scan() {
    return (TableScan) source.node();
  }

  Table table() {
    return scan().table();
  }

  int position(Write.Target column) {
    int position = Iterables.indexOf(table().columns(), each -> each.name().equals(column.name()));
    if (position < 0) {
      throw SqlState.UNDEFINED_COLUMN
          .error("column \"%s\" of relation \"%s\" does not exist", column.name(), table().name())
          .at(column.at());
    }
    return position;
  }

  Scalar defaultValue(int position) {
    return new DefaultValue(binding.resolver().library(), table(), position);
  }

  /** Binds the value of a column, which may be {@code DEFAULT}. */
  Scalar value(int position, Expr expr, ExprBinder exprs, boolean isOverriding) {
    return expr instanceof Expr.Default
        ? defaultValue(position)
        : exprs.bind(expr, value -> assigned(position, value, isOverriding));
  }

  Scalar assigned(int position, Scalar value, boolean isOverriding) {
    SqlColumn column = table().columns().get(position);
    if (column.isGeneratedAlways() && !isOverriding) {
      throw SqlState.GENERATED_ALWAYS
          .error("column \"%s\" can only be set to DEFAULT", column.name())
          .withDetail("It is an identity column defined as GENERATED ALWAYS.")
          .withHint("An INSERT can say OVERRIDING SYSTEM VALUE.");
    }
    return binding.coercions().assigned(value, column.type(), column.name());
  }

  /** The row after {@code SET}: one scalar for each slot. */
  List<Scalar> updated(List<Write.Assignment> assignments, ExprBinder exprs) {
    List<Scalar> row = new ArrayList<>(scan().outputs());
    Set<Integer> assigned = new HashSet<>();
    for (Write.Assignment assignment : assignments) {
      List<Expr> values = values(assignment);
      for (int i = 0; i < values.size(); i++) {
        Write.Target column = assignment.columns().get(i);
        int position = position(column);
        if (!assigned.add(position)) {
          throw SqlState.SYNTAX_ERROR
              .error("multiple assignments to same column \"%s\"", column.name())
              .at(column.at());
        }
        Scalar value = value(position, values.get(i), exprs, /* isOverriding= */ false);
        row.set(position, mergeable(position, value));
      }
    }
    return row;
  }

  /** In a row that merges, only counters take additions, and they take nothing else. */
  private Scalar mergeable(int position, Scalar value) {
    TableSpec spec = table().spec();
    SqlColumn column = table().columns().get(position);
    ValueSlot slot = scan().outputs().get(position);
    if (spec.isCounter(column.field())) {
      return CounterAssignment.of(column.name(), slot, value);
    } else if (spec.placement().isMerging()
        && spec.attributes().hasDefinition()
        && !table().primaryKeyColumns().contains(position)) {
      CounterAssignment.checkNoAddition(column.name(), slot, value);
    }
    return value;
  }

  private static List<Expr> values(Write.Assignment assignment) {
    if (!assignment.isList()) {
      return List.of(assignment.value());
    }
    if (!(assignment.value() instanceof Expr.Row row)
        || row.fields().stream().anyMatch(Expr.Star.class::isInstance)) {
      throw SqlException.notSupported("setting several columns to anything but a list of values")
          .at(assignment.value().at());
    }
    if (row.fields().size() != assignment.columns().size()) {
      throw SqlState.SYNTAX_ERROR
          .error("number of columns does not match number of values")
          .at(row.at());
    }
    return row.fields();
  }
}
