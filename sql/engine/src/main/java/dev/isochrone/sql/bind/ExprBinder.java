package dev.isochrone.sql.bind;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalar.Constant;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Binds the expressions of one clause: turns parsed expressions into typed {@code Scalar}s.
 *
 * @param clause its name in messages
 * @param calls collects the calls that need plan nodes of their own: aggregates, window functions
 *     and set-returning functions
 * @param allowed the kinds of these calls that the clause may have
 */
public record ExprBinder(
    Binding binding, Scope scope, String clause, SelectCalls calls, Set<SelectCalls.Kind> allowed) {

  private static final int REPEATED_PARTS_MAX = 64;

  /** For a clause without aggregates, window functions and functions that return rows. */
  public ExprBinder(Binding binding, Scope scope, String clause) {
    this(binding, scope, clause, SelectCalls.NONE, Set.of());
  }

  /** A binder for another clause of the same query, which allows at most these kinds of calls. */
  ExprBinder in(String other, SelectCalls.Kind... kinds) {
    return new ExprBinder(binding, scope, other, calls, Sets.intersection(allowed, Set.of(kinds)));
  }

  public Scalar bind(Expr expr) {
    binding.countPart();
    return at(expr, () -> bindValue(expr));
  }

  List<Scalar> bind(List<Expr> exprs) {
    return exprs.stream().map(this::bind).toList();
  }

  /** Binds an expression and converts it. An error of the conversion points at the expression. */
  public Scalar bind(Expr expr, UnaryOperator<Scalar> conversion) {
    return at(expr, () -> conversion.apply(bind(expr)));
  }

  private static <T> T at(Expr expr, Supplier<T> step) {
    try {
      return step.get();
    } catch (SqlException e) {
      throw e.at(expr.at());
    }
  }

  /**
   * Binds a condition that selects rows, so null and false are the same to it. Returns its
   * conjuncts.
   *
   * <p>Because null counts as false, two comparisons of a row with a subquery can become subqueries
   * that the planner can search: {@code (a, b) = ANY (SELECT ...)}, with any operator, becomes an
   * {@code EXISTS}, and {@code (a, b) NOT IN (SELECT ...)} becomes a {@code NOT EXISTS}. An {@code
   * EachRow} is a comparison with {@code ANY} or {@code ALL} rows of a query, and the parser gives
   * {@code IN} as {@code = ANY}.
   */
  public List<Scalar> conditions(Expr expr) {
    if (expr instanceof Expr.Junction junction && junction.isAnd()) {
      return junction.operands().stream().flatMap(operand -> conditions(operand).stream()).toList();
    } else if (expr instanceof Expr.EachRow each
        && !each.isAll()
        && each.left() instanceof Expr.Row) {
      return List.of(at(expr, () -> new SubqueryBinder(this).existsMatch(each)));
    } else if (expr instanceof Expr.Not not
        && not.operand() instanceof Expr.EachRow each
        && !each.isAll()
        && each.symbol().equals("=")
        && each.left() instanceof Expr.Row) {
      return List.of(at(each, () -> new SubqueryBinder(this).notIn(each)));
    }
    return Scalars.conjuncts(bool(expr, clause));
  }

  /** Binds {@code RETURNING}. */
  public List<NamedValue> typedItems(List<Query.Item> items) {
    return items(items).stream()
        .map(column -> column.with(coercions().typed(column.value())))
        .toList();
  }

  /** Binds a select list. */
  List<NamedValue> items(List<Query.Item> items) {
    List<NamedValue> columns = new ArrayList<>();
    for (Query.Item item : items) {
      Expr expr = item.expr();
      if (expr instanceof Expr.Star star) {
        at(expr, () -> expand(star)).forEach(column -> columns.add(binding.use(column, scope)));
      } else if (expr instanceof Expr.AllFields all) {
        at(expr, () -> new Composites(this).spread(bind(all.operand())))
            .forEach(column -> columns.add(binding.use(column, scope)));
      } else {
        NamedValue column =
            expr instanceof Expr.Name name ? at(expr, () -> column(name)) : named(expr, bind(expr));
        columns.add(item.alias().map(column::named).orElse(column));
      }
    }
    return columns;
  }

  /**
   * Names a column without an alias. A scalar subquery takes the name of its bound column, because
   * the name behind a {@code *} is known only after binding.
   */
  private static NamedValue named(Expr expr, Scalar value) {
    return expr instanceof Expr.Subquery
            && value instanceof Subquery subquery
            && subquery.kind() == Subquery.Kind.SCALAR
        ? new NamedValue(subquery.value().name(), value)
        : new NamedValue(ColumnNames.of(expr), value);
  }

  private List<NamedValue> expand(Expr.Star star) {
    if (star.qualifier().isEmpty() && scope.ranges().isEmpty()) {
      throw SqlState.SYNTAX_ERROR.error("SELECT * with no tables specified is not valid");
    }
    List<NamedValue> columns =
        star.qualifier().isEmpty() ? scope.ownColumns() : scope.range(star.qualifier()).columns();
    binding.textOf(scope).ifPresent(text -> text.onStar(star, columns, scope));
    return columns;
  }

  private NamedValue column(Expr.Name name) {
    NamedValue column = binding.use(scope.resolve(name.parts()), scope);
    // The listener exists only while the text of a view is being printed or amended.
    binding.textOf(scope).ifPresent(text -> text.onColumn(name, column, scope));
    return column;
  }

  Coercions coercions() {
    return binding.coercions();
  }

  Scalar bool(Expr expr, String construct) {
    return bind(expr, value -> coercions().argument(value, Types.BOOL, construct));
  }

  private Scalar bindValue(Expr expr) {
    return switch (expr) {
      case Expr.Name name -> column(name).value();
      case Expr.Literal literal -> literal(literal);
      case Expr.Parameter parameter ->
          scope
              .variables()
              .find(List.of("$" + parameter.number()))
              .orElseGet(() -> coercions().parameter(parameter.number()));
      case Expr.Argument _ ->
          throw SqlException.notSupported("a named or VARIADIC argument of this function");
      case Expr.Operator operator -> new Comparisons(this).operator(operator);
      case Expr.Call call ->
          FunctionRanges.checked(this, call.name().name(), new CallBinder(this).bind(call));
      case Expr.Cast cast -> cast(cast);
      case Expr.Case cases -> cases(cases);
      case Expr.Subquery subquery -> new SubqueryBinder(this).bind(subquery);
      case Expr.Collate collate -> collate(collate);
      case Expr.Default _ ->
          throw SqlState.SYNTAX_ERROR.error("DEFAULT is not allowed in this context");
      default -> bindCondition(expr).orElseGet(() -> new Composites(this).bind(expr));
    };
  }

  private Optional<Scalar> bindCondition(Expr expr) {
    Scalar condition = null;
    if (expr instanceof Expr.Junction junction) {
      Form form = junction.isAnd() ? Form.AND : Form.OR;
      condition =
          form.of(
              Types.BOOL,
              junction.operands().stream().map(operand -> bool(operand, form.name())).toList());
    } else if (expr instanceof Expr.Not not) {
      condition = new Comparisons(this).negate(bool(not.operand(), "NOT"));
    } else if (expr instanceof Expr.Is is) {
      condition = is(is);
    } else if (expr instanceof Expr.Distinct distinct) {
      condition = new Comparisons(this).distinct(distinct);
    } else if (expr instanceof Expr.In in) {
      condition = new Comparisons(this).in(in);
    } else if (expr instanceof Expr.EachElement each) {
      condition =
          new Comparisons(this)
              .each(bind(each.left()), each.symbol(), each.isAll(), bind(each.array()));
    } else if (expr instanceof Expr.EachRow each) {
      condition = new SubqueryBinder(this).each(each);
    }
    return Optional.ofNullable(condition);
  }

  private Scalar literal(Expr.Literal literal) {
    String text = literal.text();
    Long integer = literal.kind() == Expr.Literal.Kind.INTEGER ? Longs.tryParse(text) : null;
    if (integer != null) {
      return new Constant(
          integer.longValue() == integer.intValue() ? Types.INT4 : Types.INT8, integer);
    }
    return switch (literal.kind()) {
      case INTEGER, DECIMAL ->
          new Constant(Types.NUMERIC, Types.NUMERIC.parse(text, binding.resolver().context()));
      case STRING -> new Constant(Types.UNKNOWN, text);
      case BOOLEAN -> new Constant(Types.BOOL, Boolean.valueOf(text));
      case NULL -> new Constant(Types.UNKNOWN, null);
    };
  }

  /**
   * Binds a cast. {@code ARRAY[...]} under a cast to an array type has each element cast
   * separately, so its elements need no common type of their own, and there may be none.
   */
  private Scalar cast(Expr.Cast cast) {
    Type type = binding.resolver().within(scope).type(cast.type());
    if (cast.operand() instanceof Expr.ArrayOf array && type.element().isPresent()) {
      Type element = type.element().get();
      List<Scalar> elements =
          array.elements().stream()
              .map(each -> coercions().explicit(Composites.element(bind(each)), element))
              .toList();
      return coercions()
          .explicit(
              Form.ARRAY.of(type.domain().isPresent() ? element.array() : type, elements), type);
    } else if (cast.operand() instanceof Expr.Row row && type.isComposite()) {
      return coercions()
          .explicit(Form.ROW.of(Types.RECORD, new Composites(this).fields(row)), type);
    }
    return coercions().explicit(bind(cast.operand()), type);
  }

  /**
   * Binds {@code IS [NOT] NULL}, {@code UNKNOWN}, {@code TRUE} or {@code FALSE}. {@code x IS TRUE}
   * becomes {@code NOT (x IS DISTINCT FROM TRUE)}, which is false for a null instead of null.
   */
  private Scalar is(Expr.Is is) {
    if (is.test() == Expr.Is.Test.NULL || is.test() == Expr.Is.Test.UNKNOWN) {
      Scalar operand =
          is.test() == Expr.Is.Test.NULL ? bind(is.operand()) : bool(is.operand(), "IS UNKNOWN");
      return (is.isNegated() ? Form.IS_NOT_NULL : Form.IS_NULL).test(operand);
    }
    Scalar differs =
        Form.IS_DISTINCT.test(
            bool(is.operand(), "IS " + is.test()),
            new Constant(Types.BOOL, is.test() == Expr.Is.Test.TRUE));
    return is.isNegated() ? differs : Form.NOT.test(differs);
  }

  private Scalar cases(Expr.Case cases) {
    if (cases.operand().isEmpty()) {
      return cases(cases, when -> bool(when, "CASE/WHEN"));
    }
    return share(
        coercions().typed(bind(cases.operand().get())),
        operand ->
            cases(
                cases,
                when -> bind(when, value -> coercions().operator("=", List.of(operand, value)))));
  }

  private Scalar cases(Expr.Case cases, Function<Expr, Scalar> toCondition) {
    List<Scalar> conditions =
        cases.whens().stream().map(when -> toCondition.apply(when.condition())).toList();
    // ELSE comes first in this list, because as in PostgreSQL it has the first say in the result's
    // type.
    List<Scalar> results =
        Lists.newArrayList(
            cases.otherwise().map(this::bind).orElse(new Constant(Types.UNKNOWN, null)));
    cases.whens().forEach(when -> results.add(bind(when.result())));
    Type type = Coercions.common("CASE", results);
    List<Scalar> operands = new ArrayList<>();
    for (int i = 0; i < conditions.size(); i++) {
      operands.add(conditions.get(i));
      operands.add(coercions().implicit(results.get(i + 1), type));
    }
    operands.add(coercions().implicit(results.get(0), type));
    calls.refuseGenerators(operands, "CASE");
    return Form.CASE.of(type, operands);
  }

  private Scalar collate(Expr.Collate collate) {
    Scalar value = coercions().typed(bind(collate.operand()));
    Type type = binding.resolver().within(scope).collated(value.type(), collate.collation());
    return type.equals(value.type())
        ? value
        : new Scalar.Conversion(
            type, Casts.relabel(value.type(), type), value, /* isExplicit= */ true);
  }

  /**
   * Builds an expression that mentions a value several times. A small value without effects or
   * subqueries is simply repeated. Any other is computed once into a slot.
   */
  Scalar share(Scalar value, UnaryOperator<Scalar> body) {
    if (Scalars.isWithin(value, REPEATED_PARTS_MAX)
        && !value.isVolatile()
        && !Scalars.hasSubquery(value)) {
      return body.apply(value);
    }
    ValueSlot slot = binding.slot(value.type(), "shared");
    return new Scalar.Let(slot, value, body.apply(slot));
  }
}
