package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.List;

/** Splits a text into tokens, by the rules of section 4.1 of PostgreSQL's manual. */
final class Lexer {
  private static final String OPERATOR_CHARACTERS = "+-*/<>=~!@#%^&|`?";

  /**
   * Only an operator with one of these may end in a plus or minus. So {@code a*-1} has two
   * operators, and {@code a@-1} has one.
   */
  private static final CharMatcher UNUSUAL = CharMatcher.anyOf("~!@#%^&|`?");

  private final String text;
  private final List<Token> tokens = new ArrayList<>();

  /** The position at which the current token begins. */
  private int start;

  /** The position of the first character that is not read yet. */
  private int next;

  private Lexer(String text) {
    this.text = text;
  }

  /** The tokens of the text, and a last one of the kind {@code END}. */
  static List<Token> split(String text) {
    if (text.length() > Parser.CHARACTERS_MAX) {
      throw tooLong(Parser.CHARACTERS_MAX + " characters");
    }
    Lexer lexer = new Lexer(text);
    while (lexer.skipBlanks()) {
      lexer.token();
    }
    lexer.add(Kind.END, "");
    return lexer.tokens;
  }

  private static SqlException tooLong(String limit) {
    return SqlState.PROGRAM_LIMIT_EXCEEDED
        .error("statement is longer than %s", limit)
        .withHint("Send several statements, or use COPY.");
  }

  private void token() {
    char first = text.charAt(next);
    if (isLetter(first)) {
      word();
    } else if (isDigit(first) || (first == '.' && isDigit(charAt(next + 1)))) {
      number();
    } else if (first == '\'') {
      string(/* hasEscapes= */ false);
    } else if (first == '"') {
      quotedName();
    } else if (first == '$') {
      dollar();
    } else if (OPERATOR_CHARACTERS.indexOf(first) >= 0) {
      operator();
    } else {
      next +=
          text.startsWith("::", next) || text.startsWith(":=", next) || text.startsWith("..", next)
              ? 2
              : 1;
      add(Kind.PUNCTUATION, text.substring(start, next));
    }
  }

  private void add(Kind kind, String value) {
    if (tokens.size() > Parser.TOKENS_MAX) {
      throw tooLong(Parser.TOKENS_MAX + " words, constants and signs");
    }
    tokens.add(new Token(kind, value, start, next));
  }

  /** Skips white space and comments, and returns whether a token follows. */
  private boolean skipBlanks() {
    while (true) {
      start = next;
      char first = charAt(next);
      if (isBlank(first)) {
        next++;
      } else if (first == '-' && charAt(next + 1) == '-') {
        next = endOfLine(next);
      } else if (first == '/' && charAt(next + 1) == '*') {
        skipComment();
      } else {
        return next < text.length();
      }
    }
  }

  private void skipComment() {
    int depth = 0;
    do {
      if (next >= text.length()) {
        throw error("unterminated /* comment");
      }
      int change = text.startsWith("/*", next) ? 1 : text.startsWith("*/", next) ? -1 : 0;
      depth += change;
      next += change == 0 ? 1 : 2;
    } while (depth > 0);
  }

  private void word() {
    while (isLetter(charAt(next)) || isDigit(charAt(next)) || charAt(next) == '$') {
      next++;
    }
    String word = Ascii.toLowerCase(text.substring(start, next));
    switch (charAt(next) == '\'' ? word : "") {
      case "e" -> string(/* hasEscapes= */ true);
      case "n" -> add(Kind.WORD, "nchar");
      case "b", "x" -> bits(word);
      default -> {
        if (word.equals("u") && (text.startsWith("&'", next) || text.startsWith("&\"", next))) {
          throw SqlException.notSupported("U& quotes").withHint("Write E'\\u00e4'.").at(start);
        }
        add(Kind.WORD, Names.truncate(word, Names.BYTES_MAX));
      }
    }
  }

  /** Reads {@code X'1f'} as {@code bit 'x1f'}. */
  private void bits(String radix) {
    add(Kind.WORD, "bit");
    string(/* hasEscapes= */ false);
    add(Kind.STRING, radix + tokens.remove(tokens.size() - 1).text());
  }

  private void number() {
    skipDigits();
    int endOfDigits = next;
    if (charAt(next) == '.' && charAt(next + 1) != '.') {
      next++;
      skipDigits();
    }
    if (charAt(next) == 'e' || charAt(next) == 'E') {
      int digit = next + (charAt(next + 1) == '+' || charAt(next + 1) == '-' ? 2 : 1);
      if (isDigit(charAt(digit))) {
        next = digit;
        skipDigits();
      }
    }
    requireNoLetter("numeric literal");
    add(next == endOfDigits ? Kind.INTEGER : Kind.DECIMAL, text.substring(start, next));
  }

