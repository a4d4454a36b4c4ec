package dev.isochrone.sql.search;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Types;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.ToIntBiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The last argument of {@code ts_headline}. */
record HeadlineOptions(
    int wordsMin,
    int wordsMax,
    int shortWord,
    int fragmentsMax,
    boolean showsAll,
    String start,
    String stop,
    String delimiter) {
  /**
   * Matches the end of the text, or one option. Group 1 is its name. Its value is group 2 in single
   * quotes, group 3 in double quotes, or group 4 without quotes.
   */
  private static final Pattern OPTION =
      Pattern.compile(
          "[\\s,]*+(?:\\z|\"?(\\w++)\"?\\s*+=\\s*+(?:E?'((?:[^']|'')*+)'|\"((?:[^\"]|\"\")*+)\"|([^'\"][^\\s,]*+)))");

  HeadlineOptions {
    if (!showsAll && (wordsMin <= 0 || wordsMin >= wordsMax || shortWord < 0 || fragmentsMax < 0)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "MinWords must be positive and less than MaxWords, and no option may be negative");
    }
  }

  static HeadlineOptions parse(String text, Environment environment) {
    Map<String, String> values = new HashMap<>();
    Matcher option = OPTION.matcher(text);
    for (int at = 0; at < text.length(); at = option.end()) {
      if (!option.region(at, text.length()).lookingAt()) {
        throw SqlState.SYNTAX_ERROR.error("invalid parameter list format: \"%s\"", text);
      } else if (option.group(1) != null) {
        values.put(
            Ascii.toLowerCase(option.group(1)),
            option.group(2) != null
                ? option.group(2).replace("''", "'").replace("\\\\", "\\")
                : option.group(3) != null
                    ? option.group(3).replace("\"\"", "\"")
                    : option.group(4));
      }
    }
    BinaryOperator<String> take =
        (name, initial) -> Objects.requireNonNullElse(values.remove(name), initial);
    ToIntBiFunction<String, String> number =
        (name, initial) ->
            ((Long) Types.INT4.parse(take.apply(name, initial), environment)).intValue();
    HeadlineOptions options =
        new HeadlineOptions(
            number.applyAsInt("minwords", "15"),
            number.applyAsInt("maxwords", "35"),
            number.applyAsInt("shortword", "3"),
            number.applyAsInt("maxfragments", "0"),
            take.apply("highlightall", "").matches("(?i)1|on|true|t|y|yes"),
            take.apply("startsel", "<b>"),
            take.apply("stopsel", "</b>"),
            take.apply("fragmentdelimiter", " ... "));
    if (!values.isEmpty()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "unrecognized headline parameter: \"%s\"", Collections.min(values.keySet()));
    }
    return options;
  }
}
