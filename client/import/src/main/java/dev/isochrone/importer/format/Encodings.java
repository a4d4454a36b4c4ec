package dev.isochrone.importer.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.isochrone.model.bytes.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognises the encodings that spreadsheets and Windows write. */
final class Encodings {
  static final Charset WESTERN = Charset.forName("windows-1252");

  private static final String ACCENTED = "àáâãäåæçèéêëìíîïñòóôõöøùúûüßœ";

  /**
   * Matches what the text of another code page looks like when it is read as Windows-1252:
   * characters that Western languages don't use, or letters in unlikely places.
   */
  private static final Pattern MISREAD =
      Pattern.compile(
          String.join(
              "|",
              "[^\\p{ASCII}" + ACCENTED + "\u00A0€£§©®°ºªµ²½«»–—‘’“”„…•™]",
              "[" + ACCENTED + "]{3}|(?<!\\p{L})[" + ACCENTED + "]+(?![\\p{L} ])", // Other scripts.
              "[£©®ºªìò]\\p{L}|è[aeiouk]|ø[áéí]|œ[^uil]", // Central Europe.
              "\\p{L}[€§«»‘“”„•™]\\p{L}"), // DOS and the old Mac.
          Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);

  private Encodings() {}

  /**
   * Returns the encoding that the first bytes of a file show: by a byte order mark, or by the zero
   * bytes that ASCII characters have in UTF-16.
   */
  static Optional<Charset> ofStart(byte[] start, int length) {
    String bytes = new String(start, 0, Math.min(4, length), ISO_8859_1);
    if (bytes.matches("(?s)\\xFF\\xFE.*|([^\\x00]\\x00){2}")) {
      return Optional.of(UTF_16LE);
    } else if (bytes.matches("(?s)\\xFE\\xFF.*|(\\x00[^\\x00]){2}")) {
      return Optional.of(UTF_16BE);
    }
    return bytes.matches("(?s)\\xEF\\xBB\\xBF.*") ? Optional.of(UTF_8) : Optional.empty();
  }

  static boolean isAscii(Bytes line) {
    for (byte b : line.shared()) {
      if (b < 0) {
        return false;
      }
    }
    return true;
  }

  /** Whether the line is ASCII, or is not UTF-8 and looks like a Western language. */
  static boolean isWestern(Bytes line) {
    return isAscii(line)
        || (toUtf8(line, UTF_8).isEmpty()
            && !MISREAD.matcher(new String(line.shared(), WESTERN)).find());
  }

  /** Converts a line; empty if it is not valid in this encoding. */
  static Optional<Bytes> toUtf8(Bytes line, Charset charset) {
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(line.shared())).toString();
      return Optional.of(Bytes.wrap(text.getBytes(UTF_8)));
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }
}
