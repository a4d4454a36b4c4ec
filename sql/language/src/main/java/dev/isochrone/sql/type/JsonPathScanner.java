package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Divides a {@code jsonpath} into tokens, and holds the next one. */
final class JsonPathScanner {
  enum Token {
    SYMBOL,
    WORD,
    STRING,
    VARIABLE,
    NUMBER,
    END
  }

  private static final String BLANKS = " \t\n\r\f";
  private static final CharMatcher IN_WORD =
      CharMatcher.noneOf("?%$.[]{}()|&!=<>@#,*:-+/\"" + BLANKS).precomputed();
  private static final Pattern SYMBOL = Pattern.compile("&&|\\|\\||\\*\\*|[<>=!]=|<>|.");
  private static final Pattern NUMBER =
      Pattern.compile("((0|[1-9]\\d*)(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d+)?");
  private static final Pattern CODE =
      Pattern.compile("x(\\p{XDigit}{2})|u(\\p{XDigit}{4})|u\\{(\\p{XDigit}{1,6})}");

  private final String source;
  private int position;
  private Token token = Token.END;
  private String text = "";

  JsonPathScanner(String source) {
    this.source = source;
    advance();
  }

  boolean is(Token wanted) {
    return token == wanted;
  }

  /** Whether the next token is this symbol, or this keyword in any case. */
  boolean is(String wanted) {
    return (token == Token.SYMBOL || token == Token.WORD) && Ascii.equalsIgnoreCase(text, wanted);
  }

  boolean accept(String wanted) {
    boolean isFound = is(wanted);
    if (isFound) {
      advance();
    }
    return isFound;
  }

  void expect(String wanted) {
    require(accept(wanted));
  }

  /** Takes a token of this kind, and returns its text without quotes and escapes. */
  String take(Token wanted) {
    require(token == wanted);
    String taken = text;
    advance();
    return taken;
  }

  void require(boolean holds) {
    if (!holds) {
      throw error("syntax error");
    }
  }

  SqlException error(String problem) {
    return token == Token.END
        ? SqlState.SYNTAX_ERROR.error("%s at end of jsonpath input", problem)
        : SqlState.SYNTAX_ERROR.error("%s at or near \"%s\" of jsonpath input", problem, text);
  }

  private void advance() {
    skipBlanks();
    Matcher number = at(NUMBER);
    if (position == source.length()) {
      token = Token.END;
    } else if (number.lookingAt()) {
      found(Token.NUMBER, number);
      if (isInWord(position)) {
        throw error("trailing junk after numeric literal");
      }
    } else if (source.startsWith("$\"", position)
        || (source.startsWith("$", position) && isInWord(position + 1))) {
      position++;
      name(Token.VARIABLE);
    } else if (source.startsWith("\"", position)) {
      name(Token.STRING);
    } else if (isInWord(position)) {
      name(Token.WORD);
    } else {
      Matcher symbol = at(SYMBOL);
      require(symbol.lookingAt());
      found(Token.SYMBOL, symbol);
    }
  }

  private void found(Token kind, Matcher match) {
    token = kind;
    text = match.group();
    position = match.end();
  }

  private Matcher at(Pattern pattern) {
    return pattern.matcher(source).region(position, source.length());
  }

  private boolean isInWord(int index) {
    return index < source.length() && IN_WORD.matches(source.charAt(index));
  }

  private void skipBlanks() {
    while (position < source.length()) {
      if (source.startsWith("/*", position)) {
        int end = source.indexOf("*/", position + 2);
        require(end >= 0);
        position = end + 2;
      } else if (BLANKS.indexOf(source.charAt(position)) >= 0) {
        position++;
      } else {
        return;
      }
    }
  }

  private void name(Token kind) {
    boolean isQuoted = source.charAt(position) == '"';
    position += isQuoted ? 1 : 0;
    StringBuilder name = new StringBuilder();
    while (isQuoted ? !source.startsWith("\"", position) : isInWord(position)) {
      char next = nextChar();
      name.appendCodePoint(next == '\\' ? escaped() : next);
    }
    position += isQuoted ? 1 : 0;
    if (name.codePoints().anyMatch(code -> Character.getType(code) == Character.SURROGATE)) {
      throw Input.invalid("jsonpath", source).withDetail("A surrogate lacks its other half.");
    }
    token = kind;
    text = name.toString();
  }

  private char nextChar() {
    if (position == source.length()) {
      throw SqlState.SYNTAX_ERROR.error("unexpected end of a string in jsonpath input");
    }
    return source.charAt(position++);
  }

  private int escaped() {
    Matcher code = at(CODE);
    if (!code.lookingAt()) {
      char letter = nextChar();
      if (letter == 'u' || letter == 'x') {
        throw SqlState.SYNTAX_ERROR.error("invalid escape sequence in jsonpath input");
      }
      int control = "bfnrtv".indexOf(letter);
      return control < 0 ? letter : "\b\f\n\r\t\013".charAt(control);
    }
    position = code.end();
    int value = Integer.parseInt(CharMatcher.anyOf("xu{}").removeFrom(code.group()), 16);
    if (value == 0) {
      throw SqlState.UNTRANSLATABLE_CHARACTER.error("unsupported Unicode escape sequence");
    } else if (!Character.isValidCodePoint(value)) {
      throw SqlState.SYNTAX_ERROR.error("invalid Unicode code point in jsonpath input");
    }
    return value;
  }
}
