package dev.isochrone.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;

/** Reads what the texts of {@code tsvector} and {@code tsquery} share. */
final class LexemeReader {
  private final String type;
  private final String text;
  private int at;

  LexemeReader(String type, String text) {
    this.type = type;
    this.text = text;
  }

  static String quote(String word) {
    return "'" + word.replace("\\", "\\\\").replace("'", "''") + "'";
  }

  /** Returns the length in bytes. */
  @CanIgnoreReturnValue
  static int checkLength(String word) {
    int bytes = word.getBytes(UTF_8).length;
    if (bytes == 0) {
      throw SqlState.ZERO_LENGTH_CHARACTER_STRING.error("a lexeme must not be empty");
    } else if (bytes > TsVector.LEXEME_BYTES_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "word is too long (%s bytes, max %s bytes)", bytes, TsVector.LEXEME_BYTES_MAX);
    }
    return bytes;
  }

  /** Reads a lexeme of a binary form, which ends with a zero byte. */
  static String decode(ByteBuffer in) {
    ByteWriter word = new ByteWriter();
    for (byte next = in.get(); next != 0; next = in.get()) {
      word.u8(next);
    }
    return Input.text(ByteBuffer.wrap(word.toArray()));
  }

  /** Skips white space, and returns whether more follows. */
  boolean hasMore() {
    while (at < text.length() && isAtBreak()) {
      at++;
    }
    return at < text.length();
  }

  boolean isAtBreak() {
    return at == text.length() || Character.isWhitespace(text.charAt(at));
  }

  boolean accept(char wanted) {
    boolean isNext = at < text.length() && text.charAt(at) == wanted;
    at += isNext ? 1 : 0;
    return isNext;
  }

  /** Takes one of some characters, in either case. Returns its index, or -1. */
  int acceptAny(String choices) {
    int index = at < text.length() ? choices.indexOf(Ascii.toUpperCase(text.charAt(at))) : -1;
    at += index < 0 ? 0 : 1;
    return index;
  }

  /** Reads a number. One that is too large for any position or distance is capped at 32,767. */
  int number() {
    int value = -1;
    for (int digit; (digit = acceptAny("0123456789")) >= 0; ) {
      value = Math.min(Math.max(value, 0) * 10 + digit, Short.MAX_VALUE);
    }
    require(value >= 0);
    return value;
  }

  /** Without quotes, a lexeme ends at white space or, after its first character, at a delimiter. */
  String lexeme(String delimiters) {
    StringBuilder word = new StringBuilder();
    boolean isQuoted = accept('\'');
    while (isQuoted
        || word.isEmpty()
        || !(isAtBreak() || delimiters.indexOf(text.charAt(at)) >= 0)) {
      char next = take();
      if (isQuoted && next == '\'' && !accept('\'')) {
        break;
      }
      word.append(next == '\\' ? take() : next);
    }
    require(!word.isEmpty());
    return word.toString();
  }

  private char take() {
    require(at < text.length());
    return text.charAt(at++);
  }

  void require(boolean holds) {
    if (!holds) {
      throw SqlState.SYNTAX_ERROR.error("syntax error in %s: \"%s\"", type, text);
    }
  }
}
