package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads the content of {@code E'...'}. Octal and hexadecimal escapes give bytes of UTF-8. */
final class Escapes {
  private final String text;
  private final ByteArrayOutputStream out;
  private int next;

  private Escapes(String text, ByteArrayOutputStream out) {
    this.text = text;
    this.out = out;
  }

  /** The value of a string that was written in these parts. */
  static String read(List<String> parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    parts.forEach(part -> new Escapes(part, out).copy());
    try {
      String value =
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(out.toByteArray())).toString();
      if (value.indexOf(0) >= 0) {
        throw notUtf8();
      }
      return value;
    } catch (CharacterCodingException e) {
      throw notUtf8();
    }
  }

  private static SqlException notUtf8() {
    return SqlState.CHARACTER_NOT_IN_REPERTOIRE.error(
        "invalid byte sequence for encoding \"UTF8\"");
  }

  private void copy() {
    while (next < text.length()) {
      char first = text.charAt(next);
      if (first == '\\' || first == '\'') {
        next++;
      }
      if (first == '\\') {
        escape();
      } else {
        copyCharacter();
      }
    }
  }

  private void escape() {
    char first = text.charAt(next);
    int control = "bfnrt".indexOf(first);
    if (control >= 0) {
      next++;
      out.write("\b\f\n\r\t".charAt(control));
    } else if (isDigit(next, 8)) {
      out.write((int) digits(8, 3));
    } else if (first == 'x' && isDigit(next + 1, 16)) {
      next++;
      out.write((int) digits(16, 2));
    } else if (first == 'u' || first == 'U') {
      unicode();
    } else {
      copyCharacter();
    }
  }

  private void unicode() {
    int point = codeUnit();
    if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
      int low = 0;
      if (text.regionMatches(/* ignoreCase= */ true, next, "\\u", 0, 2)) {
        next++;
        low = codeUnit();
      }
      if (low > Character.MAX_VALUE || !Character.isSurrogatePair((char) point, (char) low)) {
        throw SqlState.SYNTAX_ERROR.error("invalid Unicode surrogate pair");
      }
      point = Character.toCodePoint((char) point, (char) low);
    }
    write(point);
  }

  private int codeUnit() {
    int count = text.charAt(next++) == 'u' ? 4 : 8;
    int end = next + count;
    long value = digits(16, count);
    if (next != end) {
      throw SqlState.INVALID_ESCAPE_SEQUENCE
          .error("invalid Unicode escape")
          .withHint("Unicode escapes must be \\uXXXX or \\UXXXXXXXX.");
    }
    if (value == 0 || value > Character.MAX_CODE_POINT) {
      throw SqlState.SYNTAX_ERROR.error("invalid Unicode escape value");
    }
    return (int) value;
  }

  private long digits(int radix, int countMax) {
    long value = 0;
    for (int i = 0; i < countMax && isDigit(next, radix); i++) {
      value = value * radix + Character.digit(text.charAt(next++), radix);
    }
    return value;
  }

  private boolean isDigit(int index, int radix) {
    return index < text.length()
        && text.charAt(index) < 0x80
        && Character.digit(text.charAt(index), radix) >= 0;
  }

  private void copyCharacter() {
    int point = text.codePointAt(next);
    next += Character.charCount(point);
    write(point);
  }

  private void write(int point) {
    if (point < 0x80) {
      out.write(point);
    } else {
      out.writeBytes(Character.toString(point).getBytes(StandardCharsets.UTF_8));
    }
  }
}