  private void requireNoLetter(String after) {
    if (isLetter(charAt(next))) {
      next += Character.charCount(text.codePointAt(next));
      throw error("trailing junk after " + after);
    }
  }

  private void quotedName() {
    String name = quoted('"', /* hasEscapes= */ false, "identifier").replace("\"\"", "\"");
    if (name.isEmpty()) {
      throw error("zero-length delimited identifier");
    }
    add(Kind.QUOTED_NAME, Names.truncate(name, Names.BYTES_MAX));
  }

  private void string(boolean hasEscapes) {
    List<String> parts = new ArrayList<>(1);
    do {
      parts.add(quoted('\'', hasEscapes, "string"));
    } while (skipToContinuation());
    try {
      add(Kind.STRING, hasEscapes ? Escapes.read(parts) : plain(parts));
    } catch (SqlException e) {
      throw e.at(start);
    }
  }

  private static String plain(List<String> parts) {
    return (parts.size() == 1 ? parts.get(0) : String.join("", parts)).replace("''", "'");
  }

  /** Returns what stands between the quote at {@code next} and its partner, unchanged. */
  private String quoted(char quote, boolean hasEscapes, String what) {
    int first = ++next;
    while (next < text.length()) {
      char found = text.charAt(next++);
      if (found == quote && charAt(next) != quote) {
        return text.substring(first, next - 1);
      }
      if (found == quote || (hasEscapes && found == '\\')) {
        next++;
      }
    }
    throw error("unterminated quoted " + what);
  }

  /**
   * Moves to the opening quote of the next string, if that continues this string, and tells whether
   * it did. Two strings are one if only white space with a line break is between them.
   */
  private boolean skipToContinuation() {
    boolean hasBreak = false;
    int index = next;
    while (isBlank(charAt(index)) || text.startsWith("--", index)) {
      hasBreak |= charAt(index) == '\n' || charAt(index) == '\r';
      index = charAt(index) == '-' ? endOfLine(index) : index + 1;
    }
    if (!hasBreak || charAt(index) != '\'') {
      return false;
    }
    next = index;
    return true;
  }

  private void dollar() {
    next++;
    if (isDigit(charAt(next))) {
      skipDigits();
      requireNoLetter("parameter");
      add(Kind.PARAMETER, text.substring(start + 1, next));
      return;
    }
    int endOfTag = next;
    while (isLetter(charAt(endOfTag)) || isDigit(charAt(endOfTag))) {
      endOfTag++;
    }
    if (charAt(endOfTag) != '$') {
      throw error("syntax error");
    }
    String tag = text.substring(start, endOfTag + 1);
    int end = text.indexOf(tag, endOfTag + 1);
    next = end < 0 ? text.length() : end + tag.length();
    if (end < 0) {
      throw error("unterminated dollar-quoted string");
    }
    add(Kind.STRING, text.substring(endOfTag + 1, end));
  }

  private void operator() {
    do {
      if (++next - start > Names.BYTES_MAX) {
        throw error("operator too long");
      }
    } while (OPERATOR_CHARACTERS.indexOf(charAt(next)) >= 0
        && !text.startsWith("--", next)
        && !text.startsWith("/*", next));
    String symbol = text.substring(start, next);
    if (symbol.length() > 1 && UNUSUAL.matchesNoneOf(symbol)) {
      while (next > start + 1 && (charAt(next - 1) == '+' || charAt(next - 1) == '-')) {
        next--;
      }
      symbol = text.substring(start, next);
    }
    add(
        symbol.equals("=>") ? Kind.PUNCTUATION : Kind.OPERATOR,
        symbol.equals("!=") ? "<>" : symbol);
  }

  private void skipDigits() {
    while (isDigit(charAt(next))) {
      next++;
    }
  }

  private int endOfLine(int from) {
    int index = from;
    while (index < text.length() && charAt(index) != '\n' && charAt(index) != '\r') {
      index++;
    }
    return index;
  }

  private char charAt(int index) {
    return index < text.length() ? text.charAt(index) : 0;
  }

  private SqlException error(String what) {
    return Tokens.errorNear(what, text, start, Math.min(next, text.length()));
  }

  private static boolean isBlank(char c) {
    return c == ' ' || c == '\n' || c == '\t' || c == '\r' || c == '\f';
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isLetter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80;
  }
}
