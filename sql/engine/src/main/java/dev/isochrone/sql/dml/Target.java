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
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The table that a statement writes, while that statement is bound, and the rules for the values of
 * its columns. Binding resolves the names and types of parsed SQL.
 *
 * @param source the scan of the table, with the names of its columns
 */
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
    new FromBinder(binding, Scope.EMPTY).checkWhole(name, table);
    binding.security().onName(name, table, Scope.EMPTY);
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

  Set<Integer> positions(List<Write.Assignment> assignments) {
    return assignments.stream()
        .flatMap(each -> each.columns().stream())
        .map(this::position)
        .collect(Collectors.toSet());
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

  /**
   * Converts a value to the type of its column, and refuses it if the column is generated.
   *
   * @param isOverriding whether the statement says {@code OVERRIDING SYSTEM VALUE}
   */
  Scalar assigned(int position, Scalar value, boolean isOverriding) {
    SqlColumn column = table().columns().get(position);
    if (column.isGenerated()) {
      throw SqlState.GENERATED_ALWAYS
          .error("column \"%s\" can only be set to DEFAULT", column.name())
          .withDetail("It is a generated column.");
    } else if (column.isGeneratedAlways() && !isOverriding) {
      throw SqlState.GENERATED_ALWAYS
          .error("column \"%s\" can only be set to DEFAULT", column.name())
          .withDetail("It is an identity column defined as GENERATED ALWAYS.")
          .withHint("An INSERT can say OVERRIDING SYSTEM VALUE.");
    }
    return binding.coercions().assigned(value, column.type(), column.name());
  }

  /**
   * Checks the value that {@code SET} gives a column of a multi-master table with the policy {@code
   * merge}. A counter can only be added to, as in {@code n = n + 1}. Other columns refuse such an
   * addition: if two regions both raised 5 to 6, nothing would record that one addition is lost. In
   * all other tables, the value is returned as it is.
   */
  Scalar mergeable(int position, Scalar value) {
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
}
