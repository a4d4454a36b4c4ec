package dev.isochrone.sql.type;

import dev.isochrone.sql.error.SqlState;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Consumer;

/** Prints JSON as PostgreSQL does. */
public final class JsonWriter {
  /** A short number such as {@code 1e99999} has a long text, so the output needs its own limit. */
  private static final int LENGTH_MAX = 16 << 20;

  private final StringBuilder out = new StringBuilder();
  private final boolean isPretty;

  private JsonWriter(boolean isPretty) {
    this.isPretty = isPretty;
  }

  /** The text of a {@code jsonb} value; pretty text has a line for each element. */
  public static String write(Json value, boolean isPretty) {
    JsonWriter writer = new JsonWriter(isPretty);
    writer.value(value, 0);
    return writer.out.toString();
  }

  /** The text as a JSON string. */
  public static String quote(String text) {
    StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= ' ' && c != '"' && c != '\\') {
        continue;
      }
      quoted.append(text, copied, i).append('\\');
      copied = i + 1;
      int escape = JsonParser.ESCAPED.indexOf(c);
      if (escape >= 0) {
        quoted.append(JsonParser.ESCAPES.charAt(escape));
      } else {
        quoted.append('u').append(HexFormat.of().toHexDigits(c));
      }
    }
    return quoted.append(text.substring(copied)).append('"').toString();
  }

  private void value(Json value, int depth) {
    switch (value) {
      case Json.Text text -> out.append(quote(text.value()));
      case Json.Decimal number -> out.append(number.value().toPlainString());
      case Json.Bool bool -> out.append(bool.value());
      case Json.Array array ->
          container("[]", array.elements(), depth, element -> value(element, depth + 1));
      case Json.Struct struct ->
          container("{}", struct.members().entrySet(), depth, member -> member(member, depth + 1));
      default -> out.append("null");
    }
    if (out.length() > LENGTH_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "the text of a jsonb value exceeds %s characters", LENGTH_MAX);
    }
  }

  private void member(Map.Entry<String, Json> member, int depth) {
    out.append(quote(member.getKey())).append(": ");
    value(member.getValue(), depth);
  }

  private <T> void container(String brackets, Collection<T> items, int depth, Consumer<T> write) {
    out.append(brackets.charAt(0));
    String separator = "";
    for (T item : items) {
      out.append(separator);
      newLine(depth + 1);
      write.accept(item);
      separator = isPretty ? "," : ", ";
    }
    newLine(depth);
    out.append(brackets.charAt(1));
  }

  private void newLine(int depth) {
    if (isPretty) {
      out.append('\n').append("    ".repeat(depth));
    }
  }
}
