package dev.isochrone.sql.syntax;

import com.google.common.base.CharMatcher;

/** Writes names and strings so that the parser reads them back. */
public final class Names {
  /** The length of a name in UTF-8, beyond which it is cut. */
  public static final int BYTES_MAX = 63;

  private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');
  private static final CharMatcher PLAIN =
      CharMatcher.inRange('a', 'z').or(CharMatcher.is('_')).or(DIGIT);

  private Names() {}

  /** Quotes a name where necessary, as {@code quote_ident} does. */
  public static String quote(String name) {
    boolean isPlain =
        !name.isEmpty()
            && !DIGIT.matches(name.charAt(0))
            && PLAIN.matchesAllOf(name)
            && !Keywords.CATEGORIES.containsKey(name);
    return isPlain ? name : '"' + name.replace("\"", "\"\"") + '"';
  }

  /** Quotes a string, as {@code quote_literal} does. */
  public static String literal(String text) {
    String quoted = "'" + text.replace("'", "''") + "'";
    return text.indexOf('\\') < 0 ? quoted : "E" + quoted.replace("\\", "\\\\");
  }

  /** The longest prefix of whole characters that has at most that many bytes in UTF-8. */
  public static String truncate(String name, int bytesMax) {
    int bytes = 0;
    int end = 0;
    while (end < name.length()) {
      int point = name.codePointAt(end);
      bytes += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
      if (bytes > bytesMax) {
        break;
      }
      end += Character.charCount(point);
    }
    return name.substring(0, end);
  }
}
