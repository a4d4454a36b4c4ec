package dev.isochrone.sql.schema;

import com.google.common.base.Enums;
import com.google.common.primitives.Ints;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.TextValue;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts SQL values to values of documents and back. The greatest and least dates and timestamps
 * stand for the infinities.
 */
public final class StoredValues {
  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final long MICROS_PER_DAY = 86_400 * MICROS_PER_SECOND;

  private StoredValues() {}

  /** The type of a key column; empty if equal values of this type can have different forms. */
  public static Optional<KeyType> keyType(Type type) {
    if (type.needsSqlObjects()
        || type.is(Types.JSON)
        || type.is(Types.JSONB)
        || (type.is(Types.BPCHAR) && type.modifier() < 0)) {
      return Optional.empty();
    }
    return type.storedAs()
        .flatMap(stored -> Enums.getIfPresent(KeyType.class, stored.name()).toJavaUtil());
  }

  public static Value encode(@Nullable Object value) {
    return switch (value) {
      case Long number -> new Value.Int64(number);
      case String text -> new Value.Text(text);
      case Boolean bool -> new Value.Bool(bool);
      case BigDecimal number -> decimal(number);
      case Number number -> new Value.Float64(number.doubleValue());
      case Bytes bytes -> new Value.Binary(bytes);
      case UUID uuid -> new Value.Uuid(uuid);
      case TextValue other -> new Value.Text(other.text());
      case Json json -> new Value.Text(json.format());
      case List<?> fields -> new Value.Listing(fields.stream().map(StoredValues::encode).toList());
      case SqlArray array -> {
        if (array.size() > 0 && array.lowerBound() != 1) {
          throw SqlException.notSupported("storing arrays whose first subscript is not 1");
        }
        yield new Value.Listing(array.elements().stream().map(StoredValues::encode).toList());
      }
      case null -> Value.Null.NULL;
      default -> encodeTime(value);
    };
  }

