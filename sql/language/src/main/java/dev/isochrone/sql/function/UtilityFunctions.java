package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Times;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Small functions, such as {@code pg_sleep} and {@code num_nulls}, that run only at the gateway and
 * never at a partition, because nodes of release 0.3.0 lack them.
 */
public final class UtilityFunctions {
  private static final Duration POLL = Duration.ofMillis(10);

  private UtilityFunctions() {}

  public static void define(Overloads o) {
    o.scalar("num_nulls(any...) int4 nonstrict", UtilityFunctions::nulls);
    o.scalar("num_nonnulls(any...) int4 nonstrict", call -> call.size() - nulls(call));
    o.scalar("pg_sleep(float8) void volatile", UtilityFunctions::sleep);
    o.scalar(
        "timestamptz(date, time) timestamptz",
        call -> {
          LocalDateTime midnight = Times.midnight(call.get(0));
          long micros = Times.isFinite(midnight) ? Times.toMicros(call.<LocalTime>get(1)) : 0;
          return Times.toInstant(midnight.plusNanos(1000 * micros), call.environment().timeZone());
        });
    for (Type type : List.of(Types.JSON, Types.JSONB)) {
      String name = type.name();
      o.scalar(name + "_object(text[]) " + name, call -> JsonBuilders.as(type, object(call)));
      o.scalar(
          name + "_object(text[], text[]) " + name, call -> JsonBuilders.as(type, object(call)));
    }
  }

  private static long nulls(FunctionCall call) {
    return IntStream.range(0, call.size()).filter(i -> call.orNull(i) == null).count();
  }

  private static String sleep(FunctionCall call) {
    Environment session = call.environment();
    Instant end = session.now().plusNanos((long) (call.<Double>get(0) * 1e9));
    while (session.now().isBefore(end)) {
      session.checkCancelled();
      LockSupport.parkNanos(POLL.toNanos());
    }
    return "";
  }

  /**
   * Builds the text for {@code json_object}. The call has an array of keys and an array of values,
   * or one array in which keys and values alternate.
   */
  private static String object(FunctionCall call) {
    List<@Nullable Object> keys = call.<SqlArray>get(0).elements();
    List<@Nullable Object> values = call.<SqlArray>get(call.size() - 1).elements();
    int step = call.size() == 1 ? 2 : 1;
    if (keys.size() != values.size() || keys.size() % step != 0) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("the numbers of keys and values differ");
    }
    Stream<String> members =
        IntStream.iterate(0, i -> i < keys.size(), i -> i + step)
            .mapToObj(i ->
                JsonBuilders.key(Types.TEXT, keys.get(i), call.environment())
                    + " : "
                    + JsonBuilders.value(Types.TEXT, values.get(i + step - 1), call.environment()));
    return "{" + Texts.join(", ", members) + "}";
  }
}
