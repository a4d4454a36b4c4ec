package dev.isochrone.sql.bind;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Distinct;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.operator.SortKey;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The last steps of a query: {@code DISTINCT}, {@code ORDER BY}, locks and {@code LIMIT}. Columns
 * that none of them needs are computed only for the rows that remain.
 *
 * <p>This class builds a plan, and touches no data. A {@code Rows} is a plan node with the result
 * columns as expressions over that node's output slots. A slot holds one value of the current row
 * while the plan runs.
 */
record Ordering(
    Binding binding, List<SortKey> keys, List<Scalar> distinctOn, Optional<Limit.Bounds> bounds) {
  static Ordering bind(
      Query query, List<Expr> distinctOn, List<NamedValue> columns, ExprBinder exprs) {
    List<SortKey> keys =
        query.orderBy().stream()
            .map(key ->
                new SortKey(
                    key(key.expr(), columns, exprs, "ORDER BY"),
                    key.isDescending(),
                    key.areNullsFirst()))
            .toList();
    List<Scalar> distinct =
        distinctOn.stream().map(key -> key(key, columns, exprs, "DISTINCT ON")).toList();
    // ORDER BY must begin with all keys of DISTINCT ON, in any order, unless it has no other keys.
    // With DISTINCT ON (a, b), both ORDER BY b, a, c and ORDER BY a are valid, but ORDER BY a, c is
    // not.
    List<Scalar> leading = SortKey.values(keys).stream().takeWhile(distinct::contains).toList();
    if (leading.size() < keys.size() && !leading.containsAll(distinct)) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "SELECT DISTINCT ON expressions must match initial ORDER BY expressions");
    }
    boolean isLimited = query.limit().isPresent() || query.offset().isPresent();
    return new Ordering(
        exprs.binding(),
        keys,
        distinct,
        isLimited
            ? Optional.of(
                new Limit.Bounds(
                    count(query.limit(), exprs.in("LIMIT")),
                    count(query.offset(), exprs.in("OFFSET"))))
            : Optional.empty());
  }

  private static Scalar key(Expr key, List<NamedValue> columns, ExprBinder exprs, String clause) {
    return exprs
        .coercions()
        .ordered(findColumn(key, columns, clause).orElseGet(() -> exprs.bind(key)));
  }

  /** The column of the result that a key names by its position or name. */
  static Optional<Scalar> findColumn(Expr key, List<NamedValue> columns, String clause) {
    if (key instanceof Expr.Literal literal) {
      Integer position =
          literal.kind() == Expr.Literal.Kind.INTEGER ? Ints.tryParse(literal.text()) : null;
      if (position == null) {
        throw SqlState.SYNTAX_ERROR.error("non-integer constant in %s", clause).at(key.at());
      } else if (position < 1 || position > columns.size()) {
        throw SqlState.INVALID_COLUMN_REFERENCE
            .error("%s position %s is not in select list", clause, position)
            .at(key.at());
      }
      return Optional.of(columns.get(position - 1).value());
    }
    List<Scalar> named =
        columns.stream()
            .filter(column ->
                key instanceof Expr.Name name && name.parts().equals(List.of(column.name())))
            .map(NamedValue::value)
            .distinct()
            .toList();
    if (named.size() > 1) {
      throw SqlState.AMBIGUOUS_COLUMN
          .error("%s \"%s\" is ambiguous", clause, ColumnNames.of(key))
          .at(key.at());
    }
    return named.stream().findAny();
  }

  private static Scalar count(Optional<Expr> written, ExprBinder exprs) {
    Scalar count =
        written
            .map(expr ->
                exprs.bind(
                    expr, value -> exprs.coercions().argument(value, Types.INT8, exprs.clause())))
            .orElse(new Scalar.Constant(Types.INT8, null));
    if (Scalars.readsAny(count, Scalars.slots(NamedValue.values(exprs.scope().ownColumns())))) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "argument of %s must not contain variables", exprs.clause());
    }
    return count;
  }

  Ordering map(UnaryOperator<Scalar> change) {
    return new Ordering(
        binding,
        keys.stream().map(key -> key.with(change.apply(key.value()))).toList(),
        distinctOn.stream().map(change).toList(),
        bounds);
  }

  /**
   * Builds the steps of a plain {@code SELECT DISTINCT}. It computes all result columns into slots,
   * and removes the duplicates. The sort keys are among these columns, so they are rewritten to
   * read the slots before {@code apply} adds the sort and the limit.
   */
  Rows applyDistinct(Rows rows) {
    List<Scalar> values = rows.values().stream().map(binding.coercions()::ordered).toList();
    if (!values.containsAll(SortKey.values(keys))) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "for SELECT DISTINCT, ORDER BY expressions must appear in select list");
    }
    Rows computed = rows.withValues(values).project(binding, "");
    return map(key -> computed.values().get(values.indexOf(key)))
        .apply(
            new Rows(new Distinct(computed.node(), computed.values()), computed.columns()),
            Optional.empty());
  }

  Rows apply(Rows rows, Optional<Locks> locks) {
    Rows sorted = keys.isEmpty() ? rows : sort(rows, locks.isPresent());
    Node node = distinctOn.isEmpty() ? sorted.node() : new Distinct(sorted.node(), distinctOn);
    if (locks.isPresent()) {
      binding.onForUpdate();
      node = locks.get().ofAll(node, bounds.isPresent());
    }
    return new Rows(bounds.isPresent() ? new Limit(node, bounds.get()) : node, sorted.columns());
  }

  /**
   * Adds the sort. A volatile key that is also a column is computed once, so that both have the
   * same value. The sort keeps only the slots that are read later, or all if rows will be locked.
   */
  private Rows sort(Rows rows, boolean willLock) {
    List<Scalar> volatileKeys =
        SortKey.values(keys).stream().filter(Scalar::isVolatile).distinct().toList();
    Map<Scalar, ValueSlot> computed =
        Maps.toMap(volatileKeys, key -> binding.slot(key.type(), "key"));
    UnaryOperator<Scalar> once = value -> computed.containsKey(value) ? computed.get(value) : value;
    List<Scalar> values = rows.values().stream().map(once).toList();
    Set<ValueSlot> read = Sets.union(Scalars.slots(values), Scalars.slots(distinctOn));
    List<ValueSlot> kept =
        Stream.concat(rows.node().outputs().stream(), computed.values().stream())
            .filter(slot -> willLock || read.contains(slot))
            .toList();
    Node input =
        computed.isEmpty()
            ? rows.node()
            : new Project(rows.node(), List.copyOf(computed.values()), volatileKeys);
    // The sort gets the bounds, and can drop rows beyond them, only if no later step removes rows.
    // DISTINCT ON removes rows, and so can a lock, as with SKIP LOCKED. The limit and the offset
    // must also be fixed, that is, have one value throughout the run, because both the sort and the
    // later Limit evaluate them.
    Node sort =
        new Sort(
            input,
            binding.coercions().sorted(map(once).keys),
            kept,
            bounds.filter(any ->
                distinctOn.isEmpty()
                    && !willLock
                    && Scalars.isFixed(any.limit())
                    && Scalars.isFixed(any.offset())));
    return new Rows(sort, rows.columns()).withValues(values);
  }
}