  static Value decimal(BigDecimal number) {
    try {
      return new Value.Decimal(number);
    } catch (IllegalArgumentException e) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
          "a stored number can have at most 153 digits");
    }
  }

  private static Value encodeTime(Object value) {
    if (value instanceof LocalDate date) {
      return new Value.Date(Ints.saturatedCast(date.toEpochDay()));
    } else if (value instanceof LocalTime time) {
      return new Value.Int64(
          time.equals(LocalTime.MAX) ? MICROS_PER_DAY : time.toNanoOfDay() / 1_000);
    } else if (value instanceof Interval span) {
      return new Value.Listing(
          List.of(
              new Value.Int64(span.months()),
              new Value.Int64(span.days()),
              new Value.Int64(span.micros())));
    } else if (value.equals(Instant.MAX) || value.equals(LocalDateTime.MAX)) {
      return new Value.Timestamp(Long.MAX_VALUE);
    } else if (value.equals(Instant.MIN) || value.equals(LocalDateTime.MIN)) {
      return new Value.Timestamp(Long.MIN_VALUE);
    }
    checkRange(value);
    Instant at =
        value instanceof LocalDateTime local ? local.toInstant(ZoneOffset.UTC) : (Instant) value;
    return new Value.Timestamp(at.getEpochSecond() * MICROS_PER_SECOND + at.getNano() / 1_000);
  }

  static void checkRange(Object value) {
    if (isTooLate(value)) {
      throw SqlState.DATETIME_FIELD_OVERFLOW.error("timestamp out of range");
    }
  }

  /**
   * Whether a finite timestamp is too late to be stored as microseconds since 1970. PostgreSQL
   * counts from 2000, so its timestamps reach 30 years further.
   */
  public static boolean isTooLate(Object value) {
    long seconds =
        value instanceof LocalDateTime local
            ? local.toEpochSecond(ZoneOffset.UTC)
            : value instanceof Instant at ? at.getEpochSecond() : 0;
    return seconds >= Long.MAX_VALUE / MICROS_PER_SECOND
        && !value.equals(Instant.MAX)
        && !value.equals(LocalDateTime.MAX);
  }

  /** The value must be null or have the form that {@link #encode} gives to the type. */
  public static @Nullable Object decode(Type type, Value value) {
    if (value instanceof Value.Int64 number) {
      return type.is(Types.TIME) ? time(number.value()) : (Object) number.value();
    } else if (value instanceof Value.Text text) {
      return type.fromStoredText(text.value());
    } else if (value instanceof Value.Bool bool) {
      return bool.value();
    } else if (value instanceof Value.Decimal number) {
      // A bigint that is stored as a decimal is a counter whose sum no longer fits.
      if (type.is(Types.INT8)) {
        throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE
            .error("a counter has left the range of bigint")
            .withHint("Correct it with 'isochrone patch --add'.");
      }
      return number.value().setScale(Math.max(0, number.value().scale()));
    } else if (value instanceof Value.Float64 number) {
      return type.is(Types.FLOAT4) ? (Object) (float) number.value() : (Object) number.value();
    } else if (value instanceof Value.Binary binary) {
      return binary.value();
    } else if (value instanceof Value.Uuid uuid) {
      return uuid.value();
    } else if (value instanceof Value.Date date) {
      return date(date.epochDay());
    } else if (value instanceof Value.Timestamp at) {
      return timestamp(at.micros(), type.is(Types.TIMESTAMPTZ));
    } else if (value instanceof Value.Listing list) {
      return list(type, list.values());
      // The row has only a reference to a large value, whose bytes are in further rows. The caller
      // must read those first.
    } else if (Chunks.isReference(value)) {
      throw new LargeValueException();
    }
    return null;
  }

  /** Whether {@link #decode} can read a value that was written outside SQL. */
  public static boolean hasForm(Type type, Value value) {
    return switch (value) {
      case Value.Listing list when type.is(Types.INTERVAL) ->
          list.values().size() == 3
              && list.values().stream().allMatch(Value.Int64.class::isInstance)
              && encode(decode(type, value)).equals(value);
      case Value.Listing list when type.element().isPresent() ->
          list.values().stream().allMatch(element -> hasForm(type.element().get(), element));
      case Value.Listing list when type.isComposite() ->
          list.values().size() == type.fields().size()
              && IntStream.range(0, list.values().size())
                  .allMatch(i -> hasForm(type.fields().get(i).type(), list.values().get(i)));
      case Value.Int64 micros when type.is(Types.TIME) ->
          micros.value() >= 0 && micros.value() <= MICROS_PER_DAY;
      default -> value == Value.Null.NULL || type.storedAs().orElseThrow().tag() == value.tag();
    };
  }

  private static Object list(Type type, List<Value> values) {
    if (type.isComposite()) {
      return IntStream.range(0, values.size())
          .mapToObj(i -> decode(type.fields().get(i).type(), values.get(i)))
          .toList();
    } else if (type.element().isPresent()) {
      return SqlArray.of(values.stream().map(each -> element(type.element().get(), each)).toList());
    }
    long[] parts = values.stream().mapToLong(part -> ((Value.Int64) part).value()).toArray();
    return new Interval((int) parts[0], (int) parts[1], parts[2]);
  }

  /**
   * Decodes an element of an array. An array whose type has been purged counts as {@code text[]},
   * whatever it holds, so other values are shown as the text of their JSON.
   */
  private static @Nullable Object element(Type type, Value value) {
    return type.is(Types.TEXT) && !(value instanceof Value.Text) && value != Value.Null.NULL
        ? JsonValues.toJson(value).format()
        : decode(type, value);
  }

  private static LocalTime time(long micros) {
    return micros == MICROS_PER_DAY ? LocalTime.MAX : LocalTime.ofNanoOfDay(micros * 1_000);
  }

  private static LocalDate date(int day) {
    return switch (day) {
      case Integer.MAX_VALUE -> LocalDate.MAX;
      case Integer.MIN_VALUE -> LocalDate.MIN;
      default -> LocalDate.ofEpochDay(day);
    };
  }

  private static Object timestamp(long micros, boolean hasZone) {
    if (micros == Long.MAX_VALUE) {
      return hasZone ? Instant.MAX : LocalDateTime.MAX;
    } else if (micros == Long.MIN_VALUE) {
      return hasZone ? Instant.MIN : LocalDateTime.MIN;
    }
    Instant at = Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    return hasZone ? at : LocalDateTime.ofInstant(at, ZoneOffset.UTC);
  }
}
