package dev.isochrone.importer.format;

import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.model.document.ScalarText;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/** Converts typed values to and from text, as used in fields and JSON strings. */
public final class ValueText {
  private ValueText() {}

  /** Returns the name of a type in options and messages. */
  static String name(Enum<?> type) {
    return type.name().toLowerCase(Locale.ROOT);
  }

  /** Returns the value type of a key type. */
  static ValueType of(KeyType type) {
    return switch (type) {
      case STRING -> ValueType.STRING;
      case INT64 -> ValueType.INT64;
      case BOOL -> ValueType.BOOL;
      case BYTES -> ValueType.BYTES;
      case UUID -> ValueType.UUID;
      case TIMESTAMP -> ValueType.TIMESTAMP;
      case DATE -> ValueType.DATE;
    };
  }

  /** Parses a value for a column of this type, by the rules of {@link ScalarText}. */
  static Value value(ValueType type, String word) throws InvalidLineException {
    try {
      return switch (type) {
        case NULL -> throw invalid(type, word);
        case STRING -> text(word);
        case DOUBLE -> new Value.Float64(ScalarText.float64(word));
        case DECIMAL -> ScalarText.decimal(word);
        case BOOL -> new Value.Bool(ScalarText.bool(word));
        case INT64 -> new Value.Int64(ScalarText.int64(word));
        case BYTES -> new Value.Binary(ScalarText.bytes(word));
        case UUID -> new Value.Uuid(ScalarText.uuid(word));
        case TIMESTAMP -> new Value.Timestamp(ScalarText.timestamp(word));
        case DATE -> new Value.Date(ScalarText.date(word));
        case LIST, MAP -> composite(type, word);
      };
    } catch (IllegalArgumentException e) {
      throw new InvalidLineException(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Like {@link #value}, for a value that does not come from a file.
   *
   * @throws IllegalArgumentException the text is no value of this type
   */
  public static Value parse(ValueType type, String word) {
    try {
      return value(type, word);
    } catch (InvalidLineException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Converts a value to a component of a key column. */
  static KeyPart part(KeyColumn column, Value value) throws InvalidLineException {
    if (value.tag() != of(column.type()).tag()) {
      throw new InvalidLineException("not " + name(column.type()));
    }
    return KeyPart.of(value);
  }

  /**
   * Formats a value so that {@link #value} parses it again with the value's own type; empty for
   * null and for types of a newer release.
   */
  public static Optional<String> format(Value value) {
    if (value instanceof Value.Text text) {
      return Optional.of(text.value());
    } else if (value instanceof Value.Bool bool) {
      return Optional.of(Boolean.toString(bool.value()));
    } else if (value instanceof Value.Int64 number) {
      return Optional.of(Long.toString(number.value()));
    } else if (value instanceof Value.Float64 number) {
      return Optional.of(Double.toString(number.value()));
    } else if (value instanceof Value.Decimal decimal) {
      return Optional.of(decimal.value().toString());
    } else if (value instanceof Value.Binary binary) {
      return Optional.of(binary.value().toHex());
    } else if (value instanceof Value.Uuid uuid) {
      return Optional.of(uuid.value().toString());
    } else if (value instanceof Value.Timestamp timestamp) {
      return Optional.of(Instant.EPOCH.plus(timestamp.micros(), ChronoUnit.MICROS).toString());
    } else if (value instanceof Value.Date date) {
      return Optional.of(LocalDate.ofEpochDay(date.epochDay()).toString());
    } else if (value instanceof Value.Listing || value instanceof Value.Mapping) {
      return Optional.of(TypedJson.text(value));
    }
    return Optional.empty();
  }

  static Value text(String word) throws InvalidLineException {
    if (!Utf8.isWellFormed(word)) {
      throw new InvalidLineException("text contains half of a surrogate pair");
    }
    return new Value.Text(word);
  }

  private static Value composite(ValueType type, String word) throws InvalidLineException {
    Value value = TypedJson.value(word);
    if (value.tag() != type.tag()) {
      throw invalid(type, word);
    }
    return value;
  }

  /** The exception for JSON of another type. */
  static InvalidLineException invalid(ValueType type, String word) {
    return new InvalidLineException(
        String.valueOf(ScalarText.invalid(word, type, "write " + example(type)).getMessage()));
  }

  private static String example(ValueType type) {
    return switch (type) {
      case NULL -> "null";
      case STRING -> "a string in double quotes";
      case BOOL -> "true or false";
      case INT64 -> "a whole number, such as -12";
      case DOUBLE -> "a number, such as 4.5e-3";
      case DECIMAL -> "a number, such as 12.50";
      case BYTES -> "a string of hexadecimal digits, such as \"00ff\"";
      case UUID -> "a string of 36 characters";
      case TIMESTAMP -> "a string, such as \"2026-11-22T08:00:00.5Z\"";
      case DATE -> "a string, such as \"2026-11-22\"";
      case LIST -> "a JSON array";
      case MAP -> "a JSON object";
    };
  }
}
