package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Operations on text that count characters as PostgreSQL does, in code points. */
final class Texts {
  /** The longest text or {@code bytea} that a function builds. */
  static final int LENGTH_MAX = 16 << 20;

  /** The most elements of an array that a function builds. */
  static final int COUNT_MAX = 1 << 20;

  /** Searching for a longer text can take so long that it must be possible to cancel it. */
  private static final int QUICK_SEARCH_LENGTH_MAX = 64;

  private Texts() {}

  static void checkLength(long length) {
    if (length > LENGTH_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "the result would be longer than %s characters", LENGTH_MAX);
    }
  }

  static void checkCount(long count) {
    if (count > COUNT_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "the result would have more than %s elements", COUNT_MAX);
    }
  }

  static void append(StringBuilder out, String text) {
    checkLength((long) out.length() + text.length());
    out.append(text);
  }

  static String join(String separator, Stream<String> parts) {
    StringJoiner joined = new StringJoiner(separator);
    parts.forEachOrdered(part -> checkLength(joined.add(part).length()));
    return joined.toString();
  }

  static long length(String text) {
    return text.codePointCount(0, text.length());
  }

  /** The index after the first {@code count} characters, or the nearest end of the text. */
  static int offset(String text, long count) {
    return count >= length(text)
        ? text.length()
        : text.offsetByCodePoints(0, (int) Math.max(0, count));
  }

  /**
   * The characters from {@code from} to before {@code to}, counted from 0, as far as they exist.
   */
  static String slice(String text, long from, long to) {
    return text.substring(offset(text, from), offset(text, Math.max(from, to)));
  }

  static int indexOf(String text, String part, int from, Environment environment) {
    if (part.length() <= QUICK_SEARCH_LENGTH_MAX) {
      return text.indexOf(part, from);
    }
    for (int i = from; i + part.length() <= text.length(); i++) {
      environment.checkCancelled();
      if (text.startsWith(part, i)) {
        return i;
      }
    }
    return -1;
  }

  /** The parts between separators. An empty separator does not split. */
  static List<String> split(String text, String separator, Environment environment) {
    List<String> parts = new ArrayList<>();
    int start = 0;
    int end;
    while (!separator.isEmpty() && (end = indexOf(text, separator, start, environment)) >= 0) {
      parts.add(text.substring(start, end));
      checkCount(parts.size());
      start = end + separator.length();
    }
    parts.add(text.substring(start));
    return parts;
  }
}
