package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The functions for UUIDs of PostgreSQL 17 and 18. RFC 9562 defines their layouts. */
final class UuidFunctions {
  private static final long MILLIS_MAX = (1L << 48) - 1;
  private static final int STEP_BITS = 12;

  private UuidFunctions() {}

  static void define(Overloads o) {
    o.scalar("uuidv4() uuid volatile", call -> ExtensionFunctions.random(call.environment()));
    o.scalar("uuidv7() uuid volatile", UuidFunctions::ordered);
    o.scalar("uuidv7(interval) uuid volatile", UuidFunctions::ordered);
    o.add(
        "uuid_extract_version(uuid) int2",
        (UUID id) -> isStandard(id) ? (Long) (long) id.version() : null);
    o.add("uuid_extract_timestamp(uuid) timestamptz", UuidFunctions::timestamp);
  }

  /**
   * Makes a version 7 UUID: the time in milliseconds, plus the optional interval, then a 12-bit
   * step, then random bits. The step keeps calls within one millisecond in order.
   */
  private static UUID ordered(FunctionCall call) {
    Environment environment = call.environment();
    long steps = environment.nextTimeStep();
    Instant time = Instant.ofEpochMilli(steps >>> STEP_BITS);
    if (call.size() > 0) {
      time = (Instant) TimeArithmetic.plus(time, call.get(0), environment.timeZone());
    }
    if (time.isBefore(Instant.EPOCH) || time.toEpochMilli() > MILLIS_MAX) {
      throw SqlState.DATETIME_FIELD_OVERFLOW.error("timestamp out of range for UUID version 7");
    }
    return ExtensionFunctions.uuid(
        7, (time.toEpochMilli() << 16) | (steps & ((1 << STEP_BITS) - 1)), environment.random());
  }

  private static @Nullable Instant timestamp(UUID id) {
    return switch (isStandard(id) ? id.version() : 0) {
      case 1 -> ExtensionFunctions.GREGORIAN_START.plus(id.timestamp() / 10, ChronoUnit.MICROS);
      case 7 -> Instant.ofEpochMilli(id.getMostSignificantBits() >>> 16);
      default -> null;
    };
  }

  private static boolean isStandard(UUID id) {
    return id.variant() == 2;
  }
}
