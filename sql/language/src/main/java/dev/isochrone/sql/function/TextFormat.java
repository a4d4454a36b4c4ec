package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The function {@code format}, whose specifiers are {@code %[position$][-][width]type}. */
final class TextFormat {
  private static final Pattern SPECIFIER =
      Pattern.compile(
          "%%|%(?:(?<position>\\d++)\\$)?(?<left>-*+)"
              + "(?:(?<width>\\d++)|(?<star>\\*)(?:(?<starPosition>\\d++)\\$)?)?(?<type>.?)");

  private final FunctionCall call;
  private int lastArgument;

  private TextFormat(FunctionCall call) {
    this.call = call;
  }

  static @Nullable String format(FunctionCall call) {
    if (!(call.orNull(0) instanceof String template)) {
      return null;
    }
    TextFormat format = new TextFormat(call);
    StringBuilder out = new StringBuilder();
    Matcher specifier = SPECIFIER.matcher(template);
    while (specifier.find()) {
      specifier.appendReplacement(out, "");
      Texts.append(out, specifier.group().equals("%%") ? "%" : format.expand(specifier));
    }
    return specifier.appendTail(out).toString();
  }

  private String expand(Matcher specifier) {
    String type = specifier.group("type");
    if (!List.of("s", "I", "L").contains(type)) {
      throw SqlState.INVALID_PARAMETER_VALUE
          .error("unrecognized format() type specifier \"%s\"", type)
          .withHint("For a single \"%\" use \"%%\".");
    }
    long width =
        number(
            specifier.group("star") == null
                ? specifier.group("width")
                : argument(specifier.group("starPosition")));
    String text = convert(type, argument(specifier.group("position")));
    Texts.checkLength(Math.abs(width));
    String padding = " ".repeat((int) Math.max(0, Math.abs(width) - Texts.length(text)));
    return width < 0 || !specifier.group("left").isEmpty() ? text + padding : padding + text;
  }

  private static String convert(String type, @Nullable String value) {
    if (type.equals("s")) {
      return value == null ? "" : value;
    } else if (type.equals("L")) {
      return value == null ? "NULL" : Names.literal(value);
    } else if (value == null) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error(
          "null values cannot be formatted as an SQL identifier");
    }
    return Names.quote(value);
  }

  /**
   * Returns the text of the argument at the position. Without a position, it takes the argument
   * after the last one used.
   */
  private @Nullable String argument(@Nullable String position) {
    lastArgument = position == null ? lastArgument + 1 : (int) number(position);
    if (lastArgument == 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "format specifies argument 0, but arguments are numbered from 1");
    } else if (lastArgument >= call.size()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("too few arguments for format()");
    }
    Object value = call.orNull(lastArgument);
    return value == null ? null : call.type(lastArgument).format(value, call.environment());
  }

  private long number(@Nullable String text) {
    return text == null ? 0 : (Long) Types.INT4.parse(text, call.environment());
  }
}
