package dev.isochrone.sql.bind;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.CommonTable;
import dev.isochrone.sql.operator.Distinct;
import dev.isochrone.sql.operator.Intersect;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Recursion;
import dev.isochrone.sql.operator.Union;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Binds queries: their {@code WITH} clauses, {@code VALUES} and set operations. To <b>bind</b> is
 * to turn parsed SQL into a plan, by resolving names, types and functions. The result is a {@code
 * Rows}: a plan node, and its columns as expressions. A running plan keeps each value in a numbered
 * <b>slot</b>. {@code project} computes the columns into new slots, and {@code alike} gives the
 * same columns new slots that another node fills.
 *
 * @param binding the state that all binders of the statement share
 * @param outer the names that are visible around the query
 */
public record QueryBinder(Binding binding, Scope outer) {
  private static final int COLUMNS_MAX = 1_664;

  /** Binds the writes of a {@code WITH} clause. */
  public interface Writes {
    /** Only the outermost clause of a query or write may have any. */
    Writes REFUSED =
        (table, scope) -> {
          throw SqlState.FEATURE_NOT_SUPPORTED
              .error("WITH clause containing a data-modifying statement must be at the top level")
              .withHint("Subqueries and views can't write.")
              .at(table.at());
        };

    /**
     * Binds one write. Each call of the returned supplier is one use of the rows that the write
     * returns.
     */
    Supplier<Rows> bind(Query.CommonTable table, Scope scope);
  }

  public Rows bind(Query query) {
    return bind(query, Writes.REFUSED);
  }

  Rows bind(Query query, Writes writes) {
    Rows rows = with(query.with(), writes, scope -> new QueryBinder(binding, scope).body(query));
    if (rows.columns().size() > COLUMNS_MAX) {
      throw SqlState.TOO_MANY_COLUMNS.error(
          "target lists can have at most %s entries", COLUMNS_MAX);
    }
    return rows;
  }

  /**
   * Binds something in the scope of a {@code WITH} clause. It binds the clause's queries and writes
   * in their order, and adds each name to the scope for those that follow.
   *
   * <p>A name stands for a supplier, which is called once for each use of the name. All uses of a
   * query share its rows through one {@code CommonTable}, but each use gets slots of its own.
   */
  public <T> T with(Query.With with, Writes writes, Function<Scope, T> body) {
    Scope scope = outer;
    Set<String> names = new HashSet<>();
    for (Query.CommonTable table : with.tables()) {
      if (!names.add(table.name())) {
        throw SqlState.DUPLICATE_ALIAS
            .error("WITH query name \"%s\" specified more than once", table.name())
            .at(table.at());
      }
      // With RECURSIVE, all names are visible from the start. Until its query is bound, a name
      // fails.
      if (with.isRecursive()) {
        scope =
            scope.with(
                table.name(),
                () -> {
                  throw SqlException.notSupported(
                      "using \"" + table.name() + "\" before its definition, or before its UNION");
                });
      }
    }
    List<CommonTable> tables = new ArrayList<>();
    for (Query.CommonTable written : with.tables()) {
      if (!(written.statement() instanceof Query query)) {
        // This is an INSERT, UPDATE or the like. Even under RECURSIVE, it must not use its own
        // name.
        Scope own =
            with.isRecursive() ? scope.with(written.name(), () -> refuseRecursion(written)) : scope;
        scope = scope.with(written.name(), writes.bind(written, own));
        continue;
      }
      QueryBinder binder = new QueryBinder(binding, scope);
      Rows rows =
          (with.isRecursive() ? binder.recursive(written, query) : binder.bind(query))
              .rename(written.name(), written.columns())
              .project(binding, written.name());
      CommonTable table = new CommonTable(written.name(), rows.node());
      tables.add(table);
      scope = scope.with(written.name(), () -> rows.alike(binding, table::use));
    }
    T bound = body.apply(scope);
    tables.forEach(CommonTable::onScopeEnd);
    return bound;
  }

  private static Rows refuseRecursion(Query.CommonTable write) {
    throw SqlState.INVALID_RECURSION
        .error("recursive query \"%s\" must not contain data-modifying statements", write.name())
        .at(write.at());
  }

  /**
   * Binds a query of {@code WITH RECURSIVE}. Its form must be {@code seed UNION step}, where the
   * step reads the rows of the previous round. A query that does not refer to itself is bound as
   * usual.
   */
  private Rows recursive(Query.CommonTable table, Query query) {
    if (!(query.body() instanceof Query.SetOperation union)
        || union.kind() != Query.SetOperation.Kind.UNION
        || !query.isOnlyBody()) {
      return bind(query);
    }
    Rows seed = bind(union.left()).rename(table.name(), table.columns()).project(binding, "");
    // This slot is no column. Through it, the step finds the rows of the previous round.
    ValueSlot work = binding.slot(Types.VOID, table.name());
    List<Rows> uses = new ArrayList<>();
    Rows step =
        new QueryBinder(
                binding,
                outer.with(
                    table.name(),
                    () -> {
                      Rows use = seed.alike(binding, slots -> new Recursion.WorkScan(work, slots));
                      uses.add(use);
                      return use;
                    }))
            .bind(union.right());
    if (uses.isEmpty()) {
      return combine(union, seed, step);
    } else if (uses.size() > 1) {
      throw SqlState.INVALID_RECURSION
          .error("recursive reference to query \"%s\" must not appear more than once", table.name())
          .at(table.at());
    }
    // The step was bound with the seed's column types, so the union must not widen them. For
    // example, a seed of int and a step that gives bigint are refused.
    List<Type> types = commonTypes(union, seed, step);
    if (!types.equals(Coercions.types(seed.values()))) {
      throw SqlState.DATATYPE_MISMATCH
          .error(
              "recursive query \"%s\" has the types %s in its non-recursive term, but %s overall",
              table.name(), Coercions.types(seed.values()), types)
          .withHint("Cast the output of the non-recursive term to the correct type.")
          .at(table.at());
    }
    return seed.alike(
        binding,
        slots ->
            new Recursion(seed.node(), convert(step, types).node(), work, union.isAll(), slots));
  }

