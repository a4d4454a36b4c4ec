package dev.isochrone.sql.function;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Collation;
import java.util.List;
import java.util.function.Function;

/**
 * {@code LIKE} and {@code ILIKE}, and the rewriting of patterns for them and {@code SIMILAR TO}.
 */
final class LikeFunctions {
  private static final int NO_ESCAPE = -1;

  private LikeFunctions() {}

  static void define(Overloads o) {
    for (String not : List.of("", "!")) {
      boolean wanted = not.isEmpty();
      for (String type : List.of("text", "bpchar")) {
        o.scalar(
            not + "~~(" + type + ", text) bool",
            call -> matches(call, String.class::cast) == wanted);
        o.scalar(
            not + "~~*(" + type + ", text) bool",
            call -> matches(call, text -> call.type(0).rules().lower((String) text)) == wanted);
      }
      for (String operator : List.of("~~", "~~*")) {
        o.scalar(
            not + operator + "(citext, text) bool",
            call -> matches(call, text -> Collation.UNICODE.lower((String) text)) == wanted);
      }
      o.scalar(
          not + "~~(bytea, bytea) bool",
          call -> matches(call, bytes -> ByteaFunctions.text((Bytes) bytes)) == wanted);
    }
    o.add("like_escape(text, text) text", LikeFunctions::withBackslashes);
    o.add(
        "like_escape(bytea, bytea) bytea",
        (Bytes pattern, Bytes escape) ->
            ByteaFunctions.bytes(
                withBackslashes(ByteaFunctions.text(pattern), ByteaFunctions.text(escape))));
    o.add("similar_to_escape(text) text", (String pattern) -> similarToRegex(pattern, "\\"));
    o.add("similar_to_escape(text, text) text", LikeFunctions::similarToRegex);
  }

  /**
   * Tests the first argument against the pattern in the second. After a mismatch, only the latest
   * {@code %} is retried with one more character, so the time is at most the product of the
   * lengths.
   *
   * @param toText turns an argument into the string to compare, such as its lower case
   */
  private static boolean matches(FunctionCall call, Function<Object, String> toText) {
    String text = toText.apply(call.get(0));
    String pattern = toText.apply(call.get(1));
    int t = 0;
    int p = 0;
    // Where the text and the pattern continue after the latest %. -1 means that there was no % yet.
    int retryText = 0;
    int retryPattern = -1;
    while (t < text.length()) {
      int c = p < pattern.length() ? pattern.charAt(p++) : -1;
      if (c == '%') {
        retryText = t;
        retryPattern = p;
      } else if (c == '_') {
        t = text.offsetByCodePoints(t, 1);
      } else if (text.charAt(t) == (c == '\\' ? escaped(pattern, p++) : c)) {
        t++;
      } else if (retryPattern < 0) {
        return false;
      } else {
        call.environment().checkCancelled();
        retryText = text.offsetByCodePoints(retryText, 1);
        t = retryText;
        p = retryPattern;
      }
    }
    while (pattern.startsWith("%", p)) {
      p++;
    }
    return p == pattern.length();
  }

  private static char escaped(String pattern, int index) {
    if (index == pattern.length()) {
      throw SqlState.INVALID_ESCAPE_SEQUENCE.error(
          "LIKE pattern must not end with escape character");
    }
    return pattern.charAt(index);
  }

  private static int escapeCharacter(String escape) {
    if (Texts.length(escape) > 1) {
      throw SqlState.INVALID_ESCAPE_SEQUENCE
          .error("invalid escape string")
          .withHint("Escape string must be empty or one character.");
    }
    return escape.isEmpty() ? NO_ESCAPE : escape.codePointAt(0);
  }

  /**
   * Rewrites a pattern with its own {@code ESCAPE} character into one that escapes with
   * backslashes.
   */
  private static String withBackslashes(String pattern, String escapeText) {
    int escape = escapeCharacter(escapeText);
    StringBuilder out = new StringBuilder();
    boolean isEscaped = false;
    for (int c : pattern.codePoints().toArray()) {
      boolean isEscape = c == escape && !isEscaped;
      Texts.append(out, isEscape ? "\\" : c == '\\' && !isEscaped ? "\\\\" : Character.toString(c));
      isEscaped = isEscape;
    }
    return out.toString();
  }

  private static String similarToRegex(String pattern, String escapeText) {
    int escape = escapeCharacter(escapeText);
    StringBuilder out = new StringBuilder("^(?:");
    boolean isEscaped = false;
    int bracketDepth = 0;
    for (int c : pattern.codePoints().toArray()) {
      String character = Character.toString(c);
      if (isEscaped) {
        if (c == '"' && bracketDepth == 0) {
          throw SqlException.notSupported("escaped double quotes in SIMILAR patterns");
        }
        out.append('\\').append(character);
      } else if (c != escape && bracketDepth > 0) {
        // A ] directly after [ or [^ is a member of the class, and does not close it.
        boolean isFirst = out.substring(out.length() - 2).matches(".\\[|\\[\\^");
        bracketDepth += c == '[' ? 1 : c == ']' && !isFirst ? -1 : 0;
        out.append(c == '\\' ? "\\\\" : character);
      } else if (c != escape) {
        bracketDepth = c == '[' ? 1 : 0;
        Texts.append(
            out,
            switch (c) {
              case '%' -> ".*";
              case '_' -> ".";
              case '(' -> "(?:";
              case '\\', '.', '^', '$' -> "\\" + character;
              default -> character;
            });
      }
      isEscaped = c == escape && !isEscaped;
    }
    return out.append(")$").toString();
  }
}
