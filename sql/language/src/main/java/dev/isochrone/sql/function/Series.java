package dev.isochrone.sql.function;

import com.google.common.collect.AbstractSequentialIterator;
import com.google.common.math.LongMath;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Type;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The function {@code generate_series} for numbers and timestamps. */
final class Series {
  private Series() {}

  static void define(Overloads overloads) {
    for (String type : List.of("int4", "int8")) {
      overloads.generator("generate_series(T, T) T".replace("T", type), call -> integers(call, 1));
      overloads.generator(
          "generate_series(T, T, T) T".replace("T", type), call -> integers(call, call.integer(2)));
    }
    overloads.generator(
        "generate_series(numeric, numeric) numeric", call -> numerics(call, BigDecimal.ONE));
    overloads.generator(
        "generate_series(numeric, numeric, numeric) numeric", call -> numerics(call, call.get(2)));
    for (String type : List.of("timestamp", "timestamptz")) {
      overloads.generator(
          "generate_series(T, T, interval) T".replace("T", type), Series::timestamps);
    }
  }

  private static Iterator<?> integers(FunctionCall call, long step) {
    // The series ends where the next value would overflow.
    return series(
        call,
        Long.signum(step),
        (Long value) -> LongMath.saturatedAdd(value, step) - step == value ? value + step : null);
  }

  private static Iterator<?> numerics(FunctionCall call, BigDecimal step) {
    return series(call, step.signum(), (BigDecimal value) -> value.add(step));
  }

  private static Iterator<?> timestamps(FunctionCall call) {
    Interval step = call.get(2);
    ZoneId zone = call.environment().timeZone();
    return series(
        call, step.span().signum(), (Object value) -> TimeArithmetic.plus(value, step, zone));
  }

  /** Counts from the first argument to the second. A successor of null ends the series. */
  private static <T> Iterator<T> series(
      FunctionCall call, int direction, Function<T, @Nullable T> successor) {
    if (direction == 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("step size cannot equal zero");
    }
    Type type = call.type(0);
    T first = call.get(0);
    Object last = call.get(1);
    Environment environment = call.environment();
    Function<@Nullable T, @Nullable T> unlessBeyond =
        value ->
            value == null || Integer.signum(type.compare(value, last)) == direction ? null : value;
    return new AbstractSequentialIterator<T>(unlessBeyond.apply(first)) {
      @Override
      protected @Nullable T computeNext(T previous) {
        environment.checkCancelled();
        return unlessBeyond.apply(successor.apply(previous));
      }
    };
  }
}
