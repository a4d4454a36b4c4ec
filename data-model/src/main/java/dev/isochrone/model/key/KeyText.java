package dev.isochrone.model.key;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.model.document.ControlCharacters;
import dev.isochrone.model.document.InvalidTextException;
import dev.isochrone.model.document.ScalarText;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.IntPredicate;

/**
 * Converts keys to and from text such as {@code FR/2996944}: percent-encoded components, typed by
 * the table's key columns.
 */
public final class KeyText {
  private static final String ESCAPES = "within a component, write / as %2F and % as %25";

  private KeyText() {}

  /**
   * Parses a whole key of this table. Refuses an invalid key with {@code INVALID_KEY} and the
   * expected columns.
   */
  public static Outcome<Key> parse(TableSpec table, String text) {
    return parse(table, text, table.key().size());
  }

  /**
   * Parses the first components of a key: {@code FR} is a prefix of {@code FR/2996944}. Refuses an
   * invalid prefix with {@code INVALID_KEY}.
   */
  public static Outcome<Key> parsePrefix(TableSpec table, String text) {
    return parse(table, text, 1);
  }

  /**
   * Parses the text of a single key component. Refuses an invalid text with {@code INVALID_KEY} and
   * the column's type.
   */
  public static Outcome<KeyPart> parseComponent(KeyColumn column, String component) {
    try {
      return Outcome.done(toKeyPart(column, percentDecode(component)));
    } catch (FormatException | IllegalArgumentException e) {
      return Outcome.refused(
          Refusal.of(RefusalCode.INVALID_KEY, "key column " + column.name() + " is " + reason(e)));
    }
  }

  private static Outcome<Key> parse(TableSpec table, String text, int componentsMin) {
    String[] components = text.split("/", -1);
    List<KeyColumn> columns = table.key();
    if (components.length < componentsMin || components.length > columns.size()) {
      return invalid(
          miscount(table, components.length)
              + (components.length > columns.size() ? "; " + ESCAPES : ""));
    }
    List<KeyPart> parts = new ArrayList<>();
    for (int i = 0; i < components.length; i++) {
      try {
        parts.add(toKeyPart(columns.get(i), percentDecode(components[i])));
      } catch (FormatException | IllegalArgumentException e) {
        return invalid(
            "key column "
                + ColumnView.describe(table).key().get(i).name()
                + " is "
                + reason(e)
                + "; "
                + describeKey(table));
      }
    }
    return Outcome.done(new Key(parts));
  }

  /** Formats a key so that {@link #parse} can read it. */
  public static String format(Key key) {
    List<String> components = new ArrayList<>();
    key.parts().forEach(part -> components.add(percentEncode(toText(part), KeyText::isReserved)));
    return String.join("/", components);
  }

  /**
   * Also encodes the direction characters of a formatted key, so that a person can copy the key
   * from a terminal.
   */
  public static String forTerminal(String formatted) {
    return percentEncode(formatted, ControlCharacters::isControl);
  }

  private static boolean isReserved(int c) {
    return c == '/' || c == '%' || Character.isISOControl(c);
  }

  private static KeyPart toKeyPart(KeyColumn column, String component) {
    return switch (column.type()) {
      case STRING -> new KeyPart.Text(component);
      case INT64 -> new KeyPart.Int64(ScalarText.int64(component));
      case BOOL -> new KeyPart.Bool(ScalarText.bool(component));
      case BYTES -> new KeyPart.Binary(ScalarText.bytes(component));
      case UUID -> new KeyPart.Uuid(ScalarText.uuid(component));
      case TIMESTAMP -> new KeyPart.Timestamp(ScalarText.timestamp(component));
      case DATE -> new KeyPart.Date(ScalarText.date(component));
    };
  }

  private static String toText(KeyPart part) {
    if (part instanceof KeyPart.Text text) {
      return text.value();
    } else if (part instanceof KeyPart.Int64 number) {
      return Long.toString(number.value());
    } else if (part instanceof KeyPart.Bool bool) {
      return Boolean.toString(bool.value());
    } else if (part instanceof KeyPart.Binary binary) {
      return binary.value().toHex();
    } else if (part instanceof KeyPart.Uuid uuid) {
      return uuid.value().toString();
    } else if (part instanceof KeyPart.Timestamp timestamp) {
      return Instant.EPOCH.plus(timestamp.micros(), ChronoUnit.MICROS).toString();
    } else if (part instanceof KeyPart.Date date) {
      return LocalDate.ofEpochDay(date.epochDay()).toString();
    }
    throw new AssertionError(part.type());
  }

  /**
   * Decodes only percent escapes, strictly. URLDecoder would turn a plus into a space and replace
   * invalid UTF-8 by a single character.
   */
  private static String percentDecode(String component) throws FormatException {
    if (component.indexOf('%') < 0) {
      return component;
    }
    byte[] utf8 = Utf8.encode(component);
    ByteWriter out = new ByteWriter(utf8.length);
    for (int i = 0; i < utf8.length; i++) {
      if (utf8[i] != '%') {
        out.u8(utf8[i]);
      } else if (i + 2 < utf8.length
          && HexFormat.isHexDigit(utf8[i + 1])
          && HexFormat.isHexDigit(utf8[i + 2])) {
        out.u8(HexFormat.fromHexDigit(utf8[i + 1]) << 4 | HexFormat.fromHexDigit(utf8[i + 2]));
        i += 2;
      } else {
        throw FormatException.malformed("a percent sign is not followed by two digits");
      }
    }
    return Utf8.decode(out.toArray(), 0, out.size());
  }

  private static String percentEncode(String component, IntPredicate isEncoded) {
    StringBuilder text = new StringBuilder();
    component
        .codePoints()
        .forEach(c -> {
          if (isEncoded.test(c)) {
            for (byte b : Utf8.encode(Character.toString(c))) {
              text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
          } else {
            text.appendCodePoint(c);
          }
        });
    return text.toString();
  }

  /** Says that a key has the wrong number of components, and how to write it. */
  public static String miscount(TableSpec table, int components) {
    return "the key has %s %s; %s"
        .formatted(components, components == 1 ? "component" : "components", describeKey(table));
  }

  /** Says how to write a key of this table: its columns, their types, and an example. */
  public static String describeKey(TableSpec table) {
    StringJoiner columns = new StringJoiner("/");
    StringJoiner example = new StringJoiner("/");
    for (KeyColumn column : ColumnView.describe(table).key()) {
      columns.add(column.name() + " (" + column.type() + ")");
      example.add(example(column));
    }
    return "the key of " + table.label() + " is " + columns + ", written like " + example;
  }

  private static String example(KeyColumn column) {
    return switch (column.type()) {
      case STRING -> column.name().toUpperCase(Locale.ROOT);
      case INT64 -> "42";
      case BOOL -> "true";
      case BYTES -> "00ff";
      case UUID -> "6b1d0c1e-1f43-4f0f-9f3c-0d5f0e4d2a11";
      case TIMESTAMP -> "2026-11-22T08:00:00Z";
      case DATE -> "2026-11-22";
    };
  }

  /** Keys are user data, so the reason does not contain the text. */
  private static String reason(Exception e) {
    if (e instanceof FormatException) {
      return "not percent-encoded UTF-8: " + ESCAPES;
    }
    return e instanceof InvalidTextException invalid
        ? invalid.reason()
        : "not valid: " + e.getMessage();
  }

  private static Outcome<Key> invalid(String message) {
    return Outcome.refused(Refusal.of(RefusalCode.INVALID_KEY, message));
  }
}
