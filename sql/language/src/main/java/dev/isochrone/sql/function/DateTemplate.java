package dev.isochrone.sql.function;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a template of {@code to_char} or {@code to_timestamp}, such as {@code FMDDth Mon}. */
final class DateTemplate {
  private static final int LENGTH_MAX = 10_000;

  /** The patterns. A pattern that is the prefix of another comes later, so the longest matches. */
  private static final String PATTERNS =
      "A\\.D\\.|B\\.C\\.|A\\.M\\.|P\\.M\\.|AD|BC|AM|PM|CC|DAY|DDD|DD|DY|D|FF[1-6]|FX|HH24|HH12|HH"
          + "|IDDD|ID|IW|IYYY|IYY|IY|I|J|MI|MM|MONTH|MON|MS|OF|Q|RM|SSSSS|SSSS|SS|TZH|TZM|TZ|US|WW|W"
          + "|Y,YYY|YYYY|YYY|YY|Y";

  private static final Pattern ITEM =
      Pattern.compile(
          "(?<prefix>FM|fm|TM|tm)?(?:(?<pattern>Day|Dy|Month|Mon|"
              + PATTERNS
              + "|"
              + Ascii.toLowerCase(PATTERNS)
              + ")(?<suffix>TH|th|SP)?)?");

  /**
   * A pattern or one literal character.
   *
   * @param pattern in upper case; empty for a literal
   * @param text the pattern as it was written, or the literal
   * @param isMarked whether a pattern has the prefix {@code FM}, or a literal is in quotes
   * @param suffix {@code TH}, {@code th} or nothing
   */
  record Item(String pattern, String text, boolean isMarked, String suffix) {}

  private DateTemplate() {}

  static List<Item> parse(String template) {
    if (template.length() > LENGTH_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "a template has at most %s characters", LENGTH_MAX);
    }
    List<Item> items = new ArrayList<>();
    Matcher matcher = ITEM.matcher(template);
    boolean isQuoted = false;
    int at = 0;
    while (at < template.length()) {
      if (!isQuoted && matcher.region(at, template.length()).lookingAt() && matcher.end() > at) {
        at = matcher.end();
        if (matcher.group("pattern") != null) {
          items.add(pattern(matcher));
        }
      } else if (template.charAt(at) == '"') {
        isQuoted = !isQuoted;
        at++;
      } else {
        boolean isEscape =
            template.startsWith(isQuoted ? "\\" : "\\\"", at) && at + 1 < template.length();
        String literal = Character.toString(template.codePointAt(isEscape ? ++at : at));
        items.add(new Item("", literal, /* isMarked= */ isQuoted, ""));
        at += literal.length();
      }
    }
    return items;
  }

  private static Item pattern(Matcher matcher) {
    String prefix = Ascii.toUpperCase(Strings.nullToEmpty(matcher.group("prefix")));
    String suffix = Strings.nullToEmpty(matcher.group("suffix"));
    if (prefix.equals("TM") || suffix.equals("SP")) {
      throw SqlException.notSupported("the modifiers TM and SP in templates");
    }
    String text = matcher.group("pattern");
    return new Item(Ascii.toUpperCase(text), text, !prefix.isEmpty(), suffix);
  }

  static SqlException notSupported(Item item) {
    return SqlException.notSupported("the pattern " + item.text() + " in this template");
  }
}
