package dev.isochrone.sql.type;

import com.google.common.base.CharMatcher;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;

/**
 * Helpers with which the codecs of SQL's types read values, in PostgreSQL's text and binary forms.
 */
final class Input {
  /** White space, as C's {@code isspace} has it. */
  static final CharMatcher SPACE = CharMatcher.anyOf(" \t\n\r\f\013").precomputed();

  /** The binary form of some types is this version byte, followed by the value's text. */
  static final int VERSION = 1;

  private Input() {}

  static String versionedText(ByteBuffer in) {
    if (in.get() != VERSION) {
      throw SqlState.INVALID_BINARY_REPRESENTATION.error("unsupported version of a binary format");
    }
    return text(in);
  }

  static SqlException invalid(String type, String text) {
    return SqlState.INVALID_TEXT_REPRESENTATION.error(
        "invalid input syntax for type %s: \"%s\"", type, text);
  }

  static byte[] bytes(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw SqlState.INVALID_BINARY_REPRESENTATION.error("insufficient data left in message");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  /** Reads the rest of the buffer as UTF-8 without zero bytes. */
  static String text(ByteBuffer in) {
    byte[] bytes = bytes(in, in.remaining());
    String message = "invalid byte sequence for encoding \"UTF8\"";
    try {
      String text = Utf8.decode(bytes, 0, bytes.length);
      if (text.indexOf(0) >= 0) {
        throw SqlState.CHARACTER_NOT_IN_REPERTOIRE.error("%s: 0x00", message);
      }
      return text;
    } catch (FormatException e) {
      throw SqlState.CHARACTER_NOT_IN_REPERTOIRE.error("%s", message);
    }
  }
}
