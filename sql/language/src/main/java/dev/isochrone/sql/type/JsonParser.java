package dev.isochrone.sql.type;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads JSON strictly, by RFC 8259. Like PostgreSQL, it checks only the syntax of {@code json}, and
 * for {@code jsonb} also that each string is a {@code text} and each number a {@code numeric}.
 */
public final class JsonParser {
  static final String ESCAPES = "\"\\/bfnrt";
  static final String ESCAPED = "\"\\/\b\f\n\r\t";

  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*+)(\\.\\d++)?([eE][-+]?\\d++)?");
  private static final int INTEGER_DIGITS_MAX = 131_072;
  private static final int SCALE_MAX = 16_383;

  /**
   * Limits the values in one document. A value can take only two characters of text, but thirty
   * times as much memory.
   */
  private static final int VALUES_MAX = 1 << 20;

  /** A member of an object, or with an empty key an element of an array, as it was written. */
  public record Child(String key, String text) {}

  /** What the parser produces besides errors. */
  private enum Goal {
    NOTHING,
    CHILDREN,
    TREE
  }

  private final String text;
  private final Goal goal;
  private final List<Child> children = new ArrayList<>();
  private int position;
  private int values;

  private JsonParser(String text, Goal goal) {
    this.text = text;
    this.goal = goal;
  }

  static Json parse(String text) {
    return new JsonParser(text, Goal.TREE).document();
  }

  static void validate(String text) {
    new JsonParser(text, Goal.NOTHING).document();
  }

  /** The children of the outermost array or object, in their order and with repeated keys. */
  public static List<Child> children(String text) {
    JsonParser parser = new JsonParser(text, Goal.CHILDREN);
    parser.document();
    return parser.children;
  }

  @CanIgnoreReturnValue
  private Json document() {
    Json value = value(0);
    skipSpace();
    if (position < text.length()) {
      throw expected("end of input");
    }
    return value;
  }

  private Json value(int depth) {
    if (accept("\"")) {
      return new Json.Text(string());
    } else if (accept("[")) {
      List<Json> elements = new ArrayList<>();
      items("]", depth, () -> elements.add(child("", depth)));
      return new Json.Array(elements);
    } else if (accept("{")) {
      Map<String, Json> members = new HashMap<>();
      items("}", depth, () -> members.compute(key(), (key, earlier) -> child(key, depth)));
      return new Json.Struct(members);
    } else if (accept("true")) {
      return new Json.Bool(true);
    } else if (accept("false")) {
      return new Json.Bool(false);
    }
    return accept("null") ? new Json.Null() : number();
  }

  private void items(String close, int depth, Runnable item) {
    if (depth >= Json.DEPTH_MAX) {
      throw SqlState.STATEMENT_TOO_COMPLEX.error("JSON is nested deeper than %s", Json.DEPTH_MAX);
    }
    if (accept(close)) {
      return;
    }
    do {
      item.run();
    } while (accept(","));
    if (!accept(close)) {
      throw expected("\",\" or \"" + close + "\"");
    }
  }

  private String key() {
    if (!accept("\"")) {
      throw expected("string");
    }
    String key = string();
    if (!accept(":")) {
      throw expected("\":\"");
    }
    return key;
  }

  private Json child(String key, int depth) {
    if (++values > VALUES_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("JSON has more than %s values", VALUES_MAX);
    }
    skipSpace();
    int start = position;
    Json value = value(depth + 1);
    if (depth == 0 && goal == Goal.CHILDREN) {
      children.add(new Child(key, text.substring(start, position)));
    }
    return goal == Goal.TREE ? value : new Json.Null();
  }

  private Json number() {
    Matcher number = NUMBER.matcher(text).region(position, text.length());
    if (!number.lookingAt()) {
      throw expected("JSON value");
    }
    position = number.end();
    return goal == Goal.TREE ? new Json.Decimal(decimal(number.group())) : new Json.Null();
  }

  private static BigDecimal decimal(String digits) {
    try {
      if (digits.length() <= INTEGER_DIGITS_MAX + SCALE_MAX) {
        BigDecimal value = new BigDecimal(digits);
        long integerDigits = (long) value.precision() - value.scale();
        if (value.scale() <= SCALE_MAX && integerDigits <= INTEGER_DIGITS_MAX) {
          return value;
        }
      }
    } catch (NumberFormatException hugeExponent) {
      // An overflow, too.
    }
    throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("value overflows numeric format");
  }

  private String string() {
    int start = position;
    while (position < text.length() && isPlain(text.charAt(position))) {
      position++;
    }
    String plain = text.substring(start, position);
    if (text.startsWith("\"", position)) {
      position++;
      return plain;
    }
    StringBuilder value = new StringBuilder(plain);
    for (char c = next(); c != '"'; c = next()) {
      if (c < ' ') {
        throw invalid(
            "Character with value 0x" + HexFormat.of().toHexDigits((byte) c) + " must be escaped.");
      }
      value.append(c == '\\' ? escape() : c);
    }
    if (goal == Goal.NOTHING) {
      return "";
    }
    if (value.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw invalid("Unicode surrogates must come in pairs.");
    }
    return value.toString();
  }

  private static boolean isPlain(char c) {
    return c >= ' ' && c != '"' && c != '\\' && !Character.isSurrogate(c);
  }

  private char escape() {
    char letter = next();
    if (ESCAPES.indexOf(letter) >= 0) {
      return ESCAPED.charAt(ESCAPES.indexOf(letter));
    } else if (letter != 'u') {
      throw invalid("Escape sequence \"\\" + letter + "\" is invalid.");
    }
    int code = 0;
    for (int i = 0; i < 4; i++) {
      char digit = next();
      if (!HexFormat.isHexDigit(digit)) {
        throw invalid("\"\\u\" must be followed by four hexadecimal digits.");
      }
      code = code * 16 + HexFormat.fromHexDigit(digit);
    }
    if (code == 0 && goal != Goal.NOTHING) {
      throw SqlState.UNTRANSLATABLE_CHARACTER
          .error("unsupported Unicode escape sequence")
          .withDetail("\\u0000 cannot be converted to text.");
    }
    return (char) code;
  }

  private char next() {
    if (position == text.length()) {
      throw expected("more");
    }
    return text.charAt(position++);
  }

  private boolean accept(String token) {
    skipSpace();
    boolean isThere = text.startsWith(token, position);
    position += isThere ? token.length() : 0;
    return isThere;
  }

  private void skipSpace() {
    while (position < text.length() && " \t\n\r".indexOf(text.charAt(position)) >= 0) {
      position++;
    }
  }

  private SqlException expected(String what) {
    return invalid(
        position == text.length()
            ? "The input string ended unexpectedly."
            : "Expected %s at character %s.".formatted(what, position + 1));
  }

  private static SqlException invalid(String detail) {
    return SqlState.INVALID_TEXT_REPRESENTATION
        .error("invalid input syntax for type json")
        .withDetail(detail);
  }
}
