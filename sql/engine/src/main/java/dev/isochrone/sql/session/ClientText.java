package dev.isochrone.sql.session;

import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;

/** Decodes the text that a client sends. */
public final class ClientText {
  private ClientText() {}

  /** Throws 22021 unless the bytes are UTF-8 without a zero. */
  public static String decode(byte[] bytes, int offset, int length) {
    try {
      String text = Utf8.decode(bytes, offset, length);
      if (text.indexOf(0) >= 0) {
        throw invalid();
      }
      return text;
    } catch (FormatException e) {
      throw invalid();
    }
  }

  private static SqlException invalid() {
    return SqlState.CHARACTER_NOT_IN_REPERTOIRE.error(
        "invalid byte sequence for encoding \"UTF8\"");
  }
}
