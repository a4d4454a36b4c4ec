package dev.isochrone.sql.bind;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.plan.Variables;
import dev.isochrone.sql.schema.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names that a part of a statement can use. Scopes nest, and a name is searched from the
 * innermost one outwards.
 *
 * @param ranges the items of {@code FROM}, such as tables, subqueries and joins. A range is
 *     <b>open</b> if its columns can be named without its name; the parts of a join are not,
 *     because the join has their columns
 * @param commonTables the queries of {@code WITH}. Each call of a supplier is one use of its query
 * @param view the view whose text is being bound, if any
 * @param variables those of a function of PL/pgSQL
 * @param enclosing the binder of the outer query's clause that has this subquery. An aggregate of
 *     only outer columns belongs to that clause
 */
public record Scope(
    @Nullable Scope outer,
    List<Range> ranges,
    Map<String, Supplier<Rows>> commonTables,
    Optional<View> view,
    Variables variables,
    Optional<ExprBinder> enclosing) {
  public static final Scope EMPTY =
      new Scope(null, List.of(), Map.of(), Optional.empty(), Variables.NONE, Optional.empty());

  public static Scope of(Variables variables) {
    return new Scope(null, List.of(), Map.of(), Optional.empty(), variables, Optional.empty());
  }

  static Scope of(View view) {
    return new Scope(
        null, List.of(), Map.of(), Optional.of(view), Variables.NONE, Optional.empty());
  }

  public Scope with(List<Range> inner) {
    return new Scope(this, inner, Map.of(), view, variables, enclosing);
  }

  Scope with(String name, Supplier<Rows> commonTable) {
    return new Scope(this, List.of(), Map.of(name, commonTable), view, variables, enclosing);
  }

  Scope within(ExprBinder clause) {
    return new Scope(outer, ranges, commonTables, view, variables, Optional.of(clause));
  }

  Optional<Supplier<Rows>> commonTable(String name) {
    return innermost(scope -> Optional.ofNullable(scope.commonTables.get(name)));
  }

  /**
   * The slots behind the names of the innermost query. A <b>slot</b> is the place where the plan
   * keeps one value of the current row.
   */
  Set<ValueSlot> ownSlots() {
    return Scalars.slots(
        Stream.concat(
                ranges.stream().map(Range::wholeRow),
                ranges.stream().flatMap(Range::hidden).map(NamedValue::value))
            .toList());
  }

  NamedValue resolve(List<String> parts) {
    return variables.equals(Variables.NONE) ? column(parts) : VariableBinder.resolve(this, parts);
  }

  /** A column, or else the whole row of a range. */
  NamedValue column(List<String> parts) {
    String name = parts.get(parts.size() - 1);
    if (parts.size() > 1) {
      Range range = tableRange(parts.subList(0, parts.size() - 1));
      return range.column(name).orElseThrow(() -> noColumn(name, range.name() + "." + name));
    }
    return innermost(scope -> scope.ownColumn(name))
        .or(() -> findRange(name).map(range -> new NamedValue(name, range.wholeRow())))
        .orElseThrow(() -> noColumn(name, '"' + name + '"'));
  }

  private static SqlException noColumn(String name, String written) {
    return switch (name) {
      case "ctid", "tableoid", "xmin", "xmax", "cmin", "cmax" ->
          SqlException.notSupported("the system column " + name);
      default -> SqlState.UNDEFINED_COLUMN.error("column %s does not exist", written);
    };
  }

  /** A column of this scope, not of an outer one. */
  Optional<NamedValue> ownColumn(String name) {
    List<NamedValue> found = new ArrayList<>(1);
    for (Range range : ranges) {
      if (range.isOpen()) {
        range.column(name).ifPresent(found::add);
      }
    }
    return Range.only(name, found);
  }

  /** The columns of {@code *}. */
  List<NamedValue> ownColumns() {
    return ranges.stream()
        .filter(Range::isOpen)
        .flatMap(range -> range.columns().stream())
        .toList();
  }

  /**
   * The range of {@code qualifier.*}. The qualifier names a row variable of PL/pgSQL if there is
   * one and no range has that name, and otherwise an item of {@code FROM}.
   */
  Range range(List<String> qualifier) {
    String name = qualifier.get(qualifier.size() - 1);
    return variables
        .find(qualifier)
        .filter(any -> findRange(name).isEmpty())
        .map(row -> VariableBinder.range(name, row))
        .orElseGet(() -> tableRange(qualifier));
  }

  /** A range by its name, which may follow that of its table's schema. */
  private Range tableRange(List<String> qualifier) {
    String name = qualifier.get(qualifier.size() - 1);
    Predicate<TableScan> isInSchema =
        scan ->
            qualifier.size() == 1
                || scan.table().schema().equals(qualifier.get(qualifier.size() - 2));
    return findRange(name)
        .filter(range -> range.scan().stream().allMatch(isInSchema))
        .orElseThrow(() ->
            SqlState.UNDEFINED_TABLE.error("missing FROM-clause entry for table \"%s\"", name));
  }

  /** The range with a name that has this column. */
  Optional<Range> rangeOf(NamedValue column) {
    return innermost(scope ->
        scope.ranges.stream()
            .filter(range -> !range.name().isEmpty() && range.columns().contains(column))
            .findFirst());
  }

  private Optional<Range> findRange(String name) {
    return innermost(scope ->
        scope.ranges.stream()
            .filter(range -> range.name().equals(name))
            .reduce((first, second) -> {
              throw SqlState.AMBIGUOUS_ALIAS.error("table reference \"%s\" is ambiguous", name);
            }));
  }

  private <T> Optional<T> innermost(Function<Scope, Optional<T>> search) {
    Optional<T> found = Optional.empty();
    for (Scope scope = this; scope != null && found.isEmpty(); scope = scope.outer) {
      found = search.apply(scope);
    }
    return found;
  }
}
