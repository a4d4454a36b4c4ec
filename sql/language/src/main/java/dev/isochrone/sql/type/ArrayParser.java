package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits the text of an array, such as {@code [0:1]={a,"b c"}}, into the texts of its elements. */
final class ArrayParser {
  private static final Pattern BOUNDS =
      Pattern.compile("\\s*+\\[(?:([+-]?\\d{1,9}):)?([+-]?\\d{1,9})]\\s*+(=|\\[)");

  private final String text;
  private int at;

  ArrayParser(String text) {
    this.text = text;
  }

  SqlArray parse() {
    Matcher bounds = BOUNDS.matcher(text);
    if (!bounds.lookingAt()) {
      return new SqlArray(elements(), 1);
    } else if (bounds.group(3).equals("[")) {
      throw ArrayCodec.severalDimensions();
    }
    at = bounds.end();
    int lower = bounds.group(1) == null ? 1 : Integer.parseInt(bounds.group(1));
    int upper = Integer.parseInt(bounds.group(2));
    if (upper < lower) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("upper bound cannot be less than lower bound");
    }
    List<@Nullable Object> elements = elements();
    require(elements.size() == upper - lower + 1);
    return new SqlArray(elements, lower);
  }

  private List<@Nullable Object> elements() {
    require(take('{'));
    if (take('{')) {
      throw ArrayCodec.severalDimensions();
    }
    List<@Nullable Object> elements = new ArrayList<>();
    if (!take('}')) {
      do {
        elements.add(take('"') ? quoted() : unquoted());
      } while (take(','));
      require(take('}'));
    }
    require(Input.SPACE.matchesAllOf(text.substring(at)));
    return elements;
  }

  private String quoted() {
    StringBuilder element = new StringBuilder();
    for (char next = next(); next != '"'; next = next()) {
      element.append(next == '\\' ? next() : next);
    }
    return element.toString();
  }

  private @Nullable String unquoted() {
    StringBuilder element = new StringBuilder();
    // The length without trailing white space. An escaped space does not count as white space.
    int end = 0;
    boolean hasEscape = false;
    while (at < text.length() && "\"{},".indexOf(text.charAt(at)) < 0) {
      char next = next();
      hasEscape |= next == '\\';
      element.append(next == '\\' ? next() : next);
      end = Input.SPACE.matches(next) ? end : element.length();
    }
    require(end > 0);
    String trimmed = element.substring(0, end);
    return !hasEscape && Ascii.equalsIgnoreCase(trimmed, "null") ? null : trimmed;
  }

  private char next() {
    require(at < text.length());
    return text.charAt(at++);
  }

  /** Skips spaces, and then the character if it follows. */
  private boolean take(char wanted) {
    while (at < text.length() && Input.SPACE.matches(text.charAt(at))) {
      at++;
    }
    boolean isNext = at < text.length() && text.charAt(at) == wanted;
    at += isNext ? 1 : 0;
    return isNext;
  }

  private void require(boolean condition) {
    if (!condition) {
      throw SqlState.INVALID_TEXT_REPRESENTATION.error("malformed array literal: \"%s\"", text);
    }
  }
}
