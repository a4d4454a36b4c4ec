package dev.isochrone.sql.schema;

import com.google.common.collect.Maps;
import dev.isochrone.model.document.InvalidTextException;
import dev.isochrone.model.document.ScalarText;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Json;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Shows documents as {@code jsonb} without loss, so that an update keeps the types of the fields
 * that it does not change. As in exports, a type that JSON lacks is an object with one member, such
 * as {@code {"$decimal": "12.50"}}, and {@code $map} encloses a map that would look like one.
 */
final class JsonValues {
  private static final String MAP = "$map";
  private static final Map<String, Function<String, Value>> MARKS =
      Map.of(
          "$decimal", ScalarText::decimal,
          "$double", text -> new Value.Float64(ScalarText.float64(text)),
          "$bytes", text -> new Value.Binary(ScalarText.bytes(text)),
          "$uuid", text -> new Value.Uuid(ScalarText.uuid(text)),
          "$timestamp", text -> new Value.Timestamp(ScalarText.timestamp(text)),
          "$date", text -> new Value.Date(ScalarText.date(text)));

  private JsonValues() {}

  static Json toJson(Value value) {
    return switch (value) {
      case Value.Null.NULL -> new Json.Null();
      case Value.Bool bool -> new Json.Bool(bool.value());
      case Value.Text text -> new Json.Text(text.value());
      case Value.Int64 number -> new Json.Decimal(BigDecimal.valueOf(number.value()));
      case Value.Float64 number when isPlain(number.value()) -> {
        BigDecimal decimal = BigDecimal.valueOf(number.value());
        // A digit after the point keeps a whole double from becoming an integer when it is read
        // back.
        yield new Json.Decimal(decimal.setScale(Math.max(1, decimal.scale())));
      }
      case Value.Listing list ->
          new Json.Array(list.values().stream().map(JsonValues::toJson).toList());
      case Value.Mapping map -> {
        Json struct = new Json.Struct(Maps.transformValues(map.fields(), JsonValues::toJson));
        yield isMarked(map.fields()) ? new Json.Struct(Map.of(MAP, struct)) : struct;
      }
      default -> toMarked(value);
    };
  }

  /** Whether a JSON number can hold this double. NaN, the infinities and -0 need a mark. */
  private static boolean isPlain(double number) {
    return Double.isFinite(number) && Double.compare(number, -0.0) != 0;
  }

  private static boolean isMarked(Map<String, ?> members) {
    return members.size() == 1
        && members.keySet().stream().allMatch(key -> key.equals(MAP) || MARKS.containsKey(key));
  }

  private static Json toMarked(Value value) {
    if (value instanceof Value.Decimal number) {
      return marked("$decimal", number.value());
    } else if (value instanceof Value.Float64 number) {
      return marked("$double", number.value());
    } else if (value instanceof Value.Binary binary) {
      return marked("$bytes", binary.value().toHex());
    } else if (value instanceof Value.Uuid uuid) {
      return marked("$uuid", uuid.value());
    } else if (value instanceof Value.Timestamp at) {
      return marked("$timestamp", Instant.EPOCH.plus(at.micros(), ChronoUnit.MICROS));
    } else if (value instanceof Value.Date date) {
      return marked("$date", LocalDate.ofEpochDay(date.epochDay()));
    } else if (Chunks.isReference(value)) {
      throw new LargeValueException();
    }
    throw SqlException.notSupported("documents with values of a newer release");
  }

  private static Json marked(String mark, Object value) {
    return new Json.Struct(Map.of(mark, new Json.Text(value.toString())));
  }

  static SortedMap<String, Value> toFields(Json json) {
    if (toValue(json) instanceof Value.Mapping map) {
      return map.fields();
    }
    throw SqlState.INVALID_PARAMETER_VALUE.error("a document must be a JSON object");
  }

  static Value toValue(Json json) {
    return switch (json) {
      case Json.Bool bool -> new Value.Bool(bool.value());
      case Json.Text text -> new Value.Text(text.value());
      case Json.Decimal number -> toNumber(number.value());
      case Json.Array array ->
          new Value.Listing(array.elements().stream().map(JsonValues::toValue).toList());
      case Json.Struct struct ->
          isMarked(struct.members())
              ? fromMarked(struct.members().entrySet().iterator().next())
              : toMapping(struct);
      default -> Value.Null.NULL;
    };
  }

  /**
   * Picks the type of a JSON number. It is an integer if it has no digits after the point and fits
   * 64 bits. Otherwise it is a double if that double prints as the same number, and else a decimal.
   */
  private static Value toNumber(BigDecimal number) {
    double rounded = number.doubleValue();
    if (number.scale() <= 0 && number.toBigInteger().bitLength() < Long.SIZE) {
      return new Value.Int64(number.longValue());
    }
    return Double.isFinite(rounded) && BigDecimal.valueOf(rounded).compareTo(number) == 0
        ? new Value.Float64(rounded)
        : StoredValues.decimal(number);
  }

  private static Value toMapping(Json.Struct struct) {
    return new Value.Mapping(
        new TreeMap<>(Maps.transformValues(struct.members(), JsonValues::toValue)));
  }

  /** Reads the only member of a marked object. The mark without a parser is {@code $map}. */
  private static Value fromMarked(Map.Entry<String, Json> member) {
    Function<String, Value> parser = MARKS.get(member.getKey());
    if (parser == null && member.getValue() instanceof Json.Struct struct) {
      return toMapping(struct);
    } else if (parser != null && member.getValue() instanceof Json.Text text) {
      try {
        return parser.apply(text.value());
      } catch (InvalidTextException e) {
        throw SqlState.INVALID_TEXT_REPRESENTATION.error("%s", e.getMessage());
      }
    }
    throw SqlState.INVALID_TEXT_REPRESENTATION.error("invalid value for %s", member.getKey());
  }
}