  private Rows body(Query query) {
    if (query.body() instanceof Query.Select select) {
      return new SelectBinder(binding, outer, query, select).bind();
    } else if (query.isForUpdate()) {
      throw SqlException.notSupported("FOR UPDATE with VALUES, UNION, INTERSECT or EXCEPT");
    }
    Rows rows =
        query.body() instanceof Query.SetOperation operation
            ? combine(operation, bind(operation.left()), bind(operation.right()))
            : values((Query.Values) query.body());
    // ORDER BY can name the result's columns, as if they were those of a table without a name.
    Scope scope =
        outer.with(
            List.of(
                new Range(
                    "",
                    rows.columns(),
                    Scalar.Constant.TRUE,
                    Optional.empty(),
                    /* isOpen= */ true)));
    return Ordering.bind(
            query, List.of(), rows.columns(), new ExprBinder(binding, scope, "ORDER BY"))
        .apply(rows, Optional.empty());
  }

  private Rows values(Query.Values values) {
    ExprBinder exprs = new ExprBinder(binding, outer, "VALUES");
    List<List<Scalar>> rows =
        values.rows().stream()
            .map(row -> new Composites(exprs).fields(new Expr.Row(row.get(0).at(), row)))
            .toList();
    int width = rows.get(0).size();
    if (rows.stream().anyMatch(row -> row.size() != width)) {
      throw SqlState.SYNTAX_ERROR.error("VALUES lists must all be the same length");
    }
    List<ValueSlot> slots =
        IntStream.range(0, width)
            .mapToObj(column ->
                binding.slot(
                    Coercions.common("VALUES", Lists.transform(rows, row -> row.get(column))),
                    "column" + (column + 1)))
            .toList();
    List<Type> types = Lists.transform(slots, ValueSlot::type);
    return new Rows(
        new Values(slots, rows.stream().map(row -> convert(row, types)).toList()),
        slots.stream().map(slot -> new NamedValue(slot.name(), slot)).toList());
  }

  private Rows combine(Query.SetOperation operation, Rows leftRows, Rows rightRows) {
    List<Type> types = commonTypes(operation, leftRows, rightRows);
    Rows left = convert(leftRows, types);
    Node right = convert(rightRows, types).node();
    List<ValueSlot> slots =
        Streams.zip(
                left.columns().stream(),
                types.stream(),
                (column, type) -> binding.slot(type, column.name()))
            .toList();
    Node node;
    if (operation.kind() == Query.SetOperation.Kind.UNION) {
      Node both = new Union(List.of(left.node(), right), slots);
      node = operation.isAll() ? both : new Distinct(both, slots);
    } else {
      // The node Intersect implements the forms with ALL: each right row pairs with one equal left
      // row. If the left rows are made distinct first, it gives the forms without ALL.
      Node first = operation.isAll() ? left.node() : new Distinct(left.node(), left.values());
      node =
          new Project(
              new Intersect(first, right, operation.kind() == Query.SetOperation.Kind.EXCEPT),
              slots,
              left.values());
    }
    return new Rows(node, slots.stream().map(slot -> new NamedValue(slot.name(), slot)).toList());
  }

  private List<Type> commonTypes(Query.SetOperation operation, Rows left, Rows right) {
    String name = operation.kind().name();
    if (left.columns().size() != right.columns().size()) {
      throw SqlState.SYNTAX_ERROR
          .error("each %s query must have the same number of columns", name)
          .at(operation.at());
    }
    List<Type> types =
        Streams.zip(
                left.values().stream(),
                right.values().stream(),
                (a, b) -> Coercions.common(name, List.of(a, b)))
            .toList();
    // All operations but UNION ALL compare rows, so their types must have an order.
    if (!operation.isAll() || operation.kind() != Query.SetOperation.Kind.UNION) {
      types.forEach(Coercions::requireOrdered);
    }
    return types;
  }

  private Rows convert(Rows rows, List<Type> types) {
    return rows.withValues(convert(rows.values(), types)).project(binding, "");
  }

  private List<Scalar> convert(List<Scalar> values, List<Type> types) {
    return Streams.zip(values.stream(), types.stream(), binding.coercions()::implicit).toList();
  }
}
