package dev.isochrone.sql.type;

import com.google.common.base.CharMatcher;
import com.google.common.math.LongMath;
import dev.isochrone.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;

/**
 * Encodes, prints and enforces type modifiers, such as the 10 of {@code varchar(10)}. A modifier is
 * packed into one {@code int} exactly as in PostgreSQL, because clients decode it.
 *
 * <p>The letters are PostgreSQL's type categories: {@code S} for strings, {@code V} for bit
 * strings, and {@code D} for dates and times.
 */
final class Modifiers {
  /** What PostgreSQL adds to the modifiers of strings and numerics. */
  private static final int OFFSET = 4;

  private static final int LENGTH_MAX = 10 << 20;
  private static final int PRECISION_MAX = 1000;
  private static final int FRACTION_DIGITS_MAX = 6;
  private static final int NO_PRECISION = 0xFFFF;

  private Modifiers() {}

  static int encode(Type type, List<Integer> modifiers) {
    int first = modifiers.get(0);
    int count = modifiers.size();
    if (type.domain().isPresent()) {
      throw SqlState.SYNTAX_ERROR.error("type modifier is not allowed for type \"%s\"", type);
    } else if (type.is(Types.VARCHAR) || type.is(Types.BPCHAR) || type.category() == 'V') {
      require(count == 1, "invalid type modifier");
      require(
          first >= 1 && first <= LENGTH_MAX,
          "the length of a string type must be between 1 and " + LENGTH_MAX);
      return type.category() == 'V' ? first : first + OFFSET;
    } else if (type.is(Types.NUMERIC)) {
      int scale = count == 2 ? modifiers.get(1) : 0;
      require(count <= 2, "invalid NUMERIC type modifier");
      require(
          first >= 1 && first <= PRECISION_MAX,
          "NUMERIC precision " + first + " must be between 1 and 1000");
      require(
          scale >= -PRECISION_MAX && scale <= PRECISION_MAX,
          "NUMERIC scale " + scale + " must be between -1000 and 1000");
      return (first << 16 | (scale & 0x7FF)) + OFFSET;
    } else if (type.is(Types.INTERVAL)) {
      require(count <= 2, "invalid INTERVAL type modifier");
      return IntervalFields.withMask(first).mask << 16
          | (count == 1 ? NO_PRECISION : fractionDigits(modifiers.get(1)));
    } else if (type.category() == 'D' && !type.is(Types.DATE)) {
      require(count == 1, "invalid type modifier");
      return fractionDigits(first);
    }
    throw SqlState.SYNTAX_ERROR.error("type modifier is not allowed for type \"%s\"", type.name());
  }

  private static int fractionDigits(int precision) {
    require(precision >= 0, "the precision must not be negative");
    return Math.min(precision, FRACTION_DIGITS_MAX);
  }

  /** Adds the type's modifier to its name in SQL. */
  static String display(Type type, String name) {
    int modifier = type.modifier();
    if (modifier < 0) {
      return name;
    } else if (type.is(Types.NUMERIC)) {
      return name + "(" + precision(modifier) + "," + scale(modifier) + ")";
    } else if (type.is(Types.INTERVAL)) {
      int digits = modifier & NO_PRECISION;
      return name
          + intervalFields(type).suffix()
          + (digits == NO_PRECISION ? "" : "(" + digits + ")");
    } else if (type.category() == 'D') {
      return name.replace(" with", "(" + modifier + ") with");
    }
    return name + "(" + (type.category() == 'S' ? modifier - OFFSET : modifier) + ")";
  }

  static IntervalFields intervalFields(Type type) {
    return type.modifier() < 0
        ? IntervalFields.ALL
        : IntervalFields.withMask(type.modifier() >> 16);
  }

  /** The cast that makes a value fit the modifier. Only an explicit one cuts strings. */
  static Cast enforce(Type type, boolean isExplicit) {
    int modifier = type.modifier();
    if (modifier < 0) {
      return Cast.RELABEL;
    } else if (type.category() == 'V') {
      return (value, environment) -> BitCodec.fit((String) value, type, isExplicit);
    } else if (type.category() == 'S') {
      return (value, environment) -> fitLength((String) value, type, isExplicit);
    } else if (type.is(Types.NUMERIC)) {
      return (value, environment) ->
          fitDigits((BigDecimal) value, precision(modifier), scale(modifier));
    } else if (type.is(Types.INTERVAL)) {
      IntervalFields fields = intervalFields(type);
      return (value, environment) -> {
        Interval kept = fields.truncate((Interval) value);
        return new Interval(
            kept.months(), kept.days(), round(kept.micros(), modifier & NO_PRECISION));
      };
    } else if (type.is(Types.TIME)) {
      return (value, environment) -> Times.time(round(Times.toMicros((LocalTime) value), modifier));
    } else if (type.is(Types.TIMESTAMP)) {
      return (value, environment) ->
          Times.timestamp(round(Times.toMicros((LocalDateTime) value), modifier));
    }
    return (value, environment) -> Times.instant(round(Times.toMicros((Instant) value), modifier));
  }

  private static String fitLength(String value, Type type, boolean isExplicit) {
    int limit = type.modifier() - OFFSET;
    int length = value.codePointCount(0, value.length());
    if (length <= limit) {
      return type.is(Types.BPCHAR) ? value + " ".repeat(limit - length) : value;
    }
    int end = value.offsetByCodePoints(0, limit);
    if (!isExplicit && !CharMatcher.is(' ').matchesAllOf(value.substring(end))) {
      throw SqlState.STRING_DATA_RIGHT_TRUNCATION.error(
          "value too long for type %s", type.displayName());
    }
    return value.substring(0, end);
  }

  private static BigDecimal fitDigits(BigDecimal value, int precision, int scale) {
    BigDecimal rounded = value.setScale(scale, RoundingMode.HALF_UP);
    if (rounded.precision() > precision) {
      String limit = precision == scale ? "1" : "10^" + (precision - scale);
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE
          .error("numeric field overflow")
          .withDetail(
              "A field with precision "
                  + precision
                  + ", scale "
                  + scale
                  + " must round to an absolute value less than "
                  + limit
                  + ".");
    }
    return Numerics.of(rounded);
  }

  /** Rounds to digits of a second, halves away from zero. The infinities stay. */
  private static long round(long micros, int digits) {
    if (digits >= FRACTION_DIGITS_MAX || micros == Long.MIN_VALUE || micros == Long.MAX_VALUE) {
      return micros;
    }
    long unit = LongMath.pow(10, FRACTION_DIGITS_MAX - digits);
    return LongMath.saturatedMultiply(LongMath.divide(micros, unit, RoundingMode.HALF_UP), unit);
  }

  private static int precision(int modifier) {
    return (modifier - OFFSET) >> 16;
  }

  /** The scale is a signed number of 11 bits. */
  private static int scale(int modifier) {
    return (modifier - OFFSET) << 21 >> 21;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("%s", message);
    }
  }
}
