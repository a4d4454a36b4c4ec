package dev.isochrone.sql.bind;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.operator.SortKey;
import dev.isochrone.sql.operator.WindowCall;
import dev.isochrone.sql.operator.WindowFunction;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Window;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Binds calls with {@code OVER}: checks their syntax tree, resolves its names and types, and makes
 * a {@link WindowCall} of it.
 */
record WindowBinder(ExprBinder exprs) {
  private static final Window.Frame DEFAULT_FRAME =
      new Window.Frame(
          Window.Unit.RANGE,
          new Window.Bound(Window.Bound.Kind.UNBOUNDED_PRECEDING, Optional.empty()),
          new Window.Bound(Window.Bound.Kind.CURRENT_ROW, Optional.empty()),
          Window.Exclusion.NO_OTHERS);

  WindowCall bind(Expr.Call call) {
    String name = call.name().name();
    Optional<WindowFunction> function = WindowFunction.named(name);
    if (function.isEmpty() && !exprs.binding().routines().isAggregate(name)) {
      // A function that does not exist at all has another error.
      new CallBinder(exprs).resolve(name, exprs.bind(call.arguments()));
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "OVER specified, but %s is not a window function nor an aggregate function", name);
    } else if (call.isDistinct()
        || !call.orderBy().isEmpty()
        || (function.isPresent() && call.filter().isPresent())) {
      throw SqlException.notSupported("DISTINCT, ORDER BY or FILTER in this window function");
    }
    Optional<Scalar.Call> aggregate =
        function.isPresent()
            ? Optional.empty()
            : Optional.of(new CallBinder(exprs).resolveAggregate(call, exprs));
    List<Scalar> arguments =
        aggregate
            .map(Scalar.Call::operands)
            .orElseGet(() -> arguments(function.orElseThrow(), exprs.bind(call.arguments())));
    Window window = complete(call.over().orElseThrow(), new HashSet<>());
    List<Scalar> partitionBy =
        window.partitionBy().stream()
            .map(key -> exprs.bind(key, exprs.coercions()::ordered))
            .toList();
    List<SortKey> order = exprs.coercions().sorted(CallBinder.sortKeys(window.orderBy(), exprs));
    Window.Frame frame = window.frame().orElse(DEFAULT_FRAME);
    if (frame.unit() == Window.Unit.GROUPS && order.isEmpty()) {
      throw SqlState.WINDOWING_ERROR.error("GROUPS mode requires an ORDER BY clause");
    } else if (frame.exclusion() != Window.Exclusion.NO_OTHERS) {
      exprs.binding().resolver().requireMoreExtensions("EXCLUDE in a window frame");
    }
    return new WindowCall(
        function,
        aggregate.map(Scalar.Call::routine),
        arguments,
        CallBinder.filter(call, exprs),
        partitionBy,
        order,
        new WindowCall.Frame(
            frame.unit(),
            bound(frame.unit(), frame.start(), order),
            bound(frame.unit(), frame.end(), order),
            frame.exclusion()));
  }

  static Type resultType(WindowCall call) {
    return call.aggregate()
        .map(Routine::result)
        .orElseGet(() ->
            switch (call.function().orElseThrow()) {
              case ROW_NUMBER, RANK, DENSE_RANK -> Types.INT8;
              case PERCENT_RANK, CUME_DIST -> Types.FLOAT8;
              case NTILE -> Types.INT4;
              case LAG, LEAD, FIRST_VALUE, LAST_VALUE, NTH_VALUE ->
                  call.arguments().get(0).type().withoutModifier();
            });
  }

  /**
   * Checks and converts the arguments of a window function. The functions that take a value always
   * get three arguments: the value, a distance (by default 1), and the result for a missing row (by
   * default null).
   */
  private List<Scalar> arguments(WindowFunction function, List<Scalar> given) {
    int count = given.size();
    boolean fits =
        switch (function) {
          case ROW_NUMBER, RANK, DENSE_RANK, PERCENT_RANK, CUME_DIST -> count == 0;
          case NTILE -> count == 1 && isInteger(given.get(0));
          case FIRST_VALUE, LAST_VALUE -> count == 1;
          case NTH_VALUE -> count == 2 && isInteger(given.get(1));
          case LAG, LEAD -> count == 1 || ((count == 2 || count == 3) && isInteger(given.get(1)));
        };
    Coercions coercions = exprs.coercions();
    if (!fits) {
      throw SqlState.UNDEFINED_FUNCTION.error(
          "function %s does not exist for the types %s",
          function.name().toLowerCase(Locale.ROOT), Coercions.types(given));
    } else if (count == 0 || function == WindowFunction.NTILE) {
      return coercions.implicit(given, Types.INT4);
    }
    Scalar distance =
        count > 1
            ? coercions.implicit(given.get(1), Types.INT4)
            : new Scalar.Constant(Types.INT4, 1L);
    Scalar otherwise = count > 2 ? given.get(2) : new Scalar.Constant(Types.UNKNOWN, null);
    Type type = Coercions.common(function.name(), List.of(given.get(0), otherwise));
    return List.of(
        coercions.implicit(given.get(0), type), distance, coercions.implicit(otherwise, type));
  }

  private static boolean isInteger(Scalar value) {
    return Casts.find(value.type(), Types.INT4, Casts.Use.IMPLICIT).isPresent();
  }

  /**
   * Fills in what a window takes from the named window that it is based on, as in {@code OVER (w
   * ORDER BY x)}.
   *
   * @param visited the names that were followed so far, to detect a cycle
   */
  private Window complete(Window window, Set<String> visited) {
    if (window.base().isEmpty()) {
      return window;
    }
    String name = window.base().get();
    Window named = exprs.calls().windows().get(name);
    if (named == null || !visited.add(name)) {
      throw SqlState.UNDEFINED_OBJECT.error("window \"%s\" does not exist", name);
    }
    Window base = complete(named, visited);
    if (window.isReference()) {
      return base;
      // As in PostgreSQL, a window may only add to its base: an ORDER BY if the base has none, and
      // a
      // frame. It can't have a PARTITION BY of its own, and the base must have no frame.
    } else if (!window.partitionBy().isEmpty()
        || base.frame().isPresent()
        || (!window.orderBy().isEmpty() && !base.orderBy().isEmpty())) {
      throw SqlState.WINDOWING_ERROR.error("cannot override the clauses of window \"%s\"", name);
    }
    return new Window(
        window.at(),
        Optional.empty(),
        /* isReference= */ false,
        base.partitionBy(),
        base.orderBy().isEmpty() ? window.orderBy() : base.orderBy(),
        window.frame());
  }

  /**
   * Binds one end of a frame. With {@code ROWS} or {@code GROUPS}, an offset is the only operand.
   * With {@code RANGE} there are three: the offset, the sort key plus or minus the offset, and the
   * sort key in the type of that result.
   */
  private WindowCall.Bound bound(Window.Unit unit, Window.Bound bound, List<SortKey> order) {
    if (bound.offset().isEmpty()) {
      return new WindowCall.Bound(bound.kind(), List.of());
    }
    Coercions coercions = exprs.coercions();
    Scalar offset = exprs.in("window " + unit).bind(bound.offset().get());
    if (Scalars.readsAny(offset, exprs.calls().inputs())) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "argument of %s must not contain variables", unit);
    } else if (unit != Window.Unit.RANGE) {
      return new WindowCall.Bound(
          bound.kind(), List.of(coercions.argument(offset, Types.INT8, unit.name())));
    } else if (order.size() != 1) {
      throw SqlState.WINDOWING_ERROR.error(
          "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column");
    }
    Scalar key = order.get(0).value();
    Type distanceType = distanceType(key.type());
    if (Casts.find(offset.type(), distanceType, Casts.Use.IMPLICIT).isEmpty()) {
      throw SqlException.notSupported(
          "RANGE with an offset of type " + offset.type() + " over " + key.type());
    }
    Scalar distance = coercions.implicit(offset, distanceType);
    boolean isBelow = (bound.kind() == Window.Bound.Kind.PRECEDING) != order.get(0).isDescending();
    Scalar limit = coercions.operator(isBelow ? "-" : "+", List.of(key, distance));
    return new WindowCall.Bound(
        bound.kind(), List.of(distance, limit, coercions.implicit(key, limit.type())));
  }

  private static Type distanceType(Type key) {
    if (key.is(Types.INT2) || key.is(Types.INT4) || key.is(Types.INT8)) {
      return Types.INT8;
    } else if (key.is(Types.NUMERIC) || key.is(Types.FLOAT4) || key.is(Types.FLOAT8)) {
      return key.is(Types.NUMERIC) ? Types.NUMERIC : Types.FLOAT8;
    } else if (key.is(Types.DATE)
        || key.is(Types.TIMESTAMP)
        || key.is(Types.TIMESTAMPTZ)
        || key.is(Types.INTERVAL)) {
      return Types.INTERVAL;
    }
    throw SqlException.notSupported("RANGE with an offset over " + key);
  }
}
